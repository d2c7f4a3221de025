import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  chmod,
  lstat,
  mkdir,
  readdir,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { failureOf } from '../../shared/contract/client.ts';
import type { UserTransfer } from '../../shared/contract/sending.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../scripts/swarm/node-process.ts';
import { launcher } from '../launcher.ts';

const waitMs = 30_000;
let swarm: LocalSwarm;
let ada: NodeProcess;
let ben: NodeProcess;

const userHomeOf = (node: NodeProcess): string => join(node.home, 'person');
const downloads = (node: NodeProcess, ...names: string[]): string => join(userHomeOf(node), 'Downloads', ...names);

beforeAll(async () => {
  swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'ben'],
    // Give each node its own user home folder.
    build: (name, home) =>
      new NodeProcess({
        name,
        home,
        environment: { HOME: join(home, 'person'), USERPROFILE: join(home, 'person'), XDG_CONFIG_HOME: '' },
      }),
  });
  const [first, second] = swarm.nodes;
  if (first === undefined || second === undefined) throw new Error('two machines were asked for');
  ada = first;
  ben = second;
}, 90_000);
afterAll(() => swarm.dispose(), 30_000);
beforeEach(async () => {
  for (const node of [ada, ben]) {
    await rm(userHomeOf(node), { recursive: true, force: true });
    await mkdir(userHomeOf(node));
  }
});

const listTransfers = async (node: NodeProcess): Promise<UserTransfer[]> =>
  (await node.api.sending.list()).view.parcels;

/** Waits until the newest incoming transfer is in `state`, and returns it. */
const waitForIncoming = (node: NodeProcess, state: UserTransfer['state']): Promise<UserTransfer> =>
  until(`something ${state} at ${node.name}`, waitMs, async () => {
    const [newest] = (await listTransfers(node)).filter(({ incoming }) => incoming);
    return newest?.state === state ? newest : null;
  });

const waitForOutgoing = (node: NodeProcess, id: number, state: UserTransfer['state']): Promise<UserTransfer> =>
  until(`what ${node.name} sends to be ${state}`, waitMs, async () => {
    const parcel = (await listTransfers(node)).find((one) => one.id === id);
    return parcel?.state === state ? parcel : null;
  });

async function file(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(userHomeOf(ada), name), content);
  return name;
}

async function send(...paths: string[]): Promise<number> {
  const content = { type: 'files' as const, cwd: userHomeOf(ada), paths };
  return (await ada.api.sending.send({ to: 'ben', content })).id;
}

interface Command {
  readonly child: ChildProcessWithoutNullStreams;
  readonly end: Promise<[number, string, string]>;
}

function skein(node: NodeProcess, ...args: string[]): Command {
  const child = spawn(process.execPath, [launcher, ...args], {
    env: { ...process.env, SKEIN_HOME: node.home },
    cwd: userHomeOf(node),
  });
  // Start reading immediately, because unread output is lost when the process exits.
  const exit = once(child, 'exit').then(([code]) => Number(code));
  return { child, end: Promise.all([exit, text(child.stdout), text(child.stderr)]) };
}

it('transfers a file once the recipient accepts, without overwriting a file of the same name', async () => {
  await mkdir(downloads(ben), { recursive: true });
  await writeFile(downloads(ben, 'photo.jpg'), 'mine');
  await file('photo.jpg', 'yours');
  const sending = skein(ada, 'send', 'ben', 'photo.jpg');
  const { id } = await waitForIncoming(ben, 'asked');
  expect((await ben.api.swarm.overview()).view.inbox).toEqual(['ada sends photo.jpg, 5 B']);
  const path = downloads(ben, 'photo (2).jpg');
  expect(await skein(ben, 'inbox', 'accept').end).toEqual([0, `${path}\n`, expect.any(String)]);
  expect(await sending.end).toEqual([0, '', expect.stringContaining('ben received photo.jpg.')]);
  expect(await readFile(path, 'utf8')).toBe('yours');
  expect(await readFile(downloads(ben, 'photo.jpg'), 'utf8')).toBe('mine');
  expect((await readdir(downloads(ben))).toSorted()).toEqual(['photo (2).jpg', 'photo.jpg']);
  expect((await ben.api.swarm.overview()).view.inbox).toEqual([]);
  expect((await listTransfers(ben)).find((one) => one.id === id)?.paths).toEqual([path]);
}, 60_000);

it('brings folders as they are, with odd names, links, modes and times', async () => {
  const trip = join(userHomeOf(ada), 'trip');
  await mkdir(join(trip, 'closed'), { recursive: true });
  const odd = 'line\nbreak \u202Egpj.exe';
  await writeFile(join(trip, odd), 'odd');
  await writeFile(join(trip, 'closed', 'run.sh'), 'true');
  await chmod(join(trip, 'closed', 'run.sh'), 0o755);
  await utimes(join(trip, odd), 1_000_000, 1_000_000);
  await symlink('closed/run.sh', join(trip, 'link'));
  await symlink('/nowhere/at all', join(trip, 'lost'));
  await chmod(join(trip, 'closed'), 0o555);
  await chmod(trip, 0o555);
  const id = await send('trip');
  await ben.api.sending.accept({ id: (await waitForIncoming(ben, 'asked')).id });
  const { note } = await waitForOutgoing(ada, id, 'done');
  expect(note).toBe('trip/lost points to /nowhere/at all, which does not exist, and is left out.');
  expect(await readlink(downloads(ben, 'trip', 'link'))).toBe('closed/run.sh');
  expect((await stat(downloads(ben, 'trip', 'link'))).mode & 0o777).toBe(0o755);
  expect((await stat(downloads(ben, 'trip', odd))).mtimeMs).toBe(1_000_000_000);
  expect((await lstat(downloads(ben, 'trip'))).mode & 0o777).toBe(0o555);
  expect(await readdir(downloads(ben))).toEqual(['trip']);
  for (const folder of [trip, downloads(ben, 'trip')]) {
    await chmod(folder, 0o755);
    await chmod(join(folder, 'closed'), 0o755);
  }
}, 60_000);

it('tells the sender of a no, and the person of what was taken back', async () => {
  await file('a', 'a');
  const declined = skein(ada, 'send', 'ben', 'a');
  await ben.api.sending.decline({ id: (await waitForIncoming(ben, 'asked')).id });
  expect(await declined.end).toEqual([7, '', expect.stringContaining('ben declined a.')]);
  const interrupted = skein(ada, 'send', 'ben', 'a');
  const { id } = await waitForIncoming(ben, 'asked');
  interrupted.child.kill('SIGINT');
  expect((await interrupted.end)[0]).toBe(130);
  expect((await waitForIncoming(ben, 'cancelled')).id).toBe(id);
  await expect(
    ben.api.sending.accept({ id }).catch((error: unknown) => Promise.reject(failureOf(error))),
  ).rejects.toMatchObject({ code: 'not-found' });
  expect(await readdir(userHomeOf(ben))).toEqual([]);
}, 60_000);

it('shows a text immediately, and sends stdin as a text or as a file', async () => {
  const short = skein(ada, 'send', 'ben', '-');
  short.child.stdin.end('straße\n4711\n');
  expect((await short.end)[0]).toBe(0);
  expect((await waitForIncoming(ben, 'done')).text).toBe('straße\n4711');
  expect((await skein(ben, 'inbox', 'accept').end).slice(0, 2)).toEqual([0, 'straße\n4711\n']);
  await ben.api.sending.trust({ machine: 'ada', always: true });
  const bytes = randomBytes(100_000);
  const long = skein(ada, 'send', 'ben', '-', '--name', 'shop.sql');
  long.child.stdin.end(bytes);
  expect((await long.end)[0]).toBe(0);
  expect(await readFile(downloads(ben, 'shop.sql'))).toEqual(bytes);
  await ben.api.sending.trust({ machine: 'ada', always: false });
}, 60_000);

it('resumes after either machine was killed mid-transfer', async () => {
  const bytes = randomBytes(300 * 1_024 * 1_024);
  await file('film.mov', bytes);
  const id = await send('film.mov');
  await ben.api.sending.accept({ id: (await waitForIncoming(ben, 'asked')).id, always: true });
  await until('a part to arrive', waitMs, async () => ((await listTransfers(ben))[0]?.arrived ?? 0) > 0 || null);
  await ben.kill();
  await ben.start();
  await until('more to arrive', waitMs, async () => ((await listTransfers(ben))[0]?.arrived ?? 0) > 0 || null);
  await ada.kill();
  await ada.start();
  await waitForOutgoing(ada, id, 'done');
  expect((await readFile(downloads(ben, 'film.mov'))).equals(bytes)).toBe(true);
  expect(await readdir(downloads(ben))).toEqual(['film.mov']);
  await ben.api.sending.trust({ machine: 'ada', always: false });
}, 120_000);

it('limits the number of pending transfers per sender', async () => {
  await file('a', 'a');
  for (const { id, incoming } of await listTransfers(ben)) if (incoming) await ben.api.sending.see({ id });
  const ids: number[] = [];
  for (let count = 0; count < 21; count++) ids.push(await send('a'));
  const failed = await until('one to be refused', waitMs, async () => {
    const over = (await listTransfers(ada)).filter(({ id, state }) => ids.includes(id) && state === 'failed');
    return over.length === 1 ? over[0] : null;
  });
  expect(failed?.note).toContain('20 transfers from this machine are already waiting there.');
  await Promise.all(ids.map((id) => ada.api.sending.cancel({ id })));
  await until('all to be taken back', waitMs, async () =>
    (await ben.api.swarm.overview()).view.inbox?.length === 0 ? true : null,
  );
}, 60_000);

it('reports an offline recipient immediately, or waits for it with --wait', async () => {
  await file('a', 'a');
  await ben.stop();
  await until('ada to notice', waitMs, async () =>
    (await ada.api.swarm.overview()).view.members.reachable === 1 ? true : null,
  );
  const [code, , said] = await skein(ada, 'send', 'ben', 'a').end;
  expect([code, said]).toEqual([5, expect.stringContaining('ben is away.')]);
  const waiting = skein(ada, 'send', 'ben', '--text', 'later', '--wait');
  await ben.start();
  expect((await waiting.end)[0]).toBe(0);
  expect((await waitForIncoming(ben, 'done')).text).toBe('later');
}, 90_000);
