import { randomUUID } from 'node:crypto';
import { FailureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { LockClaims } from '../../runtime/lock-claims.ts';
import type { Clock } from '../../ports/clock.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { lockWaitCancelled, noSession, type HeldLock, type LockAcquireRequest } from './acquire-lock.ts';

/** How long a read or write waits for the log to record a lock that was passed on. */
const catchUpMs = 10_000;

export interface ExclusiveLocksOptions {
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held' | 'onState'>;
  readonly clock: Clock;
}

/** The exclusive locks held by clients on this machine. */
export class ExclusiveLocks {
  readonly #claims: LockClaims;
  readonly #unsubscribes: readonly (() => void)[];

  constructor({ replica, sessionManager, clock }: ExclusiveLocksOptions) {
    this.#claims = new LockClaims({
      clock,
      state: () => replica.state(),
      session: () => sessionManager.held,
      ask: (command, answer) => void replica.propose(command, { timeoutMs: noTimeoutMs }).then(answer),
      unique: randomUUID,
    });
    this.#unsubscribes = [
      replica.onEvent((event) => this.#claims.onEvent(event)),
      sessionManager.onState((state) => {
        if (state === 'held') this.#claims.onTrusted();
      }),
    ];
  }

  /** Like `acquireLock`, for a single exclusive lock. */
  acquire(
    { name, label, wait, delayMs }: Pick<LockAcquireRequest, 'name' | 'label' | 'wait'> & { readonly delayMs: number },
    signal: AbortSignal,
    waiting: (position: number) => void,
  ): Promise<HeldLock> {
    return new Promise((resolve, reject) => {
      const lost = new AbortController();
      let isSettled = false;
      const refused = (failure: Failure): void => {
        isSettled = true;
        reject(new FailureError(failure));
      };
      const claim = this.#claims.take(name, {
        label,
        delayMs,
        wait,
        waiting,
        refused,
        granted: (token, granted) => {
          isSettled = true;
          const release = (): Promise<void> => new Promise((done) => this.#claims.leave(granted, done));
          resolve({ claim: granted, token, lost: lost.signal, forget: () => undefined, release });
        },
        lost: (reason) => lost.abort(reason),
      });
      if (claim === null) return refused(noSession);
      const giveUp = (): void => {
        if (isSettled) return;
        this.#claims.leave(claim);
        refused(lockWaitCancelled(name));
      };
      if (signal.aborted) giveUp();
      else signal.addEventListener('abort', giveUp, { once: true });
    });
  }

  /**
   * Resolves once the log has caught up with every lock in use here, so that later reads and writes see what earlier
   * holders wrote. Rejects with `no-coordinator` if that takes too long, and with `cancelled` if `signal` aborts.
   */
  async caughtUp(signal: AbortSignal): Promise<void> {
    if (this.#claims.isCaughtUp) return;
    const giveUp = AbortSignal.any([signal, AbortSignal.timeout(catchUpMs)]);
    const isInTime = await new Promise<boolean>((resolve) => {
      this.#claims.whenCaughtUp(() => resolve(true));
      giveUp.addEventListener('abort', () => resolve(false), { once: true });
    });
    if (!isInTime) throw new FailureError(signal.aborted ? notSent : notCaughtUp);
  }

  stop(): void {
    for (const end of this.#unsubscribes) end();
  }
}

const notSent = makeFailure('cancelled', msg('log.cancelledBeforeSending'));

const notCaughtUp = makeFailure(
  'no-coordinator',
  msg('coordination.handoffUnconfirmed'),
  msg('coordination.waitForCoordinator'),
);
