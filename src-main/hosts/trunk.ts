import type { Duplex } from 'node:stream';

/**
 * A trunk is a connection that carries many calls of services at once, as frames. One leads from a program to its node, which is asked
 * by HTTP to upgrade to this, and one from there to each program that answers.
 */
export const trunkProtocol = 'skein-trunk';

export const frameKinds = {
  /** The caller asks: a head and the whole body. */
  ask: 0,
  /** The caller has room for so many more bytes of the answer. */
  more: 1,
  /** The caller no longer waits. */
  leave: 2,
  /** The answer: a head and the whole body. */
  whole: 3,
  /** The answer begins: its head. Nothing follows before the caller has said that it has room. */
  first: 4,
  part: 5,
  end: 6,
  /** The answer has broken off; a failure says why. Instead of an answer, there is none. */
  failed: 7,
} as const;

export type FrameKind = (typeof frameKinds)[keyof typeof frameKinds];

/** Most of a body in one frame; longer requests are made by HTTP. */
export const partBytesMax = 64 * 1_024;
/** As Node's HTTP has it. */
export const headBytesMax = 16 * 1_024;
const frameBytesMax = partBytesMax + 2 * headBytesMax;
/** Calls that may be under way on one trunk. */
export const callsPerTrunkMax = 1_024;

/** Before each frame, most significant first: its length from here on, the number of its call, its kind. */
const lengthBytes = 4;
const callBytes = 4;
const prefixBytes = lengthBytes + callBytes + 1;

/** Frames that leave in one write: whoever gets them is at work on those while more are made. */
const framesTogether = 32;

type Take = (call: number, kind: FrameKind, payload: Buffer) => void;

/**
 * One end of a trunk. What is sent in one turn leaves in few writes. What waits for a slow reader has its bounds in the calls that may be
 * under way, and in what each of them has room for.
 */
export class Trunk {
  readonly #socket: Duplex;
  readonly #take: Take;
  #leaving: Uint8Array[] = [];
  #frames = 0;
  #begun: Buffer = Buffer.alloc(0);

  /** `head`: what came right after the upgrade. */
  constructor(socket: Duplex, head: Buffer, take: Take) {
    this.#socket = socket;
    this.#take = take;
    // Whoever waits hears of it by `onClose`.
    socket.on('error', () => undefined);
    socket.on('end', () => socket.destroy());
    if (head.length > 0) socket.unshift(head);
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
  }

  get isOpen(): boolean {
    return this.#socket.writable;
  }

  onClose(closed: () => void): void {
    if (this.#socket.destroyed) queueMicrotask(closed);
    else this.#socket.once('close', closed);
  }

  /** Sends what there is; then the other end closes it. */
  end(): void {
    this.#socket.end();
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Says that there is room for so many more bytes of an answer. */
  grant(call: number, bytes: number): void {
    const payload = Buffer.allocUnsafe(lengthBytes);
    payload.writeUInt32BE(bytes);
    this.send(call, frameKinds.more, payload);
  }

  send(call: number, kind: FrameKind, ...payload: readonly Uint8Array[]): void {
    const prefix = Buffer.allocUnsafe(prefixBytes);
    const length = payload.reduce((sum, part) => sum + part.length, prefixBytes - lengthBytes);
    prefix.writeUInt32BE(length, 0);
    prefix.writeUInt32BE(call, lengthBytes);
    prefix.writeUInt8(kind, lengthBytes + callBytes);
    if (this.#frames === 0) setImmediate(() => this.#flush());
    this.#leaving.push(prefix, ...payload);
    if (++this.#frames === framesTogether) this.#flush();
  }

  #flush(): void {
    if (this.#frames === 0) return;
    const bytes = Buffer.concat(this.#leaving);
    this.#leaving = [];
    this.#frames = 0;
    if (this.isOpen) this.#socket.write(bytes);
  }

  #receive(arrived: Buffer): void {
    const bytes = this.#begun.length === 0 ? arrived : Buffer.concat([this.#begun, arrived]);
    let at = 0;
    while (bytes.length - at >= prefixBytes) {
      const length = bytes.readUInt32BE(at);
      if (length < prefixBytes - lengthBytes || length > frameBytesMax) return this.close();
      const end = at + lengthBytes + length;
      if (end > bytes.length) break;
      const kind = bytes.readUInt8(at + lengthBytes + callBytes) as FrameKind;
      this.#take(bytes.readUInt32BE(at + lengthBytes), kind, bytes.subarray(at + prefixBytes, end));
      at = end;
    }
    this.#begun = bytes.subarray(at);
  }
}

/**
 * The lines of a head, which a body follows. Of a question: service, method, path, then name and value of each header. Of an answer:
 * status, its text, headers. None of these can hold a line break.
 */
export function packHead(lines: readonly string[]): Buffer {
  const text = lines.join('\n');
  const packed = Buffer.allocUnsafe(lengthBytes + text.length);
  packed.writeUInt32BE(text.length);
  packed.write(text, lengthBytes, 'latin1');
  return packed;
}

export function unpackHead(payload: Buffer): { readonly lines: string[]; readonly body: Buffer<ArrayBuffer> } {
  const end = lengthBytes + (payload.length < lengthBytes ? 0 : payload.readUInt32BE());
  return {
    lines: payload.toString('latin1', lengthBytes, end).split('\n'),
    body: payload.subarray(end) as Buffer<ArrayBuffer>,
  };
}

/** What a frame that says `more` grants. */
export const bytesGranted = (payload: Buffer): number => (payload.length < lengthBytes ? 0 : payload.readUInt32BE());

/** The status in the head of an answer. */
export const statusIn = (payload: Buffer): number => Number(payload.toString('latin1', lengthBytes, lengthBytes + 3));

/** Headers that are about one connection (RFC 9110, 7.6.1), and what only this machine may know. */
const notPassedOn = new Set(
  'connection keep-alive proxy-connection te trailer transfer-encoding upgrade host authorization skein-trunk'.split(
    ' ',
  ),
);

export const isPassedOn = (header: string): boolean => !notPassedOn.has(header.toLowerCase());

/** Headers as lines of a head. */
export const linesOf = (headers: Iterable<readonly [name: string, value: string]>): string[] =>
  [...headers].flatMap(([name, value]) => (isPassedOn(name) ? [name, value] : []));

/** Pairs of name and value, from this line on. */
export function* headersIn(lines: readonly string[], from: number): Generator<[name: string, value: string]> {
  for (let at = from; at + 1 < lines.length; at += 2) yield [lines[at] ?? '', lines[at + 1] ?? ''];
}
