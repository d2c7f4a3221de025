import { describe, expect, it } from 'vitest';
import { sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { crowdLevel, jointRenewalsLevel, supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { ownEntryEvery } from '../../../../src-main/core/node/joint-renewals.ts';
import type { NodeMessage } from '../../../../src-main/core/node/messages.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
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

/** A settled cluster of three voters and many others, that counts the signs of life of its coordinator by receiver. */
function crowded(level?: number) {
  const supports = Array.from({ length: 3 + learners }, () => level ?? supportedLevel);
  const cluster = new Cluster([100, 100, 100], learners, { level: supports[0] ?? 0, supports });
  const coordinator = cluster.settle();
  const heard = new Map<NodeId, number>(cluster.ids.map((id) => [id, 0]));
  cluster.pass(5_000);
  cluster.passes = ({ message, to }) => {
    if (message.type === 'heartbeat') heard.set(to, (heard.get(to) ?? 0) + 1);
    return true;
  };
  const voters = cluster.ids.slice(0, 3).filter((id) => id !== coordinator);
  return { cluster, coordinator, heard, voters, others: cluster.ids.slice(3) };
}

describe('a coordinator of many machines', () => {
  it('seldom wakes those without a vote, and they do not take that for its end', () => {
    const { cluster, coordinator, heard, voters, others } = crowded();
    const news = others.map((id) => cluster.events(id, 'coordinator-changed').length);
    cluster.pass(30_000);
    const beats = 30_000 / lanTiming.heartbeatMs;
    for (const voter of voters) expect(heard.get(voter)).toBeGreaterThanOrEqual(beats - 1);
    for (const other of others) expect(heard.get(other)).toBeLessThanOrEqual(beats / 14 + 1);
    expect(others.map((id) => cluster.events(id, 'coordinator-changed').length)).toEqual(news);
    expect(others.map((id) => cluster.at(id).coordinator?.node)).toEqual(others.map(() => coordinator));
  });

  it('tells them in one go what others did, and at once what they wait for', () => {
    const { cluster, coordinator, heard, others } = crowded();
    const [asker, bystander] = others as [NodeId, NodeId];
    const before = cluster.at(coordinator).committed;
    for (let sequence = 1; sequence <= 20; sequence++) {
      cluster.input(asker, { type: 'requested', requests: [put(asker, sequence)] });
      cluster.until(() => cluster.at(asker).committed === before + sequence, 10);
    }
    cluster.until(() => cluster.at(bystander).committed === before + 20, lanTiming.crowdNewsMs + 5);
    expect(heard.get(bystander)).toBeLessThanOrEqual(3);
  });

  it.each([
    [supportedLevel, 4 / 14],
    [jointRenewalsLevel - 1, 1 / 2],
  ])(
    'gives fewer signs of life while only sessions are renewed, and all once somebody works (level %i)',
    (level, share) => {
      const { cluster, coordinator, heard, voters } = crowded(level);
      const [voter = coordinator] = voters;
      const beatsIn = (ms: number): number => {
        const before = heard.get(voter) ?? 0;
        cluster.pass(ms);
        return (heard.get(voter) ?? 0) - before;
      };
      openSession(cluster, voter);
      cluster.pass(1_000);
      renew(cluster, voter, 2);
      cluster.pass(3_000);
      const news = cluster.events(voter, 'coordinator-changed').length;
      const beats = 15_000 / lanTiming.heartbeatMs;
      expect(Math.abs(beatsIn(15_000) - share * beats)).toBeLessThanOrEqual(1);
      expect(cluster.events(voter, 'coordinator-changed').length).toBe(news);
      cluster.input(voter, { type: 'requested', requests: [put(voter, 3)] });
      cluster.pass(1_000);
      expect(beatsIn(15_000)).toBeGreaterThanOrEqual(beats - 1);
    },
  );

  function calm() {
    const swarm = crowded();
    const [voter = swarm.coordinator] = swarm.voters;
    openSession(swarm.cluster, voter);
    swarm.cluster.pass(1_000);
    renew(swarm.cluster, voter, 2);
    swarm.cluster.pass(20_000);
    return swarm;
  }

  it('keeps the pause that it has announced to each, also while all is calm', () => {
    const { cluster } = calm();
    const due = new Map<NodeId, number>();
    const lateMs: number[] = [];
    cluster.passes = ({ message, to }) => {
      if (message.type !== 'heartbeat') return true;
      lateMs.push(cluster.now - (due.get(to) ?? cluster.now));
      due.set(to, cluster.now + (message.pauseMs ?? lanTiming.heartbeatMs));
      return true;
    };
    cluster.pass(30_000);
    expect(due.size).toBe(cluster.ids.length - 1);
    expect(Math.max(...lateMs)).toBeLessThanOrEqual(10);
  });

  it('is replaced within two and a half seconds when it falls silent in the calm, at whichever moment', () => {
    for (let afterMs = 0; afterMs < 4_200; afterMs += 700) {
      const { cluster, coordinator, voters } = calm();
      cluster.pass(afterMs);
      cluster.passes = ({ from, to }) => from !== coordinator && to !== coordinator;
      cluster.pass(2_500);
      expect(voters.filter((id) => cluster.at(id).role === 'coordinator')).toHaveLength(1);
    }
  });

  it('gets the answer of a machine that it seldom asks together with what that machine wants next', () => {
    const { cluster, coordinator, others } = crowded();
    const [other = coordinator] = others;
    openSession(cluster, other);
    cluster.pass(5_000);
    const said: string[] = [];
    let beatAt: number | null = null;
    cluster.passes = ({ message, from, to }) => {
      if (to === other && message.type === 'heartbeat') beatAt = cluster.now;
      if (from === other && to === coordinator) said.push(`${message.type} ${cluster.now}`);
      return true;
    };
    cluster.until(() => beatAt !== null);
    cluster.pass(3);
    expect(said).toEqual([]);
    renew(cluster, other, 2);
    expect(said).toEqual([`propose ${cluster.now}`, `heartbeat-ack ${cluster.now}`]);
  });

  it('hears of a voter at once, however long that one is to hear nothing', () => {
    const { cluster, coordinator, voters } = crowded();
    const [voter = coordinator] = voters;
    let beat: NodeMessage | null = null;
    let answers = 0;
    cluster.passes = ({ message, from, to }) => {
      if (to === voter && message.type === 'heartbeat') beat = { ...message, beat: message.beat + 1, pauseMs: 60_000 };
      if (from === voter && message.type === 'heartbeat-ack') answers += 1;
      return true;
    };
    cluster.until(() => answers > 0);
    answers = 0;
    if (beat !== null) cluster.input(voter, { type: 'received', from: coordinator, message: beat });
    expect(answers).toBe(1);
  });

  it('is asked once for what it answers with its next sign of life', () => {
    const { cluster, coordinator, others } = crowded();
    for (const id of others) openSession(cluster, id);
    cluster.pass(5_000);
    const asked = new Map<NodeId, number>(others.map((id) => [id, 0]));
    cluster.passes = ({ message, from, to }) => {
      if (message.type === 'propose' && to === coordinator) asked.set(from, (asked.get(from) ?? 0) + 1);
      return true;
    };
    for (const id of others) renew(cluster, id, 2);
    cluster.pass(5_000);
    expect([...asked.values()]).toEqual(others.map(() => 1));
    expect(others.map((id) => cluster.at(id).state.sessions.get(sessionId(`${id}#i1.1`))?.renewal)).toEqual(
      others.map(() => 1),
    );
  });

  it('does not let a short lease wait for a sign of life: two such waits would outlast the trust in it', () => {
    const { cluster, coordinator, others } = crowded();
    const [other = coordinator] = others;
    openSession(cluster, other, 10_000);
    for (let sequence = 2; sequence <= 5; sequence++) {
      cluster.pass(2_500);
      renew(cluster, other, sequence);
      cluster.pass(2 * lanTiming.crowdNewsMs);
      expect(cluster.at(other).outstandingCount).toBe(0);
    }
  });

  it('wakes them with every sign of life as long as there may be programs that need it', () => {
    const { cluster, heard, others } = crowded(crowdLevel - 1);
    cluster.pass(3_000);
    for (const other of others) expect(heard.get(other)).toBeGreaterThanOrEqual(9);
  });
});

describe('the renewals of many machines', () => {
  function withSessions(level?: number) {
    const { cluster, coordinator, others } = crowded(level);
    for (const id of others) openSession(cluster, id);
    cluster.pass(5_000);
    /** Answers how many entries that took. */
    const renewAll = (ids: readonly NodeId[], renewal: number): number => {
      const before = cluster.at(coordinator).committed;
      for (const id of ids) renew(cluster, id, renewal + 1);
      cluster.until(() => ids.every((id) => cluster.at(id).outstandingCount === 0), 6_000);
      return cluster.at(coordinator).committed - before;
    };
    const renewalsAt = (node: NodeId) => others.map((id) => cluster.at(node).state.sessions.ofNode(id)?.renewal);
    return { cluster, coordinator, others, renewAll, renewalsAt };
  }

  it('are one entry, which answers those that asked and renews nobody else', () => {
    const { cluster, others, renewAll, renewalsAt } = withSessions();
    expect(renewAll(others.slice(2, 7), 1)).toBe(1);
    cluster.pass(100);
    const asked = [0, 0, 1, 1, 1, 1, 1, 0, 0];
    for (const id of cluster.ids) expect(renewalsAt(id)).toEqual(asked);
    expect(others.map((id) => cluster.events(id, 'request-answered').length)).toEqual(asked);
  });

  /** Each renews as its keeper does: once it has its answer and 2.5 s are over. Voters begin at moments of their own. */
  function kept(cluster: Cluster) {
    const leases = cluster.ids.map((id, place) => ({
      id,
      sequence: 1,
      sent: cluster.now + 900 * (place % 3),
      from: cluster.now,
    }));
    /** Answers the greatest age that the lease of each machine reached. */
    return (ms: number, ids = cluster.ids): number[] => {
      const ages = new Map<NodeId, number>();
      for (const end = cluster.now + ms; cluster.now < end; cluster.pass(10)) {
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

  function allRenewing() {
    const { cluster, coordinator } = withSessions();
    for (const id of cluster.ids.slice(0, 3)) openSession(cluster, id);
    cluster.pass(1_000);
    const renewFor = kept(cluster);
    renewFor(15_000);
    return { cluster, coordinator, renewFor };
  }

  it('of the voters share the round of the crowd, are asked for once, and leave no lease older than two such rounds', () => {
    const { cluster, coordinator, renewFor } = allRenewing();
    const before = cluster.at(coordinator).committed;
    let asked = 0;
    cluster.passes = ({ message, from }) => {
      if (message.type === 'propose' && from !== coordinator) asked += 1;
      return true;
    };
    expect(Math.max(...renewFor(10 * 4_200))).toBeLessThan(8_500);
    expect(cluster.at(coordinator).committed).toBe(before + 10);
    expect(asked).toBe(10 * (cluster.ids.length - 1));
  });

  it('keep every lease trusted when the coordinator falls silent, at whichever moment', () => {
    for (let afterMs = 0; afterMs < 4_200; afterMs += 300) {
      const { cluster, coordinator, renewFor } = allRenewing();
      renewFor(afterMs);
      cluster.passes = ({ from, to }) => from !== coordinator && to !== coordinator;
      const survivors = cluster.ids.filter((id) => id !== coordinator);
      expect(Math.max(...renewFor(20_000, survivors))).toBeLessThan(12_000);
    }
  });

  it('of a voter do not wait for ever for a crowd that renews nothing', () => {
    const { cluster, renewAll } = withSessions();
    const voters = cluster.ids.slice(0, 3);
    for (const id of voters) openSession(cluster, id);
    cluster.pass(1_000);
    expect([1, 2, 3].map((renewal) => renewAll(voters, renewal))).toEqual([1, 1, 1]);
  });

  it('leave out a session that is over, whose machine is told so', () => {
    const { cluster, coordinator, others, renewAll, renewalsAt } = withSessions();
    const [gone = coordinator] = others;
    ask(cluster, gone, 9, { type: 'session-closed', session: sessionId(`${gone}#i1.1`) });
    cluster.pass(100);
    renewAll(others, 1);
    expect(renewalsAt(coordinator)).toEqual([undefined, 1, 1, 1, 1, 1, 1, 1, 1]);
    const own = cluster.events(gone, 'applied').findLast(({ request }) => request?.client === `${gone}#i1.1`);
    expect(own?.result).toMatchObject({ failure: { code: 'not-found' } });
  });

  it('are not joined behind an entry that may still change the sessions', () => {
    const { cluster, coordinator, others, renewalsAt } = withSessions();
    cluster.passes = ({ message }) => message.type !== 'accepted';
    openSession(cluster, coordinator);
    for (const id of others.slice(0, 2)) renew(cluster, id, 2);
    cluster.pass(1_000);
    cluster.passes = () => true;
    cluster.pass(2_000);
    expect(renewalsAt(coordinator)).toEqual([1, 1, 0, 0, 0, 0, 0, 0, 0]);
    expect(cluster.at(coordinator).state.sessions.ofNode(coordinator)?.renewal).toBe(0);
  });

  it('have entries of their own now and then, so that an idle machine is not forgotten as a client', () => {
    const { others, renewAll } = withSessions();
    const entries = Array.from({ length: ownEntryEvery }, (_, index) => renewAll(others, index + 1));
    expect(entries.slice(-2)).toEqual([1, others.length]);
  });

  it('stay apart as long as there may be programs that need it', () => {
    const { others, renewAll } = withSessions(jointRenewalsLevel - 1);
    expect(renewAll(others, 1)).toBe(others.length);
  });
});
