import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../scripts/swarm/node-process.ts';

let swarm: LocalSwarm | null = null;

afterEach(async () => {
  await swarm?.dispose();
  swarm = null;
});

it('the only voter hands its seat to the home base when its node is stopped', async () => {
  swarm = await LocalSwarm.found({ name: 'two at home', machines: ['laptop', 'box'] });
  const [laptop, box] = swarm.nodes;
  if (laptop === undefined || box === undefined) throw new Error('two machines were asked for');
  const { view } = await box.api.swarm.overview();
  expect(view.quorum.voters.map(({ node }) => node.name)).toEqual(['laptop']);
  await laptop.api.peers.pin({ id: view.self.id, pin: 'home-base' });
  await laptop.stop();
  expect(await swarm.coordinator(5_000)).toBe(box);
  await expect
    .poll(async () => (await box.api.swarm.overview()).view.activity.find(({ kind }) => kind === 'coordinator')?.text)
    .toMatch(/^box is the coordinator: after laptop gave up its vote, it took over in .+ without a Bully election/);
  expect((await box.api.kv.put({ key: 'after', value: 'the laptop' })).revision).toBeGreaterThan(0);
}, 90_000);

async function foundThree(): Promise<readonly [coordinator: NodeProcess, second: NodeProcess, third: NodeProcess]> {
  swarm = await LocalSwarm.found({ name: 'three at home', machines: ['anna', 'boris', 'clara'] });
  const coordinator = await swarm.coordinator();
  const [second, third] = swarm.nodes.filter((node) => node !== coordinator);
  if (second === undefined || third === undefined) throw new Error('three machines were asked for');
  return [coordinator, second, third];
}

const overviewOf = async ({ api }: NodeProcess) => (await api.swarm.overview()).view;

const expectWrites = ({ api, name }: NodeProcess): Promise<void> =>
  expect.poll(() => api.kv.put({ key: 'writer', value: name }), { timeout: 30_000 }).toHaveProperty('revision');

it('any two of three machines go on after the coordinator was stopped in order', async () => {
  const [first, second, third] = await foundThree();
  await first.stop();
  await expectWrites(second);
  expect(await overviewOf(second)).toMatchObject({
    state: 'degraded',
    message: expect.stringContaining('one more failure stops'),
    quorum: { reachable: 2, needed: 2, mayFail: 0 },
  });
  await second.kill();
  await first.start();
  await expectWrites(third);
  expect((await overviewOf(third)).quorum.voters).toHaveLength(3);
}, 120_000);

it('the last of three machines goes on when the others stop together, and says that all depends on it', async () => {
  const [first, second, third] = await foundThree();
  await Promise.all([first.stop(), second.stop()]);
  await expectWrites(third);
  await second.start();
  await expect
    .poll(() => overviewOf(third), { timeout: 30_000 })
    .toMatchObject({ state: 'degraded', message: expect.stringContaining(`Only ${third.name} votes`) });
}, 120_000);
