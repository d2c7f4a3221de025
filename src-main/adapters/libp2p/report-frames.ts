import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import { gossipBytesMax } from './limits.ts';

/** A protobuf field number 0 is invalid, so no frame of protocol messages starts with this byte. */
const reportMark = 0;

export const isReportFrame = (frame: Uint8Array): boolean => frame[0] === reportMark;

export interface ReportTransport {
  connected(): readonly NodeId[];
  sendReport(to: NodeId, topic: string, frame: Uint8Array): void;
  onReport(handler: (from: NodeId, frame: Uint8Array) => void): void;
}

/**
 * Broadcast as plain frames to the connected members. It needs no signatures, because each connection, even a relayed one, is
 * authenticated from end to end. A frame is the mark, the topic's length in one byte, the topic and the payload.
 */
export class ReportFrames implements Broadcast {
  readonly #transport: ReportTransport;
  readonly #isMember: (id: NodeId) => boolean;
  readonly #handlers = new Map<string, ((from: NodeId, bytes: Uint8Array) => void)[]>();

  constructor(transport: ReportTransport, isMember: (id: NodeId) => boolean) {
    this.#transport = transport;
    this.#isMember = isMember;
    transport.onReport((from, frame) => this.#receive(from, frame));
  }

  publish(topic: string, bytes: Uint8Array): void {
    if (bytes.length > gossipBytesMax) return;
    const name = Buffer.from(topic);
    const frame = Buffer.concat([Uint8Array.of(reportMark, name.length), name, bytes]);
    for (const peer of this.#transport.connected())
      if (this.#isMember(peer)) this.#transport.sendReport(peer, topic, frame);
  }

  subscribe(topic: string, handler: (from: NodeId, bytes: Uint8Array) => void): void {
    this.#handlers.set(topic, [...(this.#handlers.get(topic) ?? []), handler]);
  }

  #receive(from: NodeId, frame: Uint8Array): void {
    const payloadAt = 2 + (frame[1] ?? 0);
    if (!this.#isMember(from) || payloadAt > frame.length || frame.length - payloadAt > gossipBytesMax) return;
    const topic = Buffer.from(frame.subarray(2, payloadAt)).toString();
    for (const handler of this.#handlers.get(topic) ?? []) handler(from, frame.subarray(payloadAt));
  }
}
