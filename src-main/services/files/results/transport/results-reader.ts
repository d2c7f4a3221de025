import { basename } from 'node:path';
import type { ResultPage, ResultRef } from '../../../../../shared/contract/results.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { createResultsArchive } from './results-archive.ts';
import { openResultFile, type JobResults } from '../records/job-results.ts';
import type { FileHandle } from '../../paths/read-only-fs.ts';

export type ResultName = Pick<ResultRef, 'task' | 'path'>;

export interface ResultByteRange {
  readonly offset: number;
  readonly bytesMax: number;
}

export interface OpenResult {
  readonly name: string;
  /** Size of the whole file. */
  readonly bytes: number;
  /** Keeps the file open until the iteration finishes or is abandoned. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/**
 * Reads one job's results, whether they are local or on another machine. Throws a FailureError for anything
 * unavailable.
 */
export interface ResultsReader {
  page(from: number): Promise<ResultPage>;
  open(file: ResultName, part: ResultByteRange): Promise<OpenResult>;
  /** Returns all results as one ZIP file. */
  archive(): Promise<AsyncIterable<Uint8Array>>;
}

export const wholeFile: ResultByteRange = { offset: 0, bytesMax: Number.MAX_SAFE_INTEGER };

/**
 * Reads results on this machine. Files modified since delivery are served only with `includeChanged`, which is for this
 * machine's owner alone.
 */
export const createLocalResultsReader = (
  results: JobResults,
  { includeChanged }: { readonly includeChanged: boolean },
): ResultsReader => ({
  page: (from) => results.page(from),
  open: async (wanted, { offset, bytesMax }) => {
    const { place, state } = await results.find(wanted);
    const name = readableName(basename(place));
    if (state === 'changed' && !includeChanged) throw failureError('not-found', msg('results.fileChanged', { name }));
    const { file, found } = await openResultFile(results, place);
    return { name, bytes: found.size, chunks: readChunks(file, offset, Math.min(found.size, offset + bytesMax)) };
  },
  archive: async () => createResultsArchive(results, includeChanged),
});

async function* readChunks(file: FileHandle, start: number, end: number): AsyncGenerator<Uint8Array> {
  await using _ = file;
  if (start < end) yield* file.createReadStream({ start, end: end - 1, autoClose: false });
}
