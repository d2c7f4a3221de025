import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { cutRecords } from '../../../os/cut-records.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { checkPieceCount, type FileFormat } from './file-format.ts';

const highWaterMark = 1_024 * 1_024;
const isTable = (path: string): boolean => /\.(csv|tsv)$/i.test(path);
/** Formats that are valid when written one after the other, although they are not text. */
const concatenable = /\.(gz|bz2|xz|zst|lz4|bin|raw|dat)$/i;

const startOf = (path: string): Promise<Buffer> => buffer(createReadStream(toFsPath(path), { end: 65_535 }));
const firstLineOf = (start: Buffer): string => start.toString('latin1', 0, start.indexOf('\n') + 1);

/** Lines of text, and the rows of CSV and TSV files. */
export const textFormat: FileFormat = {
  units: ['bytes', 'lines'],

  async cut(source, { size: { unit, amount }, ...request }, { folder, signal, remark }) {
    const [start, name] = [await startOf(source), basename(source)];
    if (start.includes(0)) throw usageError(msg('split.notText', { name }), msg('split.supportedFormats'));
    const hasHeader = isTable(source) && request.hasHeader;
    const size = { unit: unit === 'lines' ? unit : 'bytes', amount } as const;
    const options = {
      size,
      hasHeader,
      isTable: isTable(source),
      pathOf: (index: number) => join(folder, String(index)),
    };
    const pieces: string[] = [];
    for await (const piece of cutRecords(createReadStream(toFsPath(source), { highWaterMark, signal }), options))
      checkPieceCount(pieces.push(piece));
    if (hasHeader && pieces.length > 1) remark(msg('split.headerRepeated', { name }));
    return { pieces, header: hasHeader ? firstLineOf(start) : undefined };
  },

  async join(pieces, target, { header }, { folder, signal, remark }) {
    const firstLines = new Set<string>();
    for (const piece of pieces) {
      const start = await startOf(join(folder, piece));
      if (start.includes(0) && !concatenable.test(target))
        throw usageError(msg('split.cannotJoin'), msg('split.supportedFormats'));
      if (start.length > 0) firstLines.add(firstLineOf(start));
    }
    // The command may have changed the header, so a table's header is the line that all results start with.
    const [common = ''] = firstLines.size === 1 ? firstLines : [];
    const repeated = header !== undefined && (common === header || isTable(target)) ? common : '';
    if (repeated !== '' && repeated !== header)
      remark(msg('split.headerKeptOnce', { line: Buffer.from(repeated, 'latin1').toString().trim().slice(0, 100) }));
    await appendFile(join(folder, target), repeated, 'latin1');
    for (const piece of pieces)
      for await (const chunk of createReadStream(join(folder, piece), {
        start: repeated.length,
        highWaterMark,
        signal,
      }))
        await appendFile(join(folder, target), chunk as Buffer);
  },
};
