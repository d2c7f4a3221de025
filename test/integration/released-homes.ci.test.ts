import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, readdir, readFile, realpath, rename, stat, utimes, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { eventually, ClusterProcesses, overviewOf } from '../e2e/cluster/node-processes.ts';
import { filesIn, lookalikes, plant } from '../user-files.ts';
import type { SkeinClient } from '../../shared/contract/client.ts';
import { deleteData } from '../../src-main/hosts/node/delete-data.ts';

/**
 * A home written by Skein 0.1: the only machine of a swarm, with a value, an owner's policy and three
 * jobs. One job had delivered results to a folder that is named in its submission record.
 */
const home = join(import.meta.dirname, '../fixtures/home-format-1.tar.gz');
const originalResultsFolder = '/tmp/oldhome/out';
const launcher = join(import.meta.dirname, '../../scripts/skein.cjs');

let processes: ClusterProcesses;
beforeEach(async () => {
  processes = await ClusterProcesses.create();
});
afterEach(() => processes.dispose());

/** Rewrites the submission records to use `folder` for results, and marks the results as not yet delivered. */
async function undeliver(submissions: string, folder: string): Promise<void> {
  for (const name of await readdir(submissions)) {
    const path = join(submissions, name);
    const text = await readFile(path, 'utf8');
    await writeFile(path, text.replace(originalResultsFolder, folder).replaceAll(/^delivered .*\n/gm, ''));
  }
}

it('a home of format 1 opens with its swarm, values, jobs, output and results', async () => {
  execFileSync('tar', ['-xzf', home, '-C', processes.folder]);
  await rename(join(processes.folder, 'home'), join(processes.folder, 'ada'));
  const results = join(processes.folder, 'results');
  await undeliver(join(processes.folder, 'ada', 'submissions'), results);
  await chmod(join(processes.folder, 'ada'), 0o755);
  const ada = await processes.start('ada');
  const { client } = ada.connection;
  const view = await eventually('the swarm works', 30_000, async () => {
    const seen = await overviewOf(ada);
    return seen.state === 'alone' ? seen : null;
  });
  expect([view.swarm?.name, view.self.name]).toEqual(['first', 'ada']);
  expect((await client.policy.get()).accepts).toEqual({ from: 'everyone' });
  expect((await client.kv.get({ key: 'colour' })).entry?.value).toBe('blue');

  const jobs = (await client.tasks.list()).view.jobs.map(({ name, state, taskCount }) => [name, state, taskCount]);
  expect(jobs.sort()).toEqual([
    ['fails', 'failed', 1],
    ['lines', 'succeeded', 2],
    ['sizes', 'succeeded', 2],
  ]);
  expect((await client.tasks.readLog({ selector: '2.1', stream: 'stdout' })).text).toBe('two words\n');
  await eventually('the results are placed', 30_000, async () =>
    (await stat(join(results, 'a.txt.size')).catch(() => null)) === null ? null : true,
  );
  expect(await readFile(join(results, 'a.txt.size'), 'utf8')).toBe('6 a.txt\n');

  for (const folder of ['.', 'attempts', 'submissions', 'content'])
    expect([folder, (await stat(join(processes.folder, 'ada', folder))).mode & 0o077]).toEqual([folder, 0]);

  // The job's original inputs are still stored, so it can be retried.
  await client.tasks.retry({ selector: '3' });
  const again = await eventually('it runs again', 30_000, async () => {
    const [task] = (await client.tasks.show({ selector: '3' })).view.tasks;
    return task?.attempts[1]?.endedAt === undefined || task.attempts[1].endedAt === null ? null : task;
  });
  expect(again.attempts[1]?.exitCode).toBe(3);
  expect((await client.tasks.readLog({ selector: '3', stream: 'stdout' })).text).toBe('alpha\n');
}, 90_000);

const poll = <Value>(read: () => Promise<Value>) => expect.poll(read, { timeout: 60_000 });

async function replaceInFiles(folder: string, pattern: RegExp, text: string): Promise<void> {
  const files = (await readdir(folder, { withFileTypes: true })).filter((entry) => entry.isFile());
  for (const path of files.map(({ name }) => join(folder, name)))
    await writeFile(path, (await readFile(path, 'utf8')).replaceAll(pattern, text));
}

/** Unpacks what a release wrote, and returns its user's folder, whose path is stored as `@WORK@`. */
async function unpack(release: string, folder: string): Promise<string> {
  execFileSync('tar', ['-xzf', join(import.meta.dirname, `../fixtures/home-${release}.tar.gz`), '-C', folder]);
  const work = join(folder, 'work');
  const parts = ['submissions', 'plans', 'hooks', '.skein-ledger', '.skein-undo'];
  for (const part of parts.map((name) => join(folder, 'ada', name)).filter((path) => existsSync(path)))
    await replaceInFiles(part, /@WORK@/g, JSON.stringify(work).slice(1, -1));
  return work;
}

// The machine is the only member and is paused. For each assignment mode it has three jobs of two tasks: one finished,
// one waiting, and one whose second task was running when the node stopped.
it('a home of Skein 0.2 opens with its plan, values, queue and mail, and its jobs finish', async () => {
  const work = await unpack('3e81837d', processes.folder);
  const { client } = (await processes.start('ada')).connection;
  const jobs = async () => (await client.tasks.list()).view.jobs;
  const names = ['finished', 'interrupted', 'waiting'].flatMap((stage) =>
    ['balanced', 'coordinator', 'decentralized'].map((assign) => `${stage}-${assign}`),
  );
  const progress = async () => (await jobs()).map(({ name, counts }) => [name, counts.succeeded]).sort();
  await poll(progress).toEqual(names.map((name, index) => [name, 2 - Math.floor(index / 3)]));

  await client.policy.resume();
  await poll(progress).toEqual(names.map((name) => [name, 2]));
  for (const { id, name, state } of await jobs()) {
    expect(state, name).toBe('succeeded');
    await poll(() => readdir(join(work, name))).toEqual(['a.out', 'b.out']);
    expect(await readFile(join(work, name, 'a.out'), 'utf8'), name).toBe('header\nalpha\n');
    expect(await readFile(join(work, name, 'b.out'), 'utf8'), name).toBe('header\nbeta\n');
    expect((await client.tasks.show({ selector: String(id) })).view.tasks[0]?.attempts, name).toHaveLength(1);
  }

  expect((await client.kv.get({ key: 'colour' })).entry?.value).toBe('green');
  expect((await client.queues.show({ queue: 'chores' })).messages).toMatchObject([{ body: 'dishes' }]);
  expect((await client.mail.show({ box: 'notes' })).messages).toMatchObject([{ body: 'hello' }]);
  await client.plans.now({ selector: 'nightly' });
  await poll(() => readFile(join(work, 'planned', 'copy'), 'utf8')).toBe('header\n');
}, 90_000);

/**
 * Unpacks two homes of Skein 0.3. The submitter, ada, was killed, and bob keeps one of each kind of copy: results,
 * deferred results, the inputs of an interrupted job, a checkpoint, an intermediate result, and the body of a message.
 */
async function unpackThirdRelease(folder: string): Promise<string> {
  const work = await unpack('39d9cd5d', folder);
  // Kept results expire, so they are made as young as they were.
  for (const part of ['kept-results', 'held'])
    await replaceInFiles(join(folder, 'bob', part), /"madeAt":[\d.]+/g, `"madeAt":${Date.now()}`);
  return work;
}

it('a home of Skein 0.3 opens with every kind of copy, and each reaches its destination', async () => {
  const work = await unpackThirdRelease(processes.folder);
  const bob = await processes.start('bob');
  const { client } = bob.connection;
  const stateOf = async (job: string) => (await client.tasks.list()).view.jobs.find(({ name }) => name === job)?.state;
  await client.policy.resume();
  await poll(() => Promise.all(['inputs', 'checkpoint'].map(stateOf))).toEqual(['succeeded', 'succeeded']);
  await client.disk.free();
  const take = ['--home', bob.home, 'queue', 'take', 'letters', '--until-empty', '--', 'cat'];
  expect(execFileSync(process.execPath, [launcher, ...take], { encoding: 'utf8' })).toBe('x'.repeat(20_000));

  const ada = (await processes.start('ada')).connection.client;
  await ada.peers.connect({ address: (await overviewOf(bob)).self.addresses[0] ?? '' });
  const results = { results: 'rendered\n', inputs: 'alpha\n', checkpoint: 'step 7\n', intermediate: '0\n1\n' };
  for (const [name, text] of Object.entries(results)) await poll(() => readFile(join(work, name), 'utf8')).toBe(text);
  expect((await ada.tasks.show({ selector: '2' })).view.tasks[0]?.attempts).toHaveLength(1);
  expect(await ada.results.fetch({ selector: '1' })).toMatchObject({ tasks: 1 });
  await poll(async () => (await readdir(join(work, 'deferred'))).length).toBe(10_001);
}, 120_000);

/** Checks what the homes of 0.4 to 0.7 have in common. Each is the only member, paused, with a job that waits. */
async function expectPermissionsPlansAndMessages(client: SkeinClient, work: string): Promise<void> {
  expect(await client.policy.get()).toMatchObject({ accepts: { from: 'everyone' }, management: true });
  await client.policy.resume();
  await poll(async () => (await readFile(join(work, 'ended'), 'utf8')).trim()).toBe('done');
  expect(await readFile(join(work, 'waiting', 'b.out'), 'utf8')).toBe('beta\n');
  expect((await client.kv.get({ key: 'colour' })).entry?.value).toBe('red');
  expect((await client.queues.show({ queue: 'chores' })).messages).toMatchObject([{ body: 'dishes' }]);
  expect((await client.mail.show({ box: 'notes' })).messages).toMatchObject([{ body: 'hello' }]);
  await client.plans.now({ selector: 'nightly' });
  await poll(() => readFile(join(work, 'planned', 'copy'), 'utf8')).toBe('alpha\n');

  await writeFile(join(work, 'inbox', 'two.txt'), 'two');
  await poll(() => readdir(join(work, 'watched'))).toEqual(['one.out', 'two.out']);
  const { jobs } = (await client.tasks.list()).view;
  expect(jobs.filter(({ name }) => name === 'inbox').map(({ taskCount }) => taskCount)).toEqual([1, 1]);
}

// When it created the swarm, 0.4 moved two of the user's folders to left/.
it('a home of Skein 0.4 opens with its permissions, plans, messages and hook, and knows what has been done', async () => {
  const work = await unpack('d7492182', processes.folder);
  const { client } = (await processes.start('ada')).connection;
  await expectPermissionsPlansAndMessages(client, work);
  expect((await client.tasks.list()).view.jobs.map(({ name }) => name)).not.toContain('gone');
}, 90_000);

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** A file of the ledger is named after the result folder that it describes, and `unpack` has moved those. */
async function renameLedgerFiles(ledger: string): Promise<void> {
  for (const path of (await readdir(ledger)).map((name) => join(ledger, name))) {
    const folder = /"folder":"(.*?)"/.exec(await readFile(path, 'utf8'))?.[1] ?? '';
    await rename(path, join(ledger, `folder-${sha256(folder).slice(0, 32)}`));
  }
}

/** Runs a command and returns what it prints. `words` are split at spaces, and `rest` are passed as they are. */
const commandLine =
  (home: string, cwd: string) =>
  (words: string, ...rest: string[]): string =>
    execFileSync(process.execPath, [launcher, '--home', home, ...words.split(' '), ...rest], { cwd, stdio: 'pipe' })
      .toString()
      .trim();

it('a home of Skein 0.5 opens with all that, its ledger, a saved secret, and a job that waits for a held lock', async () => {
  const work = await unpack('5993bd88', processes.folder);
  await renameLedgerFiles(join(processes.folder, 'ada', '.skein-ledger'));
  const { home, connection } = await processes.start('ada');
  const skein = commandLine(home, work);
  await expectPermissionsPlansAndMessages(connection.client, work);

  await writeFile(join(work, 'in', 'c.txt'), 'gamma\n');
  const selector = skein('submit --each-file in/*.txt --new-only --into copies --wait -- cp {file} {stem}.out');
  expect((await connection.client.tasks.show({ selector })).view.job.taskCount).toBe(1);
  expect(await readdir(join(work, 'copies'))).toEqual(['a.out', 'b.out', 'c.out']);
  expect(skein('submit --saved greet --keep-order')).toBe('sesame');

  expect(existsSync(join(work, 'locked', 'copy'))).toBe(false);
  skein('lock release printer --token 13');
  await poll(() => readFile(join(work, 'locked', 'copy'), 'utf8')).toBe('beta\n');
}, 120_000);

// Jobs 1 to 3 have finished: `copies`, `appended`, and one of `skein here`. The first step of the workflow `chain` waits.
it.each([
  { version: '0.6', release: '6396d61f', weekly: 3 },
  { version: '0.7', release: '51998f1c', weekly: 900_000_003 },
])(
  'a home of Skein $version opens with its workflows, a project, and jobs whose results and appended lines are not repeated',
  async ({ release, weekly }) => {
    const work = await unpack(release, processes.folder);
    await renameLedgerFiles(join(processes.folder, 'ada', '.skein-ledger'));
    const { home, connection } = await processes.start('ada');
    const skein = commandLine(home, work);
    const read = (path: string) => readFile(join(work, path), 'utf8');
    await expectPermissionsPlansAndMessages(connection.client, work);
    await poll(() => read('joined')).toBe('ALPHA\nBETA\n');
    skein(`plan now ${weekly} --wait`);
    expect((await read('report')).trim()).toBe('1');

    await writeFile(join(work, 'in', 'c.txt'), 'gamma\n');
    const selector = skein('again 1 --new-only --wait');
    expect((await connection.client.tasks.show({ selector })).view.job.taskCount).toBe(1);
    expect(await readdir(join(work, 'copies'))).toEqual(['a.out', 'b.out', 'c.out']);
    expect(await read('seen.log')).toBe('start\nalpha\nbeta\n');
    skein('submit --each-file in/*.txt --new-only --wait -- sh -c', 'cat {file} >> seen.log');
    expect(await read('seen.log')).toBe('start\nalpha\nbeta\ngamma\n');

    expect(skein('logs 3')).toBe('built');
    await writeFile(join(work, 'project', 'main.txt'), 'edited\n');
    commandLine(home, join(work, 'project'))('here -- cp main.txt built.txt');
    expect(await read('project/built.txt')).toBe('edited\n');
  },
  120_000,
);

/** A workspace is named after its submitter and its project's path, which `unpack` has changed. It expires a month after its last use. */
async function adaptWorkspaces(workspaces: string, work: string): Promise<void> {
  for (const path of (await readdir(workspaces)).map((name) => join(workspaces, name))) {
    await replaceInFiles(path, /"usedAt":\d+/g, `"usedAt":${Date.now()}`);
    const record = await readFile(join(path, 'record.json'), 'utf8');
    const { name, submitter } = JSON.parse(record) as { name: string; submitter: string };
    const id = sha256(`${join(work, name)}\0`).slice(0, 16);
    await rename(path, join(workspaces, `${sha256(`${submitter}/${id}`).slice(0, 20)}-1`));
  }
}

async function startSeventhRelease(): Promise<{ readonly home: string; readonly work: string }> {
  const work = await unpack('51998f1c', await realpath(processes.folder));
  await renameLedgerFiles(join(processes.folder, 'ada', '.skein-ledger'));
  await adaptWorkspaces(join(processes.folder, 'ada', 'workspaces'), work);
  // The copies for undo expire a week after their log was last written.
  const logs = join(processes.folder, 'ada', '.skein-undo');
  for (const name of await readdir(logs)) await utimes(join(logs, name), new Date(), new Date());
  const { home, connection } = await processes.start('ada');
  await poll(async () => (await connection.client.tasks.list()).view.jobs.length).toBe(13);
  return { home, work };
}

/** The text of each file below `folder`, and null for each folder. */
async function contentsOf(folder: string): Promise<Record<string, string | null>> {
  const contents: Record<string, string | null> = {};
  for (const name of await readdir(folder, { recursive: true })) {
    const path = join(folder, name);
    contents[name.replaceAll(sep, '/')] = (await stat(path)).isDirectory() ? null : await readFile(path, 'utf8');
  }
  return contents;
}

const originals = { 'edit.txt': 'old\n', 'gone.txt': 'gone\n' };
const lines = { 'a.txt': 'alpha\n', 'b.txt': 'beta\n' };

// Each job ran in a folder of its own. `found` is how 0.7 left that folder, if not as `applied`.
it.each([
  {
    what: 'an edit, deletions and a renamed folder',
    job: 4,
    folder: 'applied',
    undone: {
      ...originals,
      drafts: null,
      'drafts/one.txt': 'one\n',
      'drafts/two.txt': 'two\n',
      'twin-1.txt': 'twin\n',
      'twin-2.txt': 'twin\n',
    },
    applied: { 'edit.txt': 'new\n', final: null, 'final/one.txt': 'one\n', 'final/two.txt': 'two\n' },
  },
  {
    what: 'an edit and a deletion that were held back',
    job: 5,
    folder: 'held',
    found: { ...originals, 'edit (from job 5).txt': 'new\n' },
    undone: originals,
    applied: { 'edit.txt': 'new\n' },
  },
  {
    what: 'a job that was already undone',
    job: 6,
    folder: 'undone',
    found: originals,
    undone: originals,
    applied: { 'edit.txt': 'new\n', 'made.txt': 'made\n' },
  },
  {
    what: 'a result that set an earlier one aside',
    job: 8,
    folder: 'rerun',
    undone: { 'in.txt': 'text\n', 'out.txt': 'text\n' },
    applied: { 'in.txt': 'text\n', 'out.txt': 'TEXT\n', 'out (from job 7).txt': 'text\n' },
  },
  {
    what: 'appended lines',
    job: 9,
    folder: 'appended',
    undone: { ...lines, 'all.log': 'start\n' },
    applied: { ...lines, 'all.log': 'start\nalpha\nbeta\n' },
  },
])(
  'in a home of Skein 0.7, undo and apply work again and again for $what',
  async ({ job, folder, undone, applied, found = applied }) => {
    const { home, work } = await startSeventhRelease();
    const skein = commandLine(home, work);
    const contents = () => contentsOf(join(work, folder));
    expect(await contents()).toEqual(found);
    for (const round of ['first', 'second']) {
      skein(`undo ${job} --yes`);
      expect(await contents(), `the ${round} undo`).toEqual(undone);
      skein(`apply ${job}`);
      expect(await contents(), `the ${round} apply`).toEqual(applied);
    }
  },
  90_000,
);

it('in a home of Skein 0.7, apply carries out what was held back or undone, without an undo before it', async () => {
  const { home, work } = await startSeventhRelease();
  for (const job of [5, 6]) commandLine(home, work)(`apply ${job}`);
  expect(await contentsOf(join(work, 'held'))).toEqual({ 'edit.txt': 'new\n' });
  expect(await contentsOf(join(work, 'undone'))).toEqual({ 'edit.txt': 'new\n', 'made.txt': 'made\n' });
}, 90_000);

// The repository ignores deps/ and out/. Its set-up writes the time, so a second run would show in the output.
it('a home of Skein 0.7 keeps its records in the hash table, and a workspace whose set-up does not run again', async () => {
  const { home, work } = await startSeventhRelease();
  const project = join(work, 'repository');
  const skein = commandLine(home, project);
  expect([skein('dht get menu'), skein('dht get motto')]).toEqual(['soup, then pie', 'Grüße']);

  const built = () => readFile(join(project, 'out', 'built.txt'), 'utf8');
  const [setUpAt] = (await built()).split('\n');
  await writeFile(join(project, 'main.txt'), 'edited\n');
  skein('resume');
  const setup = 'mkdir -p deps; date +%s%N > deps/stamp';
  skein('here --output out/built.txt --setup', setup, '--', 'sh', '-c', 'cat deps/stamp main.txt > out/built.txt');
  expect(await built()).toBe(`${setUpAt}\nedited\n`);
}, 90_000);

it.each([
  ['format-1', 'home', []],
  ['3e81837d', 'ada', []],
  ['39d9cd5d', 'bob', []],
  ['d7492182', 'ada', ['left/1798728304715/mail/letter.txt', 'left/1798728304715/plans/house.txt']],
  ['5993bd88', 'ada', []],
  ['6396d61f', 'ada', []],
  ['51998f1c', 'ada', []],
])(
  'in the home %s, an update and an uninstall tell every file of Skein from the user’s',
  async (release, name, moved) => {
    execFileSync('tar', [
      '-xzf',
      join(import.meta.dirname, `../fixtures/home-${release}.tar.gz`),
      '-C',
      processes.folder,
    ]);
    const check = await plant(join(processes.folder, name), lookalikes);
    const node = await processes.start(name);
    await poll(async () => (await node.connection.client.tasks.list()).view.jobs.length).toBeGreaterThan(0);
    await node.connection.client.disk.free();
    await processes.kill(node);
    await deleteData(node.home);
    await check();
    expect(await filesIn(node.home)).toEqual([...lookalikes, ...moved].sort());
  },
);
