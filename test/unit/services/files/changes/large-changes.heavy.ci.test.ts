import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { contentHash, jobId } from '../../../../../shared/domain/ids.ts';
import type { ChangeLine } from '../../../../../src-main/formats/change-log.ts';
import { KeyedMutex } from '../../../../../src-main/services/common/concurrency.ts';
import { ChangeRun } from '../../../../../src-main/services/files/changes/change-run.ts';
import { undoChanges } from '../../../../../src-main/services/files/changes/undo-changes.ts';
import { FolderHistory } from '../../../../../src-main/services/files/history/folder-history.ts';
import { readPaths } from '../../../../../src-main/services/files/history/read-paths.ts';
import { batchSteps } from '../../../../../src-main/services/files/writer/folder-writer.ts';
import { undoStoreIn } from '../../fakes.ts';
import { temporaryStore } from '../../temporary-store.ts';

it('undoes many renames in batches, and holds each version in memory once', async () => {
  const { root, store } = await temporaryStore();
  const folder = join(root, 'work');
  mkdirSync(folder);
  const numbers = [...Array(batchSteps + 10).keys()];
  for (const number of numbers) writeFileSync(join(folder, `new-${number}`), String(number));
  const found = await readPaths(
    store.userFiles,
    numbers.map((number) => join(folder, `new-${number}`)),
  );
  const log = undoStoreIn(root, store).logOf(jobId(1), contentHash('7'.repeat(64)), folder);
  await log.add(
    found.flatMap(({ version }, number): ChangeLine[] => [
      { kind: 'placed', task: 0, path: `old-${number}`, before: version, after: null, movedTo: `new-${number}` },
      { kind: 'placed', task: 0, path: `new-${number}`, before: null, after: version },
    ]),
  );
  const history = await FolderHistory.read(log);
  expect(history.paths.get('old-7')?.original).toBe(history.paths.get('new-7')?.results[0]);

  const mutex = new KeyedMutex();
  const locks = vi.spyOn(mutex, 'runAll');
  const stats = vi.spyOn(store.userFiles, 'inspect');
  await undoChanges(new ChangeRun(log, history, { store, mutex, isPreview: false }));
  expect(readdirSync(folder).sort()).toEqual(numbers.map((number) => `old-${number}`).sort());
  const sizes = [...locks.mock.calls, ...stats.mock.calls].map(([paths]) => paths.length);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(2 * batchSteps);
});
