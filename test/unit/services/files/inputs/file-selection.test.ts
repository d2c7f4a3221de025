import { chmod, mkdir, mkdtemp, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { english } from '../../../../../shared/language/message.ts';
import { expandDropped } from '../../../../../src-main/services/files/inputs/dropped-files.ts';
import { selectFiles } from '../../../../../src-main/services/files/inputs/file-selection.ts';
import type { SelectedEntry } from '../../../../../src-main/services/files/inputs/folder-walk.ts';
import { testFileStats } from '../../fakes.ts';

describe('a selection of files', () => {
  let root: string;
  let cwd: string;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-selection-'));
    cwd = join(root, 'here');
    await mkdir(join(cwd, 'in', 'd'), { recursive: true });
    await writeFile(join(cwd, 'in', 'd', 'real'), 'data');
    await writeFile(join(root, 'outside.txt'), 'far');
  });

  afterEach(() => rm(root, { recursive: true, force: true }));

  const whole = async (...patterns: string[]) =>
    unwrapResult(
      await selectFiles(patterns, { statReader: testFileStats, cwd, includesFolderContents: true, filesMax: 100 }),
    );
  const each = async (...patterns: string[]) =>
    unwrapResult(
      await selectFiles(patterns, { statReader: testFileStats, cwd, includesFolderContents: false, filesMax: 100 }),
    );
  const describeEntries = (entries: readonly SelectedEntry[]): string[] =>
    entries.map((entry) =>
      entry.type === 'link' ? `${entry.path} -> ${entry.target}` : `${entry.type} ${entry.path}`,
    );

  it('keeps symlinks whose target is also selected, and replaces other symlinks with their target', async () => {
    await symlink('d/real', join(cwd, 'in', 'link'));
    await symlink(join(cwd, 'in', 'd'), join(cwd, 'in', 'whole'));
    await symlink('../../outside.txt', join(cwd, 'in', 'far'));
    await symlink('..', join(cwd, 'in', 'd', 'loop'));
    const { entries, remarks } = await whole('in');
    expect(describeEntries(entries)).toEqual([
      'folder in',
      'folder in/d',
      'in/d/loop -> ..',
      'file in/d/real',
      'file in/far',
      'in/link -> d/real',
      'in/whole -> d',
    ]);
    expect(remarks).toEqual([]);
  });

  it('reports dangling and circular symlinks and continues without them', async () => {
    await symlink('nowhere', join(cwd, 'in', 'dangling'));
    await symlink('/nowhere/at/all', join(cwd, 'in', 'gone'));
    await symlink('../..', join(cwd, 'in', 'up'));
    const { entries, remarks } = await whole('in');
    expect(describeEntries(entries)).toEqual(['folder in', 'folder in/d', 'file in/d/real', 'in/dangling -> nowhere']);
    expect(english(remarks)).toEqual([
      'in/dangling points to nowhere, which does not exist.',
      'in/gone points to /nowhere/at/all, which does not exist, and is left out.',
      'in/up points to one of its parent folders and is left out.',
    ]);
    expect(describeEntries((await each('in/**')).entries)).toEqual(['file in/d/real']);
  });

  it('follows a symlink that is the file of a task', async () => {
    await symlink('d/real', join(cwd, 'in', 'link'));
    const { entries } = await each('in/*');
    expect(entries).toMatchObject([{ type: 'file', path: 'in/link', bytes: 4 }]);
  });

  it('leaves out what a linked folder leads to, if it must stay inside', async () => {
    await symlink('..', join(cwd, 'up'));
    const options = { statReader: testFileStats, cwd, includesFolderContents: true, filesMax: 100, staysInside: true };
    const { entries, remarks } = unwrapResult(await selectFiles(['up/outside.txt', 'in/d/real'], options));
    expect(describeEntries(entries)).toEqual(['file in/d/real']);
    expect(english(remarks)).toEqual([expect.stringContaining('up/outside.txt')]);
  });

  it('has the hidden files that were dropped themselves, and names those in a dropped folder', async () => {
    for (const name of ['.own', 'in/.env', 'in/.DS_Store']) await writeFile(join(cwd, name), '');
    const { files, hidden } = await expandDropped(cwd, ['in', '.own'], testFileStats);
    expect([files.sort(), hidden]).toEqual([['.own', 'in/d/real'], ['in/.env']]);
  });

  it('includes hidden files, empty folders, modes and modification times', async () => {
    await mkdir(join(cwd, 'in', 'empty'), { mode: 0o750 });
    await writeFile(join(cwd, 'in', '.env'), 'A=1');
    await chmod(join(cwd, 'in', '.env'), 0o600);
    await utimes(join(cwd, 'in', '.env'), 1_000, 1_000);
    await utimes(join(cwd, 'in', 'empty'), 2_000, 2_000);
    const { entries } = await whole('in');
    expect(entries.find((entry) => entry.path === 'in/.env')).toMatchObject({ mode: 0o600, modifiedMs: 1_000_000 });
    expect(entries.find((entry) => entry.path === 'in/empty')).toEqual({
      type: 'folder',
      path: 'in/empty',
      mode: 0o750,
      modifiedMs: 2_000_000,
    });
  });

  it.skipIf(process.platform !== 'linux')(
    'selects file names with any bytes, even when the pattern has lost them to replacement characters',
    async () => {
      const raw = nameFromBytes(Buffer.from([0x63, 0xe9]));
      for (const name of [Buffer.from('a\\b'), Buffer.from('c:d\ne'), Buffer.from([0x63, 0xe9])])
        await writeFile(Buffer.concat([Buffer.from(`${cwd}/in/`), name]), name);
      const paths = ['in/a\\b', 'in/c:d\ne', `in/${raw}`];
      expect((await each('in/*')).entries.map((entry) => entry.path)).toEqual(paths);
      expect((await each('in/c\uFFFD')).entries.map((entry) => entry.path)).toEqual([`in/${raw}`]);
      expect((await whole('in')).entries.map((entry) => entry.path)).toEqual(
        ['in', 'in/a\\b', 'in/c:d\ne', `in/${raw}`, 'in/d', 'in/d/real'].sort(),
      );
    },
  );

  it('places files from outside the folder under their base name, with just enough parent folders to be unique', async () => {
    for (const year of ['2024', '2025']) {
      await mkdir(join(root, year));
      await writeFile(join(root, year, 'a.jpg'), year);
    }
    expect((await each('../outside.txt', join(root, '2024', 'a.jpg'))).entries.map((entry) => entry.path)).toEqual([
      'outside.txt',
      'a.jpg',
    ]);
    expect((await each('../*/a.jpg')).entries.map((entry) => entry.path)).toEqual(['2024/a.jpg', '2025/a.jpg']);
    expect(describeEntries((await whole('../2024', 'in/d')).entries)).toEqual([
      'folder 2024',
      'file 2024/a.jpg',
      'folder in/d',
      'file in/d/real',
    ]);
  });
});
