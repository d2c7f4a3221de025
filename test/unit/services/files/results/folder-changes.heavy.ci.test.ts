/** Cases that the generated jobs of `test/folder-model` do not reach. */
import * as fs from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { pieceBytes } from '../../../../../src-main/core/machine/limits.ts';
import { instant } from '../../../../../src-main/core/machine/time.ts';
import { tick } from '../../../../folder-model/faulty-disk.ts';
import { remove, rotation } from '../../../../folder-model/generated-jobs.ts';
import type { SubmittedJob } from '../../../../folder-model/submitter.ts';
import {
  append,
  change,
  files,
  finish,
  folder,
  restart,
  root,
  run,
  save,
  submit,
  submitter,
  summaryOf,
  useFolder,
  write,
} from './folder-fixture.ts';

useFolder();

describe('lines that several tasks have added to an input without --apply', () => {
  const held = { list: '0\n', 'list (from task 1.0)': '0\n1\n', 'list (from task 1.1)': '0\n2\n' };
  let job: SubmittedJob;

  beforeEach(async () => {
    await save({ list: '0\n' });
    job = await run([[append('list', '1\n')], [append('list', '2\n')]]);
  });

  it('are merged by apply, once, and taken out again by undo', async () => {
    expect(files()).toEqual(held);
    for (let round = 0; round < 2; round++) {
      expect([await change(job, 'apply'), await change(job, 'apply')]).toEqual([[], []]);
      expect(files()).toEqual({ list: '0\n1\n2\n' });
      expect(await change(job, 'undo')).toEqual([]);
      expect(files()).toEqual({ list: '0\n' });
    }
  });

  it('stay beside it until there is room to merge them', async () => {
    submitter.roomBytes = 0;
    expect([await change(job, 'apply'), files()]).toEqual([['list no-room'], held]);
    submitter.roomBytes = Infinity;
    vi.spyOn(submitter.store, 'hashOf').mockRejectedValueOnce(new Error('EIO'));
    expect([await change(job, 'apply'), files()]).toEqual([['list no-room'], held]);
    expect([await change(job, 'apply'), files()]).toEqual([[], { list: '0\n1\n2\n' }]);
  });

  it('are merged from the files beside it once their copies have expired', async () => {
    const undo = join(root, 'home', '.skein-undo');
    for (const name of await fs.readdir(undo))
      if (name.endsWith('.copies')) await fs.rm(join(undo, name), { recursive: true });
    expect([await change(job, 'apply'), files()]).toEqual([[], { list: '0\n1\n2\n' }]);
  });
});

describe('an append that is interrupted', () => {
  const submitAppends = (...texts: string[]) =>
    submit(
      texts.map((text) => [append('list', text)]),
      { appendsTo: ['list'] },
    );

  /** A task's append writes `written`, and then the node dies or the disk reports an error. */
  async function interrupt(job: SubmittedJob, written: string, end: 'crash' | 'error', task = 0): Promise<void> {
    const { userFiles } = submitter.store;
    const perform = userFiles.perform.bind(userFiles);
    const spy = vi.spyOn(userFiles, 'perform').mockImplementation(async (operations) => {
      if (operations[0]?.type !== 'append') return perform(operations);
      await fs.appendFile(operations[0].path, written);
      if (end === 'crash') throw new Error('interrupted');
      return [{ type: 'failed', failure: { code: 'disk-full', message: 'interrupted' }, isPartial: written !== '' }];
    });
    await expect(submitter.deliver(job, task)).rejects.toThrow('interrupted');
    spy.mockRestore();
  }

  beforeEach(() => save({ list: '0\n' }));

  it('is cut off when the node starts', async () => {
    const job = await submitAppends('one\ntwo\n');
    await interrupt(job, 'one\nt', 'crash');
    await restart();
    expect(files()).toEqual({ list: '0\n' });
    await finish(job);
    expect(files()).toEqual({ list: '0\none\ntwo\n' });
    expect([await change(job, 'undo'), files()]).toEqual([[], { list: '0\n' }]);
  });

  it('is cut off before another job appends, if its disk was unplugged at the start', async () => {
    const job = await submitAppends('one\ntwo\n');
    const other = await submitAppends('other\n');
    await interrupt(job, 'one\nt', 'error');
    await fs.rename(folder, `${folder}.away`);
    await restart();
    await fs.rename(`${folder}.away`, folder);
    await finish(other);
    await finish(job);
    expect(files()).toEqual({ list: '0\nother\none\ntwo\n' });
  });

  it('is not mistaken for the same lines of another job', async () => {
    const job = await submitAppends('same\n');
    const other = await submitAppends('same\n');
    await interrupt(job, '', 'error');
    await finish(other);
    await restart();
    await finish(job);
    expect(files()).toEqual({ list: '0\nsame\nsame\n' });
  });

  it('is not repeated once it is whole, even if the user then edits the file', async () => {
    const job = await submitAppends('one\n');
    await interrupt(job, 'one\n', 'crash');
    await restart();
    await save({ list: 'title\n0\none\n' });
    await finish(job);
    expect(files()).toEqual({ list: 'title\n0\none\n' });
  });

  it('is named, and nothing is cut off, if another program has appended after its torn line', async () => {
    const job = await submitAppends('one\ntwo\n');
    await interrupt(job, 'one\nt', 'crash');
    await fs.appendFile(join(folder, 'list'), 'mine\n');
    await restart();
    await finish(job);
    expect(files()).toEqual({ list: '0\none\ntmine\none\ntwo\n' });
    expect(await submitter.noticesOf(job)).toEqual([expect.stringContaining('while it added lines to list')]);
  });

  it('does not keep undo from taking back the lines of earlier tasks', async () => {
    const job = await submitAppends('one\n', 'two\n');
    await submitter.deliver(job, 0);
    await interrupt(job, '', 'error', 1);
    expect([await change(job, 'undo'), files()]).toEqual([[], { list: '0\n' }]);
  });
});

describe('after the clock was set back', () => {
  const hourMs = 3_600_000;
  const named = { form: 'named', sharedInputs: [] } as const;

  it.each(['while the node runs', 'before a restart'])('%s, undo takes the latest change', async (when) => {
    submitter.clockAheadMs = hourMs;
    await run([[write('first', '1')]]);
    submitter.clockAheadMs = 0;
    if (when === 'before a restart') await restart();
    const second = await run([[write('second', '2')]]);
    expect(await submitter.latestChange()).toBe(second.id);
  });

  it('the result of the latest run gets the plain name', async () => {
    submitter.clockAheadMs = hourMs;
    await run([[write('out', 'old')]], named);
    submitter.clockAheadMs = 0;
    await restart();
    await run([[write('out', 'new')]], named);
    expect(files()).toEqual({ out: 'new', 'out (from job 1)': 'old' });
  });

  it('a job does not overwrite what the user has saved since its submission', async () => {
    submitter.clockAheadMs = hourMs;
    const job = await submit([[write('out', 'result')]], { ...named, overwrite: true });
    submitter.clockAheadMs = 0;
    await save({ out: 'mine' });
    await finish({ ...job, knownSince: instant(job.knownSince! - 5_000) });
    expect(files()).toEqual({ out: 'mine', 'out (from job 1)': 'result' });
  });
});

describe.skipIf(process.platform === 'win32')('a folder that is not usable here', () => {
  it('does not make its files count as deleted', async () => {
    await save({ 'etc/a': 'old' });
    const job = await submit([[write('etc/a', 'new')]], { form: 'project' });
    await fs.rename(join(folder, 'etc'), join(root, 'etc'));
    await fs.symlink(join(root, 'etc'), join(folder, 'etc'));
    await finish(job);
    expect(files()).toEqual({ 'etc (from job 1)/a': 'new' });
    expect(await summaryOf(job)).not.toContain('deleted');
  });
});

describe('a file that a task has deleted', () => {
  it('stays if another task has edited it', async () => {
    await save({ a: 'old' });
    const job = await run([[write('a', 'new')], [remove('a')]], { apply: true });
    expect(files()).toEqual({ a: 'new' });
    expect(await summaryOf(job)).toContain(
      'kept here: a. Several tasks changed it in different ways, which cannot be merged.',
    );
  });

  it.each(['first', 'second'])('stays if two tasks deleted it, and the result of the %s is gone', async (result) => {
    await save({ a: 'a' });
    const job = await run(['first', 'second'].map((name) => [remove('a'), write(name, name)]));
    await fs.rm(join(folder, result));
    expect(await change(job, 'apply')).toEqual(['a results-missing']);
    expect(files()).toMatchObject({ a: 'a' });
  });

  it('goes after its job has left the list, unless another task that needs it has failed', async () => {
    await save({ a: 'a', b: 'b' });
    const failed = await run([[remove('a')], []], { failedTask: 1 });
    const succeeded = await run([[remove('b')], []]);
    submitter.removed.add(failed).add(succeeded);
    expect([await change(failed, 'apply'), await change(succeeded, 'apply')]).toEqual([['a still-needed'], []]);
    expect(files()).toEqual({ a: 'a' });
  });

  it('is left to a later apply if the folder is away when the job ends', async () => {
    await save({ a: 'a' });
    const job = await submit([[remove('a')]], { apply: true });
    await submitter.deliver(job, 0);
    await fs.rename(folder, `${folder}.away`);
    await submitter.settle(job);
    expect(await submitter.summaryOf(job)).toMatchObject({ isSuccess: false, notices: [{ kind: 'not-written' }] });
    await fs.rename(`${folder}.away`, folder);
    expect([await change(job, 'apply'), files()]).toEqual([[], {}]);
  });
});

describe('a result', () => {
  it('that several tasks have created alike is there once, and no conflict', async () => {
    const job = await run([[write('out', 'same')], [write('out', 'same')]], { apply: true });
    expect(files()).toEqual({ out: 'same' });
    expect(await submitter.summaryOf(job)).toMatchObject({ isSuccess: true, notices: [{ kind: 'same' }] });
  });

  it('does not replace that of a later run which has arrived first', async () => {
    const options = { form: 'named', overwrite: true } as const;
    const earlier = await submit([[write('out', 'earlier')]], options);
    await run([[write('out', 'later')]], options);
    await finish(earlier);
    expect(files()).toEqual({ out: 'later', 'out (from job 1)': 'earlier' });
  });

  it('is saved beside a folder that has its name, even with --overwrite', async () => {
    await save({ 'out/mine': 'mine' });
    await run([[write('out', 'result')]], { sharedInputs: [], overwrite: true });
    expect(files()).toEqual({ 'out/mine': 'mine', 'out (from job 1)': 'result' });
  });

  it('has a shorter name beside a file whose name is as long as can be', async () => {
    const name = `${'n'.repeat(251)}.txt`;
    await save({ [name]: 'mine' });
    await run([[write(name, 'result')]], { sharedInputs: [] });
    expect(files()).toEqual({ [name]: 'mine', [`${'n'.repeat(238)} (from job 1).txt`]: 'result' });
  });

  it('is saved beside a folder that its task was not given', async () => {
    await save({ 'out/a': 'a' });
    await run([[write('out', 'result')]], { sharedInputs: [], apply: true });
    expect(files()).toEqual({ 'out/a': 'a', 'out (from job 1)': 'result' });
  });

  it('is saved beside a link that its task would have appended to', async () => {
    await save({ real: '0\n' });
    await fs.symlink('real', join(folder, 'list'));
    await run([[append('list', '1\n')]], { sharedInputs: [], appendsTo: ['list'], overwrite: true });
    expect(files()).toEqual({ real: '0\n', 'list (from job 1)': '1\n' });
  });

  it('is saved beside a file that cannot be read, even with --overwrite', async () => {
    await save({ out: 'mine' });
    const job = await submit([[write('out', 'result')]], { sharedInputs: [], overwrite: true });
    const { userFiles } = submitter.store;
    const hash = userFiles.hash.bind(userFiles);
    vi.spyOn(userFiles, 'hash').mockImplementation(async (wanted) =>
      (await hash(wanted)).map((each, at) => (wanted[at]?.path === join(folder, 'out') ? null : each)),
    );
    await finish(job);
    expect(files()).toEqual({ out: 'mine', 'out (from job 1)': 'result' });
  });

  it('replaces a large file of another size with --overwrite, and undo brings that back', async () => {
    const large = 'x'.repeat(pieceBytes + 1);
    await save({ out: large });
    const job = await run([[write('out', 'result')]], { sharedInputs: [], overwrite: true });
    expect(files()).toEqual({ out: 'result' });
    expect([await change(job, 'undo'), files()['out'] === large]).toEqual([[], true]);
  });

  it('that no pattern named becomes no hook of a repository, but may be part of a new one in a new folder', async () => {
    await save({ 'lib/a': 'a' });
    await run([['.git/hook', 'lib/.git/hook', 'clone/.git/hook'].map((name) => write(name, 'hook'))]);
    expect(Object.keys(files())).toEqual([
      '.git (from job 1)/hook',
      'clone/.git/hook',
      'lib/.git (from job 1)/hook',
      'lib/a',
    ]);
  });

  /** The writer finds these paths changed whenever it is about to write them. */
  function keepChanging(isChanging: (path: string) => boolean): void {
    const { userFiles } = submitter.store;
    const perform = userFiles.perform.bind(userFiles);
    vi.spyOn(userFiles, 'perform').mockImplementation(async (operations) => {
      const results = [];
      for (const operation of operations) {
        const isRefused = 'temporary' in operation && isChanging(operation.path);
        results.push(...(isRefused ? [{ type: 'changed' } as const] : await perform([operation])));
      }
      return results;
    });
  }

  it('is saved beside a file that keeps changing', async () => {
    await save({ a: 'old' });
    keepChanging((path) => path === join(folder, 'a'));
    await run([[write('a', 'new')]], { form: 'named' });
    expect(files()).toEqual({ a: 'old', 'a (from job 1)': 'new' });
  });

  it('is not tried for ever if every name for it keeps changing', async () => {
    keepChanging(() => true);
    await expect(run([[write('a', 'new')]])).rejects.toThrow('keeps changing while its result is written');
    expect(files()).toEqual({});
  });
});

describe('undo', () => {
  it('leaves appended lines that the user has edited', async () => {
    await save({ list: '0\n' });
    const job = await run([[append('list', '1\n')]], { appendsTo: ['list'] });
    await save({ list: '0\n7\n' });
    expect([await change(job, 'undo'), files()]).toEqual([['list changed'], { list: '0\n7\n' }]);
  });

  it('names a file that keeps the lines of one task, because another has replaced it', async () => {
    await save({ list: '0\n' });
    const options = { form: 'named', overwrite: true, appendsTo: ['list'] } as const;
    const job = await run([[append('list', '1\n')], [write('list', 'anew\n')]], options);
    expect(files()).toEqual({ list: 'anew\n' });
    expect([await change(job, 'undo'), files()]).toEqual([['list conflict'], { list: '0\n1\n' }]);
  });

  it('without a job finishes one that was interrupted, before it takes the latest', async () => {
    const first = await run([[write('a', 'a')]]);
    const second = await run([[write('b', 'b')]]);
    expect(await submitter.latestChange()).toBe(second.id);
    vi.spyOn(submitter.store.userFiles, 'perform').mockRejectedValueOnce(new Error('crash'));
    await expect(change(first, 'undo')).rejects.toThrow('crash');
    const third = await run([[write('c', 'c')]]);
    expect(await submitter.latestChange()).toBe(first.id);
    await change(first, 'undo');
    expect(await submitter.latestChange()).toBe(third.id);
  });

  it('finds a file that a crash had parked, and whose names were both taken meanwhile', async () => {
    await save({ a: 'a', b: 'b' });
    const job = await submit([rotation(['a', 'b'])], { apply: true });
    const { userFiles } = submitter.store;
    const perform = userFiles.perform.bind(userFiles);
    vi.spyOn(userFiles, 'perform').mockImplementation((operations) =>
      operations.some((operation) => 'isParked' in operation)
        ? Promise.reject(new Error('crash'))
        : perform(operations),
    );
    await finish(job);
    await submitter.stop();
    await save({ a: 'mine', b: 'mine', 'a (from job 1)': 'mine' });
    await submitter.start();
    const mine = { 'a (from job 1)': 'mine' };
    expect(files()).toEqual({ ...mine, a: 'mine', b: 'mine', 'a (from job 1, 2)': 'a', 'b (from job 1)': 'b' });
    for (const name of ['a', 'b']) await fs.rm(join(folder, name));
    await change(job, 'undo');
    expect(files()).toEqual({ ...mine, a: 'a', b: 'b' });
  });
});

// Only where the disk records when a folder was created can another in its place be told from it.
describe.runIf(process.platform === 'linux')('the folder of a job', () => {
  const notFound = 'so nothing was changed';

  /** Puts another folder with these files in its place. */
  async function replaceFolder(contents: Record<string, string>): Promise<void> {
    await fs.rm(folder, { recursive: true });
    tick(root);
    await fs.mkdir(folder);
    await save(contents);
  }

  it('is recognised by the content of a result, if a backup has not kept its time', async () => {
    const job = await run([[write('out', 'result')]]);
    for (const out of ['short', 'others']) {
      await replaceFolder({ out });
      await expect(change(job, 'undo')).rejects.toThrow(notFound);
    }
    await replaceFolder({ out: 'result' });
    expect([await change(job, 'undo'), files()]).toEqual([[], {}]);
  });

  it('is recognised by a file that the job has appended to', async () => {
    await save({ list: '0\n' });
    const job = await run([[append('list', '1\n')]], { appendsTo: ['list'] });
    await replaceFolder({ list: '0\n1\n' });
    expect([await change(job, 'undo'), files()]).toEqual([[], { list: '0\n' }]);
  });

  it('is recognised by the inputs, if the user has edited all results', async () => {
    await save({ in: 'in' });
    const job = await run([[write('out', 'result')]]);
    await replaceFolder({ in: 'in', out: 'edited' });
    expect(await change(job, 'undo')).toEqual(['out changed']);
  });

  it('is recognised in another place only by all the neighbours of what the job has deleted', async () => {
    await save({ a: 'a', b: 'b', c: 'c' });
    const job = await run([[remove('a')]], { apply: true });
    await fs.rename(folder, join(root, 'moved'));
    submitter.cwd = join(root, 'similar');
    await save({ b: 'b' }, submitter.cwd);
    await expect(change(job, 'undo')).rejects.toThrow(notFound);
    submitter.cwd = join(root, 'moved');
    expect([await change(job, 'undo'), files(submitter.cwd)]).toEqual([[], { a: 'a', b: 'b', c: 'c' }]);
  });

  it('is recognised in its own place by most of those neighbours', async () => {
    await save({ a: 'a', b: 'b', c: 'c', d: 'd' });
    const job = await run([[remove('a')]], { apply: true });
    await replaceFolder({ b: 'b' });
    await expect(change(job, 'undo')).rejects.toThrow(notFound);
    await save({ c: 'c' });
    expect([await change(job, 'undo'), files()]).toEqual([[], { a: 'a', b: 'b', c: 'c' }]);
  });

  it('may be a new one if the job has left nothing to go by, but only for a user who is in it', async () => {
    await save({ a: 'a' });
    const job = await run([[remove('a')]], { apply: true });
    await replaceFolder({});
    submitter.cwd = root;
    await expect(change(job, 'undo')).rejects.toThrow(notFound);
    submitter.cwd = folder;
    expect([await change(job, 'undo'), files()]).toEqual([[], { a: 'a' }]);
  });
});
