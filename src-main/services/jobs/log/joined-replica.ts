import { ok, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { isOfBook } from '../../../core/book/book.ts';
import { isOnItsOwn } from '../../../core/book/page.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandOf, CommandResult } from '../../../core/state-machine/command.ts';
import { isEssential } from '../../../core/state-machine/command-table.ts';
import type { KnownState } from '../../../core/state-machine/state.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { ProposeOptions, Replica, ReplicaStatus } from '../../log/replica.ts';
import type { Books, KnownBook } from './books.ts';
import { JoinedTasks } from './joined-tasks.ts';

export interface JoinedReplicaOptions {
  readonly log: Replica;
  readonly books: Books;
  /** Why nothing but what is essential may be asked for now; null when all may. */
  readonly refusal: () => Failure | null;
}

type Report = CommandOf<'attempts-progressed' | 'attempts-finished'>;

/** The log with the jobs of books beside its own, so that whoever works with jobs need not tell them apart. */
export class JoinedReplica implements Replica {
  readonly #options: JoinedReplicaOptions;

  constructor(options: JoinedReplicaOptions) {
    this.#options = options;
  }

  get self(): NodeId {
    return this.#options.log.self;
  }

  state(): KnownState {
    const state = this.#options.log.state();
    const tables = this.#options.books.list().flatMap(({ copy }) => {
      const tasks = copy?.state.tasks;
      return tasks === undefined || tasks.records().next().done === true ? [] : [tasks];
    });
    return tables.length === 0 ? state : { ...state, tasks: new JoinedTasks([state.tasks, ...tables]) };
  }

  status(): ReplicaStatus {
    return this.#options.log.status();
  }

  hasReached({ job, token }: Pick<AttemptKey, 'job' | 'token'>): boolean {
    const { log, books } = this.#options;
    if (!isOfBook(job)) return log.hasReached({ job, token });
    // While its own book is closed this machine does not know what it has promised.
    return books.knowsOwnJobs && (books.of(job)?.copy?.slot ?? Number.POSITIVE_INFINITY) >= token;
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const { log, books } = this.#options;
    switch (command.type) {
      case 'job-submitted':
        return this.#submit(command, options);
      case 'tasks-cancelled':
      case 'tasks-retried':
      case 'job-arranged':
        return isOfBook(command.job)
          ? this.#write(books.of(command.job), command, options)
          : log.propose(command, options);
      case 'attempts-progressed':
      case 'attempts-finished':
        return this.#report(command, options);
      default:
        return log.propose(command, options);
    }
  }

  readIndex(signal?: AbortSignal): ReturnType<Replica['readIndex']> {
    return this.#options.log.readIndex(signal);
  }

  progress(): ReturnType<Replica['progress']> {
    return this.#options.log.progress();
  }

  leaseLeftMs(...of: Parameters<Replica['leaseLeftMs']>): number | null {
    return this.#options.log.leaseLeftMs(...of);
  }

  delayLeftMs(...of: Parameters<Replica['delayLeftMs']>): number | null {
    return this.#options.log.delayLeftMs(...of);
  }

  onEvent(listener: (event: NodeEvent) => void): () => void {
    const ends = [this.#options.log.onEvent(listener), this.#options.books.onEvent(listener)];
    return () => ends.forEach((end) => end());
  }

  /** Jobs of machines that take their tasks themselves go to the log where they need the agreement of the swarm. */
  #submit(command: CommandOf<'job-submitted'>, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const { log, books } = this.#options;
    if (!isOnItsOwn(command.spec)) return log.propose(command, options);
    return this.#write(command.spec.assign === 'balanced' ? books.own : books.ownShared, command, options);
  }

  #write(book: KnownBook | null, command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const failure = isEssential(command) ? null : this.#options.refusal();
    if (failure !== null) return Promise.resolve({ ok: false, failure });
    // Nobody asks any more for what became of it.
    return book?.propose(command, options) ?? Promise.resolve(ok({ type: 'tasks-changed', count: 0 }));
  }

  /** One report may be about the work of several machines. */
  async #report(report: Report, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const { log, books } = this.#options;
    const answers = await Promise.all(
      partsOf(report, (job) => (isOfBook(job) ? books.of(job) : 'log')).map(([to, part]) =>
        to === 'log' ? log.propose(part, options) : this.#write(to, part, options),
      ),
    );
    return answers.find(({ ok: isTaken }) => !isTaken) ?? answers[0] ?? ok({ type: 'tasks-changed', count: 0 });
  }
}

function partsOf<Place>(report: Report, placeOf: (job: JobId) => Place): readonly (readonly [Place, Report])[] {
  return report.type === 'attempts-progressed'
    ? [...Map.groupBy(report.changes, ({ job }) => placeOf(job))].map(([to, changes]) => [to, { ...report, changes }])
    : [...Map.groupBy(report.results, ({ job }) => placeOf(job))].map(([to, results]) => [to, { ...report, results }]);
}
