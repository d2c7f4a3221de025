import { describe, expect, it } from 'vitest';
import { sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { clientsMax } from '../../../../src-main/core/machine/limits.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { CoordinatorMonitor } from '../../../../src-main/core/node/coordinator-monitor.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { level38 } from '../../../released-levels.ts';
import { Cluster, put } from './cluster.ts';

const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

/** Three voters, and a learner whose session has been renewed once. */
function swarm({ ttlMs = 20_000, level = supportedLevel } = {}) {
  const cluster = new Cluster([100, 100, 100], 1, { level, supports: [level, level, level, level] });
  const coordinator = cluster.settle();
  const node = cluster.ids[3] as NodeId;
  const session = sessionId(`${node}#i1.1`);
  let sequence = 0;
  const ask = (command: Command): void =>
    cluster.input(node, {
      type: 'requested',
      requests: [{ client: session, sequence: ++sequence, answeredBelow: sequence, command }],
    });
  const stored = () => cluster.at(coordinator).state.sessions.get(session);
  const renew = (waitMs = 900): 'unanswered' | 'logged' | 'extended' => {
    const renewal = sequence;
    ask({ type: 'session-renewed', session, renewal });
    cluster.advance(waitMs);
    if (cluster.at(node).outstandingCount > 0) return 'unanswered';
    return stored()?.renewal === renewal ? 'logged' : 'extended';
  };
  ask({
    type: 'session-opened',
    session,
    node,
    name: node,
    ttlMs,
    capacity,
    program: { version: '1', supports: level },
  });
  cluster.advance(1_000);
  expect(renew(1_500)).toBe('logged');
  return { cluster, coordinator, node, session, renew, stored };
}

describe('a session renewal in an idle swarm', () => {
  it('gets no log entry, is reported on every machine, and lasts for exactly one lease', () => {
    const { cluster, session, renew, stored } = swarm();
    for (let round = 0; round < 6; round++) expect(renew(5_000)).toBe('extended');
    for (const id of cluster.ids)
      expect(cluster.events(id, 'leases-extended').map(({ sessions }) => sessions)).toEqual(Array(6).fill([session]));
    cluster.advance(15_000);
    expect(stored()).not.toBeNull();
    cluster.advance(1_200);
    expect(stored()).toBeNull();
  });

  it('does not wait for a heartbeat if the lease is short', () => {
    expect(swarm({ ttlMs: 4_000 }).renew(10)).toBe('extended');
  });

  it('is logged while a member runs an older version', () => {
    expect(swarm({ level: level38 }).renew(1_500)).toBe('logged');
  });

  it('is not answered by a coordinator that has lost its quorum', () => {
    const { cluster, node, renew } = swarm();
    cluster.shouldDeliver = ({ from, to }) => from === node || to === node;
    expect(renew(5_000)).toBe('unanswered');
  });

  it('is answered again if the answer was lost', () => {
    const { cluster, node, renew, stored } = swarm();
    cluster.shouldDeliver = ({ message }) => message.type !== 'leases-extended';
    expect(renew(1_000)).toBe('unanswered');
    cluster.shouldDeliver = () => true;
    cluster.until(() => cluster.at(node).outstandingCount === 0, 3_000);
    expect(stored()?.renewal).toBe(1);
  });

  it('does not count on a machine that lacks earlier entries', () => {
    const { cluster, coordinator, node, renew } = swarm();
    cluster.shouldDeliver = ({ message }) => message.type !== 'learn-reply';
    cluster.input(coordinator, { type: 'requested', requests: [put(coordinator, 1)] });
    expect(renew(2_000)).toBe('unanswered');
    cluster.shouldDeliver = ({ message }) => message.type !== 'leases-extended';
    cluster.until(() => cluster.at(node).outstandingCount === 0, 3_000);
  });

  it('is logged once under each coordinator, which cancels the expiries that earlier ones proposed', () => {
    const { cluster, coordinator, renew } = swarm();
    cluster.input(coordinator, { type: 'hand-over', to: null, reason: '' });
    cluster.advance(2_000);
    expect([renew(1_500), renew(1_500)]).toEqual(['logged', 'extended']);
  });

  it('is not answered while the expiry of its session is in flight', () => {
    const { cluster, renew } = swarm();
    cluster.shouldDeliver = ({ message }) => message.type !== 'accepted';
    cluster.advance(20_500);
    expect(renew(2_000)).toBe('unanswered');
  });

  it('is logged before newer clients can evict its machine from the client table', () => {
    const { cluster, coordinator, renew } = swarm();
    for (let boot = 0; boot <= clientsMax / 2; boot++) {
      const request = { ...put(coordinator, 1), client: `${coordinator}#i1.${boot}` };
      cluster.input(coordinator, { type: 'requested', requests: [request] });
      cluster.advance(3);
    }
    expect([renew(1_500), renew(1_500)]).toEqual(['logged', 'extended']);
  });
});

it('a coordinator expires no session whose renewal it learned of after a quorum last answered it', () => {
  const { cluster, coordinator } = swarm();
  const monitor = new CoordinatorMonitor({ node: coordinator, incarnation: 'i1' }, lanTiming);
  const expiries = (now: number, quorumAt: number): number =>
    monitor.overdueSessions(instant(now), cluster.at(coordinator).state, instant(quorumAt)).length;
  expect([expiries(1_000, 900), expiries(30_000, 900), expiries(30_000, 1_200)]).toEqual([0, 0, 1]);
});
