import * as fs from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { afterRunning, link, type Operation, remove, rename } from '../../../../folder-model/generated-jobs.ts';
import { formatTree, readTree, type Tree } from '../../../../folder-model/tree.ts';
import {
  change,
  files,
  folder,
  restart,
  root,
  run,
  save,
  submitter,
  summaryOf,
  useFolder,
  write,
} from './folder-fixture.ts';

useFolder();

const strict = { form: 'project', apply: true, isEarlier: false } as const;
const listing = (tree: Tree = readTree(folder)): string[] => formatTree(tree).split('\n').sort();

const makeFolder = (name: string): Operation => ({
  text: `make ${name}`,
  run: (tree) => void tree.set(name, { type: 'folder', text: '', mode: 0o755, modifiedMs: 0 }),
});

const fileToFolder = [rename('config', 'old'), rename('old', 'config/sub/main')];
const folderToFile = [remove('data'), write('data', 'all')];
const folderToLink = [rename('data', 'data.v1'), link('data')];

async function saveProject(): Promise<void> {
  await save({ config: 'x = 1', 'data/a.csv': '5', 'data/deep/b.csv': '6' });
  await fs.symlink('data', join(folder, 'current'));
}

describe('an input that gets another type', () => {
  it.each<[string, Operation[]]>([
    ['file to folder', fileToFolder],
    ['file to empty folder', [rename('config', 'old'), makeFolder('config')]],
    ['file to link', [remove('config'), link('config')]],
    ['folder to file', folderToFile],
    ['folder to its own file', [rename('data/a.csv', 'a'), remove('data'), rename('a', 'data')]],
    ['folder to link', folderToLink],
    ['link to file', [remove('current'), write('current', 'new')]],
    ['link to folder', [remove('current'), makeFolder('current'), write('current/a.csv', '7')]],
    ['a swap', [rename('config', 'tmp'), rename('data', 'config'), rename('tmp', 'data')]],
  ])('gives the local result, and can be undone and applied again: %s', async (_, operations) => {
    await saveProject();
    const before = readTree(folder);
    const local = afterRunning(before, operations);
    const job = await run([operations], strict);
    expect([listing(), (await submitter.summaryOf(job)).isSuccess]).toEqual([listing(local), true]);
    expect(await summaryOf(job)).not.toContain('from job');
    expect(await submitter.change(job, 'apply')).toMatchObject({ done: [], left: [] });

    for (const [action, wanted] of [
      ['undo', before],
      ['apply', local],
      ['undo', before],
    ] as const) {
      const preview = await submitter.change(job, action, true);
      const outcome = await submitter.change(job, action);
      expect([listing(), outcome?.left]).toEqual([listing(wanted), []]);
      expect(preview).toEqual(outcome);
      expect(JSON.stringify(outcome?.done)).not.toContain('from job');
      expect(await submitter.change(job, action)).toMatchObject({ done: [], left: [] });
    }
  });

  it('stays with --no-apply, and its successor waits beside it', async () => {
    await saveProject();
    const job = await run([fileToFolder], { ...strict, apply: false });
    expect(files()).toMatchObject({ config: 'x = 1', 'config (from job 1)/sub/main': 'x = 1' });
    expect(await summaryOf(job)).toContain('what they replace is gone: config (from job 1)');
    submitter.removed.add(job);
    expect(await change(job, 'apply')).toEqual([]);
    expect(Object.keys(files())).toEqual(['config/sub/main', 'data/a.csv', 'data/deep/b.csv']);
  });

  it('stays if it has a file that the task has not seen, until the user forces the change', async () => {
    await saveProject();
    const sharedInputs = [...readTree(folder).keys()];
    await save({ 'data/mine': 'mine' });
    const job = await run([folderToFile], { ...strict, sharedInputs });
    expect((await submitter.summaryOf(job)).unfinished?.remedy).toBe('force');
    expect(files()).toMatchObject({ 'data/mine': 'mine', 'data (from job 1)': 'all' });
    expect((await submitter.change(job, 'apply', false, true))?.left).toEqual([]);
    expect(files()).toEqual({ config: 'x = 1', data: 'all' });
    expect([await change(job, 'undo'), files()['data/mine']]).toEqual([[], 'mine']);
  });

  it('stays if there is no room for its copy', async () => {
    await saveProject();
    submitter.roomBytes = 0;
    const job = await run([fileToFolder], strict);
    expect([files()['config'], (await submitter.summaryOf(job)).isSuccess]).toEqual(['x = 1', false]);
    submitter.roomBytes = Infinity;
    expect([await change(job, 'apply'), files()['config/sub/main']]).toEqual([[], 'x = 1']);
  });

  it.each(['config/sub/main', 'config/mine'])('is not restored over %s, which the user has saved', async (name) => {
    await saveProject();
    const job = await run([fileToFolder], strict);
    await save({ [name]: 'mine' });
    const edited = listing();
    expect(await change(job, 'undo')).toContain('config changed');
    expect(listing()).toEqual(edited);
  });

  it('keeps its successor in place when its copy has expired', async () => {
    await saveProject();
    const job = await run([folderToFile], strict);
    const undoFolder = join(root, 'home', '.skein-undo');
    for (const name of await fs.readdir(undoFolder))
      if (name.endsWith('.copies')) await fs.rm(join(undoFolder, name), { recursive: true });
    await restart();
    expect(await change(job, 'undo')).toContain('data/a.csv expired');
    expect(files()).toEqual({ config: 'x = 1', data: 'all' });
  });

  it('does not become a repository with hooks', async () => {
    await save({ 'sub/.hg': 'file' });
    await run([[remove('sub/.hg'), makeFolder('sub/.hg'), write('sub/.hg/hgrc', 'hook')]], strict);
    expect(files()['sub/.hg']).toBe('file');
  });
});
