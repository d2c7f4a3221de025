import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { lockUnconfirmed } from '../../../shared/contract/interrupted-writes.ts';
import { FailureError, unwrapResult, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { fencingToken, type SessionId } from '../../../shared/domain/ids.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import { formatDuration } from '../../../shared/domain/exact-duration.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { checkLockKind } from '../../core/locks/lock-rules.ts';
import type { ProcessGuard } from '../../ports/process-runner.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { GuardedProcesses } from './guarded-processes.ts';
import { listAndWatch, type ChangeNotifier } from '../common/live-view.ts';
import { lockView, locksView, type LocksViewDependencies } from './locks-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { provenanceOf } from '../common/provenance.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { parseLockName } from './lock-names.ts';
import type { LockDelayReleaser } from './lock-delay-releaser.ts';
import type { ExclusiveLocks } from './exclusive-locks.ts';
import {
  acquireLock,
  acrossSessions,
  lockWaitCancelled,
  requestedLockNames,
  noSession,
  releaseWaitMs,
  type HeldLock,
  type LockAcquireRequest,
} from './acquire-lock.ts';
import { formatFence } from '../../../shared/domain/fence.ts';

type LocksFrame = Awaited<ReturnType<SkeinServices['locks']['list']>>;
type HoldEvent =
  | { type: 'waiting'; position: number }
  | { type: 'granted'; token: number; leaseMs: number; mark: string; fences: string[] }
  | { type: 'lost'; reason: Text };
type HoldInput = Parameters<SkeinServices['locks']['hold']>[0];

/** The locks held through this node, keyed by token and name. */
type Holds = Map<string, { readonly session: SessionId; readonly owner: string }>;

/** By owner, the requests for persistent locks that are being taken back, and whether the log confirms that. */
type Withdrawals = Map<string, Promise<boolean>>;

/** How long a caller has to stop and disconnect after it is notified of a lost lock. */
const callerStopTimeoutMs = 10_000;

export interface LocksDependencies extends LocksViewDependencies {
  readonly sessionManager: SessionManager;
  readonly exclusiveLocks: ExclusiveLocks;
  readonly lockDelayReleaser: LockDelayReleaser;
  readonly hints: Pick<PeerHints, 'leaseLeftMs' | 'absenceOf' | 'dataAgeMs'>;
}

/** The lock API for users and scripts. A hold lasts exactly as long as its caller keeps reading the stream. */
export function createLocksService(
  holder: PeerHolder<LocksDependencies>,
  changes: ChangeNotifier,
  guard: ProcessGuard,
): Omit<SkeinServices['locks'], 'barrier'> {
  const guarded = new GuardedProcesses(guard);
  const holds: Holds = new Map();
  const withdrawals: Withdrawals = new Map();
  const view = (): LocksFrame => {
    const peer = holder.current;
    return changes.frame(provenanceOf(peer), peer === null ? { locks: [] } : locksView(peer));
  };
  return {
    ...listAndWatch(holder, changes, view),
    show: async ({ name }) => {
      const peer = requirePeer(holder);
      const lock = peer.replica.state().locks.get(parseLockName(name));
      if (lock === null) throw new FailureError(noSuchLock(name));
      return changes.frame(provenanceOf(peer), lockView(peer, lock));
    },
    hold: (input, call) => hold(holder, input, call.signal, guarded, holds),
    acquire: (input, { signal }) =>
      acquirePersistent(requirePeer(holder), input, AbortSignal.any([signal, holder.replaced]), withdrawals),
    release: async ({ names, token }, { signal }) => {
      const peer = requirePeer(holder);
      const session = await heldSession(peer, signal);
      unwrapResult(
        await peer.replica.propose({
          type: 'locks-released',
          session,
          owner: 'release',
          names: names.map(parseLockName),
          token: fencingToken(token),
        }),
      );
      return { released: true };
    },
    downgrade: async ({ name, token }, { signal }) => {
      const peer = requirePeer(holder);
      const claim = holds.get(`${token} ${name}`);
      if (claim === undefined) throw new FailureError(notHeldHere(name, token));
      await peer.exclusiveLocks.caughtUp(signal);
      unwrapResult(
        await peer.replica.propose({
          type: 'lock-downgraded',
          name: parseLockName(name),
          ...claim,
          token: fencingToken(token),
        }),
      );
      return { downgraded: true };
    },
    guard: async ({ name, token, pid = 0, isOver }) => {
      // After a sleep, this call may arrive before the session's timer has noticed that the lease is over.
      const isSure = requirePeer(holder).sessionManager.trustLeftMs() > 0;
      if (isOver) {
        const isHeld = isSure && guarded.isOpen(name, token);
        if (isHeld) guarded.forget(name, token, pid);
        return { guarded: false, isHeld };
      }
      if (!isSure || !guarded.add(name, token, pid)) {
        throw new FailureError(notHeldHere(name, token));
      }
      return { guarded: true };
    },
    forceRelease: async ({ name, token, reason }) => {
      const peer = requirePeer(holder);
      const by = nodeRef(peer.membership, peer.self).name;
      unwrapResult(
        await peer.replica.propose({
          type: 'lock-force-released',
          name: parseLockName(name),
          expectedToken: fencingToken(token),
          by,
          reason,
        }),
      );
      return { released: true };
    },
  };
}

async function* hold(
  holder: PeerHolder<LocksDependencies>,
  input: HoldInput,
  signal: AbortSignal,
  guarded: GuardedProcesses,
  holds: Holds,
): AsyncGenerator<HoldEvent> {
  const peer = requirePeer(holder);
  const { replaced } = holder;
  const timeout = input.waitMs === undefined ? null : deadlineAfter(input.waitMs);
  const leaving = new AbortController();
  const giveUp = AbortSignal.any([signal, leaving.signal, ...(timeout === null ? [] : [timeout.signal])]);
  const request = await toLockRequest(peer, input, { wait: input.wait, keeps: false }, giveUp).catch(
    (error: unknown) => {
      timeout?.cancel();
      throw error;
    },
  );
  const { name } = request;
  const queued = Promise.withResolvers<number>();
  const isAlone = input.mode === 'exclusive' && input.also.length === 0;
  const granting = isAlone
    ? peer.exclusiveLocks.acquire({ ...request, delayMs: input.delayMs }, giveUp, queued.resolve)
    : acrossSessions(peer, request, giveUp, (again) => acquireLock(peer.replica, again, giveUp, queued.resolve));
  const ended = Promise.withResolvers<void>();
  let held: HeldLock | null = null;
  let endUse = (): void => undefined;
  const stopWaiting = (): void => leaving.abort();
  replaced.addEventListener('abort', stopWaiting);
  try {
    const first = await Promise.race([granting, queued.promise]);
    if (typeof first === 'number') yield { type: 'waiting', position: first };
    held = await granting;
    // After a partition or a sleep the grant may arrive late, when another owner may already hold the lock.
    const { session } = held.claim;
    if (held.lost.aborted || peer.sessionManager.held !== session || peer.sessionManager.trustLeftMs() === 0) {
      yield { type: 'lost', reason: msg('coordination.grantedTooLate') };
      return;
    }
    peer.sessionManager.trackWork(ended.promise);
    endUse = peer.lockDelayReleaser.use(requestedLockNames(request), session);
    const mark = guarded.open(name, held.token);
    holds.set(`${held.token} ${name}`, held.claim);
    const leaseMs = peer.replica.state().sessions.get(session)?.ttlMs ?? 0;
    const { token } = held;
    const fences = requestedLockNames(request).map((each) => formatFence({ name: each, token, session }));
    yield { type: 'granted', token, leaseMs, mark, fences };
    const reason = await waitForLoss(peer, held, signal);
    if (reason === null) return;
    // Stop the process before notifying the holder, so that no work continues if the notification is late.
    await guarded.end(name, held.token, peer.sessionManager.graceMs);
    yield { type: 'lost', reason };
    // The caller needs time to stop. The lock is not released until it has disconnected, so that no other holder
    // overlaps with it.
    await aborted(AbortSignal.any([signal, AbortSignal.timeout(callerStopTimeoutMs)]));
  } catch (error) {
    if (timeout?.signal.aborted === true && !signal.aborted)
      throw new FailureError(timeoutFailure(name, input.waitMs ?? 0));
    throw input.wait ? error : withHolder(peer, request, error);
  } finally {
    timeout?.cancel();
    replaced.removeEventListener('abort', stopWaiting);
    stopWaiting();
    // The lock may have been granted after the caller left.
    held ??= await granting.catch(() => null);
    if (held !== null) {
      holds.delete(`${held.token} ${name}`);
      await guarded.end(name, held.token, peer.sessionManager.graceMs);
    }
    ended.resolve();
    // A caller that stays connected after a loss may still be working.
    if (signal.aborted) endUse();
    const releasing = held?.release();
    // Without a coordinator the release stays queued, and the caller does not wait for it.
    if (peer.sessionManager.state === 'held') await releasing;
  }
}

const aborted = async (signal: AbortSignal): Promise<void> => {
  if (!signal.aborted) await once(signal, 'abort');
};

/** Acquires a lock that stays held after the call returns. After `timed-out` the caller holds nothing. */
async function acquirePersistent(
  peer: LocksDependencies,
  input: Parameters<SkeinServices['locks']['acquire']>[0],
  signal: AbortSignal,
  withdrawals: Withdrawals,
): Promise<{ token: number; names: string[] }> {
  const { requestId } = input;
  const request = await toLockRequest(peer, input, { wait: input.waitMs > 0, keeps: true, requestId }, signal);
  // A short timeout limits the wait for other holders, not that for the log.
  const deadline = deadlineAfter(input.waitMs);
  const timeout = deadlineAfter(Math.max(input.waitMs, releaseWaitMs));
  const onWaiting = (): void => void aborted(deadline.signal).then(timeout.expire);
  const giveUp = AbortSignal.any([signal, timeout.signal]);
  let withdrawal = withdrawals.get(request.owner);
  const onLeaving = (hasLeft: Promise<boolean>): void => {
    withdrawal = hasLeft.finally(() => withdrawals.delete(request.owner));
    withdrawals.set(request.owner, withdrawal);
  };
  try {
    const token = await acrossSessions(peer, request, giveUp, async (again) => {
      // The withdrawal of an earlier try would release what this one is granted.
      await Promise.race([withdrawal, aborted(giveUp)]);
      if (giveUp.aborted) throw new FailureError(lockWaitCancelled(request.name));
      // A grant outlives the session that asked for it.
      const earlier = peer.replica
        .state()
        .locks.get(request.name)
        ?.holders.find(({ owner }) => owner === request.owner);
      if (earlier !== undefined) return earlier.token;
      const held = await acquireLock(peer.replica, again, giveUp, onWaiting, onLeaving);
      // A node that was frozen may read the grant just before it reads that the caller has given up.
      await setImmediate();
      if (signal.aborted) {
        onLeaving(held.release().then(() => true));
        throw new FailureError(lockWaitCancelled(request.name));
      }
      held.forget();
      return held.token;
    });
    return { token, names: requestedLockNames(request).map(String) };
  } catch (error) {
    if (!timeout.signal.aborted || signal.aborted) throw input.waitMs > 0 ? error : withHolder(peer, request, error);
    const hasLeft = await Promise.race([withdrawal ?? true, sleep(releaseWaitMs, false, { ref: false })]);
    throw new FailureError(hasLeft ? timeoutFailure(input.name, input.waitMs) : lockUnconfirmed(input.name));
  } finally {
    deadline.cancel();
    timeout.cancel();
  }
}

async function toLockRequest(
  peer: LocksDependencies,
  input: Omit<HoldInput, 'wait' | 'waitMs'>,
  { wait, keeps, requestId = randomUUID() }: { wait: boolean; keeps: boolean; requestId?: string | undefined },
  signal: AbortSignal,
): Promise<LockAcquireRequest> {
  const { permits, delayMs, label } = input;
  return {
    name: parseLockName(input.name),
    session: await heldSession(peer, signal),
    owner: `client:${requestId}`,
    label,
    wait,
    terms: {
      also: input.also.map(parseLockName),
      mode: input.mode === 'permit' ? { type: 'permit', permits } : { type: input.mode },
      delayMs,
      keeps,
    },
  };
}

async function heldSession(peer: LocksDependencies, signal: AbortSignal): Promise<SessionId> {
  const session = await peer.sessionManager.waitUntilHeld(signal);
  if (session !== null) return session;
  throw new FailureError(noSession);
}

function deadlineAfter(waitMs: number): { readonly signal: AbortSignal; readonly expire: () => void; cancel(): void } {
  const late = new AbortController();
  const expire = (): void => late.abort();
  return { signal: late.signal, expire, cancel: setLongTimeout(expire, waitMs, { ref: false }) };
}

const timeoutFailure = (name: string, waitMs: number): Failure =>
  makeFailure(
    'timed-out',
    msg('coordination.lockTimedOut', { name, duration: formatDuration(waitMs) }),
    msg('coordination.seeHolder'),
  );

/** Says who or what is in the way, in the error for a lock that is not available. */
function withHolder(peer: LocksDependencies, request: LockAcquireRequest, error: unknown): unknown {
  if (!(error instanceof FailureError) || error.failure.code !== 'precondition-failed') return error;
  const locks = requestedLockNames(request).flatMap((name) => peer.replica.state().locks.get(name) ?? []);
  const held = locks.find(({ holders }) => holders.length > 0);
  const [holder] = held?.holders ?? [];
  const isOtherKind = locks.some((lock) => checkLockKind(lock, request.terms?.mode ?? { type: 'exclusive' }) !== null);
  const blocked = held ?? locks.find(({ delays, waiters }) => delays.length + waiters.length > 0);
  if (blocked === undefined || isOtherKind) return error;
  const refusal = (message: Text): FailureError =>
    new FailureError({ ...error.failure, message, hint: msg('coordination.waitOrRetry') });
  const { name, status } = lockView(peer, blocked);
  if (holder === undefined || status.kind !== 'held')
    return refusal(msg('coordination.lockUnavailable', { name, status: status.text }));
  const what = holder.label === '' ? '' : phrase` ${msg('coordination.forLabel', { label: holder.label })}`;
  const message = msg('coordination.lockHeldBy', {
    name,
    machine: nodeRef(peer.membership, holder.node).name,
    purpose: what,
  });
  return refusal(message);
}

const notHeldHere = (name: string, token: number): Failure =>
  makeFailure(
    'precondition-failed',
    msg('coordination.notHeldHere', { name, token }),
    msg('coordination.acquireFirst'),
  );

const noSuchLock = (name: string): Failure =>
  makeFailure('not-found', msg('coordination.unknownLock', { name }), msg('coordination.listLocks'));

/** Resolves with the reason why the lock can no longer be relied on, or with null when the caller is gone. */
function waitForLoss(peer: LocksDependencies, held: HeldLock, signal: AbortSignal): Promise<Text | null> {
  return new Promise((resolve) => {
    const settle = (reason: Text | null): void => {
      stopWatching();
      signal.removeEventListener('abort', gone);
      held.lost.removeEventListener('abort', taken);
      resolve(reason);
    };
    const gone = (): void => settle(null);
    const taken = (): void => settle(held.lost.reason as Text);
    const stopWatching = peer.sessionManager.onState((state) => {
      if (state !== 'held') settle(msg('coordination.leaseNotRenewed'));
    });
    signal.addEventListener('abort', gone, { once: true });
    held.lost.addEventListener('abort', taken, { once: true });
    if (signal.aborted) gone();
    else if (held.lost.aborted) taken();
    else if (peer.sessionManager.state !== 'held') settle(msg('coordination.leaseNotRenewed'));
  });
}
