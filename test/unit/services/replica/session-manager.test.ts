import { beforeEach, describe, expect, it } from 'vitest';
import { nodeId, sessionId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { SessionManager, type SessionState } from '../../../../src-main/services/replica/session-manager.ts';
import { LocalReplica, ManualClock, settled, silentLogger } from '../fakes.ts';

const ttlMs = 20_000;

describe('a session', () => {
  let clock: ManualClock;
  let replica: LocalReplica;
  let sessionManager: SessionManager;
  let states: SessionState[];
  let slots: number;
  let disk: { full: boolean };

  beforeEach(async () => {
    clock = new ManualClock();
    replica = new LocalReplica();
    states = [];
    slots = 2;
    let boot = 1;
    disk = { full: false };
    sessionManager = new SessionManager({
      self: replica.self,
      name: 'me',
      ttlMs,
      replica,
      clock,
      logger: silentLogger,
      capacity: () => ({ slots, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } }),
      firstRecord: { incarnation: 'aa', boot },
      nextRecord: async () => {
        if (disk.full) throw new Error('no space left');
        return { incarnation: 'aa', boot: ++boot };
      },
    });
    sessionManager.onState((state) => states.push(state));
    sessionManager.start();
    await settled();
  });

  it('opens under the name of its incarnation and boot', () => {
    expect(sessionManager.held).toBe('self#aa.1');
    expect(states).toEqual(['held']);
  });

  it('is renewed every quarter of its TTL', async () => {
    await clock.advance(ttlMs);
    const renewals = replica.commands.filter((command) => command.type === 'session-renewed');
    expect(renewals.map((command) => command.renewal)).toEqual([1, 2, 3, 4]);
    expect(sessionManager.state).toBe('held');
  });

  it('is renewed together with that of another machine once half of the interval has passed', async () => {
    const other = sessionId('other#aa.1');
    replica.apply({
      type: 'session-opened',
      session: other,
      node: nodeId('other'),
      name: 'other',
      ttlMs,
      capacity: { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } },
      program: { version: '1.0.0', supports: supportedLevel },
    });
    const renewals = (): number => replica.commands.filter((command) => command.type === 'session-renewed').length;
    await clock.advance(0.1 * ttlMs);
    replica.apply({ type: 'session-renewed', session: other, renewal: 1 });
    await settled();
    expect(renewals()).toBe(1);
    await clock.advance(0.05 * ttlMs);
    replica.apply({ type: 'session-renewed', session: other, renewal: 2 });
    await settled();
    expect(renewals()).toBe(3);
  });

  it('follows the pace of the lease extensions of a large swarm', async () => {
    for (let round = 0; round <= 12; round++) {
      replica.emit({ type: 'leases-extended', sessions: [], isBatched: true });
      await clock.advance(4_200);
      expect(replica.commands.filter(({ type }) => type === 'session-renewed')).toHaveLength(round);
    }
  });

  it('follows the pace of batched renewals regardless of the wall clock, and its own pace when they stop', async () => {
    const renewals = (): number => replica.commands.filter((command) => command.type === 'session-renewed').length;
    replica.apply({ type: 'sessions-renewed', renewals: [0] });
    for (let round = 1; round <= 12; round++) {
      await clock.advance(4_200);
      expect(renewals()).toBe(round - 1);
      replica.apply({ type: 'sessions-renewed', renewals: [0] });
      await settled();
      expect(renewals()).toBe(round);
    }
    await clock.advance(ttlMs / 4 + ttlMs / 20);
    expect(renewals()).toBe(13);
  });

  it('becomes uncertain after 70 % of its TTL without a renewal, well before it expires', async () => {
    replica.held = true;
    await clock.advance(0.7 * ttlMs - 1_001);
    expect(sessionManager.state).toBe('held');
    await clock.advance(1_001);
    expect(sessionManager.state).toBe('uncertain');
    expect(sessionManager.held).toBeNull();
    expect(sessionManager.session).toBe('self#aa.1');
  });

  it('does not trust a renewal that was sent long before it was chosen', async () => {
    replica.held = true;
    await clock.advance(0.95 * ttlMs);
    replica.release();
    replica.held = true;
    await settled();
    expect(sessionManager.state).toBe('uncertain');
    // The session manager has sent another renewal at once.
    replica.release();
    await settled();
    expect(sessionManager.state).toBe('held');
  });

  it('also checks the wall clock, because the monotonic clock may stop while the machine sleeps', async () => {
    replica.held = true;
    clock.moveWall(ttlMs);
    await clock.advance(ttlMs / 20);
    expect(sessionManager.state).toBe('uncertain');
  });

  it('is reopened with the next boot number when the swarm has expired it', async () => {
    replica.apply({ type: 'session-expired', session: sessionId('self#aa.1'), renewal: 0 });
    await settled();
    await clock.advance(1);
    expect(states).toEqual(['held', 'opening', 'held']);
    expect(sessionManager.held).toBe('self#aa.2');
  });

  it('is reopened as soon as its boot number can be written, however long the disk was full', async () => {
    disk.full = true;
    replica.apply({ type: 'session-expired', session: sessionId('self#aa.1'), renewal: 0 });
    await clock.advance(600_000);
    expect(states).toEqual(['held', 'opening']);
    disk.full = false;
    await clock.advance(10_000);
    expect(sessionManager.held).toBe('self#aa.2');
  });

  it('publishes a policy that changed while it was being opened', async () => {
    replica.held = true;
    replica.apply({ type: 'session-expired', session: sessionId('self#aa.1'), renewal: 0 });
    await settled();
    slots = 7;
    replica.release();
    await settled();
    expect(replica.state().sessions.ofNode(replica.self)?.capacity.slots).toBe(7);
  });

  it('corrects the capacity in the log with the next renewal', async () => {
    const known = () => replica.state().sessions.ofNode(replica.self)?.capacity.slots;
    slots = 5;
    await clock.advance(ttlMs / 4);
    expect(known()).toBe(5);
    const count = replica.commands.length;
    await clock.advance(ttlMs / 4);
    expect(replica.commands.slice(count).map(({ type }) => type)).toEqual(['session-renewed']);
  });

  it('is closed in the log when the machine stops', async () => {
    await sessionManager.stop();
    expect(replica.commands.at(-1)).toEqual({ type: 'session-closed', session: 'self#aa.1' });
    expect(sessionManager.state).toBe('closed');
    await clock.advance(2 * ttlMs);
    expect(replica.commands.at(-1)?.type).toBe('session-closed');
  });
});
