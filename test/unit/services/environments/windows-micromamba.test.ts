import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { micromambaFor, repairEntryPoints } from '../../../../src-main/services/environments/windows-micromamba.ts';

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-micromamba-'));
  return () => rm(folder, { recursive: true });
});

it('changes only the manifest of a copy, and only for a Windows folder outside ASCII', async () => {
  const program = join(folder, 'micromamba.exe');
  const root = join(folder, 'Jürgen');
  const original = `MZü<assembly ${'x'.repeat(500)}</assembly>end`;
  await writeFile(program, original);
  await writeFile(join(folder, 'msvcp140.dll'), '');
  expect(await micromambaFor(program, root, 'linux')).toBe(program);
  expect(await micromambaFor(program, 'C:\\Users\\Ann Lee', 'win32')).toBe(program);
  const copy = await micromambaFor(program, root, 'win32');
  const text = await readFile(copy, 'utf8');
  expect(text).toMatch(/^MZü<assembly .*UTF-8.*<\/assembly> +end$/);
  expect(text).toHaveLength(original.length);
  expect(await readdir(dirname(copy))).toContain('msvcp140.dll');
  expect(await readFile(program, 'utf8')).toBe(original);
});

it.each([`#!/bin/sh\n'''exec' "C:\\Ann Lee\\python.exe" "$0" "$@" #'''\n`, '#!C:\\Jürgen\\python.exe\r\n', ''])(
  'leaves only the code of an entry point that starts with %j',
  async (start) => {
    const script = join(folder, 'Scripts', 'pip-script.py');
    await mkdir(dirname(script));
    await writeFile(script, `${start}print("ü")\n`);
    await repairEntryPoints(folder);
    expect(await readFile(script, 'utf8')).toBe('print("ü")\n');
  },
);
