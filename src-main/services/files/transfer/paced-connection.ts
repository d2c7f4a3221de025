/**
 * A bulk connection whose responses are paced by the sender's `LinkScheduler`. The frames are described in
 * docs/protocols/files.md.
 */
import type { BulkConnection } from '../../../ports/bulk-connections.ts';
import type { Clock } from '../../../ports/clock.ts';
import { frame, lengthBytes, lengthPrefix, readFrame, readLength } from '../../../wire/length-prefix.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { malformed } from '../../common/exchange.ts';
import { sliceBytesMin, type Demand, type LinkScheduler } from './link-scheduler.ts';
import { transferPriorities, type TransferPriority } from '../../../formats/transfer-priority.ts';

const demandBytes = 8;
const flags = { acknowledges: 1, isPaused: 2, isInteractive: 4 };
/** The limit on requests that the sender has received and not yet handled. */
const requestBytesMax = 256 * 1_024;
/** A slice up to this size is joined with its length prefix, to save a write. */
const joinedSliceBytesMax = 4 * sliceBytesMin;
/** How often a receiver that is waiting checks whether its demand has changed. */
const pollMs = 100;

/** The current state of what a connection is downloading. */
export interface Download {
  priority(): TransferPriority;
  bytesLeft(): number;
}

function encodeDemand(demand: Demand, acknowledges: boolean, data: Uint8Array): Uint8Array {
  const fields = Buffer.alloc(demandBytes);
  fields[0] = transferPriorities.indexOf(demand.priority);
  fields[1] =
    (acknowledges ? flags.acknowledges : 0) |
    (demand.isPaused ? flags.isPaused : 0) |
    (demand.isInteractive ? flags.isInteractive : 0);
  fields.writeUIntBE(Math.max(0, demand.bytesLeft), 2, 6);
  return frame(data, fields);
}

/** The end that requests blobs. It acknowledges each slice once it has been read. */
export function pacedReceiver(
  connection: BulkConnection,
  link: LinkScheduler,
  clock: Clock,
  download: Download,
): BulkConnection {
  const header = Buffer.alloc(lengthBytes);
  let sliceBytes = 0;
  let sliceBytesLeft = 0;
  let isReading = false;
  const demand = (): Demand => link.demandFor(download.priority(), download.bytesLeft());
  let lastSentDemand = link.demandFor('awaited', 0);

  const send = (acknowledges: boolean, data: Uint8Array = new Uint8Array()): Promise<void> => {
    lastSentDemand = demand();
    return connection.write(encodeDemand(lastSentDemand, acknowledges, data));
  };
  const notify = (acknowledges: boolean): void => {
    // A broken connection also fails the next read, which reports it.
    send(acknowledges).catch(() => undefined);
  };
  const poll = new EarliestTimer(clock, () => {
    if (!isReading) return;
    const { priority, isPaused } = demand();
    if (priority !== lastSentDemand.priority || isPaused !== lastSentDemand.isPaused) notify(false);
    poll.onTick(pollMs);
  });

  const readInto = async (into: Uint8Array): Promise<void> => {
    for (let offset = 0; offset < into.length;) {
      if (sliceBytesLeft === 0) {
        sliceBytes = await readLength(connection, header);
        sliceBytesLeft = sliceBytes;
      }
      const part = into.subarray(offset, offset + sliceBytesLeft);
      await connection.read(part);
      offset += part.length;
      sliceBytesLeft -= part.length;
      if (sliceBytesLeft > 0 || sliceBytes < sliceBytesMin) continue;
      notify(true);
      link.recordTraffic(lastSentDemand.priority);
    }
  };
  return {
    peer: connection.peer,
    write: (bytes) => send(false, bytes),
    read: (into) => {
      isReading = true;
      poll.onTick(pollMs);
      return readInto(into).finally(() => {
        isReading = false;
      });
    },
    close: () => {
      poll.stop();
      connection.close();
    },
  };
}

/** The end that serves blobs. It reads all the time, because acknowledgements arrive while it writes. */
export function pacedSender(connection: BulkConnection, link: LinkScheduler): BulkConnection {
  const flow = link.open(connection.peer);
  const ended = new AbortController();
  let requests = Buffer.alloc(0);
  let wakeReader = (): void => undefined;
  let lastWrite: Promise<unknown> = Promise.resolve();

  const end = (error: unknown): void => {
    ended.abort(error);
    flow.close();
    connection.close();
    wakeReader();
  };

  const receive = async (): Promise<never> => {
    const header = Buffer.alloc(demandBytes + lengthBytes);
    for (;;) {
      const data = await readFrame(connection, requestBytesMax, { header });
      if (data === null || requests.length + data.length > requestBytesMax)
        throw malformed('too many requests at once');
      const hasFlag = (flag: number): boolean => (header.readUInt8(1) & flag) !== 0;
      flow.setDemand({
        priority: transferPriorities[header.readUInt8(0)] ?? 'copy',
        bytesLeft: header.readUIntBE(2, 6),
        isPaused: hasFlag(flags.isPaused),
        isInteractive: hasFlag(flags.isInteractive),
      });
      if (hasFlag(flags.acknowledges)) flow.acknowledge();
      if (data.length === 0) continue;
      requests = Buffer.concat([requests, data]);
      wakeReader();
    }
  };
  receive().catch(end);

  const writeSlice = (slice: Uint8Array): Promise<unknown> => {
    const parts = slice.length <= joinedSliceBytesMax ? [frame(slice)] : [lengthPrefix(slice.length), slice];
    return Promise.all(parts.map((part) => connection.write(part))).catch(end);
  };
  const write = async (bytes: Uint8Array): Promise<void> => {
    ended.signal.throwIfAborted();
    let offset = 0;
    let written: Promise<unknown> = Promise.resolve();
    const send = (length: number): void => {
      const slice = bytes.subarray(offset, offset + length);
      offset += length;
      written = writeSlice(slice);
    };
    if (bytes.length < sliceBytesMin) send(bytes.length);
    else await flow.schedule(bytes.length, send);
    await written;
    ended.signal.throwIfAborted();
  };
  return {
    peer: connection.peer,
    write: (bytes) => {
      const written = lastWrite.then(() => write(bytes));
      lastWrite = written.catch(() => undefined);
      return written;
    },
    read: async (into) => {
      while (requests.length < into.length) {
        ended.signal.throwIfAborted();
        await new Promise<void>((resolve) => {
          wakeReader = resolve;
        });
      }
      into.set(requests.subarray(0, into.length));
      requests = requests.subarray(into.length);
    },
    close: () => connection.close(),
  };
}
