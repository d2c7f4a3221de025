import { describe, expect, it } from 'vitest';
import { sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { batchRenewals, unbatchedRenewalInterval } from '../../../../src-main/core/node/batched-renewals.ts';
import type { NodeMessage } from '../../../../src-main/core/node/messages.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { level38 } from '../../../released-levels.ts';
import { Cluster, put } from './cluster.ts';

const learners = 9;

const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

const ask = (cluster: Cluster, id: NodeId, sequence: number, command: Command): void =>
  cluster.input(id, {
    type: 'requested',
    requests: [{ client: `${id}#i1.1`, sequence, answeredBelow: 1, command }],
  });

function openSession(cluster: Cluster, id: NodeId, ttlMs = 20_000): void {
  const terms = { ttlMs, capacity, program: { version: '1.0.0', supports: supportedLevel } };
  ask(cluster, id, 1, { type: 'session-opened', session: sessionId(`${id}#i1.1`), node: id, name: id, ...terms });
}

const renew = (cluster: Cluster, id: NodeId, sequence: number): void =>
  ask(cluster, id, sequence, { type: 'session-renewed', session: sessionId(`${id}#i1.1`), renewal: sequence - 1 });

/** Returns a settled cluster of three voters and many learners, and counts the coordinator's heartbeats per receiver. */
function largeCluster(level?: number) {
  const supports = Array.from({ length: 3 + learners }, () => level ?? supportedLevel);
  const cluster = new Cluster([100, 100, 100], learners, { level: supports[0] ?? 0, supports });
  const coordinator = cluster.settle();
  const heard = new Map<NodeId, number>(cluster.ids.map((id) => [id, 0]));
  cluster.advance(5_000);
  cluster.shouldDeliver = ({ message, to }) => {
    if (message.type === 'heartbeat') heard.set(to, (heard.get(to) ?? 0) + 1);
    return true;
  };
  const voters = cluster.ids.slice(0, 3).filter((id) => id !== coordinator);
  return { cluster, coordinator, heard, voters, others: cluster.ids.slice(3) };
}

describe('the coordinator of a large swarm', () => {
  it('sends learners few heartbeats, and they do not suspect it for that', () => {
    const { cluster, coordinator, heard, voters, others } = largeCluster();
    const news = others.map((id) => cluster.events(id, 'coordinator-changed').length);
    cluster.advance(30_000);
    const beats = 30_000 / lanTiming.heartbeatMs;
    for (const voter of voters) expect(heard.get(voter)).toBeGreaterThanOrEqual(beats - 1);
    for (const other of others) expect(heard.get(other)).toBeLessThanOrEqual(beats / 14 + 1);
    expect(others.map((id) => cluster.events(id, 'coordinator-changed').length)).toEqual(news);
    expect(others.map((id) => cluster.at(id).coordinator?.node)).toEqual(others.map(() => coordinator));
  });

  it('sends learners entries of others in batches, and entries they wait for immediately', () => {
    const { cluster, coordinator, heard, others } = largeCluster();
    const [asker, bystander] = others as [NodeId, NodeId];
    const before = cluster.at(coordinator).committed;
    for (let sequence = 1; sequence <= 20; sequence++) {
      cluster.input(asker, { type: 'requested', requests: [put(asker, sequence)] });
      cluster.until(() => cluster.at(asker).committed === before + sequence, 10);
    }
    cluster.until(() => cluster.at(bystander).committed === before + 20, lanTiming.learnerBatchMs + 5);
    expect(heard.get(bystander)).toBeLessThanOrEqual(3);
  });

  it.each([
    [supportedLevel, 4 / 14],
    [level38, 1],
  ])(
    'sends fewer heartbeats while only sessions are renewed, and the full rate once there is work (level %i)',
    (level, share) => {
      const { cluster, coordinator, heard, voters } = largeCluster(level);
      const [voter = coordinator] = voters;
      const beatsIn = (ms: number): number => {
        const before = heard.get(voter) ?? 0;
        cluster.advance(ms);
        return (heard.get(voter) ?? 0) - before;
      };
      openSession(cluster, voter);
      cluster.advance(1_000);
      renew(cluster, voter, 2);
      cluster.advance(1_000);
      renew(cluster, voter, 3);
      cluster.advance(3_000);
      const news = cluster.events(voter, 'coordinator-changed').length;
      const beats = 15_000 / lanTiming.heartbeatMs;
      expect(Math.abs(beatsIn(15_000) - share * beats)).toBeLessThanOrEqual(1);
      expect(cluster.events(voter, 'coordinator-changed').length).toBe(news);
      cluster.input(voter, { type: 'requested', requests: [put(voter, 4)] });
      cluster.advance(1_000);
      expect(beatsIn(15_000)).toBeGreaterThanOrEqual(beats - 1);
    },
  );

  function idleCluster() {
    const swarm = largeCluster();
    const [voter = swarm.coordinator] = swarm.voters;
    openSession(swarm.cluster, voter);
    swarm.cluster.advance(1_000);
    renew(swarm.cluster, voter, 2);
    swarm.cluster.advance(1_000);
    renew(swarm.cluster, voter, 3);
    swarm.cluster.advance(20_000);
    return swarm;
  }

  it('keeps to the heartbeat pause it announced to each node, even when idle', () => {
    const { cluster } = idleCluster();
    const due = new Map<NodeId, number>();
    const lateMs: number[] = [];
    cluster.shouldDeliver = ({ message, to }) => {
      if (message.type !== 'heartbeat') return true;
      lateMs.push(cluster.now - (due.get(to) ?? cluster.now));
      due.set(to, cluster.now + (message.pauseMs ?? lanTiming.heartbeatMs));
      return true;
    };
    cluster.advance(30_000);
    expect(due.size).toBe(cluster.ids.length - 1);
    expect(Math.max(...lateMs)).toBeLessThanOrEqual(10);
  });

  it('is replaced within 2.5 seconds if it goes silent while idle, at any moment', () => {
    for (let afterMs = 0; afterMs < 4_200; afterMs += 700) {
      const { cluster, coordinator, voters } = idleCluster();
      cluster.advance(afterMs);
      cluster.shouldDeliver = ({ from, to }) => from !== coordinator && to !== coordinator;
      cluster.advance(2_500);
      expect(voters.filter((id) => cluster.at(id).role === 'coordinator')).toHaveLength(1);
    }
  });

  it('receives the heartbeat ack of a learner together with the next request of that learner', () => {
    const { cluster, coordinator, others } = largeCluster();
    const [other = coordinator] = others;
    openSession(cluster, other);
    cluster.advance(5_000);
    const said: string[] = [];
    let beatAt: number | null = null;
    cluster.shouldDeliver = ({ message, from, to }) => {
      if (to === other && message.type === 'heartbeat') beatAt = cluster.now;
      if (from === other && to === coordinator) said.push(`${message.type} ${cluster.now}`);
      return true;
    };
    cluster.until(() => beatAt !== null);
    cluster.advance(3);
    expect(said).toEqual([]);
    renew(cluster, other, 2);
    expect(said).toEqual([`propose ${cluster.now}`, `heartbeat-ack ${cluster.now}`]);
  });

  it('receives the ack of a voter immediately, however long the announced pause', () => {
    const { cluster, coordinator, voters } = largeCluster();
    const [voter = coordinator] = voters;
    let beat: NodeMessage | null = null;
    let answers = 0;
    cluster.shouldDeliver = ({ message, from, to }) => {
      if (to === voter && message.type === 'heartbeat') beat = { ...message, beat: message.beat + 1, pauseMs: 60_000 };
      if (from === voter && message.type === 'heartbeat-ack') answers += 1;
      return true;
    };
    cluster.until(() => answers > 0);
    answers = 0;
    if (beat !== null) cluster.input(voter, { type: 'received', from: coordinator, message: beat });
    expect(answers).toBe(1);
  });

  it('receives only once a request that it answers with its next heartbeat', () => {
    const { cluster, coordinator, others } = largeCluster();
    for (const id of others) openSession(cluster, id);
    cluster.advance(5_000);
    const asked = new Map<NodeId, number>(others.map((id) => [id, 0]));
    cluster.shouldDeliver = ({ message, from, to }) => {
      if (message.type === 'propose' && to === coordinator) asked.set(from, (asked.get(from) ?? 0) + 1);
      return true;
    };
    for (const id of others) renew(cluster, id, 2);
    cluster.advance(5_000);
    expect([...asked.values()]).toEqual(others.map(() => 1));
    expect(others.map((id) => cluster.at(id).state.sessions.get(sessionId(`${id}#i1.1`))?.renewal)).toEqual(
      others.map(() => 1),
    );
  });

  it('does not delay the renewal of a short lease until a heartbeat, since two such delays would outlast its trusted period', () => {
    const { cluster, coordinator, others } = largeCluster();
    const [other = coordinator] = others;
    openSession(cluster, other, 10_000);
    for (let sequence = 2; sequence <= 5; sequence++) {
      cluster.advance(2_500);
      renew(cluster, other, sequence);
      cluster.advance(2 * lanTiming.learnerBatchMs);
      expect(cluster.at(other).outstandingCount).toBe(0);
    }
  });

  it('sends learners every heartbeat while older versions may need that', () => {
    const { cluster, heard, others } = largeCluster(level38);
    cluster.advance(3_000);
    for (const other of others) expect(heard.get(other)).toBeGreaterThanOrEqual(9);
  });
});

describe('session renewals in a large swarm', () => {
  function withSessions(level?: number) {
    const { cluster, coordinator, others } = largeCluster(level);
    for (const id of others) openSession(cluster, id);
    cluster.advance(5_000);
    /** Renews the sessions of `ids` and returns how many log entries that took. */
    const renewAll = (ids: readonly NodeId[], renewal: number): number => {
      const before = cluster.at(coordinator).committed;
      for (const id of ids) renew(cluster, id, renewal + 1);
      cluster.until(() => ids.every((id) => cluster.at(id).outstandingCount === 0), 6_000);
      return cluster.at(coordinator).committed - before;
    };
    const renewalsAt = (node: NodeId) => others.map((id) => cluster.at(node).state.sessions.ofNode(id)?.renewal);
    return { cluster, coordinator, others, renewAll, renewalsAt };
  }

  it('share one entry, which answers the requesters and renews no other session', () => {
    const { cluster, others, renewAll, renewalsAt } = withSessions();
    expect(renewAll(others.slice(2, 7), 1)).toBe(1);
    cluster.advance(100);
    const asked = [0, 0, 1, 1, 1, 1, 1, 0, 0];
    for (const id of cluster.ids) expect(renewalsAt(id)).toEqual(asked);
    expect(others.map((id) => cluster.events(id, 'request-answered').length)).toEqual(asked);
  });

  /**
   * Simulates each machine's renewal loop: renew once the last request is answered and 2.5 s have passed. The voters
   * start at staggered times.
   */
  function kept(cluster: Cluster) {
    const leases = cluster.ids.map((id, place) => ({
      id,
      sequence: 1,
      sent: cluster.now + 900 * (place % 3),
      from: cluster.now,
    }));
    /** Runs the loops for `ms` and returns the maximum age that each machine's lease reached. */
    return (ms: number, ids = cluster.ids): number[] => {
      const ages = new Map<NodeId, number>();
      for (const end = cluster.now + ms; cluster.now < end; cluster.advance(10)) {
        for (const lease of leases.filter(({ id }) => ids.includes(id))) {
          ages.set(lease.id, Math.max(ages.get(lease.id) ?? 0, cluster.now - lease.from));
          if (cluster.at(lease.id).outstandingCount > 0) continue;
          lease.from = Math.min(lease.sent, cluster.now);
          if (cluster.now - lease.sent < 2_500) continue;
          lease.sent = cluster.now;
          renew(cluster, lease.id, ++lease.sequence);
        }
      }
      return [...ages.values()];
    };
  }

  function allRenewing(level: number) {
    const { cluster, coordinator } = withSessions(level);
    for (const id of cluster.ids.slice(0, 3)) openSession(cluster, id);
    cluster.advance(1_000);
    const renewFor = kept(cluster);
    renewFor(15_000);
    return { cluster, coordinator, renewFor };
  }

  it('of voters join the round of the learners, are requested once, and leave no lease older than two rounds', () => {
    const { cluster, coordinator, renewFor } = allRenewing(supportedLevel);
    const before = cluster.at(coordinator).committed;
    let asked = 0;
    cluster.shouldDeliver = ({ message, from }) => {
      if (message.type === 'propose' && from !== coordinator) asked += 1;
      return true;
    };
    expect(Math.max(...renewFor(10 * 4_200))).toBeLessThan(8_500);
    expect(cluster.at(coordinator).committed).toBe(before);
    expect(asked).toBe(10 * (cluster.ids.length - 1));
  });

  it.each([level38, supportedLevel])(
    'keep every lease trusted when the coordinator goes silent, at any moment (level %i)',
    (level) => {
      for (let afterMs = 0; afterMs < 4_200; afterMs += 300) {
        const { cluster, coordinator, renewFor } = allRenewing(level);
        renewFor(afterMs);
        cluster.shouldDeliver = ({ from, to }) => from !== coordinator && to !== coordinator;
        const survivors = cluster.ids.filter((id) => id !== coordinator);
        expect(Math.max(...renewFor(20_000, survivors))).toBeLessThan(12_000);
      }
    },
  );

  it('of a voter do not wait forever for learners that renew nothing', () => {
    const entries = [1, 0, 0];
    const { cluster, renewAll } = withSessions();
    const voters = cluster.ids.slice(0, 3);
    for (const id of voters) openSession(cluster, id);
    cluster.advance(1_000);
    expect([1, 2, 3].map((renewal) => renewAll(voters, renewal))).toEqual(entries);
  });

  it('omit a session that has ended, and its machine is notified', () => {
    const { cluster, coordinator, others, renewAll, renewalsAt } = withSessions();
    const [gone = coordinator] = others;
    ask(cluster, gone, 9, { type: 'session-closed', session: sessionId(`${gone}#i1.1`) });
    cluster.advance(100);
    renewAll(others, 1);
    expect(renewalsAt(coordinator)).toEqual([undefined, 1, 1, 1, 1, 1, 1, 1, 1]);
    const own = cluster.events(gone, 'applied').findLast(({ request }) => request?.client === `${gone}#i1.1`);
    expect(own?.result).toMatchObject({ failure: { code: 'not-found' } });
  });

  it('are not batched behind a pending entry that may change the sessions', () => {
    const { cluster, coordinator, others, renewalsAt } = withSessions();
    cluster.shouldDeliver = ({ message }) => message.type !== 'accepted';
    openSession(cluster, coordinator);
    for (const id of others.slice(0, 2)) renew(cluster, id, 2);
    cluster.advance(1_000);
    cluster.shouldDeliver = () => true;
    cluster.advance(2_000);
    expect(renewalsAt(coordinator)).toEqual([1, 1, 0, 0, 0, 0, 0, 0, 0]);
    expect(cluster.at(coordinator).state.sessions.ofNode(coordinator)?.renewal).toBe(0);
  });

  it('get their own entries now and then, so that an idle machine is not evicted from the client table', () => {
    const sessionsAt = (renewal: number) => ({ get: () => ({ renewal }), list: () => [] }) as never;
    const batchOf = (renewal: number) => {
      const requests = ['a', 'b'].map((session) => ({ command: { type: 'session-renewed', session, renewal } }));
      return batchRenewals(requests as never, sessionsAt(renewal - 1))?.requests.size;
    };
    expect([batchOf(unbatchedRenewalInterval - 1), batchOf(unbatchedRenewalInterval)]).toEqual([2, undefined]);
  });

  it('are not batched while older versions may need separate entries', () => {
    const { others, renewAll } = withSessions(level38);
    expect(renewAll(others, 1)).toBe(others.length);
  });
});
