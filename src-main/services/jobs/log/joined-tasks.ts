import type { NodeId } from '../../../../shared/domain/ids.ts';
import { firstLocalJob } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { Expected } from '../../../core/tasks/run-times.ts';
import { noShare, plus, type Share } from '../../../core/tasks/share.ts';
import type { Tasks } from '../../../core/tasks/task-table.ts';

/** The jobs of several logs as one table. */
export class JoinedTasks implements Tasks {
  readonly #tables: readonly Tasks[];

  constructor(tables: readonly Tasks[]) {
    this.#tables = tables;
  }

  /** Newest first. Numbers from the consensus log give the order where there are any, since clocks may differ. */
  jobs(): readonly Job[] {
    const all = this.#tables.flatMap((table) => table.jobs());
    const numbered = all.filter(({ id }) => id < firstLocalJob).sort((left, right) => right.id - left.id);
    const local = all
      .filter(({ id }) => id >= firstLocalJob)
      .sort((left, right) => right.submittedAt - left.submittedAt);
    const jobs: Job[] = [];
    for (const job of numbered) {
      while ((local[0]?.submittedAt ?? 0) > job.submittedAt) jobs.push(...local.splice(0, 1));
      jobs.push(job);
    }
    return [...jobs, ...local];
  }

  job(...[id]: Parameters<Tasks['job']>): ReturnType<Tasks['job']> {
    return this.#with(id)?.job(id) ?? null;
  }

  task(...[id, index]: Parameters<Tasks['task']>): ReturnType<Tasks['task']> {
    return this.#with(id)?.task(id, index) ?? null;
  }

  tasksPage(...[id, ...page]: Parameters<Tasks['tasksPage']>): ReturnType<Tasks['tasksPage']> {
    return this.#with(id)?.tasksPage(id, ...page) ?? { tasks: [], total: 0 };
  }

  begunTasks(...[id]: Parameters<Tasks['begunTasks']>): ReturnType<Tasks['begunTasks']> {
    return this.#with(id)?.begunTasks(id) ?? [];
  }

  record(id: Job['id']): ReturnType<Tasks['record']> {
    return this.#with(id)?.record(id);
  }

  *records(): ReturnType<Tasks['records']> {
    for (const table of this.#tables) yield* table.records();
  }

  *waitingJobs(): ReturnType<Tasks['waitingJobs']> {
    for (const table of this.#tables) yield* table.waitingJobs();
  }

  runningOn(node: NodeId): ReturnType<Tasks['runningOn']> {
    return this.#tables.flatMap((table) => table.runningOn(node));
  }

  openOn(node: NodeId): ReturnType<Tasks['openOn']> {
    return this.#tables.flatMap((table) => table.openOn(node));
  }

  takenOn(node: NodeId): Share {
    return this.#tables.reduce((taken, table) => plus(taken, table.takenOn(node)), noShare);
  }

  slotsAssignedTo(node: NodeId): number {
    return this.#sum((table) => table.slotsAssignedTo(node));
  }

  coresUsedFor(...[submitter]: Parameters<Tasks['coresUsedFor']>): number {
    return this.#sum((table) => table.coresUsedFor(submitter));
  }

  expected(...[job]: Parameters<Tasks['expected']>): ReturnType<Tasks['expected']> {
    const own = this.#with(job.id)?.expected(job) ?? new Expected();
    // Another machine may have submitted the same command before.
    return own.isCertain
      ? own
      : (this.#tables.map((table) => table.expected(job)).find(({ isCertain }) => isCertain) ?? own);
  }

  filesOf(...[job]: Parameters<Tasks['filesOf']>): ReturnType<Tasks['filesOf']> {
    return this.#with(job.id)?.filesOf(job) ?? null;
  }

  attemptsUnder(...[lock]: Parameters<Tasks['attemptsUnder']>): number {
    return this.#sum((table) => table.attemptsUnder(lock));
  }

  #with(id: Job['id']): Tasks | undefined {
    return this.#tables.find((table) => table.job(id) !== null);
  }

  #sum(of: (table: Tasks) => number): number {
    return this.#tables.reduce((sum, table) => sum + of(table), 0);
  }
}
