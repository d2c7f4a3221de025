/** The second step of placing: sets up the three objects that compare, write and log one task's results. */
import { english } from '../../../../../shared/language/message.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { formatProducer } from '../../ledger/runs.ts';
import type { Appends } from './file-facts.ts';
import { mayLeadOutside } from './outward-links.ts';
import type { PlacingContext } from './placing-context.ts';
import { ResultFolder } from './result-folder.ts';
import { PlacingSteps } from './placing-steps.ts';
import { TaskDifference } from './task-difference.ts';
import type { TaskResults } from './task-results.ts';

const nodeUmask = process.umask();

export interface TaskDelivery extends TaskResults {
  /** Logs the task's changes, for `skein undo` and `skein apply`. */
  readonly changes: PlacingSteps;
  /** Knows which inputs the task has deleted or renamed. */
  readonly difference: TaskDifference;
  /** Writes the results, and remembers what became of them. */
  readonly folder: ResultFolder;
}

export async function prepareDelivery(context: PlacingContext, results: TaskResults): Promise<TaskDelivery> {
  const changes = changesOf(context, results);
  const difference = await differenceOf(context, results, changes);
  const folder = await folderOf(context, results, changes, difference);
  return { ...results, changes, difference, folder };
}

function changesOf({ records }: PlacingContext, results: TaskResults): PlacingSteps {
  const { job, task, policy, changeLog, given, entries, ledgerFiles } = results;
  const tracksUnsettled = job.record.resultsTo !== undefined || results.isRefreshed;
  return new PlacingSteps({
    job: changeLog,
    task: task.index,
    attempt: task.name,
    policy,
    linkedInputs: job.record.linkedInputs ?? [],
    hashed: new Map(filesOf(entries).map((file, index) => [file, ledgerFiles[index]?.entry ?? file])),
    sources: () => given.sources(),
    retainedBlobs: task.retainedBlobs,
    onNotable: () => records.recordHasChanges(job.manifest),
    onUnsettled: tracksUnsettled ? () => records.recordUnsettled(job.manifest, task.index) : undefined,
  });
}

function differenceOf(context: PlacingContext, results: TaskResults, changes: PlacingSteps): Promise<TaskDifference> {
  const { job, task, policy, run, subfolder, given, entries, absent, changeLog } = results;
  return TaskDifference.of({
    store: context.store,
    job,
    task,
    policy,
    changeLog,
    folder: run.folder,
    subfolder,
    given,
    entries,
    absent,
    isRefreshed: results.isRefreshed,
    submittedAt: results.givenAt,
    nameOf: changes.nameOf,
    versionOf: (entry) => changes.versionOf(entry),
  });
}

async function folderOf(
  context: PlacingContext,
  results: TaskResults,
  changes: PlacingSteps,
  difference: TaskDifference,
): Promise<ResultFolder> {
  const { job, task, policy, run, subfolder, item, given, namedOutputs, entries, kept } = results;
  const hasSubfolder = subfolder !== null;
  return new ResultFolder(job.record.folder, {
    store: context.store,
    mutex: context.locks,
    platform: process.platform,
    changes,

    // The job.
    policy,
    submittedAt: results.givenAt,
    umask: job.record.umask ?? nodeUmask,
    linkedInputs: new Map(job.record.linkedInputs),

    // The task.
    producerName: english(formatProducer({ job: job.id, taskCount: job.taskCount }, task.index)),
    hasFailed: task.failed,
    isRefreshed: results.isRefreshed,
    hasSubfolder,
    namedOutputs,
    inheritedModes: difference.inheritedModes,
    interimNames: difference.interimNames,
    renamedFolders: await difference.renamedFolders(),
    resultFolders: new Set(entries.flatMap(({ type, path }) => (type === 'folder' ? path : []))),
    // A retry would add the lines of a failed task again.
    appends: task.failed && hasSubfolder ? undefined : appendsOf(context, results),

    // Look-ups for single files.
    mayLeadOutside: (link, path) => mayLeadOutside(context, results, link, path),
    originOf: (name) => difference.originOf(name),
    keptFrom: (result) => {
      const name = kept.get(result);
      const linked = name === undefined ? undefined : results.view.linked.get(name);
      if (linked !== undefined && result.type === 'file') return { file: result, path: linked };
      const file = name === undefined ? undefined : given.get(name);
      const path = file && given.sourceOf(file.path);
      return file?.type === 'file' && path ? { file, path } : undefined;
    },
    given: (name) => difference.given(name),
    givenVersion: (name) => difference.givenVersion(name),
    sourceOf: (name) => given.sourceOf(name),
    producersOf: (files) => context.producers.of(files, { job, policy, run, item, index: task.index }),
  });
}

/** Keeps the journal of a task's appends in the job's record. */
function appendsOf(
  { records, interruptedAppends }: PlacingContext,
  { job, task, policy, given, view }: TaskResults,
): Appends {
  const { record, manifest } = job;
  return {
    files: record.appended,
    judged: view.appended,
    seenRuleOf: ({ path, isAppended }) => {
      if (view.appended.has(path)) return policy.keepsExistingFiles ? 'kept' : 'merged';
      const isShared = given.get(path) === undefined || (policy.mergesAddedLines && !given.isTaskInput(path));
      return isAppended === true && isShared ? 'merged' : null;
    },
    treatsGrowthAsAppend: (path) => policy.mergesAddedLines && !given.isTaskInput(path),
    offsetOf: (name) => record.appendOffsets.of(task.index, name),
    isWhole: (name) => record.appendOffsets.wholeAttemptOf(task.index, name) === task.name,
    begin: (append, text) =>
      records.recordAppendBegun(manifest, { ...append, task: task.index, attempt: task.name }, text),
    end: (name, isWhole) => records.recordAppendEnded(manifest, { task: task.index, name, isWhole }),
    recoverAt: (paths) => interruptedAppends.recoverAt(paths),
  };
}
