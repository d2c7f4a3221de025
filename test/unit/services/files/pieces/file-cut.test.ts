import { expect, it } from 'vitest';
import { FileCut, type FileCutOptions } from '../../../../../src-main/services/files/pieces/file-cut.ts';
import type { StoredRelease } from '../../../../../src-main/services/files/pieces/pieces.ts';
import { settled } from '../../fakes.ts';

it('stores one piece for each slot at once, and the others when a task has started', async () => {
  const stored: number[] = [];
  const pieces = {
    async cut(_file: unknown, _request: unknown, _operation: unknown, release: StoredRelease) {
      await release.outlined({ sizes: [1, 1, 1, 1], firstPieceAt: 2 });
      await Promise.all(
        [0, 1, 2, 3].map(async (at) => {
          await release.mayStore?.(at);
          stored.push(at);
        }),
      );
      return { pieces: [] };
    },
  };
  const options = { pieces, signal: new AbortController().signal, previousCut: Promise.resolve() };
  const cut = new FileCut(
    { absolute: 'film.mp4' } as never,
    { slots: 2 } as never,
    options as unknown as FileCutOptions,
  );
  await settled();
  expect(stored).toEqual([1, 2]);
  cut.storeLaterPieces();
  await settled();
  expect(stored).toEqual([1, 2, 0, 3]);
});
