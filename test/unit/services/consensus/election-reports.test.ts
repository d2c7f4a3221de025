import { expect, it } from 'vitest';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { decodeMessage, encodeMessage, type RequestType } from '../../../../src-main/formats/request-type.ts';
import type { PeerRpc } from '../../../../src-main/services/common/peer-rpc.ts';
import { ElectionReports } from '../../../../src-main/services/consensus/election-reports.ts';
import { Cluster } from '../../core/node/cluster.ts';
import { ManualClock, settled } from '../fakes.ts';

/** Real node state machines, each with its reports. Requests go through the real codecs. */
function swarmOf(ranks: readonly number[], learners = 0) {
  const cluster = new Cluster(ranks, learners);
  const clock = Object.assign(new ManualClock(), { now: () => instant(cluster.now) });
  const handlers = new Map<NodeId, () => unknown>();
  const announced = new Map(cluster.ids.map((id) => [id, [] as { text: string; details: string; at: number }[]]));
  const reportsOf = (self: NodeId): ElectionReports =>
    new ElectionReports({
      self,
      clock,
      rpc: {
        serve: (_type: unknown, handler: () => unknown) => handlers.set(self, handler),
        retry: (_type: unknown, _signal: unknown, attempt: () => unknown) => attempt(),
        ask: async ({ response }: RequestType<unknown, unknown>, node: NodeId) => {
          const answer = handlers.get(node)?.();
          if (!answer) throw failureError('peer-unreachable', 'refused');
          return decodeMessage(response, encodeMessage(response, answer));
        },
      } as unknown as PeerRpc,
      voters: () => cluster.at(self).config?.voters ?? [],
      nameOf: (node) => node.slice(-1).toUpperCase(),
      announce: (text, { details, agoMs = 0 }) =>
        announced.get(self)?.push(english({ text, details, at: cluster.now - agoMs })),
    });
  const reports = new Map(cluster.ids.map((id) => [id, reportsOf(id)]));
  cluster.onEvent = (id, event) => reports.get(id)?.onEvent(event);
  const cut = new Set<NodeId>();
  cluster.shouldDeliver = ({ from, to }) => !cut.has(from) && !cut.has(to);
  const run = async (ms = 8_000): Promise<void> => {
    for (let step = 0; step < ms; step += 50) {
      cluster.advance(50);
      await settled();
    }
  };
  const texts = (id: NodeId): string[] =>
    (announced.get(id) ?? []).map(({ text }) => text.replace(/in [\d.]+ m?s/, 'in T'));
  const disconnect = (gone: NodeId): void => {
    cut.add(gone);
    for (const id of cluster.others(gone)) cluster.input(id, { type: 'peer-disconnected', peer: gone });
  };
  const ids = cluster.ids as [NodeId, NodeId, NodeId, NodeId, NodeId];
  return { cluster, ids, handlers, announced, cut, run, texts, disconnect };
}

it('explains a first election', async () => {
  const { ids, run, texts } = swarmOf([100], 1);
  await run();
  for (const id of ids)
    expect(texts(id)).toEqual([
      'A is the coordinator: as the swarm had none, it won the Bully election in T because it is the only machine with a vote',
    ]);
});

it('tells voters and learners who went, who won and why, who confirmed it, and how long it took', async () => {
  const { cluster, ids, announced, run, texts, disconnect } = swarmOf([100, 200, 300], 1);
  const [a, b, c, learner] = ids;
  await run();
  const lostAt = cluster.now;
  disconnect(c);
  cluster.until(() => cluster.at(b).role === 'coordinator');
  const tookMs = cluster.now - lostAt;
  await run();
  for (const id of [a, b, learner]) {
    expect(texts(id)).toHaveLength(2);
    expect(announced.get(id)?.[1]).toMatchObject({
      text: `B is the coordinator: after C disconnected, it won the Bully election in ${tookMs} ms because it has the highest priority of the voting machines in reach, and A confirmed it (2 of 3 votes)`,
      details: `Paxos ballot: epoch 0, configuration 1, round ${cluster.at(b).coordinator?.ballot.round}, rank (priority) 200.`,
    });
  }
});

it('says when the ID broke a tie in rank', async () => {
  const { ids, run, texts, disconnect } = swarmOf([100, 100, 300]);
  await run();
  disconnect(ids[2]);
  await run();
  expect(texts(ids[0]).at(-1)).toContain('because it tied for the highest priority and has the higher ID');
});

it('says when the coordinator fell silent', async () => {
  const { ids, cut, run, texts } = swarmOf([100, 200, 300]);
  await run();
  cut.add(ids[2]);
  await run();
  expect(texts(ids[0]).at(-1)).toMatch(/^B is the coordinator: after C stopped answering, it won the Bully election/);
});

it('does not call a handover a Bully election', async () => {
  const { cluster, ids, run, texts } = swarmOf([100, 200, 300]);
  await run();
  cluster.input(ids[2], { type: 'hand-over', to: null, reason: 'it is the preferred coordinator' });
  await run();
  for (const id of ids)
    expect(texts(id).at(-1)).toMatch(
      /^B is the coordinator: at the request of C, it took over in T without a Bully election because it is the preferred coordinator, and [AC] confirmed it \(2 of 3 votes\)$/,
    );
  cluster.input(ids[1], { type: 'departing', departure: 'leave' });
  await run();
  for (const id of ids)
    expect(texts(id).at(-1)).toMatch(/^C is the coordinator: after B gave up its vote, it took over in T without/);
});

it('reports no election when the coordinator only takes a new ballot for new voters', async () => {
  const { cluster, ids, run, texts } = swarmOf([100], 2);
  await run(120_000);
  expect(cluster.at(ids[0]).config?.voters).toHaveLength(3);
  for (const id of ids) expect(texts(id)).toHaveLength(1);
});

it('tells a machine that slept what really happened and when, and nothing if it missed nothing', async () => {
  const { cluster, ids, announced, cut, run, texts, disconnect } = swarmOf([100, 200, 300], 1);
  const [a, , c, sleeper] = ids;
  const wake = async (): Promise<void> => {
    cut.delete(sleeper);
    cluster.input(sleeper, { type: 'woke' });
    await run();
  };
  await run();
  cut.add(sleeper);
  disconnect(c);
  await run(30_000);
  await wake();
  await wake();
  expect(texts(sleeper)).toEqual(texts(a));
  expect(announced.get(sleeper)?.[1]?.at).toBe(announced.get(a)?.[1]?.at);
});

it('names the real predecessor when the winner itself has missed a term', async () => {
  const { cluster, ids, cut, run, texts, disconnect } = swarmOf([100, 100, 200, 300, 400]);
  const [a, , c, d, e] = ids;
  await run();
  disconnect(d);
  disconnect(e);
  await run();
  expect(cluster.at(c).role).toBe('coordinator');
  cut.delete(d);
  for (const id of cluster.others(d)) cluster.input(id, { type: 'peer-connected', peer: d });
  disconnect(c);
  await run();
  expect(texts(a).at(-1)).toMatch(/^D is the coordinator: in place of C, it won the Bully election/);
  expect(texts(d).at(-1)).toBe(texts(a).at(-1));
});

it('only names a winner that is too old to report', async () => {
  const { ids, handlers, announced, run, disconnect } = swarmOf([100, 200, 300]);
  await run();
  handlers.delete(ids[1]);
  disconnect(ids[2]);
  await run();
  expect(announced.get(ids[0])?.at(-1)).toMatchObject({
    text: 'B is the coordinator: a majority of the voters elected it',
    details: expect.stringContaining('B did not report more'),
  });
});
