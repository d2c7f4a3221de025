/**
 * `node scripts/install/test-update-voters.ts [FOLDER]`: removes voters that run the last release, and recovers a swarm whose
 * only voter that release has removed. FOLDER is its installed package; by default, it is built from git.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { NodeProcess } from '../swarm/node-process.ts';
import { installLastRelease } from './last-release.ts';

const release = resolve(process.argv[2] ?? installLastRelease());
const launcher = join(import.meta.dirname, '../skein.cjs');

async function skein({ home }: NodeProcess, ...args: readonly string[]): Promise<string> {
  const command = [launcher, '--home', home, ...args];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, command, { timeout: 300_000 });
  return `${stdout}${stderr}`.trim();
}

/** Runs `use` on a swarm with a value and a message. Machines whose name starts with `old` run the last release. */
async function withSwarm<const Names extends readonly string[]>(
  machines: Names,
  use: (nodes: { [Index in keyof Names]: NodeProcess }) => Promise<void>,
): Promise<void> {
  const program = join(release, 'out/node/main.js');
  const swarm = await LocalSwarm.found({
    name: 'update',
    machines,
    build: (name, home) => new NodeProcess({ name, home, ...(name.startsWith('old') && { program }) }),
  });
  try {
    const coordinator = await swarm.coordinator();
    await skein(coordinator, 'kv', 'put', 'door', '1234');
    await skein(coordinator, 'queue', 'put', 'chores', 'dishes');
    for (const node of swarm.nodes) await skein(node, 'kv', 'get', 'door');
    await use(swarm.nodes as Parameters<typeof use>[0]);
  } finally {
    await swarm.dispose();
  }
}

async function assertWorks(node: NodeProcess): Promise<void> {
  await skein(node, 'lock', 'printer', '--timeout', '60s', '--', 'true');
  assert.equal(await skein(node, 'kv', 'get', 'door'), '1234');
  assert.equal(await skein(node, 'queue', 'take', 'chores'), 'dishes');
}

await withSwarm(['old-voter', 'old-admin'], async ([voter, admin]) => {
  await admin.api.swarm.revoke({ member: voter.name, reason: 'sold' });
  await Promise.all([voter.stop(), admin.stop()]);
  const updated = new NodeProcess({ name: admin.name, home: admin.home });
  try {
    await updated.start();
    assert.match(await skein(updated, 'status').catch(({ stdout }) => stdout), /skein recover --abandon old-voter/);
    await skein(updated, 'recover', '--abandon', voter.name, '--yes', '--no-wait');
    await assertWorks(updated);
  } finally {
    await updated.stop();
  }
  console.log('a swarm whose only voter was removed recovers after the update');
});

await withSwarm(['old-voter', 'admin'], async ([voter, admin]) => {
  await assert.rejects(skein(admin, 'peer', 'revoke', voter.name), /Run “skein leave” on old-voter/);
  await admin.api.kv.put({ key: 'after', value: 'the refusal' });
  assert((await admin.api.peers.list()).view.peers.every(({ pin }) => pin === 'none'));
  await skein(voter, 'leave', '--yes');
  await assertWorks(admin);
  console.log('an only voter that cannot be asked for its vote stays until it leaves');
});

await withSwarm(['old-founder', 'old-voter', 'admin'], async ([founder, voter, admin]) => {
  const removals = [founder, voter].map(({ name }) => admin.api.swarm.revoke({ member: name }));
  await Promise.allSettled(removals);
  await assertWorks(admin);
  console.log('removing two older voters at once leaves a majority');
});
