/** Converts between the messages of `formats/job-log-requests.ts` and the updates and requests of a job log. */
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { slot, type Slot } from '../../../../shared/domain/ids.ts';
import type { LogUpdate } from '../../../core/job-log/log-copy.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import { messages, type requests } from '../../../formats/requests.ts';
import { decodeLogEntry, decodeLogRequest, encodeLogEntry, encodeLogRequest } from '../../../runtime/entry-codec.ts';
import type { Exchange } from '../../common/exchange.ts';

/** An idle side sends an empty message this often. */
export const keepAliveMs = 10_000;
const requestsPerMessage = 64;

export type LogService = typeof requests.followLog;

export interface LogPosition {
  readonly epoch: string;
  readonly slot: Slot;
}

/** Sends an update, or a keep-alive if `update` is null. */
export async function writeUpdate(exchange: Exchange, update: LogUpdate | null): Promise<void> {
  if (update === null) return exchange.send(messages.logUpdate, {});
  if (update.type === 'entries') {
    const entries = update.entries.map(({ logged }) => toBase64(encodeLogEntry(logged)));
    return exchange.send(messages.logUpdate, { from: update.entries[0]?.slot ?? slot(0), entries });
  }
  const state = Buffer.from(update.snapshot.state);
  await exchange.send(messages.logUpdate, {
    page: update.snapshot.slot,
    bytes: state.length,
    jobs: update.snapshot.jobs,
  });
  await exchange.write(state);
}

/** Reads the next update, skipping keep-alives. Returns null when the other side has closed the stream. */
export async function readUpdate(exchange: Exchange): Promise<LogUpdate | null> {
  for (;;) {
    const update = await exchange.next(messages.logUpdate);
    if (update === null) return null;
    if ('from' in update) {
      const { from } = update;
      const decoded = update.entries.map((entry) => unwrapResult(decodeLogEntry(fromBase64(entry))));
      return { type: 'entries', entries: decoded.map((logged, index) => ({ slot: slot(from + index), logged })) };
    }
    if (!('bytes' in update)) continue;
    const state = (await exchange.buffer(update.bytes)).toString();
    return { type: 'snapshot', snapshot: { slot: update.page, state, jobs: update.jobs } };
  }
}

/** Sends requests to the writer. An empty list is a keep-alive. */
export async function writeRequests(exchange: Exchange, batch: readonly Request[]): Promise<void> {
  for (let start = 0; start === 0 || start < batch.length; start += requestsPerMessage)
    await exchange.send(messages.logRequests, {
      requests: batch.slice(start, start + requestsPerMessage).map((request) => toBase64(encodeLogRequest(request))),
    });
}

/** Reads a follower's next requests. Returns null when the other side has closed the stream. */
export async function readRequests(exchange: Exchange): Promise<readonly Request[] | null> {
  const batch = await exchange.next(messages.logRequests);
  return batch?.requests.map((text) => unwrapResult(decodeLogRequest(fromBase64(text)))) ?? null;
}

const fromBase64 = (text: string): Uint8Array => Buffer.from(text, 'base64');
const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
