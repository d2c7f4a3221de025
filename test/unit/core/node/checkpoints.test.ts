import { describe, expect, it } from 'vitest';
import { nodeId, slot, type NodeId } from '../../../../shared/domain/ids.ts';
import { digestOf } from '../../../../src-main/core/machine/digest.ts';
import { checkpointsKept, entriesPerCheckpoint } from '../../../../src-main/core/machine/limits.ts';
import { Checkpoints, type Checkpoint } from '../../../../src-main/core/node/checkpoints.ts';
import { newChain } from '../../../../src-main/core/paxos/hash-chain.ts';
import type { VoterConfig } from '../../../../src-main/core/paxos/voters.ts';

const [a, b, c, d] = ['a', 'b', 'c', 'd'].map(nodeId) as [NodeId, NodeId, NodeId, NodeId];
const at = slot(entriesPerCheckpoint);

const having = (state: string, change: Partial<Checkpoint> = {}): Checkpoint => ({
  epoch: 0,
  slot: at,
  chain: newChain(slot(0)),
  state: digestOf(state),
  ...change,
});

const withVoters = (...voters: NodeId[]): VoterConfig => ({
  epoch: 0,
  id: 1,
  firstSlot: slot(1),
  voters: voters.map((node) => ({ node, incarnation: 'i1', rank: 1 })),
  cuts: [],
});

/** Returns the checkpoints of coordinator `a`, given its own state and the states that others reported. */
function withReports(own: string, reports: readonly (readonly [NodeId, string])[]): Checkpoints {
  const checkpoints = new Checkpoints(a);
  checkpoints.recordOwn(having(own));
  for (const [from, state] of reports) checkpoints.report(from, having(state));
  return checkpoints;
}

const found = (checkpoints: Checkpoints, config: VoterConfig): unknown =>
  checkpoints.findDivergences(at, config).map(({ node, which, settled }) => [node, which, settled]);

describe('comparing checkpoints at a slot', () => {
  it('reports each node that differs from a majority of the voters, once', () => {
    const checkpoints = withReports('x', [
      [b, 'x'],
      [c, 'y'],
      [d, 'z'],
    ]);
    expect(found(checkpoints, withVoters(a, b, c))).toEqual([
      [c, 'state', true],
      [d, 'state', true],
    ]);
    expect(found(checkpoints, withVoters(a, b, c))).toEqual([]);
  });

  it('reports the coordinator itself when the others agree against it', () => {
    expect(
      found(
        withReports('y', [
          [b, 'x'],
          [c, 'x'],
        ]),
        withVoters(a, b, c),
      ),
    ).toEqual([[a, 'state', true]]);
  });

  it('waits while another voter may still decide the outcome', () => {
    expect(found(withReports('x', [[b, 'y']]), withVoters(a, b, c))).toEqual([]);
    expect(found(withReports('x', [[d, 'y']]), withVoters(a, b, c))).toEqual([]);
  });

  it('eventually reports that two voters differ, even if the third is offline', () => {
    const checkpoints = withReports('x', [[b, 'y']]);
    const late = checkpoints.findDivergences(at, withVoters(a, b, c), true);
    expect(late.map(({ node, settled }) => [node, settled])).toEqual([[b, false]]);
    checkpoints.report(c, having('x'));
    expect(found(checkpoints, withVoters(a, b, c))).toEqual([[b, 'state', true]]);
  });

  it('leaves the difference unsettled when all differ, or when there are only two copies', () => {
    expect(
      found(
        withReports('x', [
          [b, 'y'],
          [c, 'z'],
        ]),
        withVoters(a, b, c),
      ),
    ).toEqual([
      [b, 'state', false],
      [c, 'state', false],
    ]);
    expect(found(withReports('x', [[d, 'y']]), withVoters(a))).toEqual([[d, 'state', false]]);
  });

  it('names the voter that the fewest machines agree with when two differ and the third is offline', () => {
    const config = withVoters(b, a, c);
    const checkpoints = withReports('x', [
      [b, 'y'],
      [d, 'x'],
    ]);
    expect(checkpoints.findDivergences(at, config, true).map(({ node, settled }) => [node, settled])).toEqual([
      [b, false],
    ]);
    const others = withReports('x', [
      [b, 'y'],
      [d, 'y'],
    ]);
    expect(others.findDivergences(at, config, true).map(({ node, settled }) => [node, settled])).toEqual([[a, false]]);
  });

  it('never lets learners outvote the sole voter, whose log is authoritative', () => {
    expect(
      found(
        withReports('x', [
          [b, 'y'],
          [c, 'y'],
        ]),
        withVoters(a),
      ),
    ).toEqual([
      [b, 'state', false],
      [c, 'state', false],
    ]);
    expect(
      found(
        withReports('x', [
          [b, 'y'],
          [c, 'x'],
        ]),
        withVoters(a),
      ),
    ).toEqual([[b, 'state', true]]);
  });

  it('compares logs first, and only those whose hash chains start at the same slot', () => {
    const other = { ...newChain(slot(0)), link: digestOf('other') };
    const checkpoints = withReports('x', [[b, 'x']]);
    checkpoints.report(c, having('x', { chain: other }));
    expect(found(checkpoints, withVoters(a, b, c))).toEqual([[c, 'log', true]]);
    const late = withReports('x', [[b, 'x']]);
    late.report(c, having('x', { chain: { ...other, origin: slot(7) } }));
    expect(found(late, withVoters(a, b, c))).toEqual([]);
  });

  it('ignores machines with another digest version or in another epoch', () => {
    const { chain } = having('x');
    for (const change of [{ chain: { ...chain, version: chain.version + 1 } }, { epoch: 1 }]) {
      const checkpoints = withReports('x', [[b, 'x']]);
      checkpoints.report(c, having('y', change));
      expect(found(checkpoints, withVoters(a, b, c))).toEqual([]);
    }
  });

  it('remembers a bounded number of slots', () => {
    const checkpoints = new Checkpoints(a);
    for (let count = 1; count <= 100; count++) {
      const next = slot(count * entriesPerCheckpoint);
      checkpoints.recordOwn(having('x', { slot: next }));
      checkpoints.report(b, having('y', { slot: slot(next + 50 * entriesPerCheckpoint) }));
    }
    expect(checkpoints.ownAt(slot(100 * entriesPerCheckpoint))).toBeDefined();
    expect(checkpoints.ownAt(slot((100 - checkpointsKept) * entriesPerCheckpoint))).toBeUndefined();
  });
});
