/**
 * Merges a task's stdout and stderr in the order in which they were written. The worker stores the two streams in
 * separate files, and records each switch between them in a third, the order file.
 */
import type { Output } from '../../../../shared/contract/task-output.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { OutputRange } from './output-chunks.ts';
import type { OutputReader, PieceRequest } from './output-reader.ts';
import type { AttemptLocation } from './bulk-output.ts';
import { decodeOutput, completeCharactersLength } from '../../../windows/code-page.ts';

type Stream = Output['parts'][number]['stream'];
type Cursor = Output['next'];

interface ReadRequest {
  readonly only?: Stream | undefined;
  readonly from: Cursor;
  readonly bytesMax: number;
  readonly waitMs: number;
}

/** The process wrote to `stream` until that stream had `until` bytes, and then switched to the other stream. */
interface Run {
  readonly stream: Stream;
  readonly until: number;
  /** The offset of this run's line in the order file. */
  readonly at: number;
}

interface WriteOrder {
  readonly runs: readonly Run[];
  /** Whether the order file was read to its end. */
  readonly isWhole: boolean;
}

const orderBytesMax = 65_536;
const otherStream = (stream: Stream): Stream => (stream === 'stdout' ? 'stderr' : 'stdout');
const emptyPiece: OutputRange = { offset: 0, bytes: new Uint8Array(0), totalBytes: 0, ended: true, droppedBytes: 0 };

/** Reads an attempt's stdout and stderr (or only one), interleaved in the order in which they were written. */
export async function readInterleavedOutput(
  outputReader: OutputReader,
  { key, node }: AttemptLocation,
  { only, from, bytesMax, waitMs }: ReadRequest,
  signal: AbortSignal,
): Promise<Output> {
  const find = (
    stream: Stream,
    wait: Pick<PieceRequest, 'waitMs' | 'otherOffset'>,
  ): ReturnType<OutputReader['readPieceOrTail']> =>
    outputReader.readPieceOrTail(key, node, { stream, offset: from[stream], bytesMax, hold: false, ...wait }, signal);
  const first = only ?? 'stdout';
  const { piece, source } = await find(first, { waitMs, otherOffset: only === undefined ? from.stderr : undefined });
  const other = only === undefined ? (await find('stderr', { waitMs: 0 })).piece : emptyPiece;
  const pieces = first === 'stdout' ? { stdout: piece, stderr: other } : { stdout: other, stderr: piece };
  // The order file is read last, so that it covers every byte read above.
  const isMixed = piece.totalBytes > 0 && other.totalBytes > 0;
  const order = isMixed
    ? await readWriteOrder(outputReader, { key, node }, from.order, signal)
    : { runs: [], isWhole: true };
  return { ...interleaveOutput(pieces, order, from), source };
}

/**
 * Interleaves pieces of stdout and stderr in the order of writing. Bytes whose position is not known yet are left for
 * the next read.
 */
export function interleaveOutput(
  pieces: Readonly<Record<Stream, OutputRange>>,
  { runs, isWhole }: WriteOrder,
  from: Cursor,
): Omit<Output, 'source'> {
  const position = { stdout: from.stdout, stderr: from.stderr };
  const parts: Output['parts'] = [];
  const endOf = (stream: Stream): number =>
    Math.max(position[stream], pieces[stream].offset + pieces[stream].bytes.length);

  /**
   * Appends a stream's text up to the offset `until`. A split character is left for later, unless the stream ends
   * there.
   */
  const take = (stream: Stream, until: number, isLast: boolean): void => {
    const { offset, bytes, codePage } = pieces[stream];
    const missingBytes = Math.max(0, Math.min(offset, until) - position[stream]);
    const begin = position[stream] + missingBytes;
    const taken = Buffer.from(bytes.subarray(Math.max(0, begin - offset), Math.max(0, until - offset)));
    const length = isLast ? taken.length : completeCharactersLength(taken, codePage);
    position[stream] = begin + length;
    const text = decodeOutput(taken.subarray(0, length), codePage);
    const previousPart = parts.at(-1);
    if (previousPart?.stream === stream && missingBytes === 0) previousPart.text += text;
    else if (text !== '' || missingBytes > 0) parts.push({ stream, missingBytes, text });
  };
  const isFullyRead = (stream: Stream): boolean => pieces[stream].ended && endOf(stream) >= pieces[stream].totalBytes;

  // Follow the recorded runs for as long as the pieces contain their bytes.
  let latest: Stream = 'stdout';
  let { order } = from;
  let hasReadAllRuns = true;
  for (const { stream, until, at: lineOffset } of runs) {
    if (until > position[stream]) take(stream, Math.min(until, endOf(stream)), false);
    if (endOf(stream) < until) {
      hasReadAllRuns = false;
      break;
    }
    latest = otherStream(stream);
    order = lineOffset;
  }

  // The bytes after the last recorded switch come from the stream that the process switched to.
  if (hasReadAllRuns && isWhole) {
    const earlier = otherStream(latest);
    take(latest, endOf(latest), isFullyRead(latest));
    if (endOf(latest) >= pieces[latest].totalBytes) take(earlier, endOf(earlier), isFullyRead(earlier));
  }

  const { stdout, stderr } = pieces;
  return {
    parts,
    next: { ...position, order },
    totalBytes: stdout.totalBytes + stderr.totalBytes,
    ended: stdout.ended && stderr.ended && position.stdout >= stdout.totalBytes && position.stderr >= stderr.totalBytes,
    droppedBytes: stdout.droppedBytes + stderr.droppedBytes,
    ...(stderr.remarks && { remarks: [...stderr.remarks] }),
  };
}

/** Reads the attempt's order file. Empty if the worker is gone or has none. */
async function readWriteOrder(
  outputReader: OutputReader,
  { key, node }: AttemptLocation,
  from: number,
  signal: AbortSignal,
): Promise<WriteOrder> {
  const request = { stream: 'order', offset: from, bytesMax: orderBytesMax, waitMs: 0, hold: false } as const;
  try {
    const { offset, bytes, totalBytes } = await outputReader.readPiece(key, node, request, signal);
    const isWhole = offset + bytes.length >= totalBytes;
    const text = Buffer.from(bytes).toString('latin1');
    return { isWhole, runs: parseRuns(text, offset) };
  } catch (error) {
    if (error instanceof FailureError) return { runs: [], isWhole: true };
    throw error;
  }
}

const parseRuns = (text: string, offset: number): readonly Run[] =>
  [...text.matchAll(/^(stdout|stderr) (\d{1,15})\n/gm)].map((line) => ({
    stream: line[1] === 'stdout' ? 'stdout' : 'stderr',
    until: Number(line[2]),
    at: offset + line.index,
  }));
