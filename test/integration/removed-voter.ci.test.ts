import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { launcher } from '../launcher.ts';

let swarm: LocalSwarm;
afterEach(() => swarm.dispose());

/** Founds a swarm of admins, with a value and a message. */
async function found<const Names extends readonly string[]>(...machines: Names) {
  swarm = await LocalSwarm.found({ name: 'home', machines });
  for (const node of swarm.nodes) await node.api.kv.put({ key: 'door', value: '1234' });
  expect(await skein(await swarm.coordinator(), 'queue', 'put', 'chores', 'dishes')).toMatchObject({ code: 0 });
  for (const node of swarm.nodes) await node.api.kv.get({ key: 'door' });
  return swarm.nodes as { [Index in keyof Names]: NodeProcess };
}

function skein({ home }: NodeProcess, ...args: readonly string[]): Promise<{ code: number | null; text: string }> {
  // `uninstall` also looks for the user's login entries.
  const env = {
    ...process.env,
    XDG_CONFIG_HOME: join(swarm.folder, 'config'),
    XDG_DATA_HOME: join(swarm.folder, 'data'),
  };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [launcher, '--home', home, ...args], { env }, (_error, out, err) =>
      resolve({ code: child.exitCode, text: `${out}${err}`.replaceAll(/\s+/g, ' ') }),
    );
  });
}

async function expectToWork(node: NodeProcess): Promise<void> {
  expect(await skein(node, 'lock', 'printer', '--timeout', '40s', '--', 'true')).toMatchObject({ code: 0 });
  expect((await node.api.kv.get({ key: 'door' })).entry?.value).toBe('1234');
  expect((await node.api.queues.show({ queue: 'chores' })).messages).toMatchObject([{ body: 'dishes' }]);
}

const refused = (text: string) => ({ code: 6, text: expect.stringContaining(text) });

it('the only voter passes its vote on before it is removed, whatever the pins and its role', async () => {
  const [old, fresh] = await found('old', 'fresh');
  await fresh.api.peers.pin({ id: 'old', pin: 'home-base' });
  await fresh.api.peers.pin({ id: 'fresh', pin: 'never-coordinate' });
  await fresh.api.management.setRole({ machine: 'old', role: 'observer' });
  await expectToWork(fresh);
  expect(await swarm.coordinator()).toBe(old);
  expect(await skein(fresh, 'peer', 'revoke', 'old')).toMatchObject({ code: 0 });
  await expectToWork(fresh);
}, 120_000);

it('the only voter is removed while it is off only by force, and the commands that are named bring the swarm back', async () => {
  const [old, fresh] = await found('old', 'fresh');
  await old.kill();
  expect(await skein(fresh, 'peer', 'revoke', 'old')).toEqual(refused('“skein peer revoke old --force”'));
  expect((await fresh.api.swarm.overview()).view.members.total).toBe(2);
  const remedy = expect.stringContaining('skein recover --abandon old');
  expect(await skein(fresh, 'peer', 'revoke', 'old', '--force')).toEqual({ code: 0, text: remedy });
  expect((await skein(fresh, 'status')).text).toEqual(remedy);
  expect(await skein(fresh, 'recover')).toEqual({ code: 0, text: remedy });
  expect(await skein(fresh, 'recover', '--abandon', 'old', '--yes', '--no-wait')).toMatchObject({ code: 0 });
  await expectToWork(fresh);
}, 120_000);

it('the only voter neither leaves nor deletes its data until another machine can take its vote', async () => {
  const [old, fresh] = await found('old', 'fresh');
  await fresh.stop();
  expect(await skein(old, 'leave', '--yes')).toEqual(refused('old is the only voter'));
  await expectToWork(old);
  await old.stop();
  expect(await skein(old, 'uninstall', '--delete-data')).toEqual(refused('old is the only voter'));
  expect(existsSync(join(old.home, 'journal'))).toBe(true);
  await Promise.all([old.start(), fresh.start()]);
  await fresh.api.peers.connect({ address: (await old.api.swarm.overview()).view.self.addresses[0] ?? '' });
  expect(await skein(old, 'leave', '--yes')).toMatchObject({ code: 0 });
  await expectToWork(fresh);
}, 120_000);

it('two of three voters are removed one right after the other', async () => {
  const [, , cyd] = await found('ada', 'bob', 'cyd');
  for (const member of ['ada', 'bob']) await cyd.api.swarm.revoke({ member });
  await expectToWork(cyd);
}, 120_000);

it('a voter is removed while another is asleep', async () => {
  const [ada, bob] = await found('ada', 'bob', 'cyd');
  ada.freeze(true);
  await bob.api.swarm.revoke({ member: 'cyd' }).finally(() => ada.kill());
  await expectToWork(bob);
}, 120_000);

it('two admins each remove a voter at the same time', async () => {
  const nodes = await found('ada', 'bob', 'cyd', 'dan');
  const voters = (await nodes[0].api.swarm.overview()).view.quorum.voters.slice(0, 2).map(({ node }) => node.name);
  const admins = nodes.filter(({ name }) => !voters.includes(name));
  await Promise.all(admins.map((admin, index) => admin.api.swarm.revoke({ member: voters[index] ?? '' })));
  for (const admin of admins) await expectToWork(admin);
}, 120_000);
