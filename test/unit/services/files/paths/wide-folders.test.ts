import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, parse } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { isWideFolder } from '../../../../../src-main/services/files/paths/wide-folders.ts';

let top: string;
let home: string;

beforeEach(async () => {
  top = await realpath(await mkdtemp(join(tmpdir(), 'skein-wide-')));
  home = join(top, 'users', 'anna');
  await mkdir(join(home, '.config'), { recursive: true });
});
afterEach(() => rm(top, { recursive: true, force: true }));

async function isWide(path: string, env = {}): Promise<boolean> {
  await mkdir(join(home, path), { recursive: true });
  return isWideFolder(join(home, path), env, home);
}

it.each(['.', '..', 'Desktop', 'Documents', 'Downloads', '../../disk/Downloads'])('%s is wide', async (path) => {
  await mkdir(join(home, path, '.git'), { recursive: true });
  expect(await isWide(path)).toBe(true);
});

it.each(['thesis', 'Documents/thesis', 'Downloads/unpacked', 'thesis/Documents', '../ben/work'])(
  '%s is not wide',
  async (path) => expect(await isWide(path)).toBe(false),
);

it('the root and the temporary folder are wide', async () => {
  expect([await isWideFolder(parse(top).root), await isWideFolder(tmpdir())]).toEqual([true, true]);
});

it.runIf(existsSync('/proc/self'))('a mount point is wide', async () => {
  expect([await isWideFolder('/proc'), await isWideFolder('/proc/sys/fs')]).toEqual([true, false]);
});

it('the folders of user-dirs.dirs are wide under their localised names', async () => {
  expect(await isWide('Schreibtisch')).toBe(false);
  const lines = ['DESKTOP_DIR="$HOME/Schreibtisch"', 'DOCUMENTS_DIR="$HOME/Meine Texte"', 'MUSIC_DIR="$HOME/Musik"'];
  await writeFile(join(home, '.config', 'user-dirs.dirs'), lines.map((line) => `XDG_${line}\n`).join(''));
  expect([await isWide('Schreibtisch'), await isWide('Meine Texte'), await isWide('Musik')]).toEqual([
    true,
    true,
    false,
  ]);
});

it('OneDrive and iCloud Drive are wide, and so are their Desktop and Documents', async () => {
  const env = { OneDriveCommercial: join(home, 'OneDrive - Firm') };
  for (const drive of ['OneDrive - Firm', 'Library/Mobile Documents/com~apple~CloudDocs']) {
    const answers = [drive, `${drive}/Documents`, `${drive}/thesis`].map((path) => isWide(path, env));
    expect(await Promise.all(answers)).toEqual([true, true, false]);
  }
});

it('a link leads to the same answer from either end', async () => {
  await mkdir(join(top, 'disk', 'texts'), { recursive: true });
  await symlink(join(top, 'disk', 'texts'), join(home, 'Documents'), 'junction');
  await symlink(join(home, 'Documents'), join(home, 'short'), 'junction');
  expect([await isWide('../../disk/texts'), await isWide('short')]).toEqual([true, true]);
});
