import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readFromTarGzip, tarGzip, zip, type ArchiveFile } from '../../../../scripts/package/package-archives.ts';
import { findSystemTool } from '../../../../scripts/tools/system-tools.ts';

const files: readonly ArchiveFile[] = [
  { path: 'skein/start', bytes: Buffer.from('#!/bin/sh\necho started\n'), isProgram: true },
  { path: 'skein/lib/words.txt', bytes: Buffer.from('many words '.repeat(1_000)) },
  { path: 'skein/lib/empty', bytes: Buffer.alloc(0) },
];

async function unpack(archive: Buffer, program: string, args: readonly string[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-archive-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, 'archive'), archive);
  execFileSync(program, [...args, 'archive'], { cwd: folder });
  for (const { path, bytes } of files) expect(await readFile(join(folder, path))).toEqual(bytes);
  return folder;
}

it.skipIf(process.platform === 'win32')('an archived executable can be run after extraction', async () => {
  const folder = await unpack(await tarGzip(files), 'tar', ['-xf']);
  expect(execFileSync(join(folder, 'skein/start'), { encoding: 'utf8' })).toBe('started\n');
  expect((await stat(join(folder, 'skein/lib/empty'))).mode & 0o111).toBe(0);
});

it.skipIf(findSystemTool('unzip') === null)('the zip archive for Windows can be extracted by unzip', async () => {
  await unpack(await zip(files), 'unzip', ['-q']);
});

it('the order in which files are found does not change an archive', async () => {
  for (const pack of [tarGzip, zip]) expect(await pack(files.toReversed())).toEqual(await pack(files));
});

it('each file is read back from a .tar.gz, and a missing one is null', async () => {
  const archive = await tarGzip(files);
  for (const { path, bytes } of files) expect(await readFromTarGzip(archive, path)).toEqual(bytes);
  expect(await readFromTarGzip(archive, 'skein/lib')).toBeNull();
});
