import { describe, expect, it } from 'vitest';
import { nodeId, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { handOverTimeoutMs, preferredSuccessor } from '../../../../src-main/core/node/hand-over.ts';
import { Cluster } from './cluster.ts';

function write(cluster: Cluster, at: NodeId, sequence: number): void {
  // The command is refused because the session does not exist, but it goes through the log immediately.
  const command = { type: 'session-closed', session: sessionId(`${at}#i1.1`) } as const;
  const request = { client: `${at}#i1.1`, sequence, answeredBelow: 1, command };
  cluster.input(at, { type: 'requested', requests: [request] });
}

const coordinatesAt = (cluster: Cluster, id: NodeId): boolean => cluster.at(id).role === 'coordinator';

describe('a hand-over', () => {
  it('makes the best other voter coordinator within a few round trips', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const began = cluster.now;
    cluster.input(old, { type: 'hand-over', to: null, reason: 'it goes to sleep' });
    cluster.until(() => cluster.others(old).some((id) => coordinatesAt(cluster, id)), 100);
    expect(cluster.now - began).toBeLessThan(20);
    expect(coordinatesAt(cluster, old)).toBe(false);
    const next = cluster.settle();
    // The best of the other voters is the one with the highest rank.
    expect(next).toBe([...cluster.others(old)].sort().at(-1));
    const reasons = cluster.events(next, 'role-changed').map(({ reason }) => reason);
    expect(english(reasons)).toContain('handed over: it goes to sleep');
  });

  it('goes to the named voter', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const [named] = [...cluster.others(old)].sort();
    if (named === undefined) throw new Error('there are others');
    cluster.input(old, { type: 'hand-over', to: named, reason: 'rank' });
    cluster.until(() => coordinatesAt(cluster, named), 100);
    expect(cluster.settle()).toBe(named);
  });

  it('loses no request that arrives meanwhile', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const [writer] = cluster.others(old);
    if (writer === undefined) throw new Error('there are others');
    for (let sequence = 1; sequence <= 20; sequence++) {
      write(cluster, writer, sequence);
      if (sequence === 10) cluster.input(old, { type: 'hand-over', to: null, reason: 'test' });
      cluster.advance(1);
    }
    cluster.until(() => cluster.at(writer).outstandingCount === 0, 5_000);
    expect(coordinatesAt(cluster, old)).toBe(false);
  });

  it('waits until everything in flight is chosen', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    let took = false;
    cluster.shouldDeliver = ({ message }) => {
      took ||= message.type === 'take-over';
      return message.type !== 'accepted';
    };
    write(cluster, old, 1);
    cluster.input(old, { type: 'hand-over', to: null, reason: 'test' });
    cluster.advance(500);
    expect(took).toBe(false);
    cluster.shouldDeliver = () => true;
    cluster.until(() => !coordinatesAt(cluster, old), 2_000);
  });

  it('that fails leaves the coordinator in place, and it resumes proposing', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    cluster.shouldDeliver = ({ message }) => message.type !== 'take-over';
    cluster.input(old, { type: 'hand-over', to: null, reason: 'test' });
    write(cluster, old, 1);
    cluster.advance(500);
    expect(cluster.at(old).outstandingCount).toBe(1);
    cluster.advance(handOverTimeoutMs);
    expect(coordinatesAt(cluster, old)).toBe(true);
    expect(cluster.at(old).outstandingCount).toBe(0);
  });

  it('can be started only by the coordinator, and not towards an unreachable voter', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const [first, second] = cluster.others(old);
    if (first === undefined || second === undefined) throw new Error('there are two others');
    cluster.input(first, { type: 'hand-over', to: first, reason: 'I want to' });
    cluster.input(old, { type: 'peer-disconnected', peer: second });
    cluster.input(old, { type: 'hand-over', to: second, reason: 'gone' });
    cluster.advance(200);
    expect(coordinatesAt(cluster, old)).toBe(true);
  });
});

describe('a voter with a live coordinator', () => {
  it('refuses a prepare that cites another ballot, or that the coordinator did not ask for', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const [candidate, voter] = cluster.others(old);
    if (candidate === undefined || voter === undefined) throw new Error('there are two others');
    const followed = cluster.at(old).ballot;
    if (followed === null) throw new Error('the coordinator has a ballot');
    const ballot = { ...followed, round: followed.round + 1, voter: candidate };
    const answers: string[] = [];
    cluster.shouldDeliver = ({ to, message }) => {
      if (to === candidate && (message.type === 'promise' || message.type === 'refuse')) answers.push(message.type);
      return true;
    };
    const prepare = { type: 'prepare', ballot, fromSlot: cluster.at(candidate).committed } as const;
    const ask = (at: NodeId, leave: typeof ballot | null): void =>
      cluster.input(at, {
        type: 'received',
        from: candidate,
        message: { ...prepare, fromSlot: prepare.fromSlot, leave },
      });
    ask(voter, null);
    ask(voter, { ...followed, round: followed.round - 1 });
    // The coordinator itself knows that it has not handed over.
    ask(old, followed);
    expect(answers).toEqual(['refuse', 'refuse', 'refuse']);
  });

  it('ignores a take-over message that is not from its current coordinator and ballot', () => {
    const cluster = new Cluster([1, 2, 3]);
    const old = cluster.settle();
    const [first, second] = cluster.others(old);
    const ballot = cluster.at(old).ballot;
    if (first === undefined || second === undefined || ballot === null) throw new Error('there are two others');
    cluster.input(first, { type: 'received', from: second, message: { type: 'take-over', ballot, reason: 'forged' } });
    const older = { ...ballot, round: ballot.round - 1 };
    cluster.input(first, {
      type: 'received',
      from: old,
      message: { type: 'take-over', ballot: older, reason: 'late' },
    });
    expect(cluster.at(first).role).toBe('voter');
  });
});

describe('a voter that is preferred as coordinator', () => {
  it('becomes the successor after half an hour of steadiness, and only if it is two bands higher', () => {
    const seat = (name: string, rank: number) => ({ node: nodeId(name), incarnation: 'i1', rank });
    const self = nodeId('a');
    const steady = (node: NodeId): number | null => (node === 'b' ? 31 * 60_000 : 60_000);
    expect(preferredSuccessor(self, [seat('a', 100), seat('b', 150)], steady)).toBeNull();
    expect(preferredSuccessor(self, [seat('a', 100), seat('b', 200)], steady)).toBe('b');
    expect(preferredSuccessor(self, [seat('a', 100), seat('c', 200)], steady)).toBeNull();
    expect(preferredSuccessor(self, [seat('a', 0), seat('b', 100), seat('c', 200)], steady)).toBe('b');
  });

  it('takes over only through a hand-over by the coordinator', () => {
    const cluster = new Cluster([100, 100, 100]);
    const old = cluster.settle();
    const [wanted] = [...cluster.others(old)].sort();
    if (wanted === undefined) throw new Error('there are others');
    const command = { type: 'rank-pinned', node: wanted, pin: 'home-base', by: 'its owner' } as const;
    const request = { client: `${wanted}#i1.1`, sequence: 1, answeredBelow: 1, command };
    cluster.input(wanted, { type: 'requested', requests: [request] });
    cluster.advance(10 * 60_000);
    expect(coordinatesAt(cluster, old)).toBe(true);
    cluster.until(() => coordinatesAt(cluster, wanted), 25 * 60_000);
    const reasons = cluster.events(wanted, 'role-changed').map(({ reason }) => reason);
    expect(english(reasons)).toContain('handed over: it is the preferred coordinator');
  });
});
