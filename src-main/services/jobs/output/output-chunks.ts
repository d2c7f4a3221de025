/** Converts byte ranges of a task's output into the chunks that the API returns. */
import type { LogChunk } from '../../../../shared/contract/task-output.ts';
import type { TailText } from '../../../formats/tails.ts';
import { decodeOutput, completeCharactersLength } from '../../../windows/code-page.ts';

export type LogEncoding = 'text' | 'base64';

/** A range of bytes read from one output stream. */
export interface OutputRange {
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly totalBytes: number;
  /** The attempt had ended before the file was read, so no more output can follow. */
  readonly ended: boolean;
  readonly droppedBytes: number;
  /** The console code page of the machine that ran the attempt, if that runs Windows. */
  readonly codePage?: number | undefined;
  /** Skein's own remarks on the attempt, with the range that ends stderr. */
  readonly remarks?: readonly string[] | undefined;
}

interface ChunkRequest {
  readonly offset: number;
  readonly encoding: LogEncoding;
}

/**
 * Encodes a piece for the API. Text is cut at a character boundary, and reading on from `nextOffset` yields the split
 * character. Base64 may end at any byte.
 */
export function toLogChunk(piece: OutputRange, request: ChunkRequest, source: LogChunk['source']): LogChunk {
  const bytes = Buffer.from(piece.bytes.buffer, piece.bytes.byteOffset, piece.bytes.byteLength);
  const asText = request.encoding === 'text';
  const completeLength = piece.ended || !asText ? bytes.length : completeCharactersLength(bytes, piece.codePage);
  const nextOffset = piece.offset + completeLength;
  return {
    offset: piece.offset,
    nextOffset,
    totalBytes: Math.max(piece.totalBytes, nextOffset),
    text: asText ? decodeOutput(bytes.subarray(0, completeLength), piece.codePage) : '',
    ...(asText ? {} : { base64: bytes.toString('base64') }),
    ended: piece.ended,
    missingBytes: Math.max(0, piece.offset - request.offset),
    droppedBytes: piece.droppedBytes,
    ...(piece.codePage === undefined ? {} : { codePage: piece.codePage }),
    ...(piece.remarks && { remarks: [...piece.remarks] }),
    source,
  };
}

/** The requested range, taken from the retained tail of the stream. */
export function tailPiece(
  tail: TailText,
  request: { readonly offset: number; readonly bytesMax: number },
): OutputRange {
  const retained = Buffer.from(tail.base64, 'base64');
  const retainedOffset = tail.totalBytes - retained.length;
  const offset = Math.max(request.offset, retainedOffset);
  const bytes = retained.subarray(offset - retainedOffset, offset - retainedOffset + request.bytesMax);
  const ended = offset + bytes.length >= tail.totalBytes;
  const { totalBytes, codePage, remarks } = tail;
  return { offset, bytes, totalBytes, ended, droppedBytes: 0, codePage, ...(ended && remarks && { remarks }) };
}
