import type { Duplex } from 'node:stream';
import { Deframer, frame, lengthBytes, lengthPrefix } from '../wire/length-prefix.ts';

/**
 * The HTTP upgrade protocol of a multiplexed connection, which carries many service calls at once as frames. One such
 * connection leads from a client to its node, and one from the node to each service instance.
 */
export const muxProtocol = 'skein-trunk';

export const muxFrameKinds = {
  /** A request: its head and its whole body. */
  ask: 0,
  /** Flow-control credit: the caller can take this many more bytes of the response. */
  more: 1,
  /** The caller cancels the call. */
  leave: 2,
  /** A complete response: its head and its whole body. */
  whole: 3,
  /** The head of a streamed response. `part` frames follow once the caller has granted credit, then `end`. */
  first: 4,
  part: 5,
  end: 6,
  /** The call failed, before or during its response. The payload, if any, is the Failure. */
  failed: 7,
} as const;

export type MuxFrameKind = (typeof muxFrameKinds)[keyof typeof muxFrameKinds];

/** The most body bytes in one frame. Longer requests use HTTP. */
export const partBytesMax = 64 * 1_024;
/** The same header size limit as in Node's HTTP server. */
export const headBytesMax = 16 * 1_024;
const frameBytesMax = partBytesMax + 2 * headBytesMax;
/** The limit on concurrent calls per connection. */
export const callsPerMuxMax = 1_024;

/** A frame starts with the call id, big-endian, and the frame kind. */
const callBytes = 4;
const addressBytes = callBytes + 1;

/** Flush after this many frames, so that the receiver can work on them while more are produced. */
const framesPerWriteMax = 32;

type FrameHandler = (call: number, kind: MuxFrameKind, payload: Buffer) => void;

/**
 * One end of a multiplexed connection. Frames sent in one turn of the event loop are batched into few writes. The data
 * queued for a slow reader is bounded by the limit on calls and by each call's credit.
 */
export class CallMux {
  readonly #socket: Duplex;
  #outgoing: Uint8Array[] = [];
  #frames = 0;

  /** `head` holds the bytes that arrived right after the upgrade. */
  constructor(socket: Duplex, head: Buffer, onFrame: FrameHandler) {
    this.#socket = socket;
    // Errors are reported through `onClose`.
    socket.on('error', () => undefined);
    socket.on('end', () => socket.destroy());
    if (head.length > 0) socket.unshift(head);
    const deframer = new Deframer({ bytesMin: addressBytes, bytesMax: frameBytesMax }, (payload) =>
      onFrame(payload.readUInt32BE(), payload.readUInt8(callBytes) as MuxFrameKind, payload.subarray(addressBytes)),
    );
    socket.on('data', (bytes: Buffer) => {
      if (!deframer.push(bytes)) this.close();
    });
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  onClose(closed: () => void): void {
    if (this.#socket.destroyed) queueMicrotask(closed);
    else this.#socket.once('close', closed);
  }

  /** Ends the connection gracefully; the peer then closes it. */
  end(): void {
    this.#socket.end();
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Grants flow-control credit for this many more bytes of a response. */
  grant(call: number, bytes: number): void {
    this.send(call, muxFrameKinds.more, lengthPrefix(bytes));
  }

  send(call: number, kind: MuxFrameKind, ...payload: readonly Uint8Array[]): void {
    const address = Buffer.allocUnsafe(addressBytes);
    address.writeUInt32BE(call);
    address.writeUInt8(kind, callBytes);
    const length = payload.reduce((sum, part) => sum + part.length, addressBytes);
    if (this.#frames === 0) setImmediate(() => this.#flush());
    this.#outgoing.push(lengthPrefix(length), address, ...payload);
    if (++this.#frames === framesPerWriteMax) this.#flush();
  }

  #flush(): void {
    if (this.#frames === 0) return;
    const bytes = Buffer.concat(this.#outgoing);
    this.#outgoing = [];
    this.#frames = 0;
    if (this.isOpen) this.#socket.write(bytes);
  }
}

/**
 * Encodes the head that precedes a body. A request's lines are service, method and path; a response's are status and
 * status text. Both continue with the name and value of each header. No line can contain a line break.
 */
export const packHead = (lines: readonly string[]): Buffer => frame(Buffer.from(lines.join('\n'), 'latin1'));

export function unpackHead(payload: Buffer): { readonly lines: string[]; readonly body: Buffer<ArrayBuffer> } {
  const end = lengthBytes + (payload.length < lengthBytes ? 0 : payload.readUInt32BE());
  return {
    lines: payload.toString('latin1', lengthBytes, end).split('\n'),
    body: payload.subarray(end) as Buffer<ArrayBuffer>,
  };
}

/** Decodes the credit in a `more` frame. */
export const bytesGranted = (payload: Buffer): number => (payload.length < lengthBytes ? 0 : payload.readUInt32BE());

/** Reads the status from a response's head. */
export const readResponseStatus = (payload: Buffer): number =>
  Number(payload.toString('latin1', lengthBytes, lengthBytes + 3));

/** Hop-by-hop headers (RFC 9110, 7.6.1), and headers that must not leave this machine. */
const unforwardedHeaders = new Set(
  'connection keep-alive proxy-connection te trailer transfer-encoding upgrade host skein-trunk'.split(' '),
);

export const isForwardedHeader = (header: string): boolean => !unforwardedHeaders.has(header.toLowerCase());

/** Flattens the headers that may be forwarded into the lines of a head. */
export const headersToLines = (headers: Iterable<readonly [name: string, value: string]>): string[] =>
  [...headers].flatMap(([name, value]) => (isForwardedHeader(name) ? [name, value] : []));

/** Yields name and value pairs, starting at line `from`. */
export function* headersFromLines(lines: readonly string[], from: number): Generator<[name: string, value: string]> {
  for (let at = from; at + 1 < lines.length; at += 2) yield [lines[at] ?? '', lines[at + 1] ?? ''];
}
