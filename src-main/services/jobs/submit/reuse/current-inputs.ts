import { basename, dirname, join, resolve } from 'node:path';
import { type CheckedSubmission, projectOf } from '../../../../../shared/contract/submission.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pathPlaceholders } from '../../../common/placeholders.ts';
import { toSelectedFile, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { identityOf, isSameJob, pathKey } from '../../../files/ledger/runs.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { appendRuleFor } from '../../../files/results/appended-results.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { filesOfPlan, withFiles } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { withUniqueNames } from '../plan/unique-names.ts';
import { literalOutputs } from '../record/expected-outputs.ts';
import type { ResultsPeer } from '../record/recorded-results.ts';
import { findSuperseded, ResultIndex, withoutRenameSuffix } from '../record/result-index.ts';
import { isUpdatedInPlace, withheldRemark } from './exclude-earlier-results.ts';
import { gatheredFiles } from './gather-results.ts';
import { UpstreamOverlay, type SelectedBy } from './upstream-overlay.ts';
import { findUpstreamSteps, type UpstreamStep } from './upstream-steps.ts';

/**
 * Updates a plan's inputs for this run: results of upstream steps replace older files of the same name, and leftovers
 * of earlier runs are dropped. Throws if a task would get an outdated file, or if no file is left to make tasks for.
 */
export async function withCurrentInputs(
  peer: ResultsPeer,
  submission: CheckedSubmission,
  plan: SubmissionPlan,
  { upstream, gathered }: { readonly upstream: readonly UpstreamStep[]; readonly gathered: readonly SelectedFile[] },
): Promise<SubmissionPlan> {
  const { newOnly, workflow, skipOwnResults, each } = submission;
  const isCleanRun = newOnly === true || workflow !== undefined;
  const skipsOwn = isCleanRun || (skipOwnResults === true && each.type === 'files');
  const matched = submission.project === undefined ? filesOfPlan(plan) : plan.items.flatMap(({ file }) => file ?? []);
  const superseded = await findSuperseded(
    peer,
    matched.filter(({ path }) => !plan.namedPaths.has(path)),
  );
  if (upstream.length === 0 && !skipsOwn && superseded.size === 0) return plan;
  const isGathered = new Set(gathered);
  const selected = filesOfPlan(plan).filter((file) => !isGathered.has(file));
  if (selected.length === 0) return plan;

  const cwd = await realFolder(resolve(submission.cwd));
  const stdin = submission.stdin?.type === 'file' ? [submission.stdin.path] : [];
  const patterns = [...submission.inputs, ...(each.type === 'files' ? each.globs : []), ...stdin];
  const absolute = patterns.map((pattern) => resolve(cwd, pattern));
  const named = new Set((await Promise.all(absolute.map(realFolder))).map(pathKey));
  const overlay = await UpstreamOverlay.of(peer, upstream, absolute, selected);
  const ownResults = await ResultIndex.of(
    peer,
    skipsOwn ? selected : [],
    (run) => isSameJob(run, identityOf(plan.spec)) || workflow?.jobNames.includes(run.name) === true,
  );
  const gatheredByPath = new Map(gathered.map((file) => [file.path, file]));
  const skipped = new Set<string>();
  const isWholeFolder = projectOf(submission)?.isFiltered === true;

  /** A result may be state that the next run builds on, if the submission names it or a folder that contains it. */
  const isStateFile = (file: SelectedFile): boolean => {
    const folder = namedFolderOf(file, named);
    if (!isCleanRun || folder === null) return !isCleanRun;
    const name = pathWithin(plan.folder, file.absolute) ?? file.path;
    return folder !== cwd || literalOutputs(plan.spec.outputs, { index: 0 }).includes(name);
  };
  const current = (file: SelectedFile, isElement = false): readonly SelectedFile[] => {
    const result = gatheredByPath.get(file.path);
    if (result !== undefined) return [result];
    if (!isElement && appendRuleFor(plan.appended, file.path) === 'merged') {
      if (!file.path.endsWith('.log')) overlay.requireInPlace(file);
      return [file];
    }
    // A project is sent as it is, with the results of earlier runs.
    if (isWholeFolder && !isElement) return [overlay.currentVersionOf(file)];
    const selectedBy = selectionOf(file, named);
    if (selectedBy === 'path' || plan.namedPaths.has(file.path)) overlay.requireWhole(file);
    const resolved = overlay.resolve(file, selectedBy);
    if (typeof resolved === 'object') return [resolved];
    if (resolved === 'duplicate') return [];
    const isOwn =
      selectedBy !== 'path' &&
      ownResults.find(file) !== undefined &&
      (isElement || !(isStateFile(file) || isUpdatedInPlace(plan, file.path)));
    const isSetAside = superseded.has(file) && (isElement ? selectedBy !== 'path' : selectedBy === 'match');
    if (resolved === undefined && !isOwn && !isSetAside) return [file];
    if (!plan.namedPaths.has(file.path)) skipped.add(file.path);
    return [];
  };

  const shared = plan.shared.flatMap((entry): SubmissionPlan['shared'] =>
    entry.type === 'file' ? current(entry) : [entry],
  );
  const sent = new Set(shared.map(({ path }) => path));
  const withheld = plan.shared.flatMap(({ path }) => (plan.namedPaths.has(path) && !sent.has(path) ? path : []));
  let items = plan.items.flatMap((item): PlannedItem[] => {
    const [file] = item.file === null ? [null] : current(item.file, true);
    if (file === undefined) return [];
    return [
      { ...item, file, ...(item.namedFiles && { namedFiles: item.namedFiles.flatMap((each) => current(each)) }) },
    ];
  });
  if (newOnly === true) {
    const outputs = await outputsOfOthers(plan, items);
    const isOutput = ({ file }: PlannedItem): boolean =>
      file !== null && outputs.has(pathKey(withoutRenameSuffix(file.absolute))) && selectionOf(file, named) !== 'path';
    for (const { file } of items.filter(isOutput)) skipped.add(file?.path ?? '');
    items = items.filter((item) => !isOutput(item));
  }
  const names = formatNameList([...skipped]);
  if (items.length === 0 && plan.items.length > 0)
    throw failureError('not-found', msg('submit.onlyEarlierResults', { names }), msg('submit.giveFullName'));
  const remarks = skipped.size === 0 ? [] : [msg('submit.earlierResultsSkipped', { names })];
  const isComplete = items.length === plan.items.length;
  return withFiles(
    { ...plan, remarks: [...plan.remarks, ...remarks, ...withheldRemark(withheld)] },
    { shared, items: isComplete ? items : renumbered(items) },
  );
}

/** Redirects the submission's list of lines or rows to the version that upstream steps produced in this run. */
export async function withCurrentList(peer: ResultsPeer, submission: CheckedSubmission): Promise<CheckedSubmission> {
  const { list, cwd } = submission;
  const upstream = list === undefined ? [] : await findUpstreamSteps(peer, submission);
  if (list === undefined || upstream.length === 0) return submission;
  const path = pathWithin(cwd, list.path) ?? list.path;
  const gathered = (await gatheredFiles(peer, upstream)).find((file) => file.path === path);
  if (gathered !== undefined) return { ...submission, list: { ...list, path: gathered.absolute } };
  const real = await realPath(resolve(cwd, list.path)).catch(() => null);
  const [found] = real === null ? [] : await peer.store.statReader.stat([real]);
  if (real === null || found?.type !== 'file') return submission;
  const file = toSelectedFile(path, real, found);
  const current = (await UpstreamOverlay.of(peer, upstream, [], [file])).resolve(file, 'path');
  return typeof current === 'object' ? { ...submission, list: { ...list, path: current.absolute } } : submission;
}

function selectionOf(file: SelectedFile, named: ReadonlySet<string>): SelectedBy {
  if (named.has(pathKey(file.absolute))) return 'path';
  return namedFolderOf(file, named) === null ? 'match' : 'folder';
}

/** The innermost folder that contains the file and is named by the submission. */
function namedFolderOf({ absolute }: SelectedFile, named: ReadonlySet<string>): string | null {
  for (let folder = dirname(absolute); basename(folder) !== ''; folder = dirname(folder))
    if (named.has(pathKey(folder))) return folder;
  return null;
}

/**
 * The files that tasks declare as outputs, except each task's own input. Unlike the records of earlier jobs, this
 * information cannot be lost.
 */
export async function outputsOfOthers(
  plan: SubmissionPlan,
  items: readonly PlannedItem[],
): Promise<ReadonlySet<string>> {
  const folder = await realFolder(plan.folder);
  return new Set(
    items.flatMap(({ file, index, named }) => {
      if (file === null) return [];
      const outputs = literalOutputs(plan.spec.outputs, { file: file.path, index, named });
      return outputs.map((name) => pathKey(join(folder, name))).filter((key) => key !== pathKey(file.absolute));
    }),
  );
}

/** Gives per-file tasks the `{index}` and `{unique}` that they would have if the skipped files had never been selected. */
const renumbered = (items: readonly PlannedItem[]): readonly PlannedItem[] =>
  withUniqueNames(
    items.flatMap(({ file, named, ...item }, index) => {
      if (file === null) return [];
      const unique = named?.['unique'] === undefined ? undefined : pathPlaceholders(file.path)['unique'];
      return { ...item, file, index, named: unique === undefined ? named : { ...named, unique } };
    }),
  );
