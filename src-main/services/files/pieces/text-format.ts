import { createReadStream, createWriteStream, type PathLike } from 'node:fs';
import { appendFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece, SplitFile } from '../../../formats/job-inputs.ts';
import { cutRecords, scanRecords, type RecordOptions } from '../../../os/cut-records.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import {
  commonLines,
  headerOf,
  lineCount,
  possibleHeader,
  repeatedHeader,
  missingLineEnd,
  readStart,
} from '../../../os/repeated-header.ts';
import { checkPieceCount, uncut, type FileFormat, type FormatContext } from './file-format.ts';

const highWaterMark = 1_024 * 1_024;
const isTable = (path: string): boolean => /\.(csv|tsv)$/i.test(path);
/** Formats that are valid when written one after the other, although they are not text. */
const concatenable = /\.(gz|bz2|xz|zst|lz4|bin|raw|dat)$/i;

export const canConcatenate = (path: string, start: Buffer): boolean => !start.includes(0) || concatenable.test(path);

/** Lines of text, and the rows of CSV and TSV files. */
export const textFormat: FileFormat = {
  matches: () => true,
  pieceType: 'range',
  extract: extractRange,
  units: ['bytes', 'lines'],

  async cut(source, { size: { unit, amount }, ...request }, { folder, signal, remark }) {
    const [start, name] = [await readStart(toFsPath(source)), basename(source)];
    if (start.includes(0)) return uncut(msg('split.notText', { name }));
    const packed = request.results.find((path) => concatenable.test(path));
    const hasHeader = isTable(source) && request.hasHeader;
    // The repeated header could not be removed from such results.
    if (hasHeader && packed !== undefined) return uncut(msg('split.notJoinable', { name: packed }));
    const size = { unit: unit === 'lines' ? unit : 'bytes', amount } as const;
    const options = {
      size,
      hasHeader,
      isTable: isTable(source),
      pathOf: (index: number) => join(folder, String(index)),
    };
    const pieces: (string | PlannedPiece)[] = [];
    const file = createReadStream(toFsPath(source), { highWaterMark, signal });
    const counted = { lines: 0 };
    const chunks = hasHeader ? countingLines(file, counted) : file;
    for await (const piece of request.isInPlace ? planRecords(chunks, options) : cutRecords(chunks, options))
      checkPieceCount(pieces.push(piece));
    if (!hasHeader) return { pieces };
    if (pieces.length > 1) remark(msg('split.headerRepeated', { name }));
    const header = headerOf(start);
    return { pieces, header, lines: counted.lines - lineCount(header) };
  },

  // Lines have to be counted, and whether a line break ends a row of a table depends on all quotes before it.
  async predict(source, { size: { unit, amount } }, { signal }) {
    const path = toFsPath(source);
    if (unit !== 'bytes' || isTable(source) || (await readStart(path)).includes(0)) return null;
    const [{ size }, pieces] = [await stat(path), new Array<PlannedPiece>()];
    for (let start = 0; start < size;) {
      const end = (await lineEndFrom(path, start + amount - 1, signal)) ?? size;
      checkPieceCount(pieces.push({ type: 'range', bytes: end - start, headerBytes: 0, start, end }));
      start = end;
    }
    return { pieces };
  },

  async join(pieces, target, { header, lines, source }, { folder, signal, remark }) {
    const results: string[] = [];
    let common: string | undefined;
    for (const path of pieces.map((piece) => join(folder, piece))) {
      const start = await readStart(path);
      if (start.length === 0) continue;
      if (!canConcatenate(target, start)) throw usageError(msg('split.cannotJoin'), msg('split.runWhole'));
      results.push(path);
      const top = header === undefined ? '' : possibleHeader(start, header);
      common = commonLines(common ?? top, top);
    }
    const repeated =
      header === undefined || results.length < 2
        ? ''
        : await repeatedHeader(common ?? '', { header, lines, source: await pathIfUnchanged(source), results });
    if (repeated !== '' && repeated !== header)
      remark(msg('split.headerKeptOnce', { line: Buffer.from(repeated, 'latin1').toString().trim().slice(0, 100) }));
    await appendFile(join(folder, target), repeated, 'latin1');
    let lineEnd = '';
    for (const path of results) {
      let last: Buffer | undefined;
      for await (const chunk of createReadStream(path, {
        start: repeated.length,
        highWaterMark,
        signal,
      }) as AsyncIterable<Buffer>) {
        if (last === undefined) await appendFile(join(folder, target), lineEnd);
        await appendFile(join(folder, target), (last = chunk));
      }
      if (last !== undefined && isTable(target)) lineEnd = missingLineEnd(await readStart(path), last);
    }
  },
};

async function lineEndFrom(path: PathLike, start: number, signal: AbortSignal): Promise<number | null> {
  let at = start;
  for await (const chunk of createReadStream(path, { start, signal }) as AsyncIterable<Buffer>) {
    if (chunk.includes(0x0a)) return at + chunk.indexOf(0x0a) + 1;
    at += chunk.length;
  }
  return null;
}

/** Copies one predicted piece, which has no header, and returns its path. */
async function extractRange(
  source: string,
  { start, end }: PlannedPiece & { type: 'range' },
  { folder, signal }: FormatContext,
): Promise<string> {
  const path = join(folder, 'range');
  await pipeline(
    createReadStream(toFsPath(source), { start, end: end - 1, highWaterMark }),
    createWriteStream(path, { mode: 0o600 }),
    { signal },
  );
  return path;
}

/** A script may delete its inputs as soon as it has submitted them. */
async function pathIfUnchanged({ absolute, bytes }: SplitFile['source']): Promise<PathLike | null> {
  const path = toFsPath(absolute);
  return (await stat(path).catch(() => null))?.size === bytes ? path : null;
}

async function* countingLines(chunks: AsyncIterable<Buffer>, counted: { lines: number }): AsyncGenerator<Buffer> {
  let last: Buffer | undefined;
  for await (last of chunks) {
    for (let at = last.indexOf(0x0a); at >= 0; at = last.indexOf(0x0a, at + 1)) counted.lines++;
    yield last;
  }
  if (last?.at(-1) !== 0x0a) counted.lines++;
}

async function* planRecords(chunks: AsyncIterable<Buffer>, options: RecordOptions): AsyncGenerator<PlannedPiece> {
  let [headerBytes, start, end] = [0, 0, 0];
  const piece = (): PlannedPiece => ({ type: 'range', bytes: headerBytes + end - start, headerBytes, start, end });
  for await (const { part, isHeader, endsPiece } of scanRecords(chunks, options)) {
    end += part.length;
    if (isHeader) headerBytes = end;
    else if (endsPiece) yield piece();
    if (isHeader || endsPiece) start = end;
  }
  if (end > start) yield piece();
}
