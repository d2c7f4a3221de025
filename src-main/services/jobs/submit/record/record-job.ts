/** Converts one job's tasks and results into entries of the ledger. `JobRecorder` decides when. */
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { fileModeOf } from '../../../../../shared/domain/file-modes.ts';
import type { JobManifest, StagedEntry } from '../../../../../shared/domain/task.ts';
import type { Task } from '../../../../core/tasks/job.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { elementKeys, type DoneTask, type ElementKey, type SharedInputs } from '../../../files/ledger/done-tasks.ts';
import { ownHashes, smallFilesOf, withOwnHashes } from '../../../files/ledger/own-hashes.ts';
import { shortHash } from '../../../files/ledger/runs.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import { decidingAttemptName } from '../../../files/results/records/attempt-names.ts';
import { literalOutputs } from './expected-outputs.ts';
import type { RecordedResults, ResultLookupDependencies } from './recorded-results.ts';
import { describeSource } from './split-source.ts';

/** Writes what a job has done so far to the ledger, and syncs it. Repeating this is harmless. Throws on disk errors. */
export async function recordJob(
  peer: ResultLookupDependencies,
  recorded: RecordedResults,
  signal: AbortSignal,
): Promise<void> {
  const { store, ledger } = peer;
  const { run, manifest, record, spec } = recorded;
  // Tasks are recorded only if `newOnly` could compare a later run with them. Result files are always recorded.
  const isComparable =
    manifest !== null &&
    manifest.stdin === undefined &&
    spec.handOn !== 'only' &&
    (fileModeOf(spec, manifest).recordsTasks || record.newOnly === true);
  using hold = store.hold();
  if (isComparable) {
    const inputs = [...manifest.shared, ...manifest.items.flatMap((item) => item.inputs)];
    hold.keep(smallFilesOf(inputs).map(({ hash }) => hash));
  }

  const describe = isComparable ? await taskDescriber(peer, recorded, manifest, signal) : null;
  for (const batch of recorded.tasks()) {
    signal.throwIfAborted();
    // Each task is copied, because it may end while its results are read.
    const copies = batch.map((task) => ({ ...task }));
    const observedBy = isComparable ? await observationsOf(peer, recorded, copies) : () => undefined;
    const outcomes = await Promise.all(
      copies.map(async (task) => {
        const found = await recorded.ofTask(task);
        const files = typeof found === 'string' ? [] : await withOwnHashes(store, found);
        const done = await describe?.(task, typeof found === 'string' ? found : files.map(({ entry }) => entry));
        return { files, done: done && ([done[0], { ...done[1], observed: observedBy(task) }] as const) };
      }),
    );
    await ledger.files.add(
      outcomes.flatMap(({ files }) => files),
      'earlier',
    );
    const tasks = outcomes.flatMap(({ done }) => (done ? [done] : []));
    const hashed = await ownHashes(
      store,
      tasks.flatMap(([, { inputs = [] }]) => inputs),
    );
    await ledger.tasks.add(
      run,
      tasks.map(([element, task]) => [
        element,
        { ...task, inputs: task.inputs?.map((file) => hashed.get(file) ?? file) },
      ]),
    );
  }
  await ledger.tasks.sync(run);
}

/** Returns a function that makes the ledger's entry for a task, or null if the task gets none. */
async function taskDescriber(
  { store, submissions }: ResultLookupDependencies,
  recorded: RecordedResults,
  manifest: JobManifest,
  signal: AbortSignal,
) {
  const { job, run, record, spec } = recorded;
  const keyOf = elementKeys(spec);
  const superseded = new Map(record.superseded);
  const uncompared = new Set(record.uncompared);
  const shared = sharedInputs(
    store,
    manifest.shared.filter(({ path }) => !uncompared.has(path)),
  );
  const isDiscarded = !returnsFiles(spec) && (await submissions.readRequest(job.manifest))?.['noOutput'] === true;
  // Earlier releases did not note whether a job ran with `newOnly`. It is assumed for those with a list.
  const mayExpire = !(record.newOnly ?? (job.taskCount > 1 || manifest.items[0]?.file !== undefined));
  return async (task: Task, results: DoneTask['results']): Promise<readonly [ElementKey, DoneTask] | null> => {
    const { index } = task;
    const item = taskItemAt(manifest, index);
    const split = splitFileOf(record.splits, index);
    if (item === undefined) return null;
    // The first piece stands for the whole file, once it holds the joined results.
    if (split !== undefined && (index !== split.first || !record.joined.has(decidingAttemptName(task)))) return null;

    // An earlier success no longer counts if the user has retried the task.
    if (task.state !== 'succeeded')
      return task.attempts.some(({ state }) => state === 'succeeded')
        ? [keyOf(item), { run, index, mayExpire, results: 'unknown' }]
        : null;
    const inputs = split === undefined ? await submissions.parts.inputsOf(job.manifest, index, item) : [];
    // A success that the user has undone does not count either, and the rows that it had replaced are back.
    if (record.settlement?.isUndone === true)
      return [keyOf(item), { run, index, mayExpire, results: 'unknown', inputs, appended: superseded.get(index) }];
    const appended = record.appendOffsets.textsOf(index);
    const resultPaths = new Set(typeof results === 'string' ? [] : results.map(({ path }) => path));
    const missing = literalOutputs(spec.outputs, item).filter((name) => !resultPaths.has(name));
    return [
      keyOf(item),
      {
        run,
        index,
        shared,
        mayExpire,
        results: isDiscarded ? 'discarded' : results,
        ...(split && { source: await describeSource(split, store, signal) }),
        ...(inputs.length > 0 && { inputs }),
        ...(missing.length > 0 && { missing }),
        ...(appended.length > 0 && { appended }),
      },
    ];
  };
}

/** Returns a function that gives what one of these tasks has used in its view. */
async function observationsOf(
  { submissions: { served }, replica }: ResultLookupDependencies,
  { job, record }: RecordedResults,
  tasks: readonly Task[],
): Promise<(task: Task) => DoneTask['observed']> {
  if (record.view === undefined) return () => undefined;
  const reported = await served.setsOfAttempts(job.manifest, tasks.map(decidingAttemptName));
  return (task) => {
    const hashes = reported.get(decidingAttemptName(task));
    if (hashes !== undefined)
      return hashes?.map((hash) => ({ hash, read: () => served.readSet(job.manifest, hash) })) ?? 'unknown';
    // A machine with views reports on every task, so its report is lost or still on its way.
    const worker = task.attempts.at(-1)?.node;
    return worker && replica.state().inventory.attributesOf(worker)?.hasView === true ? 'unknown' : undefined;
  };
}

function sharedInputs(store: ContentStore, shared: readonly StagedEntry[]): SharedInputs | undefined {
  if (shared.length === 0) return undefined;
  const read = async (): Promise<readonly StagedEntry[]> => {
    const hashed = await ownHashes(store, shared);
    return shared.map((entry) => hashed.get(entry) ?? entry);
  };
  return { hash: shortHash(JSON.stringify(shared)), read };
}
