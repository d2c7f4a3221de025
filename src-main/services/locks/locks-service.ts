import { randomUUID } from 'node:crypto';
import { FailureError, fail, type Failure, valueOf } from '../../../shared/domain/failure.ts';
import { fencingToken, type SessionId } from '../../../shared/domain/ids.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { SkeinServices } from '../../api/services.ts';
import { kindProblem } from '../../core/locks/lock-rules.ts';
import type { ProgramGuard } from '../../ports/process-runner.ts';
import type { SessionKeeper } from '../log/session-keeper.ts';
import { GuardedProcesses } from './guarded-processes.ts';
import type { Changes } from '../common/live-view.ts';
import { lockView, locksView, type LocksViewDependencies } from './locks-view.ts';
import { nodeRef } from '../common/names.ts';
import { provenanceOf } from '../common/provenance.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { checkedLock } from './lock-names.ts';
import type { LostLocks } from './lost-locks.ts';
import type { OwnLocks } from './own-locks.ts';
import { acquireLock, namesOf, noSession, releaseWaitMs, type HeldLock, type LockWish } from './task-locks.ts';

type LocksFrame = Awaited<ReturnType<SkeinServices['locks']['list']>>;
type HoldEvent =
  | { type: 'waiting'; position: number }
  | { type: 'granted'; token: number; leaseMs: number; mark: string }
  | { type: 'lost'; reason: string };
type HoldInput = Parameters<SkeinServices['locks']['hold']>[0];

/** Who holds what through this node, by token and name. */
type Holds = Map<string, { readonly session: SessionId; readonly owner: string }>;

/** A caller that was told of a loss has this long to stop and hang up. */
const callerStopsMs = 10_000;

export interface LocksDependencies extends LocksViewDependencies {
  readonly keeper: SessionKeeper;
  readonly ownLocks: OwnLocks;
  readonly lostLocks: LostLocks;
  readonly hints: Pick<PeerHints, 'leaseLeftMs' | 'coordinatorSilentMs'>;
}

/** Locks for people and scripts: each hold lives exactly as long as its caller keeps reading. */
export function createLocksService(
  holder: PeerHolder<LocksDependencies>,
  changes: Changes,
  guard: ProgramGuard,
): SkeinServices['locks'] {
  const guarded = new GuardedProcesses(guard);
  const holds: Holds = new Map();
  const listed = (): LocksFrame => {
    const peer = requirePeer(holder);
    return { sequence: changes.sequence, provenance: provenanceOf(peer), view: locksView(peer) };
  };
  const nothing = (): LocksFrame => ({
    sequence: changes.sequence,
    provenance: provenanceOf(null),
    view: { locks: [] },
  });
  return {
    list: async () => listed(),
    watch: (call) => changes.watch(() => (holder.current === null ? nothing() : listed()), call.signal),
    show: async ({ name }) => {
      const peer = requirePeer(holder);
      const lock = peer.replica.state().locks.get(checkedLock(name));
      if (lock === null) throw new FailureError(noSuchLock(name));
      return { sequence: changes.sequence, provenance: provenanceOf(peer), view: lockView(peer, lock) };
    },
    hold: (input, call) => hold(requirePeer(holder), input, call.signal, guarded, holds),
    acquire: (input, { signal }) => acquireKept(requirePeer(holder), input, signal),
    release: async ({ names, token }) => {
      const peer = requirePeer(holder);
      const session = heldSession(peer);
      valueOf(
        await peer.replica.propose({
          type: 'locks-released',
          session,
          owner: 'release',
          names: names.map(checkedLock),
          token: fencingToken(token),
        }),
      );
      return { released: true };
    },
    downgrade: async ({ name, token }, { signal }) => {
      const peer = requirePeer(holder);
      const claim = holds.get(`${token} ${name}`);
      if (claim === undefined) throw new FailureError(notHeldHere(name, token));
      await peer.ownLocks.caughtUp(signal);
      valueOf(
        await peer.replica.propose({
          type: 'lock-downgraded',
          name: checkedLock(name),
          ...claim,
          token: fencingToken(token),
        }),
      );
      return { downgraded: true };
    },
    guard: async ({ name, token, pid = 0, isOver }) => {
      if (isOver) {
        guarded.forget(name, token, pid);
        return { guarded: false };
      }
      // After a sleep this may be heard before the clock is looked at.
      const isSure = requirePeer(holder).keeper.trustLeftMs() > 0;
      if (!isSure || !guarded.add(name, token, pid)) {
        throw new FailureError(notHeldHere(name, token));
      }
      return { guarded: true };
    },
    forceRelease: async ({ name, token, reason }) => {
      const peer = requirePeer(holder);
      const by = nodeRef(peer.membership, peer.self).name;
      valueOf(
        await peer.replica.propose({
          type: 'lock-force-released',
          name: checkedLock(name),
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
  peer: LocksDependencies,
  input: HoldInput,
  signal: AbortSignal,
  guarded: GuardedProcesses,
  holds: Holds,
): AsyncGenerator<HoldEvent> {
  const wish = wishOf(peer, input, input.wait, false);
  const { name } = wish;
  const timeout = input.waitMs === undefined ? null : deadlineAfter(input.waitMs);
  const leaving = new AbortController();
  const giveUp = AbortSignal.any([signal, leaving.signal, ...(timeout === null ? [] : [timeout.signal])]);
  const told = Promise.withResolvers<number>();
  const isAlone = input.mode === 'exclusive' && input.also.length === 0;
  const granting = isAlone
    ? peer.ownLocks.acquire({ ...wish, delayMs: input.delayMs }, giveUp, told.resolve)
    : acquireLock(peer.replica, wish, giveUp, told.resolve);
  const ended = Promise.withResolvers<void>();
  let held: HeldLock | null = null;
  let endUse = (): void => undefined;
  try {
    const first = await Promise.race([granting, told.promise]);
    if (typeof first === 'number') yield { type: 'waiting', position: first };
    held = await granting;
    // After a cut or a sleep the news of a grant comes late: by then the lock may be another's.
    const { session } = held.claim;
    if (held.lost.aborted || peer.keeper.held !== session || peer.keeper.trustLeftMs() === 0) {
      yield { type: 'lost', reason: 'the grant came when the lease could no longer be relied on' };
      return;
    }
    peer.keeper.attend(ended.promise);
    endUse = peer.lostLocks.use(namesOf(wish), session);
    const mark = guarded.open(name, held.token);
    holds.set(`${held.token} ${name}`, held.claim);
    const leaseMs = peer.replica.state().sessions.get(session)?.ttlMs ?? 0;
    yield { type: 'granted', token: held.token, leaseMs, mark };
    const reason = await loss(peer, held, signal);
    if (reason === null) return;
    // The program dies before the holder is told: whoever is told late must not have worked on.
    await guarded.end(name, held.token, peer.keeper.graceMs);
    yield { type: 'lost', reason };
    // The caller needs a moment to stop. Until it has gone the lock is not given back, so that no other is let in.
    await aborted(AbortSignal.any([signal, AbortSignal.timeout(callerStopsMs)]));
  } catch (error) {
    if (timeout?.signal.aborted === true && !signal.aborted) throw new FailureError(notInTime(name, input.waitMs ?? 0));
    throw input.wait ? error : withHolder(peer, wish, error);
  } finally {
    timeout?.cancel();
    leaving.abort();
    // It may have been granted after its caller had left.
    held ??= await granting.catch(() => null);
    if (held !== null) {
      holds.delete(`${held.token} ${name}`);
      await guarded.end(name, held.token, peer.keeper.graceMs);
    }
    ended.resolve();
    // A caller that was told of a loss and stays may still be at work.
    if (signal.aborted) endUse();
    const given = held?.release();
    // Without a coordinator the release waits in line by itself; the caller is not kept for it.
    if (peer.keeper.state === 'held') await given;
  }
}

const aborted = (signal: AbortSignal): Promise<void> =>
  signal.aborted
    ? Promise.resolve()
    : new Promise((resolve) => {
        signal.addEventListener('abort', () => resolve(), { once: true });
      });

/** Takes a lock for good; whoever gives up waiting takes nothing. */
async function acquireKept(
  peer: LocksDependencies,
  input: Parameters<SkeinServices['locks']['acquire']>[0],
  signal: AbortSignal,
): Promise<{ token: number; names: string[] }> {
  const wish = wishOf(peer, input, input.waitMs > 0, true);
  const timeout = deadlineAfter(Math.max(input.waitMs, releaseWaitMs));
  try {
    const held = await acquireLock(peer.replica, wish, AbortSignal.any([signal, timeout.signal]), () => undefined);
    held.forget();
    return { token: held.token, names: namesOf(wish).map(String) };
  } catch (error) {
    if (timeout.signal.aborted && !signal.aborted) throw new FailureError(notInTime(input.name, input.waitMs));
    throw input.waitMs > 0 ? error : withHolder(peer, wish, error);
  } finally {
    timeout.cancel();
  }
}

function wishOf(
  peer: LocksDependencies,
  input: Omit<HoldInput, 'wait' | 'waitMs'>,
  wait: boolean,
  keeps: boolean,
): LockWish {
  const { permits, delayMs, label } = input;
  return {
    name: checkedLock(input.name),
    session: heldSession(peer),
    owner: `client:${randomUUID()}`,
    label,
    wait,
    terms: {
      also: input.also.map(checkedLock),
      mode: input.mode === 'permit' ? { type: 'permit', permits } : { type: input.mode },
      delayMs,
      keeps,
    },
  };
}

function heldSession(peer: LocksDependencies): SessionId {
  const session = peer.keeper.held;
  if (session !== null) return session;
  throw new FailureError(noSession);
}

function deadlineAfter(waitMs: number): { readonly signal: AbortSignal; cancel(): void } {
  const late = new AbortController();
  return { signal: late.signal, cancel: setLongTimeout(() => late.abort(), waitMs, { ref: false }) };
}

const notInTime = (name: string, waitMs: number): Failure =>
  fail('timed-out', `The lock ${name} was not granted within ${waitMs} ms.`, 'See who holds it with “skein lock list”.')
    .failure;

/** The refusal of a lock that somebody else has, with the name of the machine and what it is for. */
function withHolder(peer: LocksDependencies, wish: LockWish, error: unknown): unknown {
  if (!(error instanceof FailureError) || error.failure.code !== 'precondition-failed') return error;
  const locks = namesOf(wish).flatMap((name) => peer.replica.state().locks.get(name) ?? []);
  const held = locks.find(({ holders }) => holders.length > 0);
  const [holder] = held?.holders ?? [];
  const isOtherKind = locks.some((lock) => kindProblem(lock, wish.terms?.mode ?? { type: 'exclusive' }) !== null);
  if (held === undefined || holder === undefined || isOtherKind) return error;
  const what = holder.label === '' ? '' : ` for “${holder.label}”`;
  const message = `The lock ${held.name} is held by ${nodeRef(peer.membership, holder.node).name}${what}.`;
  return new FailureError({ ...error.failure, message, hint: 'Wait for it, or try again later.' });
}

const notHeldHere = (name: string, token: number): Failure =>
  fail(
    'precondition-failed',
    `The lock ${name} is not held here with token ${token}.`,
    'Take the lock first; end the program now.',
  ).failure;

const noSuchLock = (name: string): Failure =>
  fail('not-found', `Nobody has used the lock ${name} lately.`, 'See all of them with “skein lock list”.').failure;

/** Resolves with why the lock may no longer be relied on; null when the caller is gone. */
function loss(peer: LocksDependencies, held: HeldLock, signal: AbortSignal): Promise<string | null> {
  return new Promise((resolve) => {
    const settle = (reason: string | null): void => {
      stopWatching();
      signal.removeEventListener('abort', gone);
      held.lost.removeEventListener('abort', taken);
      resolve(reason);
    };
    const gone = (): void => settle(null);
    const taken = (): void => settle(String(held.lost.reason));
    const stopWatching = peer.keeper.onState((state) => {
      if (state !== 'held') settle('the lease could not be renewed in time: it may be over');
    });
    signal.addEventListener('abort', gone, { once: true });
    held.lost.addEventListener('abort', taken, { once: true });
    if (signal.aborted) gone();
    else if (held.lost.aborted) taken();
    else if (peer.keeper.state !== 'held') settle('the lease could not be renewed in time: it may be over');
  });
}
