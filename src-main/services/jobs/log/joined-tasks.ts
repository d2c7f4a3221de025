import type { NodeId } from '../../../../shared/domain/ids.ts';
import { newestFirst } from '../../../../shared/domain/job-order.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { ExpectedRunTime } from '../../../core/tasks/run-times.ts';
import { noResources, addResources, type TaskResources } from '../../../core/tasks/task-resources.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';

/** Presents the task tables of several logs as one. A query about a job goes to the table that has the job. */
export class JoinedTasks implements TaskTableView {
  readonly #tables: readonly TaskTableView[];

  constructor(tables: readonly TaskTableView[]) {
    this.#tables = tables;
  }

  /** All jobs, newest first. */
  jobs(): readonly Job[] {
    // A log has its jobs in the order of their submission, even if its writer's clock was set back between two of them.
    const correctedTimes = new Map<Job, number>();
    const all = this.#tables.flatMap((table) => {
      const oldestFirst = table.jobs().toReversed();
      let time = -Infinity;
      for (const job of oldestFirst) {
        time = Math.max(time + 1, job.submittedAt);
        if (time !== job.submittedAt) correctedTimes.set(job, time);
      }
      return oldestFirst;
    });
    return newestFirst(all, (job) => correctedTimes.get(job) ?? job.submittedAt);
  }

  job(...[id]: Parameters<TaskTableView['job']>): ReturnType<TaskTableView['job']> {
    return this.#tableWith(id)?.job(id) ?? null;
  }

  task(...[id, index]: Parameters<TaskTableView['task']>): ReturnType<TaskTableView['task']> {
    return this.#tableWith(id)?.task(id, index) ?? null;
  }

  tasksPage(...[id, ...page]: Parameters<TaskTableView['tasksPage']>): ReturnType<TaskTableView['tasksPage']> {
    return this.#tableWith(id)?.tasksPage(id, ...page) ?? { tasks: [], total: 0 };
  }

  begunTasks(...[id]: Parameters<TaskTableView['begunTasks']>): ReturnType<TaskTableView['begunTasks']> {
    return this.#tableWith(id)?.begunTasks(id) ?? [];
  }

  record(id: Job['id']): ReturnType<TaskTableView['record']> {
    return this.#tableWith(id)?.record(id);
  }

  *records(): ReturnType<TaskTableView['records']> {
    for (const table of this.#tables) yield* table.records();
  }

  unfinishedJobs(): ReturnType<TaskTableView['unfinishedJobs']> {
    return this.#tables.flatMap((table) => table.unfinishedJobs());
  }

  *waitingJobs(): ReturnType<TaskTableView['waitingJobs']> {
    for (const table of this.#tables) yield* table.waitingJobs();
  }

  runningOn(node: NodeId): ReturnType<TaskTableView['runningOn']> {
    return this.#tables.flatMap((table) => table.runningOn(node));
  }

  openOn(node: NodeId): ReturnType<TaskTableView['openOn']> {
    return this.#tables.flatMap((table) => table.openOn(node));
  }

  takenOn(node: NodeId): TaskResources {
    return this.#tables.reduce((taken, table) => addResources(taken, table.takenOn(node)), noResources);
  }

  slotsAssignedTo(node: NodeId): number {
    return this.#sum((table) => table.slotsAssignedTo(node));
  }

  expected(...[job]: Parameters<TaskTableView['expected']>): ReturnType<TaskTableView['expected']> {
    const fromOwnLog = this.#tableWith(job.id)?.expected(job) ?? new ExpectedRunTime();
    if (fromOwnLog.isCertain) return fromOwnLog;
    // Another machine may have submitted the same command before.
    const fromAllLogs = this.#tables.map((table) => table.expected(job));
    return fromAllLogs.find(({ isCertain }) => isCertain) ?? fromOwnLog;
  }

  pastPeak(spec: Job['spec']): ReturnType<TaskTableView['pastPeak']> {
    const peaks = this.#tables.flatMap((table) => table.pastPeak(spec) ?? []);
    return peaks.sort((one, other) => other.bytes - one.bytes)[0] ?? null;
  }

  filesOf(...[job]: Parameters<TaskTableView['filesOf']>): ReturnType<TaskTableView['filesOf']> {
    return this.#tableWith(job.id)?.filesOf(job) ?? null;
  }

  attemptsUnder(...[lock]: Parameters<TaskTableView['attemptsUnder']>): number {
    return this.#sum((table) => table.attemptsUnder(lock));
  }

  #tableWith(id: Job['id']): TaskTableView | undefined {
    return this.#tables.find((table) => table.job(id) !== null);
  }

  #sum(countIn: (table: TaskTableView) => number): number {
    return this.#tables.reduce((sum, table) => sum + countIn(table), 0);
  }
}
