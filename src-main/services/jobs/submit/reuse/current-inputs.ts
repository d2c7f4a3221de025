/**
 * A folder often holds results of earlier jobs beside the real inputs. This planning step decides, file by file, which
 * version a task gets, and which files are leftovers that are not sent.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { type CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pathPlaceholders } from '../../../common/placeholders.ts';
import { toSelectedFile, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { identityOf, isSameJob, pathKey } from '../../../files/ledger/runs.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { appendRuleFor } from '../../../files/results/placing/appended-results.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { filesOfPlan, namedFilesOf } from '../plan/planned-files.ts';
import type { InputSet, SharedInput } from '../plan/submission-plan.ts';
import { withUniqueNames } from '../plan/unique-names.ts';
import { literalOutputs } from '../record/expected-outputs.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { findSuperseded, ResultIndex, withoutRenameSuffix } from '../record/result-index.ts';
import { isUpdatedInPlace, withheldRemark } from './exclude-earlier-results.ts';
import { gatheredFiles } from './gather-results.ts';
import { UpstreamOverlay, type SelectedBy } from './upstream-overlay.ts';
import { findUpstreamSteps } from '../record/upstream-steps.ts';

/**
 * Updates a plan's inputs for this run: results of upstream steps replace older files of the same name, and leftovers
 * of earlier runs are dropped. Throws if a task would get an outdated file, or if no file is left to make tasks for.
 */
export async function selectCurrentVersions(peer: ResultLookupDependencies, plan: InputSet): Promise<InputSet> {
  const { submission, upstream, gathered, mode, rules, resultsFolder } = plan.job;
  const namedPaths = new Set(namedFilesOf(plan).map(({ path }) => path));
  const { newOnly, workflow, skipOwnResults, each } = submission;
  const isCleanRun = newOnly === true || workflow !== undefined;
  const skipsOwnResults = isCleanRun || (skipOwnResults === true && each.type === 'files');
  const matched = mode.sendsFolder ? plan.items.flatMap(({ file }) => file ?? []) : filesOfPlan(plan);
  const superseded = await findSuperseded(
    peer,
    matched.filter(({ path }) => !namedPaths.has(path)),
  );
  if (upstream.length === 0 && !skipsOwnResults && superseded.size === 0) return plan;
  const selected = filesOfPlan({ ...plan, shared: plan.shared.filter(({ reason }) => reason !== 'gathered') });
  if (selected.length === 0) return plan;

  const cwd = await realFolder(resolve(submission.cwd));
  const stdin = submission.stdin?.type === 'file' ? [submission.stdin.path] : [];
  const patterns = [...submission.inputs, ...(each.type === 'files' ? each.globs : []), ...stdin];
  const absolutePatterns = patterns.map((pattern) => resolve(cwd, pattern));
  const namedKeys = new Set((await Promise.all(absolutePatterns.map(realFolder))).map(pathKey));
  const overlay = await UpstreamOverlay.of(peer, upstream, absolutePatterns, selected);
  const ownResults = await ResultIndex.of(
    peer,
    skipsOwnResults ? selected : [],
    (run) => isSameJob(run, identityOf(plan.spec)) || workflow?.jobNames.includes(run.name) === true,
  );
  const gatheredByPath = new Map(gathered.map((file) => [file.path, file]));
  const skipped = new Set<string>();

  /** A result may be state that the next run builds on, if the submission names it or a folder that contains it. */
  const isStateFile = (file: SelectedFile): boolean => {
    if (!isCleanRun) return true;
    const folder = namedFolderOf(file, namedKeys);
    if (folder === null) return false;
    const name = pathWithin(resultsFolder, file.absolute) ?? file.path;
    return folder !== cwd || literalOutputs(plan.spec.outputs, { index: 0 }).includes(name);
  };

  /** The version of a file to send, or undefined to leave it out. An element is a file that has a task of its own. */
  const versionToSend = (file: SelectedFile, use: 'element' | 'input'): SelectedFile | undefined => {
    const isElement = use === 'element';
    const result = gatheredByPath.get(file.path);
    if (result !== undefined) return result;
    if (!isElement && appendRuleFor(plan.destinations.appended, file.path) === 'merged') {
      if (!file.path.endsWith('.log')) overlay.requireInPlace(file);
      return file;
    }
    // A project is sent as it is, with the results of earlier runs.
    if (mode.sendsFolder && !isElement) return overlay.currentVersionOf(file);

    const selectedBy = howSelected(file, namedKeys);
    if (selectedBy === 'path' || namedPaths.has(file.path)) overlay.requireWhole(file);
    const resolved = overlay.resolve(file, selectedBy);
    if (typeof resolved === 'object') return resolved;
    if (resolved === 'duplicate') return undefined;

    const isOwnResult = selectedBy !== 'path' && ownResults.find(file) !== undefined;
    const isBuiltOn =
      isStateFile(file) || isUpdatedInPlace(plan, file.path) || (rules.sendsOwnResults && namedPaths.has(file.path));
    const isUnwantedResult = isOwnResult && (isElement || !isBuiltOn);
    const isSetAside = superseded.has(file) && (isElement ? selectedBy !== 'path' : selectedBy === 'match');
    if (resolved === undefined && !isUnwantedResult && !isSetAside) return file;
    if (!namedPaths.has(file.path)) skipped.add(file.path);
    return undefined;
  };

  const shared = plan.shared.flatMap((entry): SharedInput[] => {
    const version = entry.type === 'file' ? versionToSend(entry, 'input') : entry;
    return version === undefined ? [] : [{ ...version, reason: entry.reason }];
  });
  const sent = new Set(shared.map(({ path }) => path));
  const withheld = plan.shared.flatMap(({ path }) => (namedPaths.has(path) && !sent.has(path) ? path : []));

  let items = plan.items.flatMap((item): PlannedItem[] => {
    const file = item.file === null ? null : versionToSend(item.file, 'element');
    if (file === undefined) return [];
    const namedFiles = item.namedFiles?.flatMap((namedFile) => versionToSend(namedFile, 'input') ?? []);
    return [{ ...item, file, ...(namedFiles && { namedFiles }) }];
  });
  if (newOnly === true) {
    const outputs = await outputsOfOthers(plan, items);
    const isOutput = ({ file }: PlannedItem): boolean =>
      file !== null &&
      outputs.has(pathKey(withoutRenameSuffix(file.absolute))) &&
      howSelected(file, namedKeys) !== 'path';
    for (const { file } of items.filter(isOutput)) skipped.add(file?.path ?? '');
    items = items.filter((item) => !isOutput(item));
  }

  const names = formatNameList([...skipped]);
  if (items.length === 0 && plan.items.length > 0)
    throw failureError('not-found', msg('submit.onlyEarlierResults', { names }), msg('submit.giveFullName'));
  const remarks = skipped.size === 0 ? [] : [msg('submit.earlierResultsSkipped', { names })];
  const isComplete = items.length === plan.items.length;
  return {
    ...plan,
    shared,
    items: isComplete ? items : renumbered(items),
    remarks: [...plan.remarks, ...remarks, ...withheldRemark(withheld)],
  };
}

/** Redirects the submission's list of lines or rows to the version that upstream steps produced in this run. */
export async function withCurrentList(
  peer: ResultLookupDependencies,
  submission: CheckedSubmission,
): Promise<CheckedSubmission> {
  const { list, cwd } = submission;
  const upstream = list === undefined ? [] : await findUpstreamSteps(peer, submission);
  if (list === undefined || upstream.length === 0) return submission;
  const path = pathWithin(cwd, list.path) ?? list.path;
  const gathered = (await gatheredFiles(peer, upstream)).find((file) => file.path === path);
  if (gathered !== undefined) return { ...submission, list: { ...list, path: gathered.absolute } };
  const real = await realPath(resolve(cwd, list.path)).catch(() => null);
  const [stat] = real === null ? [] : await peer.store.statReader.stat([real]);
  if (real === null || stat?.type !== 'file') return submission;
  const file = toSelectedFile(path, real, stat);
  const current = (await UpstreamOverlay.of(peer, upstream, [], [file])).resolve(file, 'path');
  return typeof current === 'object' ? { ...submission, list: { ...list, path: current.absolute } } : submission;
}

function howSelected(file: SelectedFile, namedKeys: ReadonlySet<string>): SelectedBy {
  if (namedKeys.has(pathKey(file.absolute))) return 'path';
  return namedFolderOf(file, namedKeys) === null ? 'match' : 'folder';
}

/** The innermost folder that contains the file and is named by the submission. */
function namedFolderOf({ absolute }: SelectedFile, namedKeys: ReadonlySet<string>): string | null {
  for (let folder = dirname(absolute); basename(folder) !== ''; folder = dirname(folder))
    if (namedKeys.has(pathKey(folder))) return folder;
  return null;
}

/**
 * The `pathKey`s of the files that tasks declare as outputs, except each task's own input. This identifies results even
 * if the ledger has no record of them.
 */
export async function outputsOfOthers(
  plan: Pick<InputSet, 'job' | 'spec'>,
  items: readonly PlannedItem[],
): Promise<ReadonlySet<string>> {
  const folder = await realFolder(plan.job.resultsFolder);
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
