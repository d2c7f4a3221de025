import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import type { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { launcher } from '../launcher.ts';

let swarm: LocalSwarm;
/** The founder of the swarm and its only voter. */
let ada: NodeProcess;
let ben: NodeProcess;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'home', machines: ['ada', 'ben'], slots: 1 });
  [ada, ben] = swarm.nodes as [NodeProcess, NodeProcess];
}, 60_000);

afterAll(() => swarm?.dispose(), 30_000);

const soon = <Value>(read: () => Value) => expect.poll(read, { timeout: 30_000 });
const show = async (node: NodeProcess, selector: string) => (await node.api.tasks.show({ selector })).view;

function skein({ home }: NodeProcess, flags: string, script?: string) {
  const args = [launcher, '--home', home, ...flags.split(' ')];
  const child = spawn(process.execPath, script === undefined ? args : [...args, '--', 'sh', '-c', script], {
    cwd: swarm.folder,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (text += String(chunk)));
  return { child, text: () => text, done: once(child, 'close').then(([code]) => ({ code: code as number, text })) };
}

it('a job finishes without its submitter once the CLI has reported that the machine can be closed', async () => {
  await mkdir(join(swarm.folder, 'in'));
  for (const name of ['a', 'b', 'c']) await writeFile(join(swarm.folder, 'in', name), name.repeat(5_000_000));
  const gate = join(swarm.folder, 'gate');
  const script = `until [ -e /.${gate} ]; do sleep 0.1; done; wc -c < {file} > {name}.size`;
  const submitted = await skein(
    ada,
    'submit --only-named --on ben --each-file in/* --output {name}.size --into out',
    script,
  ).done;
  expect(submitted.text).toMatch(/You can close this machine now|still to copy to ben|until ben has a copy of the job/);
  await soon(async () => (await skein(ada, 'show 1').done).text).toContain('You can close this machine now');
  await ada.kill();
  await writeFile(gate, '');
  await soon(async () => (await show(ben, '1')).job).toMatchObject({ state: 'succeeded', extraAttempts: 0 });
});

it('the remaining machine runs commands, and reports what does not work', async () => {
  expect(await skein(ben, 'run', 'echo hi').done).toMatchObject({ code: 0, text: expect.stringMatching(/^hi$/m) });
  const { code, text } = await skein(ben, 'doctor').done;
  expect(code).toBe(1);
  expect(text).toMatch(/ada is missing\. Jobs continue[^]*Results wait here/);
});

it('blocked commands report why they wait and what would help', async () => {
  const late = `touch ${join(swarm.folder, 'late')}`;
  const commands = [skein(ben, 'run --on ada', late), skein(ben, 'run --lock door', late), skein(ben, 'kv put a b')];
  for (const { text } of commands) await soon(text).toMatch(/Waiting for .*Turn on ada/);
  for (const { child } of commands) child.kill('SIGKILL');
  await soon(async () => (await show(ben, 'last')).job.state).toBe('cancelled');
});

it('results survive a restart of their worker, and interrupted commands never run', async () => {
  await ben.kill();
  await Promise.all([ben.start(), ada.start()]);
  expect((await skein(ada, 'wait 1').done).code).toBe(0);
  expect(await readdir(join(swarm.folder, 'out'))).toEqual(['a.size', 'b.size', 'c.size']);
  expect(Number(await readFile(join(swarm.folder, 'out', 'c.size'), 'utf8'))).toBe(5_000_000);
  expect((await skein(ben, 'run --on ada --lock door', 'true').done).code).toBe(0);
  for (const { api } of [ada, ben])
    await soon(async () => (await api.tasks.list()).view.jobs.map(({ state }) => state)).toEqual([
      'succeeded',
      'cancelled',
      'succeeded',
      'succeeded',
    ]);
  expect(existsSync(join(swarm.folder, 'late'))).toBe(false);
});

it('a worker that cannot store files passes its task on, reports the fault, and recovers', async () => {
  const content = join(ben.home, 'content');
  await rename(content, `${content}.aside`);
  await writeFile(content, '');
  expect((await skein(ada, 'submit --prefer ben --wait', 'true').done).code).toBe(0);
  const { attempts = [] } = (await show(ada, 'last')).tasks[0] ?? {};
  expect(attempts.map(({ node, state }) => `${node.name} ${state}`)).toEqual(['ben failed', 'ada succeeded']);
  expect(attempts[0]?.outcome).toContain(content);
  expect((await ben.api.swarm.overview()).view).toMatchObject({
    state: 'degraded',
    message: expect.stringContaining('A fault on this machine'),
  });
  const bound = skein(ada, 'run --on ben', 'true');
  await soon(bound.text).toContain(content);
  await rm(content);
  await rename(`${content}.aside`, content);
  expect((await bound.done).code).toBe(0);
  expect((await ben.api.swarm.overview()).view.state).toBe('healthy');
});

it('a corrupt job log is quarantined and restored from the other machine', async () => {
  const { self } = (await ada.api.swarm.overview()).view;
  await ada.stop();
  const folder = join(ada.home, 'shared-books', self.id);
  for (const name of await readdir(folder))
    await writeFile(
      join(folder, name),
      (await readFile(join(folder, name))).map((byte, at) => (at === 100 ? ~byte : byte)),
    );
  await ada.start();
  await soon(async () => (await show(ada, '1')).job).toMatchObject({
    state: 'succeeded',
    delivery: { delivered: 3, pending: 0 },
  });
  expect(existsSync(`${folder}.damaged`)).toBe(true);
});
