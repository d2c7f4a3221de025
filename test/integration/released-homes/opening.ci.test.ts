import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, readdir, readFile, rename, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { deleteData } from '../../../src-main/hosts/node/delete-data.ts';
import { eventually, ClusterProcesses, overviewOf } from '../../e2e/cluster/node-processes.ts';
import { filesIn, lookalikes, plant } from '../../user-files.ts';
import {
  commandLine,
  extract,
  poll,
  release8,
  startWithJobs,
  unpack,
  untilNewestLevel,
  contentsOf,
} from './released-home.ts';
import { launcher } from '../../launcher.ts';

/** Where a job in the home of Skein 0.1 had delivered its results, as its submission record says. */
const originalResultsFolder = '/tmp/oldhome/out';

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

// Skein 0.1 wrote it: the only machine of a swarm, with a value, an owner's policy and three jobs.
it('a home of format 1 opens with its swarm, values, jobs, output and results', async () => {
  extract('home-format-1', processes.folder);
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
  await untilNewestLevel(client);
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

  await untilNewestLevel(client);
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

// There are two homes. The submitter, ada, was killed, and bob keeps one of each kind of copy: results, deferred results,
// the inputs of an interrupted job, a checkpoint, an intermediate result, and the body of a message.
it('a home of Skein 0.3 opens with every kind of copy, and each reaches its destination', async () => {
  const work = await unpack('39d9cd5d', processes.folder, ['ada', 'bob']);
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
  await untilNewestLevel(ada);
}, 120_000);

/** Checks what the homes of 0.4 to 0.8 have in common. Each is the only voter, paused, with a job that waits. */
async function expectPermissionsPlansAndMessages(client: SkeinClient, work: string): Promise<void> {
  const permissions = { accepts: { from: 'everyone' }, management: true, sandboxed: false };
  expect(await client.policy.get()).toMatchObject(permissions);
  await untilNewestLevel(client);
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

it('a home of Skein 0.5 opens with all that, its ledger, a saved secret, and a job that waits for a held lock', async () => {
  const work = await unpack('5993bd88', processes.folder);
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
  { version: '0.8', release: '6427e7de', weekly: 900_000_003 },
])(
  'a home of Skein $version opens with its workflows, a project, and jobs whose results and appended lines are not repeated',
  async ({ release, weekly }) => {
    const work = await unpack(release, processes.folder);
    const { home, connection } = await processes.start('ada');
    const skein = commandLine(home, work);
    const read = (path: string) => readFile(join(work, path), 'utf8');
    // The swarm of 0.8 has a second member, which would hold back the newest level.
    if (release === release8.commit) skein('peer revoke bob --reason gone --force');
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

// Each job was submitted in a folder of its own, and runs `echo new > edit.txt; rm gone.txt; ls > listed`. It must do what
// it would have done under 0.8, whatever the defaults are now. The plain one and that with `--apply` named two inputs.
it.each([
  { level: 'the base level', revokes: false },
  { level: 'the newest level', revokes: true },
])(
  'in a home of Skein 0.8, the waiting jobs of every file mode finish at $level',
  async ({ revokes }) => {
    const work = await unpack(release8.commit, processes.folder);
    const { home, client } = await startWithJobs(processes, release8.jobCount);
    const skein = commandLine(home, work);
    if (revokes) {
      await client.swarm.revoke({ member: 'bob', reason: 'gone', force: true });
      await untilNewestLevel(client);
    }
    await client.policy.resume();
    // The command `skein here` ended with its node, and so does its job.
    await poll(async () => (await client.tasks.show({ selector: '21' })).view.job.state).toBe('cancelled');
    skein('retry 21');
    for (const job of [17, 18, 19, 20, 21]) skein(`wait ${job}`);

    const expectFolder = (name: string, contents: Record<string, string>) =>
      poll(() => contentsOf(join(work, name))).toEqual({ 'other.txt': 'other\n', ...contents });
    const named = { listed: 'edit.txt\nlisted\n' };
    const project = { 'edit.txt': 'new\n', 'gone.txt': 'gone\n', listed: 'edit.txt\nlisted\nother.txt\n' };
    const heldBack = { 'edit.txt': 'old\n', 'edit (from job 17).txt': 'new\n', 'gone.txt': 'gone\n' };
    await expectFolder('waiting-plain', { ...named, ...heldBack });
    await expectFolder('waiting-apply', { ...named, 'edit.txt': 'new\n' });
    await expectFolder('waiting-project', project);
    await expectFolder('waiting-here', project);
    // The list of this project's files is stored in four chunks.
    expect((await readFile(join(work, 'large', 'count'), 'utf8')).trim()).toBe('2600');
    expect(skein('submit --saved greet --keep-order')).toBe('sesame');
  },
  120_000,
);

it.each([
  ['format-1', 'home', []],
  ['3e81837d', 'ada', []],
  ['39d9cd5d', 'bob', []],
  ['d7492182', 'ada', ['left/1798728304715/mail/letter.txt', 'left/1798728304715/plans/house.txt']],
  ['5993bd88', 'ada', []],
  ['6396d61f', 'ada', []],
  ['51998f1c', 'ada', []],
  ['6427e7de', 'ada', []],
  ['a5228234', 'ada', []],
])(
  'in the home %s, an update and an uninstall tell every file of Skein from the user’s',
  async (release, name, moved) => {
    extract(`home-${release}`, processes.folder);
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
