import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { Expected } from '../../../core/tasks/run-times.ts';
import { noShare, plus, type Share } from '../../../core/tasks/share.ts';
import type { Tasks } from '../../../core/tasks/task-table.ts';

/** The jobs of the log and those of books, as one list. No two have the same number. */
export class JoinedTasks implements Tasks {
  readonly #tables: readonly Tasks[];

  constructor(tables: readonly Tasks[]) {
    this.#tables = tables;
  }

  /** Newest first. */
  jobs(): readonly Job[] {
    const jobs = this.#tables.flatMap((table) => table.jobs());
    return jobs.sort((left, right) => right.submittedAt - left.submittedAt);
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

  *waitingJobs(): ReturnType<Tasks['waitingJobs']> {
    for (const table of this.#tables) yield* table.waitingJobs();
  }

  runningOn(node: NodeId): ReturnType<Tasks['runningOn']> {
    return this.#tables.flatMap((table) => table.runningOn(node));
  }

  attemptsOfSession(...[session]: Parameters<Tasks['attemptsOfSession']>): ReturnType<Tasks['attemptsOfSession']> {
    return this.#tables.flatMap((table) => table.attemptsOfSession(session));
  }

  takenOn(node: NodeId): Share {
    return this.#tables.reduce((taken, table) => plus(taken, table.takenOn(node)), noShare);
  }

  takenInSession(...[session]: Parameters<Tasks['takenInSession']>): Share {
    return this.#tables.reduce((taken, table) => plus(taken, table.takenInSession(session)), noShare);
  }

  coresUsedFor(...[submitter]: Parameters<Tasks['coresUsedFor']>): number {
    return this.#sum((table) => table.coresUsedFor(submitter));
  }

  expected(...[job]: Parameters<Tasks['expected']>): ReturnType<Tasks['expected']> {
    return this.#with(job.id)?.expected(job) ?? new Expected();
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
