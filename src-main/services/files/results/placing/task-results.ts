/** The first step of placing: reads what a task was given and what it returned. No result is written yet. */
import { posix } from 'node:path';
import { outputPatterns } from '../../../../../shared/domain/created-files.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import type { AbsentEntry, JobManifest, StagedEntry, TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Run } from '../../../../formats/ledger.ts';
import { filesOf, isAbsent, presentEntries } from '../../../../formats/staged-entries.ts';
import { withOwnHashes } from '../../ledger/own-hashes.ts';
import { placedResults, runOf, type PlacedResult } from '../../ledger/runs.ts';
import { manifestInView } from '../../manifests/manifest-in-view.ts';
import { readDifference } from '../../manifests/manifest-codec.ts';
import { withPosixModes } from '../../manifests/windows-modes.ts';
import { withNameSuffix } from '../../paths/name-suffix.ts';
import { isInGitFolder } from '../../paths/relative-paths.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import { editedInputsOf, partitionRequestedOutputs } from '../transport/requested-outputs.ts';
import { leadsOutside, nothingAccepted, ViewResults } from './accepted-changes.ts';
import { GivenFiles } from './given-files.ts';
import type { JobChangeLog } from './job-change-log.ts';
import type { PlacingContext } from './placing-context.ts';
import { spellingOf } from './result-spelling.ts';
import { type EndedTask, type ResultsJob, submissionTimeOf } from './results-job.ts';
import { appendsToSharedOutputs, taskSubfolderOf } from './task-subfolder.ts';
import { readAttemptInputs } from '../records/attempt-inputs.ts';

/** All paths are spelled as in the user's folder; see `result-spelling.ts`. */
export interface TaskResults {
  readonly job: ResultsJob;
  readonly task: EndedTask;
  readonly policy: DeliveryPolicy;
  /** The job as the ledger knows it. `run.folder` is the real path of the results folder. */
  readonly run: Run;
  /** The subfolder for the results; null if they go directly into the job's folder. */
  readonly subfolder: string | null;
  readonly changeLog: JobChangeLog;

  readonly manifest: JobManifest;
  /** The task's own part of the manifest. */
  readonly item: TaskItem;
  /** The task's inputs. */
  readonly given: GivenFiles;
  /** When they were read, by this machine's clock. */
  readonly givenAt: number;
  /** They were read when the task had its job's lock, and so include what the job's earlier tasks have changed. */
  readonly isRefreshed: boolean;

  /** The files, links and folders that the task returned. */
  readonly entries: readonly StagedEntry[];
  /** The inputs that it deleted, and the files that it wrote but did not return. */
  readonly absent: readonly AbsentEntry[];
  /** What the task has changed in its view beyond its inputs. */
  readonly view: ViewResults;
  /** The results that have the content of an original and no blob, each with that original's name. See `kept-contents.ts`. */
  readonly kept: ReadonlyMap<StagedEntry, string>;
  /** The paths that `--output` names. */
  readonly namedOutputs: ReadonlySet<string>;
  /** The files among `entries`, in their order, as the ledger records them. */
  readonly ledgerFiles: readonly PlacedResult[];
}

/** Throws on disk or store errors, and if the job's manifest is gone. */
export async function readTaskResults(context: PlacingContext, job: ResultsJob, task: EndedTask): Promise<TaskResults> {
  const { store, records, manifests, caches } = context;
  const { record, spec } = job;
  const policy = await caches.policyOf(job);
  const spelling = spellingOf(job);
  const refreshed = record.refreshed.get(task.name);
  const inputs = await readAttemptInputs(manifests, job.manifest, task.index, refreshed);
  if (inputs === null) throw failureError('not-found', msg('results.manifestGone'));
  const { item } = inputs;
  const givenAt = refreshed?.readAt ?? submissionTimeOf(job, context.clock);

  const listed = await readDifference(store, task.list);
  if (record.perTask && !task.failed) {
    const { appended } = (await records.acceptedOf(job.manifest, task.name)) ?? nothingAccepted;
    const begun = filesOf(presentEntries(listed)).flatMap(({ path, isAppended }) => (isAppended ? path : []));
    if (!policy.keepsExistingFiles && appendsToSharedOutputs(job, inputs.manifest, [...appended, ...begun]))
      await records.recordInJobFolder(job.manifest, task.name);
  }

  // A task that has failed into a subfolder changes nothing else, so its files from outside the job's folder go there too.
  const subfolder = await taskSubfolderOf(context, job, task);
  const run = await runOf(job, record);
  const accepted = task.failed && subfolder !== null ? null : await records.acceptedOf(job.manifest, task.name);
  // Only a task in a view reports changes, and it describes the files that it was not sent.
  const sent = accepted === null ? inputs.manifest : manifestInView(inputs.manifest);
  const view = new ViewResults(accepted ?? nothingAccepted, run.folder);

  // What the task returned. The list comes from the worker, and may name files that nobody asked for.
  const edited = editedInputsOf(sent, item, accepted);
  const { requested } = partitionRequestedOutputs(listed, outputPatterns(spec), item, edited);
  const returned = await spelling.spellEntries(view.withDeletions(requested));
  const named = await spelling.spellEntries(partitionRequestedOutputs(requested, spec.outputs, item).requested);

  // What it was given.
  const manifest = { ...sent, shared: await spelling.spellEntries(sent.shared) };
  const own = await spelling.spellEntries(await records.parts.inputsOf(job.manifest, task.index, item));
  const given = new GivenFiles(refreshed ?? record, manifest, item, own, {
    given: await spelling.spellEntries(view.given),
    outside: view.outside,
  });

  // Where its results go, and with which permissions and times.
  const changeLog = await caches.changeLogOf(job, run.folder);
  const namedOutputs = new Set(named.map(({ path }) => path));
  const mayStay = spec.workdir === undefined && subfolder === null;
  const isStaying = mayStay ? await caches.stayingOf(job, run.folder, context.runTool) : null;
  const isUnasked = ({ path }: StagedEntry): boolean =>
    given.get(path) === undefined && !view.appended.has(path) && !namedOutputs.has(path) && !leadsOutside(path);
  const staying = new Set(
    isStaying && presentEntries(returned).filter((entry) => isUnasked(entry) && isStaying(entry)),
  );
  const ignored = [...staying].flatMap(({ type, path }): AbsentEntry[] =>
    type === 'folder' ? [] : [{ type: 'withheld', path, isIgnored: true }],
  );
  const present = presentEntries(returned)
    .filter((entry) => !staying.has(entry) && !(policy.followsGit && isInGitFolder(entry.path)))
    .map((entry) => (task.failed && subfolder !== null ? namedAsTail(entry) : entry));
  const withModes = task.isFromWindows ? await withPosixModes(present, store) : present;
  const sources = {
    shared: manifest.shared,
    own,
    sourceOf: (name: string) => given.sourceOf(name),
    isWritten: (path: string) => changeLog.writtenAt(changeLog.log.nameOf(path)) !== undefined,
  };
  const written = await caches.unseenEditsOf(job).dateResults(withModes, sources, givenAt);
  const kept = view.keptBeside(written);
  const entries = kept.size === 0 ? written : [...written, ...kept.keys()];

  const files = filesOf(entries);
  const ledgerFiles = placedResults({ run, spec, manifest }, task.index, subfolder, files).map((result, index) =>
    view.forLedger(result, files[index]?.path ?? ''),
  );
  const writtenCount = filesOf(written).length;
  return {
    job,
    task,
    policy,
    run,
    subfolder,
    changeLog,
    manifest,
    item,
    given,
    givenAt,
    isRefreshed: refreshed !== undefined,
    entries,
    absent: [...returned.filter(isAbsent), ...ignored],
    view,
    kept,
    namedOutputs,
    ledgerFiles: [
      ...(await withOwnHashes(store, ledgerFiles.slice(0, writtenCount))),
      ...ledgerFiles.slice(writtenCount),
    ],
  };
}

/** Under the original's name, somebody would copy it over the original. */
function namedAsTail(entry: StagedEntry): StagedEntry {
  if (entry.type !== 'file' || entry.isTail !== true) return entry;
  const name = withNameSuffix(posix.basename(entry.path), ' (appended part)');
  return { ...entry, path: posix.join(posix.dirname(entry.path), name) };
}
