import { createHash, randomBytes } from 'node:crypto';
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';
import { failureOf } from '../../shared/contract/client.ts';
import { launcher } from '../launcher.ts';

const waitMs = 30_000;
let swarm: LocalSwarm;
let ends: (() => unknown)[] = [];

beforeAll(async () => {
  swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'ben', 'cleo'],
    flags: ['--session-ttl-ms', '10000'],
  });
}, 90_000);
afterEach(async () => {
  for (const end of ends) await end();
  ends = [];
});
afterAll(() => swarm.dispose(), 30_000);

const nodeAt = (at: number): NodeProcess => {
  const node = swarm.nodes[at];
  if (node === undefined) throw new Error(`there is no machine ${at}`);
  return node;
};

function skein(node: NodeProcess, ...args: string[]): ChildProcessWithoutNullStreams {
  const child = spawn(process.execPath, [launcher, 'queue', ...args], {
    env: { ...process.env, SKEIN_HOME: node.home },
  });
  ends.push(() => child.exitCode ?? child.signalCode ?? (child.kill('SIGINT') && once(child, 'exit')));
  return child;
}

async function runQueueCommand(node: NodeProcess, input: string, ...args: string[]): Promise<[number, string, string]> {
  const child = skein(node, ...args);
  child.stdin.end(input);
  const [exit, out, error] = await Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
  return [Number(exit[0]), out, error];
}

const countsOf = async (node: NodeProcess, queue: string) => (await node.api.queues.show({ queue })).queue;

it('consumers on two machines share the messages from a third, and a failed message is retained with its reason', async () => {
  const lines = Array.from({ length: 12 }, (_, at) => `letter ${at}`);
  expect(
    (
      await runQueueCommand(nodeAt(0), [...lines, 'bad'].join('\n'), 'put', 'letters', '--each-line', '--retries', '0')
    )[0],
  ).toBe(0);
  const work = ['take', 'letters', '--until-empty', '--', process.execPath, '-e', workSource];
  const results = await Promise.all([runQueueCommand(nodeAt(1), '', ...work), runQueueCommand(nodeAt(2), '', ...work)]);
  expect(results.map(([code]) => code).toSorted()).toEqual([0, 10]);
  const done = results.flatMap(([, out]) => out.split('\n').filter((line) => line !== ''));
  expect(done.toSorted()).toEqual(lines.toSorted());
  expect(await countsOf(nodeAt(0), 'letters')).toMatchObject({ done: 12, failed: 1, ready: 0 });
  const [, shown] = await runQueueCommand(nodeAt(0), '', 'show', 'letters');
  expect(shown).toMatch(/failed +bad +1 of 1 .*exit code 3/);
  expect((await runQueueCommand(nodeAt(0), '', 'retry', 'letters'))[2]).toContain('1 of the messages in “letters”');
  expect((await runQueueCommand(nodeAt(0), '', 'take', 'letters'))[1]).toBe('bad\n');
  const slow = ['--timeout', '500ms', '--until-empty', '--', process.execPath, '-e', 'setInterval(() => 0, 1_000)'];
  await nodeAt(0).api.queues.put({ queue: 'letters', messages: [{ body: 'endless', retries: 0 }] });
  expect((await runQueueCommand(nodeAt(0), '', 'take', 'letters', ...slow))[0]).toBe(10);
  expect((await runQueueCommand(nodeAt(0), '', 'show', 'letters'))[1]).toMatch(/failed +endless .*took over 500 ms/);
  expect((await runQueueCommand(nodeAt(0), '', 'purge', 'letters'))[0]).toBe(0);
  // The list is a local read, and this node may not have applied the purge yet.
  await expect.poll(async () => (await nodeAt(1).api.queues.list()).view.queues, { timeout: waitMs }).toEqual([]);
}, 120_000);

const workSource = `
  const message = require('node:fs').readFileSync(0, 'utf8');
  if (message === 'bad\\n') process.exit(3);
  console.log(message);
`;

it('a message is redelivered when the machine of its consumer is killed, and a late acknowledgement is refused', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const cleo = nodeAt(2);
  await ada.api.queues.put({ queue: 'parcels', messages: [{ body: 'one' }] });
  const leaving = new AbortController();
  ends.push(() => leaving.abort());
  const first = await cleo.api.queues.take({ queue: 'parcels' }, { signal: leaving.signal });
  const frame = await first.next();
  if (frame.done === true) throw new Error('no message came');
  const taken = frame.value;
  await cleo.kill();
  const second = await ben.api.queues.take({ queue: 'parcels' }, { signal: leaving.signal });
  const again = (await second.next()).value;
  expect(again).toMatchObject({ id: taken.id, body: 'one', tries: 2 });
  const late = { queue: 'parcels', id: taken.id, token: taken.token, outcome: { type: 'done' } } as const;
  expect(failureOf(await ben.api.queues.settle(late).catch((error: unknown) => error))).toMatchObject({
    code: 'precondition-failed',
  });
  expect(await countsOf(ada, 'parcels')).toMatchObject({ taken: 1, done: 0 });
  await cleo.start();
  await until('cleo to be back', waitMs, async () => ((await countsOf(cleo, 'parcels')).taken === 1 ? true : null));
}, 120_000);

it('a large or binary message outlives the machine that put it, and its copies are deleted when it is done', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const cleo = nodeAt(2);
  const film = randomBytes(5_000_000);
  const path = join(cleo.home, 'film');
  await writeFile(path, film);
  expect((await runQueueCommand(cleo, '', 'put', 'films', '--file', path))[0]).toBe(0);
  expect((await runQueueCommand(cleo, `letter\n${'x'.repeat(20_000)}`, 'put', 'films'))[0]).toBe(0);
  const promisedBy = ({ home }: NodeProcess) => readdir(join(home, 'copies')).catch(() => []);
  const promised = async () => (await Promise.all([ada, ben].map(promisedBy))).flat();
  expect(await promised()).toHaveLength(2);
  await cleo.kill();
  const [, shown] = await runQueueCommand(ada, '', 'show', 'films');
  expect(shown).toMatch(/ready +\(4\.8 MiB\).*\n.*ready +letter \(19\.5 KiB\)/);
  const digest = `process.stdin.pipe(require('node:crypto').createHash('sha256').setEncoding('hex')).pipe(process.stdout)`;
  const [code, digests] = await runQueueCommand(
    ben,
    '',
    'take',
    'films',
    '--until-empty',
    '--',
    process.execPath,
    '-e',
    digest,
  );
  expect(code).toBe(0);
  const hashOf = (bytes: string | Buffer): string => createHash('sha256').update(bytes).digest('hex');
  expect(digests).toBe(hashOf(film) + hashOf(`letter\n${'x'.repeat(20_000)}`));
  await until('the copies to be let go', waitMs, async () => ((await promised()).length === 0 ? true : null));
  await cleo.start();
}, 120_000);

it('the copies of a large message are deleted if it is purged right away or rejected as a duplicate key', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const put = (key: string) => ben.api.queues.put({ queue: 'stills', messages: [{ body: key.repeat(20_000), key }] });
  const kept = async () =>
    (await Promise.all(swarm.nodes.map(({ home }) => readdir(join(home, 'copies')).catch(() => [])))).flat();
  const before = new Set(await kept());
  const keptSince = async () => (await kept()).filter((copy) => !before.has(copy));
  await put('a');
  expect(await keptSince()).toHaveLength(2);
  expect(await put('a')).toMatchObject({ count: 0 });
  expect(await ada.api.queues.purge({ queue: 'stills' })).toMatchObject({ count: 1 });
  await until('the copies to be let go', waitMs, async () => ((await keptSince()).length === 0 ? true : null));
}, 90_000);

interface ResultMessage {
  readonly task: number;
  readonly files: readonly string[];
}

it('a job runs one task per message of any size, posts each result to another queue, and returns failed messages', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const bodies = ['good\n', `good\n${'x'.repeat(50_000)}`, 'bad\n'];
  await ben.api.queues.put({ queue: 'orders', messages: bodies.map((body) => ({ body, retries: 0 })) });
  const check = `const all = require('node:fs').readFileSync(0, 'utf8');
    console.log(process.argv[1], all.length);
    require('node:fs').writeFileSync('bill', String(all.length));
    process.exit(all.startsWith('good') ? 0 : 3);`;
  await mkdir(join(ada.home, 'out'));
  const results = ['--results-to', 'bills', '--output', 'bill', '--into', join(ada.home, 'out')];
  const job = [
    '--each-message',
    'orders',
    ...results,
    '--wait',
    '-o',
    'json',
    '--',
    process.execPath,
    '-e',
    check,
    '{}',
  ];
  const child = spawn(process.execPath, [launcher, 'submit', ...job], {
    cwd: join(ada.home, 'out'),
    env: { ...process.env, SKEIN_HOME: ada.home },
  });
  const [exit, out] = await Promise.all([once(child, 'exit'), text(child.stdout)]);
  expect(exit[0]).toBe(10);
  const { id } = JSON.parse(out) as { id: number };
  const output = async (task: number) =>
    (await ada.api.tasks.readLog({ selector: `${id}.${task}`, stream: 'stdout' })).text;
  expect([await output(0), await output(1), await output(2)]).toEqual(['good 5\n', 'good 50005\n', 'bad 4\n']);
  const { queue, messages } = await ben.api.queues.show({ queue: 'orders' });
  expect(queue).toMatchObject({ done: 2, failed: 1, taken: 0, ready: 0 });
  expect(messages).toMatchObject([{ body: 'bad\n', reason: expect.stringContaining(`task ${id}.2 failed`) }]);
  const told = await until('a message for each result', waitMs, async () => {
    const shown = await ben.api.queues.show({ queue: 'bills' }).catch(() => null);
    return shown?.messages.length === 3 ? shown.messages.map(({ body }) => JSON.parse(body) as ResultMessage) : null;
  });
  expect(told.toSorted((one, other) => one.task - other.task)).toMatchObject([
    { job: id, task: 0, element: 'good', state: 'succeeded', exitCode: 0, fileCount: 1 },
    { job: id, task: 1, element: 'good', state: 'succeeded', exitCode: 0, fileCount: 1 },
    { job: id, task: 2, element: 'bad', state: 'failed', exitCode: 3 },
  ]);
  const [bill = ''] = told.find(({ task }) => task === 1)?.files ?? [];
  expect(await readFile(bill, 'utf8')).toBe('50005');
}, 60_000);

it('messages stay intact when the backlog is so large that their bodies are stored outside the log', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const crowd = Array.from({ length: 64 }, () => ({ body: 'x'.repeat(16_000) }));
  for (let puts = 0; puts < 16; puts++) await ada.api.queues.put({ queue: 'crowd', messages: crowd });
  // Fill up to just below the limit of message bytes stored in the log.
  await ada.api.queues.put({ queue: 'crowd', messages: [...crowd.slice(0, 24), { body: 'x'.repeat(6_000) }] });
  const long = [1, 2, 3].map((number) => `${number} ${'ä'.repeat(1_000)}`);
  const messages = [...long, 'short'].map((body) => ({ body }));
  await ada.api.queues.put({ queue: 'late', messages });
  await ada.api.queues.put({ queue: 'tasks', messages });
  const shown = (await ben.api.queues.show({ queue: 'late' })).messages;
  expect(shown.map(({ body, bytes }) => [body, bytes])).toEqual([...long, 'short'].map((body) => [body, undefined]));
  expect(await readdir(join(ada.home, 'copies'))).not.toEqual([]);
  const echo = ['--until-empty', '--', process.execPath, '-e', 'process.stdin.pipe(process.stdout)'];
  expect((await runQueueCommand(ben, '', 'take', 'late', ...echo))[1]).toBe([...long, 'short'].join(''));
  const echoed = `process.stdout.write(String(process.argv[1] === require('node:fs').readFileSync(0, 'utf8')))`;
  const argv = [process.execPath, '-e', echoed, '{}'];
  const { job } = await ben.api.tasks.submit({
    argv,
    cwd: ben.home,
    onlyNamed: true,
    each: { type: 'messages', queue: 'tasks' },
  });
  const output = await until('the job to end', waitMs, async () => {
    const { view } = await ben.api.tasks.show({ selector: String(job), limit: 1 });
    const read = async (task: number) =>
      (await ben.api.tasks.readLog({ selector: `${job}.${task}`, stream: 'stdout' })).text;
    return view.job.endedAt === null ? null : Promise.all([0, 1, 2, 3].map(read));
  });
  expect(output).toEqual(['true', 'true', 'true', 'true']);
  await ada.api.queues.purge({ queue: 'crowd', failedOnly: false });
}, 120_000);

it('an unsettled message returns to the queue when its consumer disconnects', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  await ada.api.queues.put({ queue: 'notes', messages: [{ body: 'one' }] });
  const leaving = new AbortController();
  const frames = await ben.api.queues.take({ queue: 'notes' }, { signal: leaving.signal });
  await frames.next();
  leaving.abort();
  await frames.return?.().catch(() => undefined);
  await expect.poll(() => countsOf(ada, 'notes'), { timeout: waitMs }).toMatchObject({ ready: 1 });
}, 60_000);

it('a poison message that kills its consumer ends up failed, its command is killed each time, and the other message completes', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  await ada.api.queues.put({ queue: 'traps', messages: ['poison', 'good'].map((body) => ({ body, retries: 1 })) });
  // The poison message's command holds a port while it is alive, so the second try fails differently unless the first
  // process is gone.
  const source = `
    const fs = require('node:fs');
    const isPoison = fs.readFileSync(0, 'utf8') === 'poison';
    const [folder] = process.argv.slice(1);
    if (isPoison) {
      const port = process.env.SKEIN_TRY === '1' ? 0 : Number(fs.readFileSync(folder + '/port', 'utf8'));
      const server = require('node:net').createServer().listen(port, '127.0.0.1', () => {
        fs.writeFileSync(folder + '/port', String(server.address().port));
        setInterval(() => fs.existsSync(folder + '/neighbour') && process.kill(taker, 'SIGKILL'), 50);
        process.on('uncaughtException', () => undefined);
      });
      const taker = process.ppid;
    } else if (process.env.SKEIN_TRY === '1') {
      fs.writeFileSync(folder + '/neighbour', '');
      setInterval(() => undefined, 1_000);
    }`;
  const take = ['take', 'traps', '--jobs', '2', '--until-empty', '--', process.execPath, '-e', source, ben.home];
  const codes: unknown[] = [];
  while (codes.length < 4 && codes.at(-1) !== 0) codes.push((await once(skein(ben, ...take), 'exit'))[0]);
  expect(codes).toHaveLength(3);
  const { queue, messages } = await ada.api.queues.show({ queue: 'traps' });
  expect(queue).toMatchObject({ done: 1, failed: 1 });
  expect(messages).toMatchObject([{ body: 'poison', tries: 2, reason: expect.stringContaining('without finishing') }]);
}, 60_000);

it('a consumer resumes after its node restarts, and no message fails', async () => {
  const ada = nodeAt(0);
  const ben = nodeAt(1);
  const bodies = ['1', '2', '3', '4', '5', '6'];
  await ada.api.queues.put({ queue: 'steady', messages: bodies.map((body) => ({ body, retries: 0 })) });
  const source = 'process.stdin.pipe(process.stdout); setTimeout(() => undefined, 100)';
  const child = skein(ben, 'take', 'steady', '--until-empty', '--', process.execPath, '-e', source);
  const exit = once(child, 'exit');
  await once(child.stdout, 'readable');
  const out = text(child.stdout);
  await ben.stop();
  await ben.start();
  // Compare as sets: on a slow machine the node may stop waiting for a command, and that message is then redelivered.
  expect([(await exit)[0], new Set(await out)]).toEqual([0, new Set(bodies)]);
  expect(await countsOf(ben, 'steady')).toMatchObject({ done: bodies.length, failed: 0 });
}, 60_000);
