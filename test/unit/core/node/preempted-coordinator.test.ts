import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { slot } from '../../../../shared/domain/ids.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { Cluster } from './cluster.ts';

/** Makes a voter tell the coordinator that it has promised a higher ballot, whose owner never won. */
function outbid(cluster: Cluster, coordinator: NodeId, by: NodeId): void {
  const { ballot } = cluster.at(coordinator).coordinator ?? {};
  if (ballot === undefined) throw new Error('it coordinates');
  const promised = { ...ballot, round: ballot.round + 1, voter: by };
  const refusal = { type: 'refuse', ballot, reason: 'lower-ballot', promised, committed: slot(0) } as const;
  cluster.input(coordinator, { type: 'received', from: by, message: refusal });
}

const someoneCoordinates = (cluster: Cluster): boolean =>
  cluster.ids.some((id) => cluster.at(id).role === 'coordinator');

describe('a coordinator preempted by a higher ballot', () => {
  it('is replaced quickly although voters still consider it alive', () => {
    const cluster = new Cluster([1, 2, 3]);
    const coordinator = cluster.settle();
    const [voter] = cluster.others(coordinator);
    if (voter === undefined) throw new Error('there are others');
    outbid(cluster, coordinator, voter);
    expect(someoneCoordinates(cluster)).toBe(false);
    // A random pause of up to 600 ms plus a few messages, which is far below the suspicion timeout.
    cluster.until(() => someoneCoordinates(cluster), 700);
  });

  it('does not block its successor', () => {
    const cluster = new Cluster([1, 2, 3]);
    const coordinator = cluster.settle();
    const [first, second] = cluster.others(coordinator);
    if (first === undefined || second === undefined) throw new Error('there are others');
    // The former coordinator sends its pre-vote and disappears before anyone answers.
    cluster.shouldDeliver = ({ from, message }) => from !== coordinator || message.type === 'pre-vote';
    outbid(cluster, coordinator, first);
    cluster.advance(700);
    for (const id of [first, second]) expect(cluster.at(id).coordinator).toBeNull();
  });
});

describe('a candidate that promises another candidate', () => {
  it('allows the other time for phase 1 before it tries again', () => {
    const cluster = new Cluster([1, 2, 3]);
    const [low, middle, high] = cluster.ids;
    if (low === undefined || middle === undefined || high === undefined) throw new Error('there are three');
    // The candidate never receives a promise, so its attempt stays open.
    let prepared = false;
    let asked = false;
    cluster.shouldDeliver = ({ from, message }) => {
      if (from === middle && message.type === 'prepare') prepared = true;
      if (from === middle && message.type === 'pre-vote') asked = true;
      return message.type === 'pre-vote' || message.type === 'pre-vote-answer' ? from !== high : false;
    };
    cluster.until(() => prepared);
    const config = cluster.at(middle).config;
    if (config === null) throw new Error('it has a configuration');
    const ballot = { epoch: config.epoch, config: config.id, round: 100, rank: 3, voter: high };
    asked = false;
    const prepare = { type: 'prepare', ballot, fromSlot: slot(1), leave: null } as const;
    cluster.input(middle, { type: 'received', from: high, message: prepare });
    cluster.advance(lanTiming.tryMs - 1);
    expect(asked).toBe(false);
    cluster.until(() => asked, lanTiming.tryMs);
  });
});
