import { readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeTemporaryFolder } from '../../../src-main/os/own-folders.ts';
import { AppendOffsets, appendOnce } from '../../../src-main/services/files/results/appended-results.ts';

it.each([0, 2, 4])('adds each task’s lines once after a crash that left %i of their bytes', async (written) => {
  const folder = await makeTemporaryFolder('append');
  onTestFinished(() => rm(folder, { recursive: true }));
  const [log, blob] = [join(folder, 'log'), join(folder, 'blob')];
  await Promise.all([writeFile(log, 'old\n'), writeFile(blob, 'old\nnew\n')]);
  const offsets = new AppendOffsets();
  const append = (task: number) =>
    appendOnce(
      { path: 'log', at: 4, bytes: 4, mode: 0o644 } as never,
      log,
      {
        offsetOf: (path) => offsets.of(task, path),
        record: async (path, offset) => offsets.add(task, path, offset),
      },
      { pathOf: async () => blob } as never,
    );
  await append(0);
  await truncate(log, 4 + written);
  for (const task of written === 2 ? [0, 1, 0] : [1, 0, 1]) await append(task);
  expect(await readFile(log, 'utf8')).toBe('old\nnew\nnew\n');
});
