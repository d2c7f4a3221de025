import type { DrillReport } from '../../../shared/contract/outage-drills.ts';
import type { JobId } from '../../../shared/domain/ids.ts';
import { joined, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import type { Job, Task } from '../../core/tasks/job.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';

type Jobs = Pick<SwarmStateView['tasks'], 'job' | 'tasksPage'>;

const tasksPerPage = 1_000;
const sentencesMax = 3;

/** Formats a task as users type it: `81.3`, or just `81` for a single-task job. */
export const formatTaskRef = (job: Pick<Job, 'id' | 'taskCount'>, index: number): string =>
  job.taskCount === 1 ? String(job.id) : `${job.id}.${index}`;

const jobsOf = (tasks: Jobs, ids: Iterable<JobId>): readonly Job[] =>
  [...ids].map((id) => tasks.job(id)).filter((job) => job !== null);

const sum = (jobs: readonly Job[], count: (job: Job) => number): number =>
  jobs.reduce((all, job) => all + count(job), 0);

/** Summarises in one sentence how far these jobs have got. */
export function summarizeDrillProgress(
  tasks: Jobs,
  ids: Iterable<JobId>,
): NonNullable<Unrendered<DrillReport>['result']> {
  const jobs = jobsOf(tasks, ids);
  const all = sum(jobs, ({ taskCount }) => taskCount);
  return {
    good: true,
    text: msg(all === 1 ? 'drill.doneSoFarOfOne' : 'drill.doneSoFar', {
      done: sum(jobs, ({ counts }) => counts.succeeded),
      all,
    }),
  };
}

/** Checks in the log, task by task, that these jobs lost no task and completed none twice. */
export function computeDrillVerdict(tasks: Jobs, ids: Iterable<JobId>): NonNullable<Unrendered<DrillReport>['result']> {
  const jobs = jobsOf(tasks, ids);
  if (jobs.length === 0)
    return {
      good: true,
      text: msg('drill.noJobRan'),
    };
  const problems = jobs.flatMap((job) => findProblems(tasks, job));
  if (problems.length > 0) return { good: false, text: joined(problems.slice(0, sentencesMax), ' ') };
  const all = sum(jobs, ({ taskCount }) => taskCount);
  const done = sum(jobs, ({ counts }) => counts.succeeded);
  if (done < all)
    return { good: true, text: msg(all === 1 ? 'drill.onlyTaskNotMissing' : 'drill.noneMissing', { done, all }) };
  return {
    good: true,
    text: all === 1 ? msg('drill.taskDone') : msg('drill.allTasksDone', { all }),
  };
}

/** Returns a sentence for each problem; none for an intact job. */
function findProblems(tasks: Jobs, job: Job): readonly Text[] {
  let listed = 0;
  const twice: Task[] = [];
  const failed: Task[] = [];
  for (let from = 0; from < job.taskCount; from += tasksPerPage)
    for (const task of tasks.tasksPage(job.id, from, tasksPerPage).tasks) {
      listed += 1;
      if (task.attempts.filter(({ state }) => state === 'succeeded').length > 1) twice.push(task);
      if (task.state === 'failed' || task.state === 'timed-out' || task.state === 'lost') failed.push(task);
    }
  const [first] = failed;
  return [
    ...(listed === job.taskCount ? [] : [msg('drill.tasksMissing', { id: job.id, listed, taskCount: job.taskCount })]),
    ...twice.map(({ index }) => msg('drill.doneTwice', { task: formatTaskRef(job, index) })),
    ...(first === undefined
      ? []
      : [
          msg('drill.tasksFailed', {
            count: failed.length,
            taskCount: job.taskCount,
            id: job.id,
            task: formatTaskRef(job, first.index),
            reason: currentWording(first.reason) || first.state,
          }),
        ]),
  ];
}
