import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findCommand } from '../../../src-main/windows/find-program.ts';
import { mergePaths } from '../../../src-main/windows/stored-path.ts';

const builtIn = 'Windows/System32/convert.exe';
const wsl = ['Windows/System32/bash.exe', 'WindowsApps/bash.exe'];
const git = ['Git/cmd/git.exe', 'Git/bin/sh.exe', 'Git/bin/bash.exe'];

/** The path is as Windows and the installers order it. */
function findOn(drive: string, program: string): string | null {
  const path = [
    'Windows/System32',
    'Windows',
    'ImageMagick',
    'Git/cmd',
    'Git/mingw64/bin',
    'WindowsApps',
    'Python',
    'msys',
  ];
  const folders = path.map((folder) => join(drive, folder));
  return findCommand(program, folders, { SystemRoot: join(drive, 'WINDOWS') });
}

function driveWith(files: readonly string[]): string {
  const drive = mkdtempSync(join(tmpdir(), 'skein-drive-'));
  onTestFinished(() => rmSync(drive, { recursive: true }));
  for (const file of [builtIn, 'WindowsApps/winget.exe', ...files]) {
    mkdirSync(dirname(join(drive, file)), { recursive: true });
    writeFileSync(join(drive, file), '');
  }
  return drive;
}

it.each([
  ['convert', ['ImageMagick/magick.exe'], 'ImageMagick/magick.exe'],
  ['convert', ['ImageMagick/convert.exe', 'ImageMagick/magick.exe'], 'ImageMagick/convert.exe'],
  ['convert', [], null],
  ['python3', ['WindowsApps/python3.exe', 'Python/python.exe'], 'Python/python.exe'],
  ['python3', ['WindowsApps/python3.exe'], 'WindowsApps/python3.exe'],
  ['convert.exe', ['ImageMagick/magick.exe'], builtIn],
  ['bash', wsl, null],
  ['bash', [...wsl, ...git], 'Git/bin/bash.exe'],
  ['bash.exe', [...wsl, ...git, 'msys/bash.exe'], 'msys/bash.exe'],
  ['sh', git, 'Git/bin/sh.exe'],
  ['sh', ['Git/mingw64/bin/git.exe', 'Git/bin/sh.exe'], 'Git/bin/sh.exe'],
])('on Windows, %s with %j installed is %s', (program, installed, expected) => {
  const drive = driveWith(installed);
  const found = findOn(drive, program);
  expect(found).toBe(expected === null ? null : join(drive, expected));
});

// Node reads an app's alias as a symbolic link, which only Linux can make here.
it.skipIf(process.platform === 'win32').each([
  ['python', 'AppInstallerPythonRedirector.exe', [], null],
  ['python3', 'AppInstallerPythonRedirector.exe', [], null],
  ['python', 'AppInstallerPythonRedirector.exe', ['Python/python.exe'], 'Python/python.exe'],
  ['python3', 'AppInstallerPythonRedirector.exe', ['Windows/py.exe'], 'Windows/py.exe'],
  ['python', 'python3.13.exe', ['Python/python.exe'], 'WindowsApps/python.exe'],
])('on Windows, %s with an alias for %s and %j is %s', (program, target, installed, expected) => {
  const drive = driveWith(installed);
  for (const alias of ['python.exe', 'python3.exe'])
    symlinkSync(`C:\\Program Files\\WindowsApps\\Package\\${target}`, join(drive, 'WindowsApps', alias));
  expect(findOn(drive, program)).toBe(expected === null ? null : join(drive, expected));
});

it('puts a newly installed folder before the Store’s aliases if the stored Path does', () => {
  const aliases = 'C:\\Microsoft\\WindowsApps';
  const merged = mergePaths(['C:\\Windows', aliases], ['c:\\windows\\', 'C:\\Python', aliases, '', 'C:\\Tool']);
  expect(merged).toEqual(['C:\\Windows', 'C:\\Python', aliases, 'C:\\Tool']);
});
