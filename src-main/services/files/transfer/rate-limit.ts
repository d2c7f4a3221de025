import type { Clock } from '../../../ports/clock.ts';
import type { BulkConnection, BulkConnections } from '../../../ports/bulk-connections.ts';

/** Rate-limited writes are split into slices of this size, so that other traffic waits for one slice at most. */
const sliceBytes = 64 * 1_024;
/** Shorter waits are not worth a timer. */
const waitMsMin = 20;

/** Limits throughput to a number of bytes per second, shared by all callers. */
export class RateLimit {
  readonly #clock: Clock;
  readonly #perSecond: () => number | null;
  /** The time at which all bytes admitted so far will have been paid for at the current rate. */
  #busyUntil = Number.NEGATIVE_INFINITY;

  /** `perSecond` returns null for no limit. */
  constructor(clock: Clock, perSecond: () => number | null) {
    this.#clock = clock;
    this.#perSecond = perSecond;
  }

  get isLimited(): boolean {
    return this.#perSecond() !== null;
  }

  /** Resolves when `bytes` more may be transferred without exceeding the limit. */
  async pass(bytes: number): Promise<void> {
    const perSecond = this.#perSecond();
    if (perSecond === null) return;
    const now = this.#clock.now();
    this.#busyUntil = Math.max(now, this.#busyUntil) + (1_000 * bytes) / perSecond;
    const waitMs = this.#busyUntil - now;
    if (waitMs > waitMsMin) await new Promise<void>((resolve) => this.#clock.setTimer(waitMs, resolve));
  }
}

/** The upload (`out`) and download (`in`) limits. */
interface RateLimits {
  readonly out: RateLimit;
  readonly in: RateLimit;
}

/** Applies the rate limits to bulk connections, except those opened for small transfers. */
export const rateLimitedConnections = (connections: BulkConnections, limits: RateLimits): BulkConnections => ({
  open: async (to, service, signal, isLightweight) => {
    const connection = await connections.open(to, service, signal, isLightweight);
    return isLightweight === true ? connection : rateLimitedConnection(connection, limits);
  },
  handle: (service, handler) =>
    connections.handle(service, (connection) => handler(rateLimitedConnection(connection, limits))),
});

/** Throttling reads also slows the sender, through backpressure. */
function rateLimitedConnection(connection: BulkConnection, { out: upload, in: download }: RateLimits): BulkConnection {
  let lastWrite: Promise<unknown> = Promise.resolve();
  const writeSlices = async (bytes: Uint8Array): Promise<void> => {
    for (let offset = 0; offset < bytes.length; offset += sliceBytes) {
      const slice = bytes.subarray(offset, offset + sliceBytes);
      await upload.pass(slice.length);
      await connection.write(slice);
    }
  };
  return {
    peer: connection.peer,
    write: (bytes) => {
      // A later write must not overtake one that is being throttled.
      const written = lastWrite.then(() => (upload.isLimited ? writeSlices(bytes) : connection.write(bytes)));
      lastWrite = written.catch(() => undefined);
      return written;
    },
    read: async (bytes) => {
      await connection.read(bytes);
      await download.pass(bytes.length);
    },
    close: () => connection.close(),
  };
}
