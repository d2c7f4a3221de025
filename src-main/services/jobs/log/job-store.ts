import type { Result } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId, SessionId } from '../../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandResult } from '../../../core/state-machine/command.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ProposeOptions } from '../../replica/replica.ts';

/** A log that holds jobs, as seen from this machine: the consensus log or one member's job log. */
export interface JobStore {
  /** The machine that owns this job log; null for the consensus log. */
  readonly owner: NodeId | null;
  readonly state: SwarmStateView;
  /** The reachable machine that currently appends to the log, if any. */
  readonly writer: NodeId | null;
  /** This machine's session in the log; null while it has none. */
  readonly session: SessionId | null;
  /** Whether the session's lease still holds, so that exclusive tasks assigned to it may keep running. */
  holdsLease(session: SessionId): boolean;
  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>>;
}

/** An event of a job store. `contact-changed` means that the writer, this machine's session or its lease has changed. */
export type StoreEvent =
  Extract<NodeEvent, { type: 'applied' | 'state-replaced' }> | { readonly type: 'contact-changed' };

type Listener = (event: StoreEvent, store: JobStore) => void;

/** All logs with jobs that this machine knows. */
export class JobStores {
  readonly #logger: Logger;
  readonly #listeners = new Set<Listener>();
  #all: readonly JobStore[] = [];

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get all(): readonly JobStore[] {
    return this.#all;
  }

  add(store: JobStore): void {
    this.#all = [...this.#all, store];
  }

  /** The log that holds a job; null if this machine does not know the job. */
  of(job: JobId): JobStore | null {
    return this.#all.find(({ state }) => state.tasks.job(job) !== null) ?? null;
  }

  onEvent(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  emit(event: StoreEvent, store: JobStore): void {
    for (const listener of [...this.#listeners])
      try {
        listener(event, store);
      } catch (error) {
        // One failing service must not keep the event from the others.
        this.#logger.error('a service failed on a job event', {
          reason: error instanceof Error ? (error.stack ?? '') : String(error),
        });
      }
  }
}
