import { FailureError, isIndeterminate, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { fencingToken, type FencingToken, type LockName, type SessionId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { LockCommand, LockMode, LockOwner } from '../../core/locks/commands.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { describeLockLoss } from '../../runtime/describe-lock-loss.ts';

export const noSession = makeFailure(
  'no-coordinator',
  msg('coordination.lockWithoutSession'),
  msg('coordination.waitForCoordinator'),
);

/** How long a caller waits for its release to take effect. */
export const releaseWaitMs = 10_000;

export interface HeldLock {
  /** The owner that the lock was granted to, and the session under which it is held. */
  readonly claim: { readonly session: SessionId; readonly owner: LockOwner };
  readonly token: FencingToken;
  /** Aborts once the log gives the lock to someone else. */
  readonly lost: AbortSignal;
  /** Stops watching without releasing, for a lock that stays held or ends with its attempt. */
  forget(): void;
  /** Releases the lock. Resolves once the next waiter can be granted it, which needs a coordinator. */
  release(): Promise<void>;
}

export interface LockAcquireRequest {
  readonly name: LockName;
  readonly session: SessionId;
  readonly owner: LockOwner;
  readonly label: string;
  readonly wait: boolean;
  /**
   * Set for anything but one exclusive lock with the default delay. `also` lists further locks of the same mode,
   * granted all or none.
   */
  readonly terms?: {
    readonly also: readonly LockName[];
    readonly mode: LockMode;
    readonly delayMs: number;
    readonly keeps: boolean;
  };
}

export const requestedLockNames = (request: LockAcquireRequest): readonly LockName[] => [
  request.name,
  ...(request.terms?.also ?? []),
];

function commandOf(request: LockAcquireRequest): LockCommand {
  const { name, session, owner, label, wait, terms } = request;
  if (terms === undefined) return { type: 'lock-requested', name, session, owner, label, wait };
  const { mode, delayMs, keeps } = terms;
  const wishes = requestedLockNames(request).map((each) => ({ name: each, mode }));
  return { type: 'locks-requested', session, owner, label, wait, wishes, delayMs, keeps };
}

/**
 * Requests a lock and waits for the grant. Throws a FailureError if it is refused, or `cancelled` if `signal` aborts.
 * `waiting` receives the position in the wait queue. After a failure, `leaving` receives whether the log has confirmed
 * that the request holds nothing.
 */
export async function acquireLock(
  replica: Replica,
  request: LockAcquireRequest,
  signal: AbortSignal,
  waiting: (position: number) => void,
  leaving?: (hasLeft: Promise<boolean>) => void,
): Promise<HeldLock> {
  const watch = new GrantWatch(replica, request);
  // The proposal ignores `signal`: a request still in flight cannot be removed from the wait queue, and would join it
  // afterwards.
  const proposal = replica.propose(commandOf(request), { timeoutMs: noTimeoutMs });
  void proposal.then((answer) => {
    if (!answer.ok) watch.refused(answer.failure);
    else if (answer.value.type === 'lock-granted') watch.granted(answer.value.token);
    else if (answer.value.type === 'lock-waiting') waiting(answer.value.position);
  });
  try {
    const token = await watch.grant(signal);
    const release = (): Promise<void> => {
      watch.stop();
      return releaseLock(replica, request, token, watch.lost.aborted);
    };
    return { claim: request, token, lost: watch.lost, forget: () => watch.stop(), release };
  } catch (error) {
    watch.stop();
    const hasLeft = proposal.then((answer) =>
      answer.ok ? abandon(replica, request, noTimeoutMs) : !isIndeterminate(answer.failure.code),
    );
    leaving?.(hasLeft);
    throw error;
  }
}

/** A waiter loses its place with its session, as after a sleep. It then queues again under the next one. */
export async function acrossSessions<Grant>(
  { replica, sessionManager }: { readonly replica: Replica; readonly sessionManager: SessionManager },
  request: LockAcquireRequest,
  signal: AbortSignal,
  acquire: (request: LockAcquireRequest) => Promise<Grant>,
): Promise<Grant> {
  let session: SessionId | null = request.session;
  do {
    if (session !== null) {
      try {
        return await acquire({ ...request, session });
      } catch (error) {
        if (!request.wait || replica.state().sessions.get(session) !== null || sessionManager.held === session)
          throw error;
      }
    }
    session = await sessionManager.waitUntilHeld(signal);
  } while (!signal.aborted && sessionManager.state !== 'closed');
  throw new FailureError(lockWaitCancelled(request.name));
}

async function releaseLock(
  replica: Replica,
  request: LockAcquireRequest,
  token: FencingToken,
  isLost: boolean,
): Promise<void> {
  const { session, owner } = request;
  const names = requestedLockNames(request);
  if (isLost && names.length === 1) return;
  const command: LockCommand = { type: 'locks-released', session, owner, names, token };
  const isReleased = !isLost && (await replica.propose(command, { timeoutMs: releaseWaitMs })).ok;
  // One of several locks may have been revoked without this machine knowing yet, so the others are released one by one.
  if (!isReleased && names.length > 1) await abandon(replica, request, releaseWaitMs);
}

async function abandon(replica: Replica, request: LockAcquireRequest, timeoutMs: number): Promise<boolean> {
  const { session, owner } = request;
  const ends = requestedLockNames(request).map((name) =>
    replica.propose({ type: 'lock-abandoned', name, session, owner }, { timeoutMs }),
  );
  return (await Promise.all(ends)).every(({ ok }) => ok);
}

export const lockWaitCancelled = (name: LockName): Failure =>
  makeFailure('cancelled', msg('coordination.stoppedWaiting', { name }));

const lostQueuePosition = (name: LockName): Failure =>
  makeFailure('precondition-failed', msg('coordination.queuePositionLost', { name }), msg('coordination.requestAgain'));

/**
 * Watches the log for a lock's grant and loss. Subscribes before the request is sent, because the grant may arrive
 * before the request's result is read.
 */
class GrantWatch {
  readonly #replica: Replica;
  readonly #request: LockAcquireRequest;
  readonly #names: readonly LockName[];
  readonly #lost = new AbortController();
  readonly #unsubscribe: () => void;
  #token: FencingToken | null = null;
  #failure: Failure | null = null;
  #settle: (() => void) | null = null;

  constructor(replica: Replica, request: LockAcquireRequest) {
    this.#replica = replica;
    this.#request = request;
    this.#names = requestedLockNames(request);
    this.#unsubscribe = replica.onEvent((event) => this.#onEvent(event));
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  granted(token: FencingToken): void {
    if (this.#token !== null) return;
    this.#token = token;
    this.#settle?.();
  }

  refused(failure: Failure): void {
    this.#failure = failure;
    this.#settle?.();
  }

  /** Resolves with the token, or rejects with a refusal or `cancelled`. */
  grant(signal: AbortSignal): Promise<FencingToken> {
    return new Promise((resolve, reject) => {
      this.#settle = () => {
        if (this.#token !== null) resolve(this.#token);
        else if (this.#failure !== null) reject(new FailureError(this.#failure));
        else if (signal.aborted) reject(new FailureError(lockWaitCancelled(this.#request.name)));
      };
      signal.addEventListener('abort', this.#settle, { once: true });
      this.#settle();
    });
  }

  stop(): void {
    this.#unsubscribe();
  }

  #onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#readState();
    if (event.type !== 'applied') return;
    for (const change of event.events) {
      if (change.type === 'session-ended' && change.session === this.#request.session) this.#loseQueuePosition();
      if (change.type === 'lock-granted' && this.#isMine(change)) this.granted(change.token);
      if (change.type === 'lock-ended' && this.#isMine(change))
        this.#lose(describeLockLoss(this.#replica.state(), change));
    }
  }

  /**
   * A snapshot shows the current state, not the events that led to it. Several locks are granted, and may be lost, one
   * by one.
   */
  #readState(): void {
    const { locks, sessions } = this.#replica.state();
    if (sessions.get(this.#request.session) === null) this.#loseQueuePosition();
    const tokens = this.#names.map((name) => locks.holderOf(name, this.#request)?.token ?? null);
    const held = tokens.flatMap((token) => token ?? []);
    if (this.#token === null && held.length === tokens.length) this.granted(fencingToken(Math.max(...held)));
    else if (this.#token !== null && held.length < tokens.length) this.#lose(msg('coordination.lockRevokedWhileAway'));
  }

  /** A wait ends with its session. The loss of a granted lock is reported by its own event. */
  #loseQueuePosition(): void {
    if (this.#token === null) this.refused(lostQueuePosition(this.#request.name));
  }

  #lose(reason: Text): void {
    this.#lost.abort(reason);
    this.stop();
  }

  #isMine(change: { readonly name: LockName; readonly session: SessionId; readonly owner: LockOwner }): boolean {
    return (
      this.#names.includes(change.name) &&
      change.session === this.#request.session &&
      change.owner === this.#request.owner
    );
  }
}
