import { createReadStream, type PathLike } from 'node:fs';
import { appendFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { PlannedPiece, SplitFile } from '../../../formats/job-inputs.ts';
import { cutRecords, scanRecords, type RecordOptions } from '../../../os/cut-records.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import {
  commonLines,
  headerOf,
  lineCount,
  missingLineEnd,
  possibleHeader,
  readStart,
  repeatedHeader,
} from '../../../os/repeated-header.ts';
import { checkPieceCount, uncut, type FileFormat } from './file-format.ts';

const highWaterMark = 1_024 * 1_024;
const quotedHeaderCharsMax = 100;
const newline = 0x0a;
export const isTable = (path: string): boolean => /\.(csv|tsv)$/i.test(path);
/** Formats that are valid when written one after the other, although they are not text. */
const concatenable = /\.(gz|bz2|xz|zst|lz4|bin|raw|dat)$/i;

export const canConcatenate = (path: string, start: Buffer): boolean => !start.includes(0) || concatenable.test(path);

/** The default format for `--split`: cuts text at line ends, and CSV and TSV files at row ends, repeating their header in every piece. */
export const textFormat: FileFormat = {
  matches: () => true,
  pieceTypes: ['range'],
  units: ['bytes', 'lines'],

  async cut(source, { size: { unit, amount }, ...request }, { folder, signal, remark }, early) {
    const start = await readStart(toFsPath(source));
    const name = basename(source);
    if (start.includes(0)) return uncut(msg('split.notText', { name }));
    const binaryResult = request.results.find((path) => concatenable.test(path));
    const hasHeader = isTable(source) && request.hasHeader;
    // The repeated header could not be removed from such results.
    if (hasHeader && binaryResult !== undefined) return uncut(msg('split.notJoinable', { name: binaryResult }));

    const size = { unit: unit === 'lines' ? unit : 'bytes', amount } as const;
    const options = {
      size,
      hasHeader,
      isTable: isTable(source),
      pathOf: (index: number) => join(folder, String(index)),
    };
    const pieces: (string | PlannedPiece)[] = [];
    const { size: bytes } = await stat(toFsPath(source));
    // Pieces can be announced early only when cutting by bytes, since lines would have to be counted first.
    const release = unit === 'bytes' && bytes > amount ? early : undefined;
    if (release !== undefined) {
      const pieceCount = Math.ceil(bytes / amount);
      checkPieceCount(pieceCount);
      const sizes = Array.from({ length: pieceCount }, (_, index) => Math.min(amount, bytes - index * amount));
      await release.outlined({ sizes });
      // `outlined` has waited for the cuts of earlier files, so the file may have changed.
      if ((await stat(toFsPath(source))).size !== bytes) return uncut(msg('disk.changedWhileRead', { path: name }));
    }

    const file = createReadStream(toFsPath(source), { highWaterMark, signal, ...(release && { end: bytes - 1 }) });
    const counted = { lines: 0 };
    const chunks = hasHeader ? countingLines(file, counted) : file;
    const cutPieces = request.isInPlace ? planRecords(chunks, options) : cutRecords(chunks, options);
    for await (const piece of cutPieces) {
      pieces.push(piece);
      checkPieceCount(pieces.length);
      if (typeof piece === 'string') await release?.closed(pieces.length - 1, piece);
    }

    if (!hasHeader) return { pieces };
    if (pieces.length > 1) remark(msg('split.headerRepeated', { name }));
    const header = headerOf(start);
    return { pieces, header, lines: counted.lines - lineCount(header) };
  },

  async join(pieces, target, { header, lines, source }, { folder, signal, remark }) {
    const results: string[] = [];
    let commonStart: string | undefined;
    for (const path of pieces.map((piece) => join(folder, piece))) {
      const start = await readStart(path);
      if (start.length === 0) continue;
      if (!canConcatenate(target, start)) throw usageError(msg('split.cannotJoin'), msg('split.runWhole'));
      results.push(path);
      const candidateHeader = header === undefined ? '' : possibleHeader(start, header);
      commonStart = commonLines(commonStart ?? candidateHeader, candidateHeader);
    }

    const repeated =
      header === undefined || results.length < 2
        ? ''
        : await repeatedHeader(commonStart ?? '', { header, lines, source: await pathIfUnchanged(source), results });
    if (repeated !== '' && repeated !== header) {
      const line = Buffer.from(repeated, 'latin1').toString().trim().slice(0, quotedHeaderCharsMax);
      remark(msg('split.headerKeptOnce', { line }));
    }

    // The repeated header is written once, and skipped in every result.
    const targetPath = join(folder, target);
    await appendFile(targetPath, repeated, 'latin1');
    let lineEnd = '';
    for (const path of results) {
      let last: Buffer | undefined;
      const chunks: AsyncIterable<Buffer> = createReadStream(path, { start: repeated.length, highWaterMark, signal });
      for await (const chunk of chunks) {
        if (last === undefined) await appendFile(targetPath, lineEnd);
        await appendFile(targetPath, chunk);
        last = chunk;
      }
      if (last !== undefined && isTable(target)) lineEnd = missingLineEnd(await readStart(path), last);
    }
  },
};

/** The path of the split file, or null if it is gone or has another size. A script may delete its inputs right after submitting them. */
async function pathIfUnchanged({ absolute, bytes }: SplitFile['source']): Promise<PathLike | null> {
  const path = toFsPath(absolute);
  return (await stat(path).catch(() => null))?.size === bytes ? path : null;
}

async function* countingLines(chunks: AsyncIterable<Buffer>, counted: { lines: number }): AsyncGenerator<Buffer> {
  let last: Buffer | undefined;
  for await (const chunk of chunks) {
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, at + 1)) counted.lines++;
    last = chunk;
    yield chunk;
  }
  if (last?.at(-1) !== newline) counted.lines++;
}

/** Yields the byte range of each piece, without writing any. */
async function* planRecords(chunks: AsyncIterable<Buffer>, options: RecordOptions): AsyncGenerator<PlannedPiece> {
  let headerBytes = 0;
  let start = 0;
  let end = 0;
  const piece = (): PlannedPiece => ({ type: 'range', bytes: headerBytes + end - start, headerBytes, start, end });
  for await (const { part, isHeader, endsPiece } of scanRecords(chunks, options)) {
    end += part.length;
    if (isHeader) headerBytes = end;
    else if (endsPiece) yield piece();
    if (isHeader || endsPiece) start = end;
  }
  if (end > start) yield piece();
}
