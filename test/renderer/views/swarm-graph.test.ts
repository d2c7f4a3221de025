import { expect, test } from 'vitest';
import type { MachineLinks, Peer } from '../../../shared/contract/peers.ts';
import { edgesOf, flowsOf } from '../../../src-renderer/views/overview/swarm-graph.ts';

const peers = ['a', 'b', 'c', 'd'].map((id) => ({ id, self: id === 'a', state: 'online' }) as Peer);
const link = (id: string, more = {}) => ({ id, sentBytes: 0, receivedBytes: 0, ...more });
const drawn = (machines: MachineLinks[]) =>
  edgesOf(peers, { machines, atMs: 0 })
    .filter(({ from }) => !from.self)
    .map(({ from, to, kind, via }) => `${from.id}${to.id} ${kind} ${via?.id ?? ''}`.trim());

test('draws a connection that one end reports, and nothing between two machines that are silent', () => {
  expect(drawn([])).toEqual([]);
  expect(drawn([{ id: 'b', links: [link('c', { via: 'a' })] }])).toEqual(['bc relayed a', 'bd missing']);
  expect(drawn([{ id: 'd', links: [link('b'), link('c')] }])).toEqual(['bd direct', 'cd direct']);
});

test('draws files on their way only for bytes that moved between two samples', () => {
  const sample = (receivedBytes: number, atMs: number) => ({
    machines: [{ id: 'c', links: [link('b', { receivedBytes })] }],
    atMs,
  });
  expect(flowsOf(peers, null, sample(5_000, 0))).toEqual([]);
  expect(flowsOf(peers, sample(5_000, 0), sample(5_000, 2_000))).toEqual([]);
  expect(flowsOf(peers, sample(5_000, 0), sample(9_000, 2_000))).toMatchObject([
    { from: { id: 'b' }, to: { id: 'c' }, bytesPerSecond: 2_000 },
  ]);
});
