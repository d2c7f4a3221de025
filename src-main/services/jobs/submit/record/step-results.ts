/** Reads which result files an earlier workflow step or job has produced, for the jobs that depend on it. */
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import type { Run } from '../../../../formats/ledger.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { isOutsideName } from '../../../../formats/view-changes.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { DoneTask } from '../../../files/ledger/done-tasks.ts';
import { runIdOf, type TaskResult } from '../../../files/ledger/runs.ts';
import { ExpectedOutputs } from './expected-outputs.ts';
import { locateResult, RecordedResults, type ResultLookupDependencies } from './recorded-results.ts';

/** A job that made some of a step's results, or may still make them. */
export interface Producer {
  readonly run: Run;
  /** Whether some results are not in their folder yet. */
  readonly isPending: boolean;
  expected(): Promise<Pick<ExpectedOutputs, 'isNamed' | 'wasSent' | 'isLikely'>>;
}

/** The results of a step in this run, including those that `newOnly` reused from earlier runs. */
export interface StepResults {
  /** Each result with its current file, which is null if it was deleted. */
  readonly files: readonly { readonly result: TaskResult; readonly file: SelectedFile | null }[];
  readonly producers: readonly Producer[];
  /** The ids of jobs whose results are no longer on record. */
  readonly forgotten: readonly number[];
}

/** Takes each set of tasks from the ledger, or else from its job in the log. */
export async function readStepResults(peer: ResultLookupDependencies, sets: ReusedTasks): Promise<StepResults> {
  const inLedger = await findInLedger(peer, sets);
  const done = [...inLedger.values()].flat();
  const results = done.flatMap(({ run, index, results: entries }): TaskResult[] =>
    typeof entries === 'string' ? [] : filesOf(entries).map((entry) => ({ run, task: index, entry })),
  );
  // There may be thousands of earlier runs, all with the same command, so they count as one producer.
  const producers: Producer[] = done
    .slice(0, 1)
    .map(({ run }) => ({ run, isPending: false, expected: () => expectedOf(done) }));

  const forgotten = new Set<number>();
  for (const { job: id, run, tasks } of sets.filter((set) => !inLedger.has(set))) {
    const job = peer.replica.state().tasks.record(jobId(id));
    const isInLog = job !== undefined && (run === undefined || run === runIdOf(job.manifest));
    const recorded = isInLog ? await RecordedResults.of(peer, job) : null;
    if (recorded === null) {
      forgotten.add(id);
      continue;
    }
    let isPending = tasks === undefined && recorded.job.endedAt === null;
    const wanted = tasks === undefined ? null : new Set(tasks);
    for (const batch of recorded.tasks()) {
      const succeededTasks = batch.filter(({ index, state }) => state === 'succeeded' && (wanted?.has(index) ?? true));
      for (const found of await Promise.all(succeededTasks.map((task) => recorded.ofTask(task)))) {
        if (found === 'pending') isPending = true;
        else if (found === 'unknown') forgotten.add(id);
        else for (const result of found) results.push(result);
      }
    }
    producers.push({ run: recorded.run, isPending, expected: async () => new ExpectedOutputs(recorded) });
  }

  const files: StepResults['files'][number][] = [];
  // A result outside the job's folder has no name in a later step's folder. That step finds it in its view.
  for (const result of results.filter(({ entry }) => !isOutsideName(entry.path)))
    files.push({ result, file: await locateResult(peer, result) });
  return { files, producers, forgotten: [...forgotten] };
}

/** The sets of which the ledger has every task with its results. */
async function findInLedger(
  { ledger }: ResultLookupDependencies,
  sets: ReusedTasks,
): Promise<ReadonlyMap<object, readonly DoneTask[]>> {
  const byRun = new Map(sets.map(({ run }) => [run, new Map<number, DoneTask>()]));
  const work = sets[0]?.work;
  if (work !== undefined)
    await ledger.tasks.forEach(work, (task) => {
      if (task.results !== 'pending' && task.results !== 'unknown') byRun.get(task.run.id)?.set(task.index, task);
    });
  return new Map(
    sets.flatMap((set) => {
      const tasksOfRun = byRun.get(set.run);
      const tasks = set.tasks?.flatMap((index) => tasksOfRun?.get(index) ?? []) ?? [...(tasksOfRun?.values() ?? [])];
      const isComplete = tasks.length === (set.tasks?.length ?? tasks[0]?.run.taskCount);
      return isComplete ? [[set, tasks.sort((one, other) => one.index - other.index)]] : [];
    }),
  );
}

async function expectedOf(tasks: readonly DoneTask[]): ReturnType<Producer['expected']> {
  const named = new Set(tasks.flatMap(({ missing = [] }) => missing));
  const sent = new Set(tasks.flatMap(({ inputs = [] }) => inputs.map(({ path }) => path)));
  for (const shared of new Map(tasks.map((task) => [task.shared?.hash, task.shared])).values())
    for (const { path } of (await shared?.read()) ?? []) sent.add(path);
  return { isNamed: (name) => named.has(name), wasSent: (path) => sent.has(path), isLikely: () => false };
}
