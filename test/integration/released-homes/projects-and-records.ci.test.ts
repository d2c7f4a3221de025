import { readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseHashedFiles } from '../../../src-main/adapters/disk/blobs/hashed-files.ts';
import { ClusterProcesses } from '../../e2e/cluster/node-processes.ts';
import { commandLine, contentsOf, release7, release8, startWithJobs, unpack } from './released-home.ts';

let processes: ClusterProcesses;
beforeEach(async () => {
  processes = await ClusterProcesses.create();
});
afterEach(() => processes.dispose());

// The repository ignores deps/ and out/. Its set-up writes the time, so a second run would show in the output.
it.each([release7, release8])(
  'a home of Skein $version keeps its records in the hash table, and a workspace whose set-up does not run again',
  async ({ commit, jobCount }) => {
    const work = await unpack(commit, processes.folder);
    const { home } = await startWithJobs(processes, jobCount);
    const project = join(work, 'repository');
    const skein = commandLine(home, project);
    expect([skein('dht get menu'), skein('dht get motto')]).toEqual(['soup, then pie', 'Grüße']);

    const built = () => readFile(join(project, 'out', 'built.txt'), 'utf8');
    const [setUpAt] = (await built()).split('\n');
    await writeFile(join(project, 'main.txt'), 'edited\n');
    skein('resume');
    const setup = 'mkdir -p deps; date +%s%N > deps/stamp';
    skein(
      'here --gitignore --output out/built.txt --setup',
      setup,
      '--',
      'sh',
      '-c',
      'cat deps/stamp main.txt > out/built.txt',
    );
    expect(await built()).toBe(`${setUpAt}\nedited\n`);
  },
  90_000,
);

it('a home of Skein 0.8 still holds the record of a member that is away', async () => {
  const work = await unpack(release8.commit, processes.folder);
  const { home } = await startWithJobs(processes, release8.jobCount);
  expect(commandLine(home, work)('dht get bobs-note --of bob')).toBe('back on Monday');
}, 90_000);

// A command has returned three ignored files, and its workspace still has them.
it('in a home of Skein 0.8, the ignored files that came back are ordinary files, which the user may have changed or deleted', async () => {
  const work = await unpack(release8.commit, processes.folder);
  // The ledger lists those files too, and would stand in for a log that cannot be read.
  await rm(join(processes.folder, 'ada', '.skein-ledger'), { recursive: true });
  const { home, client } = await startWithJobs(processes, release8.jobCount);
  const project = join(work, 'followed');
  await writeFile(join(project, 'out', 'changed'), 'mine\n');
  await rm(join(project, 'out', 'deleted'));
  await client.policy.resume();
  expect(commandLine(home, project)('here -- sh -c', 'ls out; cat out/changed')).toBe('changed\nkept\nmine');
}, 90_000);

it('in a home of Skein 0.8, the stored hashes can be read, and hide no edit that keeps a file’s size and date', async () => {
  const work = await unpack(release8.commit, processes.folder);
  const edited = join(work, 'large', '2000');
  const hashes = await readFile(join(processes.folder, 'ada', '.skein-hashes'), 'utf8');
  const known = hashes.split('\n').flatMap(parseHashedFiles);
  expect(known.filter(({ absolute }) => dirname(absolute) === dirname(edited))).toHaveLength(2_600);

  const { home, client } = await startWithJobs(processes, release8.jobCount);
  const { atime, mtime } = await stat(edited);
  await writeFile(edited, 'y\n');
  await utimes(edited, atime, mtime);
  await client.policy.resume();
  expect(commandLine(home, dirname(edited))('here -- cat 1999 2000')).toBe('x\ny');
}, 90_000);

it('in a home of Skein 0.8, a job that runs again deletes nothing, unlike the same command typed anew', async () => {
  const work = await unpack(release8.commit, processes.folder);
  const { home, client } = await startWithJobs(processes, release8.jobCount);
  await client.policy.resume();
  const { jobs } = (await client.tasks.list()).view;
  const folder = join(work, 'held');
  const skein = commandLine(home, folder);
  await writeFile(join(folder, 'edit.txt'), 'mine\n');
  await writeFile(join(folder, 'gone.txt'), 'mine\n');

  skein(`again ${jobs.find(({ name }) => name === 'held')?.id} --wait`);
  expect(await contentsOf(folder)).toMatchObject({ 'edit.txt': 'mine\n', 'gone.txt': 'mine\n' });

  skein('run -- sh -c', 'echo newer > edit.txt; rm gone.txt');
  expect(await readFile(join(folder, 'edit.txt'), 'utf8')).toBe('newer\n');
  expect(await contentsOf(folder)).not.toHaveProperty(['gone.txt']);
}, 90_000);

it('in a home of Skein 0.8, schedules and watches keep their defaults, and their command makes no second one', async () => {
  const work = await unpack(release8.commit, processes.folder);
  const { home, client } = await startWithJobs(processes, release8.jobCount);
  const before = (await client.plans.list()).view.plans.map(({ id }) => id);
  for (const selector of ['nightly', 'inbox', 'weekly'])
    expect((await client.plans.show({ selector })).submission).toMatchObject({ apply: false, fixedInputs: true });

  const { submission, plan } = await client.plans.show({ selector: 'nightly' });
  const { name, argv, cwd, outputFolder, umask } = submission;
  const typedAnew = { name, argv, cwd, outputFolder, umask, awaitsWriters: true };
  await client.plans.add({ submission: typedAnew, when: { type: 'every', text: plan.when.text, timeZone: 'UTC' } });
  expect((await client.plans.list()).view.plans.map(({ id }) => id)).toEqual(before);
  expect(commandLine(home, work)('plans')).toContain('nightly');
}, 90_000);
