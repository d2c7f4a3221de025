import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { hasProgram } from '../../../../src-main/adapters/process/executable-search.ts';

let root: string;
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-programs-'));
  await mkdir(join(root, 'bin', 'folder'), { recursive: true });
  await writeFile(join(root, 'bin', 'tool'), '#!/bin/sh\n');
  await chmod(join(root, 'bin', 'tool'), 0o755);
});
afterAll(() => rm(root, { recursive: true, force: true }));

it('finds an executable in PATH or by its absolute path', async () => {
  const path = [join(root, 'gone'), join(root, 'bin')].join(delimiter);
  expect(await hasProgram('tool', path)).toBe(true);
  expect(await hasProgram(join(root, 'bin', 'tool'), '')).toBe(true);
  for (const other of ['nonesuch', 'folder', join(root, 'bin', 'nonesuch')])
    expect(await hasProgram(other, path), other).toBe(false);
});

it('assumes that an executable exists if it may be in the working folder of the task', async () => {
  for (const path of [undefined, `${root}${delimiter}`, `${root}${delimiter}bin`])
    expect(await hasProgram('nonesuch', path)).toBe(true);
});
