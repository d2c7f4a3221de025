/**
 * Frames between nodes: a protobuf message of a format version and the messages, in order.
 *
 *   message Frame {
 *     uint64 version = 1;                 // 1
 *     repeated NodeMessage messages = 2;  // ≤ 4096 items
 *   }
 */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';
import type { Result } from '../../shared/domain/failure.ts';
import { frameBytesMax } from '../core/machine/limits.ts';
import type { NodeMessage } from '../core/node/messages.ts';
import { encode, catchDecodeErrors, writeToBytes, type Infer } from './codec.ts';
import { nodeMessage } from './message-codecs.ts';
import { Malformed, WireReader } from './reader.ts';

export const frameVersion = 1;

/** The maximum number of messages per frame: as many as draining a full window can produce for one peer. */
export const messagesPerFrameMax = 4_096;

/**
 * The size after which a frame takes no more messages: large enough to amortise a write, and well below the frame
 * limit.
 */
export const frameBytesTarget = 1_024 * 1_024;

const versionTag = 8;
const messageTag = 18;

/**
 * Encodes `messages` in order, in one frame unless they are large. Fails an assertion for a message that is out of
 * bounds.
 */
export function encodeFrames(messages: readonly NodeMessage[]): readonly Uint8Array[] {
  const frames: Uint8Array[] = [];
  let next = 0;
  while (next < messages.length) {
    const frame = writeToBytes((writer) => {
      next = writeFrame(writer, messages, next);
    });
    frames.push(frame);
  }
  return frames;
}

/** Returns the index of the first message that did not fit. */
function writeFrame(writer: BinaryWriter, messages: readonly NodeMessage[], first: number): number {
  writer.uint32(versionTag).uint32(frameVersion);
  let bytes = 0;
  let next = first;
  while (bytes < frameBytesTarget && next < first + messagesPerFrameMax) {
    const message = messages[next];
    if (message === undefined) break;
    writer.uint32(messageTag);
    bytes += writeMessage(writer, message);
    next += 1;
  }
  return next;
}

/**
 * Writes small messages straight into the frame. Only messages with entries can be large, so only those are measured.
 */
function writeMessage(writer: BinaryWriter, message: NodeMessage): number {
  if (!isLarge(message)) {
    nodeMessage.write(writer, message);
    return smallMessageBytes;
  }
  const encoded = encode(nodeMessage, message);
  writer.raw(encoded);
  return encoded.length;
}

const smallMessageBytes = 1_024;

function isLarge(message: NodeMessage): boolean {
  switch (message.type) {
    case 'accept':
    case 'learn-reply':
      return message.entries.length > 4;
    case 'promise':
      return message.votes.length > 4;
    case 'propose':
      return message.requests.length > 4;
    case 'snapshot-part':
      return true;
    default:
      return false;
  }
}

/** The decoded contents of a frame. */
export interface Frame {
  readonly messages: readonly NodeMessage[];
  /**
   * The number of messages skipped because their type or content is from a newer version. The protocols treat them as
   * lost.
   */
  readonly passedOver: number;
}

/**
 * Decodes a frame. Never throws. A frame with a malformed message is refused whole; a message that only a newer version
 * understands is skipped, so that the others are still delivered.
 */
export function decodeFrame(bytes: Uint8Array): Result<Frame> {
  return catchDecodeErrors(() => {
    if (bytes.length > frameBytesMax) throw new Malformed('limit-reached', `a frame has ${bytes.length} bytes`);
    // Cache list bytes, because a voter writes the entries of an accept to its journal exactly as received.
    const reader = new WireReader(bytes, true);
    if (reader.uint53() !== versionTag) throw new Malformed('malformed', 'a frame does not begin with its version');
    const version = reader.uint53();
    if (version !== frameVersion)
      throw new Malformed('unsupported-version', `a frame has version ${version}, not ${frameVersion}`);
    const messages: NodeMessage[] = [];
    let passedOver = 0;
    for (let count = 0; reader.pos < reader.len; count++) {
      if (reader.uint53() !== messageTag) throw new Malformed('malformed', 'a frame has an unknown field');
      if (count === messagesPerFrameMax) throw new Malformed('limit-reached', 'a frame has too many messages');
      const message = readMessage(reader);
      if (message === null) passedOver += 1;
      else messages.push(message);
    }
    return { messages, passedOver };
  });
}

/** Returns null for a message from a newer version, leaving the reader positioned after it. */
function readMessage(reader: WireReader): Infer<typeof nodeMessage> | null {
  const start = reader.pos;
  try {
    return nodeMessage.read(reader);
  } catch (cause) {
    if (!(cause instanceof Malformed) || cause.code !== 'unsupported-version') throw cause;
    reader.pos = start;
    reader.take(reader.lengthUpTo(frameBytesMax, 'a message'));
    return null;
  }
}
