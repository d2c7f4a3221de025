import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';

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
