import { describe, expect, it } from 'vitest';
import { lockName, nodeId, sessionId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { deferrableLeaseMinMs, groupCommitMs } from '../../../../src-main/core/node/group-commit.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { Cluster } from './cluster.ts';

/** Returns a coordinator with an open session, and records how many entries each accept round carries. */
function atWork(ttlMs = 2 * deferrableLeaseMinMs) {
  const cluster = new Cluster([200, 100, 100]);
  const coordinator = cluster.settle();
  const session = sessionId(`${coordinator}#i1.1`);
  let sequence = 0;
  let rounds: number[] = [];
  const [other = coordinator] = cluster.others(coordinator);
  cluster.shouldDeliver = ({ message, to }) => {
    if (message.type === 'accept' && to === other) rounds.push(message.entries.length);
    return true;
  };
  const ask = (command: Command): void => {
    const request = { client: `${coordinator}#i1.1`, sequence: ++sequence, answeredBelow: 1, command };
    cluster.input(coordinator, { type: 'requested', requests: [request] });
  };
  const lock = (owner: string, { wait = true, name = 'door' } = {}): Command => ({
    type: 'lock-requested',
    name: lockName(name),
    session,
    owner,
    label: '',
    wait,
  });
  ask({ type: 'session-opened', session, node: coordinator, name: 'one', ttlMs, capacity, program });
  cluster.advance(20);
  ask(lock('first'));
  cluster.advance(20);
  const roundsSince = (): readonly number[] => {
    const found = rounds;
    rounds = [];
    return found;
  };
  roundsSince();
  const renewed = (renewal: number): Command => ({ type: 'session-renewed', session, renewal });
  return { cluster, coordinator, other, ask, lock, renewed, roundsSince };
}

const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;
const program = { version: '1.0.0', supports: supportedLevel };

describe('a request that can wait briefly', () => {
  it('shares the round of the next urgent request', () => {
    const { cluster, coordinator, ask, lock, roundsSince } = atWork();
    const state = cluster.at(coordinator).state;
    const token = state.locks.get(lockName('door'))?.holders[0]?.token;
    if (token === undefined) throw new Error('nobody holds the lock');
    ask(lock('second'));
    expect(roundsSince()).toEqual([]);
    ask({ type: 'lock-released', name: lockName('door'), session: sessionId(`${coordinator}#i1.1`), token });
    expect(roundsSince()).toEqual([2]);
    cluster.advance(20);
    expect(state.locks.get(lockName('door'))?.holders[0]?.owner).toBe('second');
  });

  it('is proposed alone if no urgent request follows', () => {
    const { cluster, ask, lock, roundsSince } = atWork();
    ask(lock('second'));
    cluster.advance(groupCommitMs + 1);
    expect(roundsSince()).toEqual([1]);
  });

  it('excludes lock requests that may be refused or granted immediately', () => {
    const { ask, lock, roundsSince } = atWork();
    ask(lock('second', { wait: false }));
    expect(roundsSince()).toEqual([1]);
    ask(lock('third', { name: 'window' }));
    expect(roundsSince()).toEqual([1]);
  });

  it('goes out with the next heartbeat if it renews a long lease, and the heartbeat after that announces the commit', () => {
    const { cluster, coordinator, other, ask, renewed, roundsSince } = atWork();
    const before = cluster.at(coordinator).committed;
    const beats: number[] = [];
    const { shouldDeliver: passes } = cluster;
    cluster.shouldDeliver = (sent) => {
      if (sent.message.type === 'heartbeat' && sent.to === other) beats.push(cluster.now);
      return passes(sent);
    };
    cluster.until(() => beats.length === 1);
    cluster.advance(50);
    ask(renewed(1));
    ask(renewed(2));
    cluster.until(() => beats.length === 2);
    expect(roundsSince()).toEqual([2]);
    cluster.until(() => beats.length === 3);
    expect(cluster.at(coordinator).committed).toBe(before + 2);
    expect(cluster.at(other).committed).toBe(before);
    cluster.advance(2);
    expect(cluster.at(other).committed).toBe(before + 2);
  });

  it('does not wait for a heartbeat if it renews a short lease', () => {
    const { cluster, ask, renewed, roundsSince } = atWork(deferrableLeaseMinMs / 2);
    ask(renewed(1));
    cluster.advance(groupCommitMs + 1);
    expect(roundsSince()).toEqual([1]);
  });

  it('sets no timer while nothing can be proposed', () => {
    const cluster = new Cluster([200, 100, 100]);
    const [first = nodeId('')] = cluster.ids;
    // The coordinator's barrier is never chosen.
    cluster.shouldDeliver = ({ message }) => message.type !== 'accepted';
    cluster.until(() => cluster.at(first).role === 'coordinator');
    const session = sessionId(`${first}#i1.1`);
    const command = { type: 'session-renewed', session, renewal: 1 } as const;
    const request = { client: session, sequence: 1, answeredBelow: 1, command };
    const effects = cluster.at(first).step(instant(cluster.now), { type: 'requested', requests: [request] });
    expect(effects.filter((effect) => effect.type === 'set-timer' && effect.timer === 'group-commit')).toEqual([]);
  });
});
