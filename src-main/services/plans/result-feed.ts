import { fail, toFailure, usageError, failureError, type Failure } from '../../../shared/domain/failure.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { jobId, type JobId } from '../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Task } from '../../core/tasks/job.ts';
import { sortedNaturally } from '../files/paths/natural-order.ts';
import { filesOf } from '../../formats/staged-entries.ts';
import type { TaskFiles } from '../files/copies/task-files.ts';
import type { Feed } from './feeds.ts';
import type { WorkflowSteps } from './workflow-steps.ts';
import type { Replica } from '../replica/replica.ts';

const pollMs = 100;
/** The pause between two jobs of a step grows by this factor, so that a step that runs for days has only a few hundred. */
const pauseGrowth = 1.05;

export interface HandedResultsOptions {
  readonly replica: Replica;
  readonly taskFiles: Pick<TaskFiles, 'readList'>;
  readonly signal: AbortSignal;
}

/** The succeeded tasks of these jobs. Throws `precondition-failed` if the log has forgotten one of the jobs. */
export const succeededTasksOf = (
  { replica }: Pick<HandedResultsOptions, 'replica'>,
  jobs: readonly JobId[],
): readonly Task[] =>
  jobs.flatMap((id) => {
    const { tasks } = replica.state();
    if (tasks.job(id) !== null)
      return tasks
        .begunTasks(id)
        .flatMap((portion) => [...portion.tasks()].filter(({ state }) => state === 'succeeded'));
    throw failureError(
      'precondition-failed',
      msg('submit.resultsForgotten', { job: id }),
      msg('submit.submitStepsAgain'),
    );
  });

/** The files that tasks left on their workers, in natural order. Throws `bad-input` if two have the same name. */
export async function handedResults(
  { taskFiles, signal }: HandedResultsOptions,
  tasks: readonly Task[],
  isTaken = (_path: string) => false,
): Promise<StagedFile[]> {
  const files = new Map<string, StagedFile>();
  for (const { job, outputs } of tasks) {
    const entries =
      outputs === null
        ? []
        : await taskFiles.readList(outputs.manifest, signal).catch(() => {
            throw failureError('peer-unreachable', msg('schedule.resultsUnreachable', { job }));
          });
    for (const file of filesOf(entries)) {
      if (files.has(file.path) || isTaken(file.path))
        throw usageError(
          msg('schedule.sameResultName', { path: readableName(file.path) }),
          msg('schedule.nameResultsApart', { example: '{stem}' }),
        );
      files.set(file.path, file);
    }
  }
  return sortedNaturally(files.keys()).flatMap((path) => files.get(path) ?? []);
}

export interface ResultFeedOptions extends HandedResultsOptions {
  readonly steps: WorkflowSteps;
  /** Ends the step, because all results have been passed to it or because it cannot go on. */
  readonly finish: (id: number, failure: Failure | null) => Promise<void>;
}

/** Passes the results of one step to a step with `each-result` as they appear. */
export const resultFeed = (options: ResultFeedOptions): Feed => ({
  async next(plan) {
    const { shown, submission, seen = {} } = plan;
    const source = options.steps.feedSource(plan);
    const againMs = source?.isOver === true ? pollMs : Math.min(600_000, pollMs * pauseGrowth ** shown.runs.length);
    // Results wait for a larger batch while the previous one has tasks that no machine has taken.
    const isBacklogged = (options.replica.state().tasks.job(jobId(shown.runs[0]?.job ?? 0))?.counts.waiting ?? 0) > 0;
    if (source === null || (isBacklogged && !source.isOver)) return { batch: null, againMs };
    try {
      const tasks = succeededTasksOf(options, source.jobs).filter((task) => seen[keyOf(task)] === undefined);
      const each = await handedResults(options, tasks, (path) => seen[`/${path}`] !== undefined);
      if (each.length > 0) {
        const keys = [...tasks.map(keyOf), ...each.map(({ path }) => `/${path}`)];
        const workflow = { jobNames: [], upstream: [], each };
        const batch = {
          submission: { ...submission, workflow },
          seen: Object.fromEntries(keys.map((key) => [key, { stamp: '' }])),
        };
        return { batch, againMs };
      }
      const nothing = fail(
        'not-found',
        msg('submit.noFilesReturned', { id: source.jobs.join(', ') }),
        msg('submit.nameOutputs'),
      );
      if (source.hasSucceeded) await options.finish(shown.id, plan.seen === undefined ? nothing.failure : null);
    } catch (error) {
      if (toFailure(error).code === 'peer-unreachable') throw error;
      await options.finish(shown.id, toFailure(error));
    }
    return { batch: null, againMs: source.isOver ? 10 * pollMs : againMs };
  },
});

const keyOf = ({ job, index }: Task): string => `${job}.${index}`;
