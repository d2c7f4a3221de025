/** Each protocol that frames by length writes and reads the bytes that were recorded from 0.8. */
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Connection, Stream } from '@libp2p/interface';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod/mini';
import { contentHash, nodeId } from '../../../shared/domain/ids.ts';
import { FrameLink } from '../../../src-main/adapters/libp2p/frame-link.ts';
import { PairingChannel } from '../../../src-main/adapters/libp2p/pairing-channel.ts';
import { ReceiveBuffer } from '../../../src-main/adapters/libp2p/receive-buffer.ts';
import { message } from '../../../src-main/formats/request-type.ts';
import { messages } from '../../../src-main/formats/requests.ts';
import { CallMux, muxFrameKinds, packHead } from '../../../src-main/hosts/call-mux.ts';
import type { BulkConnection } from '../../../src-main/ports/bulk-connections.ts';
import type { ByteStream } from '../../../src-main/ports/streams.ts';
import { streamOverBulkConnection } from '../../../src-main/services/calls/bulk-stream.ts';
import { Exchange } from '../../../src-main/services/common/exchange.ts';
import { readBlobFrame, writeBlobFrame } from '../../../src-main/services/files/transfer/blob-protocol.ts';
import { LinkScheduler } from '../../../src-main/services/files/transfer/link-scheduler.ts';
import { pacedReceiver, pacedSender } from '../../../src-main/services/files/transfer/paced-connection.ts';
import { ResumableStream } from '../../../src-main/services/jobs/attach/resumable-stream.ts';
import { ManualClock } from '../services/fakes.ts';

const peer = nodeId('peer');
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const bytesOf = (recorded: string): Buffer => Buffer.from(recorded, 'latin1');
const tooLong = '\xff\xff\xff\xff';

async function allText(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  let all = '';
  for await (const chunk of chunks) all += text(chunk);
  return all;
}

describe.each([1, 3, 1_000])('with %i bytes arriving at a time', (chunkBytes) => {
  function chunksOf(recorded: string): Buffer[] {
    const bytes = bytesOf(recorded);
    const count = Math.ceil(bytes.length / chunkBytes);
    return Array.from({ length: count }, (_, at) => bytes.subarray(at * chunkBytes, (at + 1) * chunkBytes));
  }

  function bulkConnection(incoming: string): BulkConnection & { written: string } {
    const buffer = new ReceiveBuffer(peer, Infinity);
    for (const chunk of chunksOf(incoming)) buffer.push(chunk);
    onTestFinished(() => buffer.fail('closed'));
    return {
      peer,
      written: '',
      read: (into) => buffer.read(into),
      async write(bytes) {
        this.written += text(bytes);
      },
      close: () => buffer.fail('closed'),
    };
  }

  function byteStream(incoming: string): ByteStream & { written: string } {
    return {
      peer,
      written: '',
      chunks: (async function* () {
        yield* chunksOf(incoming);
      })(),
      async write(bytes) {
        this.written += text(bytes);
      },
      closeWrite: () => Promise.resolve(),
      abort: () => undefined,
    };
  }

  function libp2pStream() {
    const seen = { written: '', isAborted: false };
    const stream = Object.assign(new EventTarget(), {
      send: (bytes: Uint8Array) => (seen.written += text(bytes)),
      abort: () => (seen.isAborted = true),
    });
    const receive = (recorded: string): void => {
      for (const data of chunksOf(recorded)) stream.dispatchEvent(Object.assign(new Event('message'), { data }));
    };
    return { stream: stream as unknown as Stream, seen, receive };
  }

  it('the link between members', async () => {
    const recorded = '\0\0\0\x04vote\0\0\0\x05tasks';
    const { stream, seen, receive } = libp2pStream();
    const frames: string[] = [];
    const events = { onFrame: (frame: Uint8Array) => void frames.push(text(frame)), onClosed: () => undefined };
    const link = new FrameLink(peer, {} as Connection, stream, events);
    link.send(bytesOf('vote'));
    link.sendReport('topic', bytesOf('tasks'));
    await nextTurn();
    expect(seen.written).toBe(recorded);
    receive(recorded);
    expect([frames, seen.isAborted]).toEqual([['vote', 'tasks'], false]);
    receive('\0\0\0\0');
    expect(seen.isAborted).toBe(true);
  });

  it('pairing', async () => {
    const recorded = '\0\0\0\x11{"type":"agreed"}';
    const { stream, seen, receive } = libp2pStream();
    const channel = new PairingChannel(peer, stream);
    await channel.send({ type: 'agreed' });
    expect(seen.written).toBe(recorded);
    receive(recorded + recorded);
    expect(await channel.receive({ bytesMax: 17, timeoutMs: 60_000 })).toEqual({ type: 'agreed' });
    await expect(channel.receive({ bytesMax: 16, timeoutMs: 60_000 })).rejects.toHaveProperty(
      'failure.code',
      'malformed',
    );
    expect(seen.isAborted).toBe(true);
  });

  it('multiplexed calls', async () => {
    const recorded =
      '\0\0\0\x12\0\0\x01\x02\0\0\0\0\x05s\nGETbody\0\0\0\x09\0\0\0\x07\x01\0\x01\0\0\0\0\0\x05\0\0\0\x07\x06';
    let written = '';
    const socket = new Duplex({
      read: () => undefined,
      write(bytes: Buffer, _encoding, done) {
        written += text(bytes);
        done();
      },
    });
    const frames: unknown[] = [];
    const mux = new CallMux(socket, Buffer.alloc(0), (call, kind, payload) => frames.push([call, kind, text(payload)]));
    mux.send(258, muxFrameKinds.ask, packHead(['s', 'GET']), bytesOf('body'));
    mux.grant(7, 65_536);
    mux.send(7, muxFrameKinds.end);
    await nextTurn();
    expect(written).toBe(recorded);
    for (const chunk of chunksOf(`${recorded}\0\0\0\x04\0\0\0\0\0`)) socket.push(chunk);
    await nextTurn();
    expect(frames).toEqual([
      [258, muxFrameKinds.ask, '\0\0\0\x05s\nGETbody'],
      [7, muxFrameKinds.more, '\0\x01\0\0'],
      [7, muxFrameKinds.end, ''],
    ]);
    expect(mux.isOpen).toBe(false);
  });

  it('requests', async () => {
    const recorded = '\0\0\0\x07{"n":1}raw';
    const type = message(15, z.object({ n: z.number() }));
    const stream = byteStream(`\0\0\0\x0f{"coming":true}${recorded}${recorded}`);
    const exchange = new Exchange(stream, 'test');
    await exchange.send(type, { n: 1 });
    await exchange.write(bytesOf('raw'));
    expect(stream.written).toBe(recorded);
    expect([await exchange.read(type), text(await exchange.buffer(3))]).toEqual([{ n: 1 }, 'raw']);
    expect([await exchange.read(type), await allText(exchange.rest())]).toEqual([{ n: 1 }, 'raw']);

    expect(await new Exchange(byteStream(''), 'test').next(type)).toBeNull();
    for (const bad of ['\0\0', '\0\0\0\x07{"n"', tooLong])
      await expect(new Exchange(byteStream(bad), 'test').next(type)).rejects.toHaveProperty(
        'failure.code',
        'malformed',
      );
  });

  it('requests for blobs', async () => {
    const request = { ask: 'content', hash: contentHash('a'.repeat(64)) } as const;
    const recorded = `\0\0\0\x5b{"ask":"content","hash":"${request.hash}"}`;
    const connection = bulkConnection(recorded + tooLong);
    await writeBlobFrame(connection, request);
    expect(connection.written).toBe(recorded);
    expect(await readBlobFrame(connection, messages.blobRequest)).toEqual(request);
    await expect(readBlobFrame(connection, messages.blobRequest)).rejects.toHaveProperty('failure.code', 'malformed');
  });

  it('paced downloads', async () => {
    const recorded = { demand: '\x01\0\0\0\0\0\x01\x02\0\0\0\x03ask', slice: '\0\0\0\x03get' };
    const clock = new ManualClock();
    const download = { priority: () => 'awaited' as const, bytesLeft: () => 258 };
    const near = bulkConnection(recorded.slice);
    const far = bulkConnection(recorded.demand);
    const receiver = pacedReceiver(near, new LinkScheduler(clock), clock, download);
    const sender = pacedSender(far, new LinkScheduler(clock));
    await receiver.write(bytesOf('ask'));
    await sender.write(bytesOf('get'));
    expect({ demand: near.written, slice: far.written }).toEqual(recorded);
    const read = Buffer.alloc(6);
    await sender.read(read.subarray(0, 3));
    await receiver.read(read.subarray(3));
    expect(text(read)).toBe('askget');
  });

  it('streams over a bulk connection', async () => {
    const recorded = '\0\0\0\x03one\0\0\0\x05three\0\0\0\0';
    const connection = bulkConnection(recorded);
    const stream = streamOverBulkConnection(connection);
    for (const part of ['one', 'three']) await stream.write(bytesOf(part));
    await stream.closeWrite();
    expect(connection.written).toBe(recorded);
    expect(await allText(stream.chunks)).toBe('onethree');
    const { chunks } = streamOverBulkConnection(bulkConnection(tooLong));
    await expect(allText(chunks)).rejects.toHaveProperty('failure.code', 'malformed');
  });

  it('resumable streams', async () => {
    const frame = (sequence: string, rest: string): string => `\0\0\0\0\0${sequence}\0\0\0\0\0\0\0\0\0${rest}`;
    const recorded = frame('\0', '\0') + frame('\x01', '\x03one') + frame('\x02', '\0');
    const connection = bulkConnection(recorded + '\0'.repeat(12) + tooLong);
    const stream = new ResumableStream(new ManualClock());
    await stream.write(bytesOf('one'));
    void stream.closeWrite();
    await stream.carryOver(connection);
    expect(connection.written).toBe(recorded);
    expect(await allText(stream.chunks)).toBe('one');
    expect(connection.written).toBe(`${recorded}${'\0'.repeat(11)}\x02\0\0\0\0`);
  });
});
