import { beforeEach, describe, expect, it } from 'vitest';
import { fencingToken, lockName, sessionId } from '../../../../shared/domain/ids.ts';
import { acquireLock } from '../../../../src-main/services/locks/acquire-lock.ts';
import { LocalReplica, settled } from '../fakes.ts';

const name = lockName('store');
const session = sessionId('self#aa.1');
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

describe('acquiring a lock', () => {
  let replica: LocalReplica;
  const lockRequest = (owner: string, wait = true) => ({ name, session, owner, label: '', wait });
  const never = new AbortController().signal;
  const ignore = (): void => undefined;

  beforeEach(() => {
    replica = new LocalReplica();
    replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  });

  it('is granted at once when the lock is free, with the slot as its token', async () => {
    const held = await acquireLock(replica, lockRequest('one'), never, ignore);
    expect(held.token).toBe(2);
    expect(held.lost.aborted).toBe(false);
  });

  it('waits in the queue and is granted when the holder releases', async () => {
    const first = await acquireLock(replica, lockRequest('one'), never, ignore);
    const positions: number[] = [];
    const second = acquireLock(replica, lockRequest('two'), never, (position) => positions.push(position));
    await settled();
    expect(positions).toEqual([1]);
    replica.apply({ type: 'lock-released', name, session, token: first.token });
    expect((await second).token).toBe(4);
  });

  it('does not miss a grant that arrives before the response to its request is read', async () => {
    const first = await acquireLock(replica, lockRequest('one'), never, ignore);
    const second = acquireLock(replica, lockRequest('two'), never, ignore);
    replica.apply({ type: 'lock-released', name, session, token: first.token });
    expect((await second).token).toBeGreaterThan(first.token);
  });

  it('notifies the holder when the lock is force-released', async () => {
    const held = await acquireLock(replica, lockRequest('one'), never, ignore);
    replica.apply({
      type: 'lock-force-released',
      name,
      expectedToken: fencingToken(held.token),
      by: 'someone',
      reason: 'test',
    });
    expect(held.lost.aborted).toBe(true);
  });

  it('fails when the lock is held and the caller does not wait, and when the caller aborts', async () => {
    await acquireLock(replica, lockRequest('one'), never, ignore);
    await expect(acquireLock(replica, lockRequest('two', false), never, ignore)).rejects.toMatchObject({
      failure: { code: 'precondition-failed' },
    });
    const leaving = new AbortController();
    const waiting = acquireLock(replica, lockRequest('three'), leaving.signal, ignore);
    await settled();
    leaving.abort();
    await expect(waiting).rejects.toMatchObject({ failure: { code: 'cancelled' } });
  });

  it('fails when its queue position is lost with the session', async () => {
    await acquireLock(replica, lockRequest('one'), never, ignore);
    const waiting = acquireLock(replica, lockRequest('two'), never, ignore);
    await settled();
    replica.apply({ type: 'session-expired', session, renewal: 0 });
    await expect(waiting).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
  });

  it('leaves the wait queue when it is aborted', async () => {
    await acquireLock(replica, lockRequest('one'), never, ignore);
    const leaving = new AbortController();
    const waiting = acquireLock(replica, lockRequest('two'), leaving.signal, ignore);
    await settled();
    expect(replica.state().locks.get(name)?.waiters).toHaveLength(1);
    leaving.abort();
    await expect(waiting).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    await settled();
    expect(replica.state().locks.get(name)?.waiters).toEqual([]);
  });

  it.each(['in time', 'too late'])(
    'releases the other locks when one of several is force-released, noticed %s',
    async (when) => {
      const other = lockName('other');
      const terms = { also: [other], mode: { type: 'exclusive' }, delayMs: 0, keeps: false } as const;
      const held = await acquireLock(replica, { ...lockRequest('one'), terms }, never, ignore);
      if (when === 'too late') replica.held = true;
      const releasing = when === 'too late' ? held.release() : null;
      replica.apply({ type: 'lock-force-released', name, expectedToken: held.token, by: 'ann', reason: 'stuck' });
      replica.release();
      await (releasing ?? held.release());
      expect([replica.state().locks.isFree(name), replica.state().locks.isFree(other)]).toEqual([true, true]);
    },
  );

  it('leaves nothing behind when it is aborted before its request is committed', async () => {
    replica.held = true;
    const leaving = new AbortController();
    const waiting = acquireLock(replica, lockRequest('one'), leaving.signal, ignore);
    leaving.abort();
    await expect(waiting).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    replica.release();
    await settled();
    expect(replica.state().locks.isFree(name)).toBe(true);
    expect(replica.commands.map(({ type }) => type).slice(-2)).toEqual(['lock-requested', 'lock-abandoned']);
  });
});
