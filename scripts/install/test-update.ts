/**
 * `npm run test:update [-- FOLDER]`: updates a busy swarm of an earlier release to this version, one machine at a time. FOLDER is that
 * release's installed package; by default, the last release is built from git. Its command line remains the client throughout, as users'
 * scripts would.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { LocalSwarm, untilSettled } from '../swarm/local-swarm.ts';
import { NodeProcess, until } from '../swarm/node-process.ts';
import { installLastRelease } from './last-release.ts';

const release = resolve(process.argv[2] ?? installLastRelease());
const flags = ['--slots', '2'];
const files = ['a', 'b', 'c', 'd', 'e', 'f'];
const settleMs = 300_000;

const swarm = await LocalSwarm.found({
  name: 'update',
  machines: ['anna', 'boris', 'chloe'],
  build: (name, home) => new NodeProcess({ name, home, flags, program: join(release, 'out/node/main.js') }),
});
const nodes = [...swarm.nodes];
const jobs: { readonly id: string; readonly home: string; readonly folder: string }[] = [];
const keys: string[] = [];
let lastToken = 0;

async function skein(home: string, args: readonly string[], cwd = swarm.folder): Promise<string> {
  const command = [join(release, 'scripts/skein.cjs'), '--home', home, ...args];
  return (await promisify(execFile)(process.execPath, command, { cwd, timeout: settleMs })).stdout.trim();
}

/** Writes a value and a message, takes a lock, and leaves a job running. */
async function use({ name, home }: NodeProcess): Promise<void> {
  const key = `${name}-${keys.length}`;
  await skein(home, ['kv', 'put', key, key]);
  await skein(home, ['queue', 'put', 'messages', key]);
  keys.push(key);
  const token = Number(await skein(home, ['lock', 'turn', '--', 'printenv', 'SKEIN_FENCING_TOKEN']));
  assert(token > lastToken, `token ${token} follows ${lastToken}`);
  lastToken = token;

  const folder = join(swarm.folder, key);
  await mkdir(folder);
  for (const file of files) await writeFile(join(folder, file), join(folder, file));
  const command = ['sh', '-c', 'sleep 5; gzip -k "$0"', '{file}'];
  const id = await skein(home, ['submit', '--each-file', '?', '--into', 'out', '--', ...command], folder);
  jobs.push({ id, home, folder });
}

async function update(old: NodeProcess): Promise<void> {
  await until(`a task on ${old.name}`, settleMs, async () => {
    const { peers } = (await old.api.peers.list()).view;
    return peers.find(({ name, running }) => name === old.name && Number(running) > 0) ?? null;
  });
  await old.stop();
  for (const node of nodes) if (node !== old) await use(node);
  const updated = new NodeProcess({ name: old.name, home: old.home, flags });
  nodes[nodes.indexOf(old)] = updated;
  await updated.start();
  await untilSettled(nodes, settleMs);
  await use(updated);
  console.log(`updated ${old.name}`);
}

async function verify(client: NodeProcess): Promise<void> {
  for (const { id, home, folder } of jobs) {
    await skein(home, ['wait', id]);
    const results = files.map((file) => `${file}.gz`);
    assert.deepEqual((await readdir(join(folder, 'out'))).sort(), results);
    for (const file of files)
      assert.equal(gunzipSync(await readFile(join(folder, 'out', `${file}.gz`))).toString(), join(folder, file));
  }
  for (const key of keys) {
    assert.equal(await skein(client.home, ['kv', 'get', key]), key);
    assert.equal(await skein(client.home, ['queue', 'take', 'messages']), key);
  }
}

try {
  for (const node of nodes) await use(node);
  const coordinator = await swarm.coordinator();
  for (const old of new Set([coordinator, ...swarm.nodes])) await update(old);
  for (const node of nodes) {
    await until('the new feature level', settleMs, async () => {
      const { view } = await node.api.swarm.overview();
      return view.versions === null || null;
    });
    await use(node);
  }
  await verify(coordinator);
  console.log(`${jobs.length * files.length} results, and ${keys.length} values, messages and lock tokens are right`);
} finally {
  await Promise.all(nodes.map((node) => node.stop()));
  await swarm.dispose();
}
