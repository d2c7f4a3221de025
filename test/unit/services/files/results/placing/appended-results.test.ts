import { appendFile, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeTemporaryFolder } from '../../../../../../src-main/os/own-folders.ts';
import {
  AppendOffsets,
  appendedBytes,
} from '../../../../../../src-main/services/files/results/placing/appended-results.ts';

it.each([0, 2, 4])('adds each task’s lines once after release 0.8 has written %i of their bytes', async (written) => {
  const folder = await makeTemporaryFolder('append');
  onTestFinished(() => rm(folder, { recursive: true }));
  const log = join(folder, 'log');
  const blob = join(folder, 'blob');
  await Promise.all([writeFile(log, 'old\n'), writeFile(blob, 'old\nnew\n')]);
  const offsets = new AppendOffsets();
  const append = async (task: number) => {
    const { size } = await stat(log);
    const journal = { offsetOf: (path: string) => offsets.of(task, path), isWhole: () => false } as never;
    const part = { path: 'log', at: 4, bytes: 4 } as never;
    const done = await appendedBytes(part, log, size, journal, { pathOf: async () => blob } as never);
    if (done === 0) offsets.add(task, 'log', size);
    await appendFile(log, 'new\n'.slice(done));
  };
  await append(0);
  await truncate(log, 4 + written);
  for (const task of written === 2 ? [0, 1, 0] : [1, 0, 1]) await append(task);
  expect(await readFile(log, 'utf8')).toBe('old\nnew\nnew\n');
});
