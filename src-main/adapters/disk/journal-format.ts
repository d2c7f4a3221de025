/**
 * The format of a journal segment: a header, then frames. A frame consists of the payload length, a CRC-32, a type and
 * the payload. The CRC also covers the segment's random nonce and the frame's offset, so that neither a stale disk
 * block nor a payload that imitates a frame is accepted as one.
 */
import { crc32 } from 'node:zlib';

export const frameTypes = { record: 1, marker: 2, seal: 3 } as const;
export type FrameType = (typeof frameTypes)[keyof typeof frameTypes];

/** The largest record. A snapshot chunk or a batch of entries stays far below this size. */
export const recordBytesMax = 8 * 1_024 * 1_024;
export const headerBytes = 28;
export const frameHeaderBytes = 9;

const segmentMagic = Buffer.from('SKEINJ1\n', 'latin1');
/** The payload of every marker, which lets a search find markers after a damaged region. */
const markerMagic = Buffer.from('SYNCMARK', 'latin1');
export const markerBytes = frameHeaderBytes + markerMagic.byteLength;

export interface SegmentHeader {
  readonly nonce: Uint8Array;
  readonly generation: number;
  readonly index: number;
}

export function encodeHeader(header: SegmentHeader): Buffer {
  const bytes = Buffer.alloc(headerBytes);
  segmentMagic.copy(bytes, 0);
  bytes.set(header.nonce, 8);
  bytes.writeUInt32LE(header.generation, 16);
  bytes.writeUInt32LE(header.index, 20);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 24)), 24);
  return bytes;
}

/** Returns null if the bytes do not start with a valid header. */
export function decodeHeader(bytes: Buffer): SegmentHeader | null {
  if (bytes.byteLength < headerBytes || !bytes.subarray(0, 8).equals(segmentMagic)) return null;
  if (bytes.readUInt32LE(24) !== crc32(bytes.subarray(0, 24))) return null;
  return { nonce: bytes.subarray(8, 16), generation: bytes.readUInt32LE(16), index: bytes.readUInt32LE(20) };
}

/** Reused for each frame, because a journal of many small records would otherwise spend its time allocating. */
const crcPrefix = Buffer.alloc(8 + 6 + 4 + 1);

function frameCrc(nonce: Uint8Array, offset: number, type: FrameType, payload: Uint8Array): number {
  crcPrefix.set(nonce, 0);
  crcPrefix.writeUIntLE(offset, 8, 6);
  crcPrefix.writeUInt32LE(payload.byteLength, 14);
  crcPrefix.writeUInt8(type, 18);
  return crc32(payload, crc32(crcPrefix));
}

/** Writes one frame into `target` at `at`; `offset` is the frame's position in the file. Returns the frame's length. */
export function writeFrame(
  target: Buffer,
  at: number,
  frame: {
    readonly nonce: Uint8Array;
    readonly offset: number;
    readonly type: FrameType;
    readonly payload: Uint8Array;
  },
): number {
  target.writeUInt32LE(frame.payload.byteLength, at);
  target.writeUInt8(frame.type, at + 8);
  target.set(frame.payload, at + frameHeaderBytes);
  target.writeUInt32LE(frameCrc(frame.nonce, frame.offset, frame.type, frame.payload), at + 4);
  return frameHeaderBytes + frame.payload.byteLength;
}

/**
 * Encodes a marker: a frame that proves that all earlier bytes were on disk before it was written. A seal is a marker
 * that also ends its segment.
 */
export function encodeMarker(nonce: Uint8Array, offset: number, type: FrameType = frameTypes.marker): Buffer {
  const bytes = Buffer.alloc(markerBytes);
  writeFrame(bytes, 0, { nonce, offset, type, payload: markerMagic });
  return bytes;
}

/** Encodes `records` as frames in one buffer, to be written at `offset`. */
export function encodeRecords(nonce: Uint8Array, offset: number, records: readonly Uint8Array[]): Buffer {
  const size = records.reduce((sum, record) => sum + frameHeaderBytes + record.byteLength, 0);
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  for (const payload of records) {
    at += writeFrame(bytes, at, { nonce, offset: offset + at, type: frameTypes.record, payload });
  }
  return bytes;
}

function frameAt(bytes: Buffer, nonce: Uint8Array, at: number): { type: FrameType; payload: Buffer } | null {
  if (at + frameHeaderBytes > bytes.byteLength) return null;
  const length = bytes.readUInt32LE(at);
  const type = bytes.readUInt8(at + 8);
  if (type !== frameTypes.record && type !== frameTypes.marker && type !== frameTypes.seal) return null;
  if (length > recordBytesMax || at + frameHeaderBytes + length > bytes.byteLength) return null;
  const payload = bytes.subarray(at + frameHeaderBytes, at + frameHeaderBytes + length);
  return bytes.readUInt32LE(at + 4) === frameCrc(nonce, at, type, payload) ? { type, payload } : null;
}

function markerFollows(bytes: Buffer, nonce: Uint8Array, from: number): boolean {
  let found = bytes.indexOf(markerMagic, from);
  while (found !== -1) {
    const frame = frameAt(bytes, nonce, found - frameHeaderBytes);
    if (frame !== null && frame.type !== frameTypes.record) return true;
    found = bytes.indexOf(markerMagic, found + 1);
  }
  return false;
}

export interface ScannedSegment {
  readonly records: readonly Uint8Array[];
  /** The offset of the end of the last valid frame before any damage. */
  readonly wholeBytes: number;
  /** The offset after the last non-zero byte; the rest is preallocated space. */
  readonly usedBytes: number;
  /** The offset of the last marker. Everything before it has been synced, but perhaps not the marker itself. */
  readonly syncedBytes: number;
  readonly sealed: boolean;
  /** A valid marker follows the damage at `wholeBytes`, so the damaged bytes had already been synced. */
  readonly damagedBeforeMarker: boolean;
}

/** Reads the frames after the header, up to the first invalid one. */
export function scanSegment(bytes: Buffer, nonce: Uint8Array): ScannedSegment {
  const records: Uint8Array[] = [];
  let at = headerBytes;
  let syncedBytes = headerBytes;
  let sealed = false;
  while (!sealed) {
    const frame = frameAt(bytes, nonce, at);
    if (frame === null) break;
    if (frame.type === frameTypes.record) records.push(frame.payload);
    sealed = frame.type === frameTypes.seal;
    if (frame.type !== frameTypes.record) syncedBytes = at;
    at += frameHeaderBytes + frame.payload.byteLength;
  }
  const damagedBeforeMarker = !sealed && markerFollows(bytes, nonce, at + 1);
  return { records, wholeBytes: at, usedBytes: usedBytes(bytes), syncedBytes, sealed, damagedBeforeMarker };
}

function usedBytes(bytes: Buffer): number {
  let end = bytes.byteLength;
  while (end > 0 && bytes[end - 1] === 0) end -= 1;
  return end;
}
