import type { Failure, Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../../shared/domain/task.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandResult } from '../../../core/state-machine/command.ts';
import { isEssential, requiredLevelOf } from '../../../core/state-machine/command-table.ts';
import { type SwarmStateView } from '../../../core/state-machine/state.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey } from '../../../core/tasks/job.ts';
import type { ProposeOptions, Replica, ReplicaStatus } from '../../replica/replica.ts';
import type { JobStores } from './job-store.ts';
import { RevealedTasks, type JobRevealer } from './revealed-tasks.ts';
import { checkCommandLevel, type LevelView } from '../../../core/node/level-gate.ts';

export interface JoinedReplicaOptions {
  readonly log: Replica;
  readonly stores: JobStores;
  readonly revealer: JobRevealer;
  readonly levels: () => LevelView;
  readonly knowsOwnJobs: () => boolean;
  /** Returns the reason why only essential commands may be proposed now; null if all are allowed. */
  readonly refusal: () => Failure | null;
}

/** The consensus log together with the jobs of all job logs, so that readers need not know where a job is stored. */
export class JoinedReplica implements Replica {
  readonly #options: JoinedReplicaOptions;

  constructor(options: JoinedReplicaOptions) {
    this.#options = options;
  }

  get self(): NodeId {
    return this.#options.log.self;
  }

  state(): SwarmStateView {
    const { log, stores, revealer } = this.#options;
    const tables = stores.all.map((store) => store.state.tasks);
    return { ...log.state(), tasks: new RevealedTasks(tables, revealer) };
  }

  status(): ReplicaStatus {
    return this.#options.log.status();
  }

  hasReached(key: AttemptKey): boolean {
    const { log, stores, knowsOwnJobs } = this.#options;
    const store = stores.of(key.job);
    if (store === null) return knowsOwnJobs() && log.hasReached(key);
    if (store.owner === null) return log.hasReached(key);
    // The attempt may be in a branch that has not been merged yet. That no longer matters once the task has ended.
    const task = store.state.tasks.task(key.job, key.index);
    return task === null || finalTaskStates.has(task.state) || findAttemptByKey(task, key) !== undefined;
  }

  /** Routes a command about a job to the log that holds the job. */
  propose(given: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    const { log, stores, levels, refusal } = this.#options;
    const command = this.#withHiddenReason(given);
    const store = 'job' in command ? stores.of(command.job) : null;
    if (store === null || store.owner === null) return log.propose(command, options);
    // A job log has no coordinator to refuse an entry that its older followers could not read.
    const isTooNew = requiredLevelOf(command).level > store.state.levels.level;
    const levelFailure = isTooNew ? checkCommandLevel({ command }, levels()) : null;
    const failure = levelFailure ?? (isEssential(command) ? null : refusal());
    // A log without a writer gets a deputy within seconds, so the command waits.
    return failure === null ? store.propose(command, options) : Promise.resolve({ ok: false, failure });
  }

  /** Why results were rejected names the user's files. */
  #withHiddenReason(command: Command): Command {
    if (command.type !== 'results-rejected') return command;
    const { stores, revealer } = this.#options;
    const job = stores.of(command.job)?.state.tasks.job(command.job);
    return job ? { ...command, reason: revealer.hideReason(job, command.reason) } : command;
  }

  readIndex(signal?: AbortSignal): ReturnType<Replica['readIndex']> {
    return this.#options.log.readIndex(signal);
  }

  progress(): ReturnType<Replica['progress']> {
    return this.#options.log.progress();
  }

  leaseLeftMs(...args: Parameters<Replica['leaseLeftMs']>): number | null {
    return this.#options.log.leaseLeftMs(...args);
  }

  delayLeftMs(...args: Parameters<Replica['delayLeftMs']>): number | null {
    return this.#options.log.delayLeftMs(...args);
  }

  onEvent(listener: (event: NodeEvent) => void): () => void {
    return this.#options.log.onEvent(listener);
  }

  onJobEvent(listener: (event: NodeEvent) => void): () => void {
    return this.#options.stores.onEvent((event) => {
      if (event.type !== 'contact-changed') listener(event);
    });
  }
}
