import { beforeEach, describe, expect, it, vi } from 'vitest';
import { fencingToken, lockName } from '../../../../shared/domain/ids.ts';
import { createLocksService } from '../../../../src-main/services/locks/locks-service.ts';
import { ChangeNotifier } from '../../../../src-main/services/common/live-view.ts';
import { LockDelayReleaser } from '../../../../src-main/services/locks/lock-delay-releaser.ts';
import { ExclusiveLocks } from '../../../../src-main/services/locks/exclusive-locks.ts';
import { SessionManager } from '../../../../src-main/services/replica/session-manager.ts';
import { failingInEnglish } from '../../failing-in-english.ts';
import { FakeMembership } from '../fake-membership.ts';
import { holderOf, LocalReplica, ManualClock, settled, silentLogger } from '../fakes.ts';

const ttlMs = 20_000;
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

const holdRequest = {
  name: 'store',
  label: 'make',
  wait: true,
  also: [] as string[],
  permits: 1,
  delayMs: 15_000,
  mode: 'exclusive',
} as const;

describe('a lock held through an API call', () => {
  let clock: ManualClock;
  let replica: LocalReplica;
  let locks: ReturnType<typeof createLocksService>;
  let leaving: AbortController;
  let sessionManager: SessionManager;
  /** How long a guarded process takes to exit. */
  const ending = { afterMs: 0 };

  beforeEach(async () => {
    clock = new ManualClock();
    replica = new LocalReplica();
    leaving = new AbortController();
    let boot = 1;
    sessionManager = new SessionManager({
      self: replica.self,
      name: 'me',
      ttlMs,
      replica,
      clock,
      logger: silentLogger,
      capacity: () => capacity,
      firstRecord: { incarnation: 'aa', boot },
      nextRecord: async () => ({ incarnation: 'aa', boot: ++boot }),
    });
    sessionManager.start();
    await settled();
    // The parts of a peer that locks need.
    const exclusiveLocks = new ExclusiveLocks({ replica, sessionManager, clock });
    const membership = new FakeMembership([{ id: replica.self, name: 'self' }]);
    const lockDelayReleaser = new LockDelayReleaser({
      self: replica.self,
      replica,
      sessionManager,
      earlierTasksEnded: true,
    });
    const network = { peers: () => [] };
    const hints = { leaseLeftMs: () => null, absenceOf: () => null, dataAgeMs: () => 0 };
    const peer = {
      self: replica.self,
      replica,
      sessionManager,
      exclusiveLocks,
      lockDelayReleaser,
      membership,
      network,
      hints,
    };
    ending.afterMs = 1_000;
    const end = (): Promise<void> => new Promise((resolve) => void clock.setTimer(ending.afterMs, resolve));
    const guard = { newMark: () => 'mark', watch: () => undefined, forget: () => undefined, end };
    locks = createLocksService(holderOf(peer), new ChangeNotifier(clock), guard);
  });

  const hold = () => locks.hold(holdRequest, { signal: leaving.signal })[Symbol.asyncIterator]();
  const released = (): number => replica.commands.filter(({ type }) => type === 'lock-abandoned').length;

  it('is not released when it is lost, only when its holder disconnects', async () => {
    const events = hold();
    expect((await events.next()).value).toMatchObject({ type: 'granted' });
    clock.moveWall(3_600_000);
    const lost = events.next();
    await clock.advance(1_000);
    expect((await lost).value).toMatchObject({ type: 'lost' });
    const end = events.next();
    await clock.advance(2_000);
    expect(released()).toBe(0);
    leaving.abort();
    await end;
    expect(released()).toBe(1);
  });

  it('is reported as lost before its lease ends if the session cannot be renewed', async () => {
    const events = hold();
    await events.next();
    replica.held = true;
    let reported: unknown;
    void events.next().then(({ value }) => (reported = value));
    await clock.advance(ttlMs - 1);
    expect(reported).toMatchObject({ type: 'lost' });
  });

  it('is not granted on a late response, only once the lease is reliable again', async () => {
    replica.held = true;
    let isTold = false;
    const first = hold()
      .next()
      .finally(() => (isTold = true));
    await clock.advance(ttlMs);
    replica.release();
    replica.held = true;
    await settled();
    expect(isTold).toBe(false);
    // The session was renewed again at once.
    replica.release();
    expect((await first).value).toMatchObject({ type: 'granted' });
  });

  describe('until it is released', () => {
    const acquire = (requestId: string, waitMs: number, { signal } = new AbortController()) =>
      locks.acquire({ ...holdRequest, requestId, waitMs }, { signal });
    const lock = () => replica.state().locks.get(lockName('store'));

    it('has left the queue when it fails with timed-out', async () => {
      await acquire('first', 0);
      await expect(acquire('second', 1)).rejects.toMatchObject({ failure: { code: 'timed-out' } });
      expect(lock()?.waiters).toEqual([]);
    });

    it('has an unknown outcome if it is granted while this machine is cut off', async () => {
      const { token } = await acquire('first', 0);
      const failure = acquire('second', 200).catch((error: unknown) => error);
      await settled();
      const session = sessionManager.held!;
      replica.held = true;
      const propose = vi.spyOn(replica, 'propose');
      await expect.poll(() => propose.mock.calls.at(-1)?.[0].type).toBe('lock-abandoned');
      replica.apply({
        type: 'locks-released',
        session,
        owner: 'release',
        names: [lockName('store')],
        token: fencingToken(token),
      });
      replica.apply({ type: 'session-closed', session });
      replica.release();
      expect(await failure).toMatchObject({ failure: { code: 'unknown-outcome' } });
      expect(lock()?.holders).toMatchObject([{ owner: 'client:second' }]);
    });

    it('is not released by the withdrawal of an earlier try', async () => {
      replica.held = true;
      const first = acquire('same', 0, leaving).catch(() => null);
      await settled();
      leaving.abort();
      await first;
      const second = acquire('same', 0);
      await settled();
      replica.release();
      const { token } = await second;
      await settled();
      expect(lock()?.holders).toMatchObject([{ token }]);
    });
  });

  it('waits for a session that is about to be renewed', async () => {
    replica.held = true;
    await clock.advance(ttlMs);
    const first = hold().next();
    await clock.advance(3_000);
    replica.release();
    expect((await first).value).toMatchObject({ type: 'granted' });
  });

  it('is refused if the machine stays without a session', async () => {
    replica.held = true;
    await clock.advance(ttlMs);
    const refusal = hold()
      .next()
      .catch((error: unknown) => error);
    await clock.advance(15_000);
    expect(await refusal).toMatchObject({ failure: { code: 'no-coordinator' } });
  });

  it('names the holder and its label to a caller that does not wait', async () => {
    await hold().next();
    const tried = locks
      .hold({ ...holdRequest, wait: false }, { signal: leaving.signal })
      [Symbol.asyncIterator]()
      .next();
    await expect(failingInEnglish(tried)).rejects.toMatchObject({
      failure: { message: 'The lock store is held by self for “make”.' },
    });
    const shared = { ...holdRequest, wait: false, mode: 'permit', permits: 2 } as const;
    const other = locks.hold(shared, { signal: leaving.signal })[Symbol.asyncIterator]().next();
    await expect(other).rejects.toThrow('is in use as a lock for readers and writers');
  });

  it('is held, along with the session, until its process has exited when the node stops', async () => {
    const isClosed = (): boolean => replica.commands.some(({ type }) => type === 'session-closed');
    const events = hold();
    const { value } = await events.next();
    if (value?.type !== 'granted') throw new Error('it was not granted');
    await locks.guard({ name: 'store', token: value.token, pid: 7, isOver: false }, { signal: leaving.signal });
    const lost = events.next();
    const stopped = sessionManager.stop();
    leaving.abort();
    await settled();
    await clock.advance(ending.afterMs - 1);
    expect(isClosed()).toBe(false);
    await clock.advance(1);
    expect((await lost).value).toMatchObject({ type: 'lost' });
    await events.return?.();
    await stopped;
    expect(isClosed()).toBe(true);
  });

  it('falls back to its lock delay when its process does not exit as the node stops', async () => {
    ending.afterMs = 3_600_000;
    const events = hold();
    const { value } = await events.next();
    if (value?.type !== 'granted') throw new Error('it was not granted');
    await locks.guard({ name: 'store', token: value.token, pid: 7, isOver: false }, { signal: leaving.signal });
    void events.next();
    const stopped = sessionManager.stop();
    await clock.advance(10_000);
    await stopped;
    expect(replica.commands.some(({ type }) => type === 'session-closed')).toBe(false);
  });
});
