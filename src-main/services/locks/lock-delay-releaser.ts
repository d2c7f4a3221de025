import type { LockName, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { LockDelay } from '../../core/locks/records.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';

export interface LockDelayReleaserOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held' | 'onState'>;
  /** Whether all tasks of earlier runs of this process are known to have ended. */
  readonly earlierTasksEnded: boolean;
}

/**
 * Ends lock delays early. A lost lock stays blocked for a while, because work under it may still be running. Once this
 * machine knows that all its work under the lock has ended, it reports that, and the next waiter can be granted the
 * lock.
 */
export class LockDelayReleaser {
  readonly #options: LockDelayReleaserOptions;
  /** The sessions of this run of the process. */
  readonly #sessions = new Set<SessionId>();
  readonly #uses = new Map<string, number>();
  readonly #proposed = new Set<string>();
  readonly #unsubscribes: readonly (() => void)[];

  constructor(options: LockDelayReleaserOptions) {
    this.#options = options;
    this.#unsubscribes = [
      options.replica.onEvent((event) => {
        if (isLoss(event)) this.#endFinishedDelays();
      }),
      options.sessionManager.onState(() => this.#endFinishedDelays()),
    ];
  }

  /** Marks the locks granted to `session` as in use until the returned function is called. */
  use(names: readonly LockName[], session: SessionId): () => void {
    for (const name of names) this.#count(name, session, 1);
    return () => {
      for (const name of names) this.#count(name, session, -1);
      this.#endFinishedDelays();
    };
  }

  stop(): void {
    for (const end of this.#unsubscribes) end();
  }

  #count(name: LockName, session: SessionId, change: number): void {
    const key = useKey(name, session);
    const uses = (this.#uses.get(key) ?? 0) + change;
    if (uses === 0) this.#uses.delete(key);
    else this.#uses.set(key, uses);
  }

  #endFinishedDelays(): void {
    const { replica, sessionManager } = this.#options;
    const { locks } = replica.state();
    if (sessionManager.held === null) return;
    this.#sessions.add(sessionManager.held);
    // Delays of one lock that started at the same slot end together.
    for (const [key, lost] of Map.groupBy(locks.delays(), ({ name, delay }) => `${delay.since} ${name}`)) {
      const [first] = lost;
      if (first === undefined || this.#proposed.has(key)) continue;
      if (!lost.every(({ name, delay }) => this.#isOver(name, delay))) continue;
      this.#proposed.add(key);
      const end = { type: 'lock-delay-ended', name: first.name, since: first.delay.since } as const;
      void replica.propose(end, { timeoutMs: noTimeoutMs }).then(() => this.#proposed.delete(key));
    }
  }

  /**
   * Whether all of this machine's work under the lock has ended. It may have passed the lock on to other owners than
   * the log shows.
   */
  #isOver(name: LockName, { holder }: LockDelay): boolean {
    const { self, earlierTasksEnded } = this.#options;
    if (holder.node !== self || holder.keeps) return false;
    if (this.#sessions.has(holder.session)) return !this.#uses.has(useKey(name, holder.session));
    return earlierTasksEnded && holder.owner.startsWith('attempt:');
  }
}

const useKey = (name: LockName, session: SessionId): string => `${session} ${name}`;

const isLoss = (event: NodeEvent): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some((change) => change.type === 'lock-ended' && change.delayMs > 0));
