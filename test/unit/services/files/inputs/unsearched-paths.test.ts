import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findUnsearchedPaths } from '../../../../../src-main/services/files/inputs/unsearched-paths.ts';

it('names hidden and linked matches, but not litter, excluded files or links to selected files', async () => {
  const top = await realpath(await mkdtemp(join(tmpdir(), 'skein-unsearched-')));
  onTestFinished(() => rm(top, { recursive: true }));
  const cwd = join(top, 'library');
  const unnamed = ['trip/a.mov', '._a.mov', '.DS_Store', '.git/a.mov', '@eaDir/.a.mov', '.old/a.mov', '.notes/a.txt'];
  for (const name of [...unnamed, '.b.MOV', 'trip/.private/day/c.mov', '../disk/d.mov']) {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), '');
  }
  for (const [name, target] of Object.entries({ linked: '../disk', alias: 'trip/../.notes', loop: '.' }))
    await symlink(join(cwd, target), join(cwd, name), 'junction');
  const find = (pattern: string, ...taken: string[]) =>
    findUnsearchedPaths(pattern, new Set(taken), { cwd, exclude: ['.old'] });
  expect(await find('(?i)**/*.{mov,mkv}')).toEqual(['.b.MOV', 'linked/', 'trip/.private/']);
  expect(await find('(?i)**/*.mov', join(top, 'disk', 'd.mov'))).toEqual(['.b.MOV', 'trip/.private/']);
  expect(await find('*')).toEqual(['.b.MOV']);
  expect(await find('trip/**')).toEqual(['trip/.private/']);
});
