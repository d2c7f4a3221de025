import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { failureOf } from '../../../shared/contract/client.ts';
import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
import { eventually, overviewOf, ThreeNodeCluster, type ClusterNode } from './node-processes.ts';

const ttlMs = 4_000;

describe('a drill that disconnects one of three node processes', () => {
  let three: ThreeNodeCluster;
  beforeAll(async () => {
    three = await ThreeNodeCluster.found(['--session-ttl-ms', String(ttlMs)]);
  }, 90_000);
  afterAll(() => three.processes.dispose(), 30_000);

  const viewOf = async ({ connection: line }: ClusterNode): Promise<DrillsView> => {
    const leaving = new AbortController();
    for await (const { view } of await line.client.outages.watch(undefined, { signal: leaving.signal })) {
      leaving.abort();
      return view;
    }
    throw new Error('no frame');
  };
  const coordinatorOf = async (node: ClusterNode): Promise<string | undefined> =>
    (await overviewOf(node)).coordinator?.node.name;
  const connected = (node: ClusterNode): Promise<number> =>
    overviewOf(node).then(({ members }) => members.reachable - 1);

  it('fails over without losing a task, and the machine gets the drill report from the others on its return', async () => {
    const name = await coordinatorOf(three.of(0));
    const lost = three.nodes.find((node) => node.name === name) ?? three.of(0);
    const [witness = three.of(1)] = three.nodes.filter((node) => node !== lost);
    const { client } = witness.connection;
    const { job } = await client.tasks.submit({
      argv: ['sh', '-c', 'sleep 3'],
      cwd: three.processes.folder,
      name: 'naps',
      each: { type: 'range', from: 1, to: 10 },
    });
    await eventually('a task runs there', 20_000, async () => {
      const { view } = await client.tasks.show({ selector: String(job), limit: 100 });
      return (
        view.tasks.some(({ state, attempts }) => state === 'running' && attempts.at(-1)?.node.name === name) || null
      );
    });
    const { effects } = await client.outages.preview({ machine: lost.name });
    expect(effects.join(' ')).toContain(`${lost.name} is the coordinator: another machine takes over`);
    const { id } = await lost.connection.client.outages.begin({ machine: lost.name, forMs: 120_000 });
    expect((await viewOf(lost)).own).toMatchObject({ by: { name: lost.name } });
    await eventually('it hears nobody', 20_000, async () => ((await connected(lost)) === 0 ? true : null));
    await expect(lost.connection.client.outages.begin({ machine: lost.name, forMs: 16_000 })).rejects.toThrow(
      'already unplugged',
    );

    // The delay before a task is repeated depends on when the silence was noticed, so the drill lasts until then.
    await eventually('its tasks go to the others', 90_000, async () => {
      const found = (await viewOf(witness)).outages.find((outage) => outage.id === id);
      return found?.steps.find(({ kind }) => kind === 'tasks') ?? null;
    });
    await lost.connection.client.outages.end();

    const account = await eventually(
      'the account is whole',
      90_000,
      async () => {
        const found = (await viewOf(witness)).outages.find((outage) => outage.id === id);
        return found?.state === 'over' ? found : null;
      },
      () => viewOf(witness),
    );
    const after = (kind: string): number => account.steps.find((step) => step.kind === kind)?.afterMs ?? Number.NaN;
    expect(after('noticed')).toBeGreaterThan(500);
    expect(after('coordinator')).toBeGreaterThanOrEqual(after('noticed'));
    expect(after('tasks')).toBeGreaterThan(ttlMs / 2);
    expect(after('back')).toBeGreaterThan(after('tasks'));
    expect(account.result).toEqual({ good: true, text: 'All 10 tasks are done, each once: nothing was lost.' });
    const own = await eventually('it has heard the account', 20_000, async () => {
      const found = (await viewOf(lost)).outages.find((outage) => outage.id === id);
      return found?.state === 'over' ? found : null;
    });
    const told = three.nodes.find((node) => node !== lost && node.name === own.seenBy.name) ?? witness;
    const theirs = (await viewOf(told)).outages.find((outage) => outage.id === id);
    expect(own).toMatchObject({ seenBy: theirs?.seenBy, steps: theirs?.steps, result: account.result });
  }, 180_000);

  it('ends by itself after the chosen time', async () => {
    const witness = three.of(0);
    const lost = three.of(1);
    await three.waitUntilHealthy(witness, 3, 3);
    const { id } = await lost.connection.client.outages.begin({ machine: lost.name, forMs: 16_000 });
    const back = await eventually('it is back', 60_000, async () => {
      const found = (await viewOf(witness)).outages.find((outage) => outage.id === id);
      return found?.steps.find(({ kind }) => kind === 'back') ?? null;
    });
    expect(back.afterMs).toBeGreaterThan(15_000);
  }, 120_000);

  it('can be ended locally and ends with a crash; only an admin may start it remotely', async () => {
    const founder = three.of(0);
    const other = three.of(1);
    const third = three.of(2);
    await three.waitUntilHealthy(founder, 3, 3);
    const refused = other.connection.client.outages.begin({ machine: third.name, forMs: 60_000 });
    expect(await refused.then(() => null, failureOf)).toMatchObject({ code: 'not-authorised' });
    await founder.connection.client.outages.begin({ machine: other.name, forMs: 60_000 });
    await eventually('it is out', 20_000, async () => ((await connected(other)) === 0 ? true : null));
    expect((await viewOf(other)).own?.by.name).toBe(founder.name);
    expect(await other.connection.client.outages.end()).toEqual({ wasOut: true });
    await eventually('it is back', 20_000, async () => ((await connected(other)) === 2 ? true : null));

    await founder.connection.client.outages.begin({ machine: third.name, forMs: 60_000 });
    await eventually('it is out', 20_000, async () => ((await connected(third)) === 0 ? true : null));
    await three.processes.kill(third);
    const again = await three.processes.start(third.name);
    await eventually('it is back', 20_000, async () => ((await connected(again)) === 2 ? true : null));
    expect((await viewOf(again)).own).toBeNull();
  }, 120_000);
});
