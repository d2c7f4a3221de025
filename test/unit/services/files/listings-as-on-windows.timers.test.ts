/** In a folder of OneDrive, Windows lists every entry as a link, while `lstat` reports its real type. */
import { Dirent, globSync } from 'node:fs';
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import { listFolderEntries } from '../../../../src-main/services/common/folder-entries.ts';
import { ChangeNotifier } from '../../../../src-main/services/common/live-view.ts';
import { createFilesService } from '../../../../src-main/services/files/files-service.ts';
import { RecentFolders } from '../../../../src-main/services/files/inputs/recent-folders.ts';
import { findUnsearchedPaths } from '../../../../src-main/services/files/inputs/unsearched-paths.ts';
import { globMatches } from '../../../../src-main/services/files/paths/path-matching.ts';
import { silentLogger } from '../fakes.ts';

const { platform } = process;
const photos = ['a.jpg', 'home/c.jpg', 'trip/b.jpg', 'trip/day 1/d.jpg'];
let top: string;
let cwd: string;

beforeEach(async () => {
  top = await realpath(await mkdtemp(join(tmpdir(), 'skein-onedrive-')));
  cwd = join(top, 'Pictures');
  for (const name of [...photos, 'trip/notes.txt', 'trip/.private/e.jpg', '.f.jpg', '../disk/g.jpg']) {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), '');
  }
  await symlink(join(top, 'disk'), join(cwd, 'linked'), 'junction');
  await symlink(cwd, join(cwd, 'trip', 'loop'), 'junction');
});
afterEach(async () => {
  vi.restoreAllMocks();
  Object.defineProperty(process, 'platform', { value: platform });
  await rm(top, { recursive: true });
});

function imitateOneDrive(): void {
  Object.defineProperty(process, 'platform', { value: 'win32' });
  vi.spyOn(Dirent.prototype, 'isSymbolicLink').mockReturnValue(true);
  vi.spyOn(Dirent.prototype, 'isDirectory').mockReturnValue(false);
  vi.spyOn(Dirent.prototype, 'isFile').mockReturnValue(false);
}

const absolute = (paths: readonly string[]): string[] => paths.map((path) => resolve(cwd, path)).sort();
const matchesOf = async (pattern: string): Promise<string[]> => (await globMatches(pattern, cwd, 100)).sort();

it('finds the photos in all subfolders, but none behind a real link', async () => {
  imitateOneDrive();
  expect(await matchesOf('**/*.jpg')).toEqual(absolute(photos));
  expect(await matchesOf('*\\*.jpg')).toEqual(absolute(['home/c.jpg', 'trip/b.jpg']));
  expect(await matchesOf(join(cwd, '**', '*.jpg'))).toEqual(absolute(photos));
});

it.each([
  ...[
    '*',
    '**',
    '*/',
    '**/',
    '*/*',
    '*/*.jpg',
    'trip/**',
    'trip/**/*',
    '**/b.jpg',
    '*/b.jpg',
    '**/day 1/*',
    '**/**/*.jpg',
  ],
  ...[
    '.*',
    '**/.*.jpg',
    '**/.private/*',
    'linked/*',
    'linked/**/*.jpg',
    './*/*.jpg',
    '../*/*.jpg',
    'missing/**',
    'a.jpg/*',
  ],
  ...[
    '{home,trip/day 1}/*.jpg',
    '**/*.{jpg,txt}',
    '**/[a-c].[jJ]p?',
    'trip/day {1..3}/*',
    '@(home|trip)/*.jpg',
    'trip//*',
  ],
])('expands %s as Node does in an ordinary folder', async (pattern) => {
  const expected = absolute(globSync(pattern, { cwd }));
  imitateOneDrive();
  expect(await matchesOf(pattern)).toEqual(expected);
});

it('does not enter an excluded folder', async () => {
  imitateOneDrive();
  const filter = { keep: () => true, skipsFolder: (path: string) => path.endsWith('day 1') };
  expect((await globMatches('**/*.jpg', cwd, 100, filter)).sort()).toEqual(absolute(photos.slice(0, -1)));
});

it('reports only hidden entries and real links as not searched', async () => {
  imitateOneDrive();
  const unsearched = await findUnsearchedPaths('**/*.jpg', new Set(), { cwd });
  expect(unsearched).toEqual(['.f.jpg', 'linked/', 'trip/.private/']);
});

it('shows subfolders as folders', async () => {
  const call = { signal: new AbortController().signal };
  const alone = { self: nodeId('ada'), current: null, replaced: call.signal };
  const files = createFilesService(await RecentFolders.open(top, silentLogger), alone, new ChangeNotifier(systemClock));
  imitateOneDrive();
  const { entries } = await files.look({ path: cwd }, call);
  expect(entries.filter(({ folder }) => folder).map(({ name }) => name)).toEqual(['home', 'trip']);
  expect(await listFolderEntries(cwd, 'home/')).toEqual([{ path: 'home/c.jpg', isFolder: false, isFile: true }]);
});
