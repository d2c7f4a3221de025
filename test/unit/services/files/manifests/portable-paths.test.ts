import { expect, it } from 'vitest';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import { sanitizePath, findUnsupportedPath } from '../../../../../src-main/services/files/manifests/portable-paths.ts';

const why = (platform: NodeJS.Platform, ...paths: string[]): string | null =>
  findUnsupportedPath(
    paths.map((path) => ({ path })),
    platform,
  );

const noText = nameFromBytes(Uint8Array.of(0x61, 0xe9));

it('names the file that is invalid on a platform', () => {
  for (const path of [
    'nul',
    'NUL .txt',
    'com1',
    'a/COM¹.tar.gz',
    'conout$',
    'x ',
    'x/y. ',
    'a.txt:stream',
    'a*',
    '"',
    '|',
  ])
    expect(why('win32', path)).toBe(`this system does not allow the file name ${path}`);
  for (const platform of ['win32', 'darwin'] as const) expect(why(platform, noText)).toContain('a\uFFFD');
  expect(why('linux', noText)).toBeNull();
  for (const path of ['a:b', 'd\\e', 'in/what?', 'in/con.txt', 'LPT1', 'trailing.', 'dir /x', 'line\nbreak']) {
    expect(why('linux', path)).toBeNull();
    expect(why('darwin', path)).toBeNull();
    expect(why('win32', 'fine.txt', path)).toContain(`this system does not allow the file name ${path}`);
  }
  expect(why('win32', 'console/com.txt', '.hidden', 'a b')).toBeNull();
});

it('names two files that collide on a case-insensitive platform', () => {
  expect(why('linux', 'A.txt', 'a.txt')).toBeNull();
  expect(why('darwin', 'in/A.txt', 'in/a.txt')).toBe('in/A.txt and in/a.txt are the same name on this system');
  expect(why('win32', 'in/A.txt', 'in/B.txt')).toBeNull();
});

it('gives results the nearest name that the system allows', () => {
  const paths = ['a:b/c\\d', 'nul.txt', 'x. ', 'plain/name.txt'];
  expect(paths.map((path) => sanitizePath(path, 'win32'))).toEqual(['a_b/c_d', '_nul.txt', 'x__', 'plain/name.txt']);
  expect(paths.map((path) => sanitizePath(path, 'linux'))).toEqual(paths);
  expect(sanitizePath(`${noText}:b`, 'darwin')).toBe('a_:b');
  expect(sanitizePath('../con/./x', 'win32')).toBe('../_con/./x');
});
