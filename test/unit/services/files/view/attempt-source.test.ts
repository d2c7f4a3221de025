import { spawnSync } from 'node:child_process';
import { chmod, link, lstat, opendir, rename, rm, utimes } from 'node:fs/promises';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, it } from 'vitest';
import { stampOfStats } from '../../../../../shared/domain/file-stamp.ts';
import { failingInEnglish } from '../../../failing-in-english.ts';
import { never, submitterDisk } from './submitter-disk.ts';

const again = { failure: { code: 'precondition-failed', hint: 'Run the job again: skein again 7' } };

describe('entries', () => {
  it('are listed in the order of the disk', async () => {
    const names = Array.from({ length: 50 }, (_, index) => `project/${(index * 37) % 50}`);
    const disk = await submitterDisk(Object.fromEntries(names.map((name) => [name, ''])));
    const listed = await (await disk.run()).source.listAhead(disk.path('project'));
    const onDisk = await Array.fromAsync(await opendir(disk.local('project')), ({ name }) => name);
    expect(listed?.map(({ name }) => name)).toEqual(onDisk);
  });

  it.runIf(process.platform === 'linux')('have the attributes, link targets and raw names of the disk', async () => {
    const disk = await submitterDisk({ 'project/a': 'abc', 'project/l': { link: '../x' }, 'project/\udcff': 'raw' });
    await chmod(disk.local('project/a'), 0o751);
    await link(disk.local('project/a'), disk.local('project/b'));
    expect(spawnSync('mkfifo', [disk.local('project/pipe')]).status).toBe(0);
    const task = await disk.run();
    const { dev, ino, mtimeNs, ctimeNs } = await lstat(disk.local('project/a'), { bigint: true });
    expect(await task.source.lookUp(disk.path('project/b'))).toMatchObject({
      type: 'file',
      mode: 0o751,
      bytes: 3,
      links: 2,
      device: dev,
      inode: ino,
      modifiedNs: mtimeNs,
      changedNs: ctimeNs,
    });
    expect(await task.source.lookUp(disk.path('project/l'))).toMatchObject({ type: 'link', target: '../x' });
    expect([await task.ls('project'), await task.cat('project/\udcff')]).toEqual([['a', 'b', 'l', '\udcff'], 'raw']);
  });

  it('do not exist behind a link, whose target is judged by itself', async () => {
    const disk = await submitterDisk({ 'Mail/a': 'a', 'project/mail': { link: '../Mail' } });
    const task = await disk.run();
    expect([await task.exists('project/mail/a'), await task.ls('project/mail')]).toEqual([false, []]);
    expect([await task.cat('Mail/a'), disk.questions()]).toEqual([null, ['open elsewhere Mail/a']]);
  });

  it('are sent if a typed link or the job’s path leads to them', async () => {
    const disk = await submitterDisk({
      'Data/a': 'a',
      'Real/b': 'b',
      here: { link: 'Real' },
      'Real/in': { link: '../Data' },
    });
    const task = await disk.run({ folder: 'here', typed: ['here/in'] });
    expect([await task.cat('Data/a'), await task.cat('Real/b'), disk.questions()]).toEqual(['a', 'b', []]);
  });

  it('are not taken for missing when their folder has gone', async () => {
    const disk = await submitterDisk({ 'project/src/a': '' });
    const job = await disk.submit();
    const running = disk.taskOn(job.attempt());
    expect(await running.exists('project/src/a')).toBe(true);
    await rename(disk.local('project'), disk.local('unplugged'));
    await expect(failingInEnglish(running.exists('project/src/b'))).rejects.toMatchObject(again);
    await expect(failingInEnglish(running.ls('project/src'))).rejects.toMatchObject(again);
    await expect(failingInEnglish(disk.taskOn(job.attempt()).exists('project/src/a'))).rejects.toMatchObject(again);
  });
});

describe('a file', () => {
  it('is read in ranges, and never beyond its end', async () => {
    const disk = await submitterDisk({ 'project/a.txt': '0123456789' });
    const { source, file } = await disk.run();
    const opened = await file('project/a.txt');
    expect(await source.read(opened, 3, 4, never)).toEqual(Buffer.from('3456'));
    await expect(source.read(opened, 7, 4, never)).rejects.toHaveProperty('failure.code', 'malformed');
  });

  it.each([
    ['edited', { 'project/a.txt': 'new' }, 'project/a.txt'],
    ['created', { 'project/b.txt': 'new' }, 'project/b.txt'],
  ])('that was %s since the submission fails the task that opens it', async (_, files, name) => {
    const disk = await submitterDisk({ 'project/a.txt': 'old' });
    const job = await disk.submit();
    await job.passTime();
    await disk.save(files);
    await utimes(disk.local(name), 1, 1);
    const task = disk.taskOn(job.attempt());
    await expect(failingInEnglish(task.cat(name))).rejects.toMatchObject(again);
    expect(await task.source.readAhead([await task.file(name)])).toEqual([null]);
    expect(await (await disk.run()).cat(name)).toBe('new');
  });

  it('in a folder that was swapped for an older one fails the task, unlike one that got neighbours', async () => {
    const disk = await submitterDisk({ 'project/data/a/x': 'now', 'project/old/a/x': 'then', 'project/src/y': 'y' });
    const job = await disk.submit();
    const running = disk.taskOn(job.attempt());
    expect(await running.cat('project/data/a/x')).toBe('now');
    await job.passTime();
    await chmod(disk.local('project/data'), 0o700);
    expect(await disk.taskOn(job.attempt()).cat('project/data/a/x')).toBe('now');

    await rename(disk.local('project/data'), disk.local('project/new'));
    await rename(disk.local('project/old'), disk.local('project/data'));
    await disk.save({ 'project/src/z': '' });
    for (const task of [running, disk.taskOn(job.attempt())]) {
      await expect(failingInEnglish(task.cat('project/data/a/x'))).rejects.toMatchObject(again);
      expect(await task.cat('project/src/y')).toBe('y');
    }
  });

  it.each(['edited', 'deleted'])('that is %s between two reads fails the task', async (what) => {
    const disk = await submitterDisk({ 'project/a.txt': 'old' });
    const job = await disk.submit();
    const { source, file } = disk.taskOn(job.attempt());
    const opened = await file('project/a.txt');
    await source.read(opened, 0, 1, never);
    await job.passTime();
    await (what === 'edited' ? disk.save({ 'project/a.txt': 'new' }) : rm(disk.local('project/a.txt')));
    await expect(failingInEnglish(source.read(opened, 1, 2, never))).rejects.toMatchObject(again);
    await expect(failingInEnglish(source.open(opened, 'cat', never))).rejects.toMatchObject(again);
  });

  it('whose time is ahead of this machine’s clock counts as unchanged', async () => {
    const disk = await submitterDisk({ 'project/a.txt': 'a' });
    const task = await disk.run({}, { asOf: 1_000, clock: { wall: () => 2_000 as never } });
    expect(await task.cat('project/a.txt')).toBe('a');
  });

  it('is refused while it is a database with commits in its log', async () => {
    const disk = await submitterDisk({});
    const database = new DatabaseSync(disk.local('project/shop.db'));
    database.exec('PRAGMA journal_mode=WAL; CREATE TABLE orders (id)');
    const refusal = failingInEnglish((await disk.run()).cat('project/shop.db'));
    await expect(refusal).rejects.toThrow(/database is open in another program.*shop\.db/);
    database.close();
    expect(await (await disk.run()).cat('project/shop.db')).toMatch(/^SQLite format 3/);
  });

  it('is read ahead only up to the limit of one response', async () => {
    const large = 'x'.repeat(600_000);
    const disk = await submitterDisk({ 'project/a.txt': large, 'project/b.txt': large });
    const { source, file } = await disk.run();
    const contents = await source.readAhead([await file('project/a.txt'), await file('project/b.txt')]);
    expect(contents.filter((content) => content !== null)).toHaveLength(1);
  });
});

it('an attempt records what it was given, in which version, and what it missed', async () => {
  const disk = await submitterDisk({ 'project/a': 'a', 'project/b': 'b', 'project/src/c': '', 'Data/d': '' });
  const task = await disk.run();
  await task.cat('project/a');
  await task.source.readAhead([await task.file('project/a'), await task.file('project/b')]);
  await task.ls('project/src');
  await task.cat('project/none');
  await task.cat('Data/d');

  const { seen, fetched, listed, missed, withheld, isComplete } = task.source.served;
  expect([...fetched].map(([path, { how }]) => `${disk.nameOf(path)} ${how}`)).toEqual([
    'project/a opened',
    'project/b ahead',
  ]);
  expect(fetched.get(disk.local('project/a'))?.stamp).toEqual(stampOfStats(await lstat(disk.local('project/a'))));
  expect([...seen.keys()].map(disk.nameOf)).toEqual(['project/a', 'project/b', 'project/src/c', 'Data/d']);
  expect([...listed]).toEqual([disk.local('project/src')]);
  expect([[...missed], [...withheld], isComplete]).toEqual([
    [disk.local('project/none')],
    [[disk.local('Data/d'), 'declined']],
    true,
  ]);
});

it('a worker cannot grow that record without limit', async () => {
  const { served } = (await (await submitterDisk({})).run()).source;
  for (let index = 0; index < 5_000; index++) served.addMissed(String(index).padEnd(4_000, 'x'));
  expect([served.missed.size, served.isComplete]).toEqual([4_000, false]);
});
