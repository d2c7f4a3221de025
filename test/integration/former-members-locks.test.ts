import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';

let swarm: LocalSwarm | null = null;

afterEach(async () => {
  await swarm?.dispose();
  swarm = null;
});

it('locks taken by hand stay with a machine that is off, and are released when it leaves or is removed', async () => {
  swarm = await LocalSwarm.found({ name: 'garden', machines: ['anna', 'boris', 'clara'] });
  const [anna, boris, clara] = swarm.nodes;
  if (anna === undefined || boris === undefined || clara === undefined) throw new Error('three were asked for');
  const show = async (name: string) => (await anna.api.locks.show({ name })).view;
  const { token } = await boris.api.locks.acquire({ name: 'scanner', delayMs: 1_000 });
  await boris.api.locks.acquire({ name: 'seats', mode: 'permit', permits: 2, delayMs: 1_000 });
  await anna.api.locks.acquire({ name: 'seats', mode: 'permit', permits: 2 });
  await clara.api.locks.acquire({ name: 'printer', mode: 'shared', delayMs: 1_000 });

  await boris.stop();
  await clara.api.swarm.leave({});
  await anna.api.locks.acquire({ name: 'printer', waitMs: 60_000 });
  expect((await show('scanner')).holder?.token).toBe(token);

  await anna.api.swarm.revoke({ member: 'boris', reason: 'sold' });
  expect((await anna.api.locks.acquire({ name: 'scanner', waitMs: 60_000 })).token).toBeGreaterThan(token);
  expect((await show('scanner')).history).toContainEqual(
    expect.objectContaining({ token, cause: 'forced', remark: expect.stringContaining('no longer a member') }),
  );
  expect((await show('seats')).holders.map(({ node }) => node.name)).toEqual(['anna']);
}, 180_000);
