import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { runTool } from '../../../src-main/adapters/process/local-tool.ts';
import type { SelectedFile } from '../../../src-main/services/files/inputs/folder-walk.ts';
import type { CutRequest } from '../../../src-main/services/files/pieces/file-format.ts';
import { Pieces } from '../../../src-main/services/files/pieces/pieces.ts';
import { isVideo } from '../../../src-main/services/programs/ffmpeg/media-probe.ts';
import { testPrograms } from '../../programs-registry.ts';
import { temporaryStore } from './temporary-store.ts';
import fc from 'fast-check';

async function cutter() {
  const { root, store, select } = await temporaryStore();
  const pieces = new Pieces({ home: join(root, 'pieces'), store, runTool, formats: testPrograms.formats });
  const operation = { hold: store.hold(), signal: new AbortController().signal, remark: () => undefined };
  const cut = async (file: SelectedFile, request: CutRequest): Promise<Buffer[]> => {
    const all: Buffer[] = [];
    for (const piece of (await pieces.cut(file, request, operation)).pieces) {
      const { hash, at, bytes } =
        'hash' in piece
          ? piece
          : piece.type === 'range'
            ? unwrapResult(await store.reference({ ...file, range: piece }, operation))
            : await pieces.extract(file, piece, operation);
      all.push(Buffer.from(unwrapResult(await store.read(hash, Infinity)).subarray(at, at + bytes)));
    }
    return all;
  };
  return { root, select, cut, pieces, operation, store };
}

describe('pieces that are cut on demand', { timeout: 120_000 }, () => {
  it('of a table are those of a cut in one go', async () => {
    const { select, cut } = await cutter();
    const texts = fc.string({ unit: fc.constantFrom(...'a,"\n\n'), minLength: 10, maxLength: 40 });
    const sizes = fc.record({ unit: fc.constantFrom('bytes', 'lines'), amount: fc.integer({ min: 1, max: 5 }) });
    await fc.assert(
      fc.asyncProperty(texts, sizes, fc.boolean(), async (text, size, hasHeader) => {
        const [file, request] = [await select('in.csv', text), { size, hasHeader, results: [], command: [] }];
        expect(await cut(file, { ...request, isInPlace: true })).toEqual(
          await cut(file, { ...request, isInPlace: false }),
        );
      }),
      { seed: 1, numRuns: 20 },
    );
  });

  it.skipIf(!isUsable('ffmpeg')).each(['mp4', 'm2ts', 'wav'])('of a .%s file have the same packets', async (ending) => {
    const { root, select, cut } = await cutter();
    const ffmpeg = async (words: string) =>
      unwrapResult(
        await runTool(`ffmpeg -v error ${words}`.split(' '), { cwd: root, signal: new AbortController().signal }),
      );
    const name = `in.${ending}`;
    await ffmpeg(
      `${isVideo(name) ? '-f lavfi -i testsrc=s=64x48:r=30000/1001 ' : ''}-f lavfi -i anoisesrc=r=16000 -t 14 -g 30 ${name}`,
    );
    const packets = async (isInPlace: boolean) => {
      const request = {
        size: { unit: 'seconds', amount: 5 },
        hasHeader: false,
        results: [],
        command: [],
        isInPlace,
      } as const;
      const hashOf = async (piece: Buffer, at: number) =>
        ffmpeg(`-i ${(await select(`${at}.${ending}`, piece)).path} -c copy -f streamhash -`);
      return Promise.all((await cut(await select(name), request)).map(hashOf));
    };
    const planned = await packets(true);
    expect(planned).toHaveLength(3);
    expect(planned).toEqual(await packets(false));
  });
});

describe('predicted pieces', { timeout: 120_000 }, () => {
  it('of a text are those of its scan', async () => {
    const { select, pieces, operation } = await cutter();
    const texts = fc.string({ unit: fc.constantFrom(...'ab\n'), minLength: 5, maxLength: 40 });
    await fc.assert(
      fc.asyncProperty(texts, fc.integer({ min: 1, max: 9 }), async (text, amount) => {
        const file = await select('in.txt', text);
        const request = {
          size: { unit: 'bytes', amount },
          hasHeader: true,
          results: [],
          command: [],
          isInPlace: true,
        } as const;
        expect(await pieces.predict(file, request, operation)).toEqual(await pieces.cut(file, request, operation));
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it.skipIf(!isUsable('ffmpeg')).each([
    ['mov', 30],
    ['mkv', 250],
  ])('of a .%s file with groups of %i frames are those of its scan', async (ending, group) => {
    const { root, select, pieces, operation, store } = await cutter();
    const ffmpeg = async (words: string) =>
      unwrapResult(await runTool(`ffmpeg -v error ${words}`.split(' '), { cwd: root }));
    await ffmpeg(
      `-f lavfi -i testsrc=s=32x32:r=30000/1001 -f lavfi -i sine=r=8000 -t 80 -c:a aac -g ${group} in.${ending}`,
    );
    const file = await select(`in.${ending}`);
    const request = {
      size: { unit: 'parts', amount: 3 },
      hasHeader: false,
      results: ['out.mp4'],
      command: [],
      isInPlace: false,
    } as const;
    const [predicted, scanned] = [
      await pieces.predict(file, request, operation),
      await pieces.cut(file, request, operation),
    ];
    expect({ ...predicted, pieces: predicted.pieces.length }).toEqual({ ...scanned, pieces: 3 });
    const packets = async (piece: (typeof scanned.pieces)[number]) => {
      const { hash, at, bytes } = 'hash' in piece ? piece : await pieces.extract(file, piece, operation);
      await select('piece', Buffer.from(unwrapResult(await store.read(hash, Infinity)).subarray(at, at + bytes)));
      return ffmpeg('-i piece -c copy -f framecrc -');
    };
    for (const at of [0, 1]) expect(await packets(predicted.pieces[at]!)).toBe(await packets(scanned.pieces[at]!));
  });
});
