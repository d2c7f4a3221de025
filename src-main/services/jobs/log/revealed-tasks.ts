import { isCommandHidden } from '../../../../shared/domain/hidden-command.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Attempt, JobSpec } from '../../../../shared/domain/task.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { JoinedTasks } from './joined-tasks.ts';

/** Converts between what a log has of a job, and what this machine's user may see of it. */
export interface JobRevealer {
  shownSpecOf(job: Job): JobSpec;
  shownReason(job: Job, logged: string): string;
  hideReason(job: Job, reason: string): string;
}

/** A job is changed in place, and services cache by its identity, so each has one view that follows it. */
const views = new WeakMap<Job, Job>();

/** The jobs of all logs with their commands and reasons decrypted, as far as this machine's user may see them. */
export class RevealedTasks extends JoinedTasks {
  readonly #revealer: JobRevealer;

  constructor(tables: readonly TaskTableView[], revealer: JobRevealer) {
    super(tables);
    this.#revealer = revealer;
  }

  override jobs(): readonly Job[] {
    return super.jobs().map((job) => this.#job(job));
  }

  override job(id: JobId): Job | null {
    const job = super.job(id);
    return job && this.#job(job);
  }

  override record(id: JobId): ReturnType<TaskTableView['record']> {
    const job = super.record(id);
    return job && this.#job(job);
  }

  override *records(): ReturnType<TaskTableView['records']> {
    for (const job of super.records()) yield this.#job(job);
  }

  override unfinishedJobs(): ReturnType<TaskTableView['unfinishedJobs']> {
    return super.unfinishedJobs().map((job) => this.#job(job));
  }

  override *waitingJobs(): ReturnType<TaskTableView['waitingJobs']> {
    for (const job of super.waitingJobs()) yield this.#job(job);
  }

  override task(id: JobId, index: number): Task | null {
    const task = super.task(id, index);
    return task && this.#task(task);
  }

  override tasksPage(...page: Parameters<TaskTableView['tasksPage']>): ReturnType<TaskTableView['tasksPage']> {
    const { tasks, total } = super.tasksPage(...page);
    return { tasks: tasks.map((task) => this.#task(task)), total };
  }

  override begunTasks(id: JobId): ReturnType<TaskTableView['begunTasks']> {
    return super
      .begunTasks(id)
      .map(({ endedAt, tasks }) => ({ endedAt, tasks: () => Iterator.from(tasks()).map((task) => this.#task(task)) }));
  }

  #job<Logged extends Job>(job: Logged): Logged {
    if (!isCommandHidden(job.spec)) return job;
    return views.getOrInsertComputed(job, () => viewOf(job, this.#revealer)) as Logged;
  }

  #task(task: Task): Task {
    const job = task.reason === '' && !task.attempts.some(hasReason) ? null : super.job(task.job);
    if (job === null || !isCommandHidden(job.spec)) return task;
    const shown = (reason: string): string => this.#revealer.shownReason(job, reason);
    const attempts = task.attempts.map((attempt) =>
      hasReason(attempt)
        ? { ...attempt, outcome: { ...attempt.outcome, reason: shown(attempt.outcome.reason) } }
        : attempt,
    );
    return { ...task, reason: shown(task.reason), attempts };
  }
}

const hasReason = (attempt: Attempt): attempt is Attempt & { readonly outcome: { readonly reason: string } } =>
  attempt.outcome !== null && 'reason' in attempt.outcome;

const viewOf = (logged: Job, revealer: JobRevealer): Job =>
  new Proxy(logged, {
    get(job, field: keyof Job) {
      if (field === 'spec') return revealer.shownSpecOf(job);
      if (field !== 'rejectedBy' || job.rejectedBy.size === 0) return job[field];
      return new Map([...job.rejectedBy].map(([node, reason]) => [node, revealer.shownReason(job, reason)]));
    },
  });
