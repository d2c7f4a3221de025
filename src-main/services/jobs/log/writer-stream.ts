import { slot, type NodeId } from '../../../../shared/domain/ids.ts';
import type { LogCopy, LogUpdate } from '../../../core/job-log/log-copy.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import { requests, messages } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Exchange } from '../../common/exchange.ts';
import { jobDigests } from './job-digests.ts';
import { keepAliveMs, readUpdate, writeRequests, writeUpdate } from './job-log-protocol.ts';

/** What a writer announces when it opens a stream. */
export interface LogHello {
  readonly epoch: string;
  readonly level: number;
}

/** A follower's side of the stream to the writer of a job log. */
export class WriterStream {
  readonly hello: LogHello;
  readonly #stream: Exchange;
  readonly #clock: Clock;
  /** The chain that serialises outgoing messages. */
  #sent: Promise<void> = Promise.resolve();
  #cancelKeepAlive: (() => void) | null = null;
  #isClosed = false;

  constructor(stream: Exchange, hello: LogHello, clock: Clock) {
    this.hello = hello;
    this.#stream = stream;
    this.#clock = clock;
  }

  get peer(): NodeId {
    return this.#stream.peer;
  }

  /** Tells the writer that this machine will not follow it. */
  async decline(): Promise<void> {
    await this.#stream.send(requests.followLog.response, { known: slot(0), elsewhere: true });
    await this.#stream.closeWrite();
  }

  /**
   * Reports this machine's position to the writer. If `offersBranch` is set, also offers a copy from another epoch for
   * merging.
   */
  async handshake(copy: LogCopy, epoch: string, offersBranch: boolean): Promise<void> {
    const isSameEpoch = epoch === this.hello.epoch;
    const branch = offersBranch && !isSameEpoch ? { edition: epoch, slot: copy.slot } : null;
    const digests = [...jobDigests(copy)];
    await this.#stream.send(requests.followLog.response, { known: isSameEpoch ? copy.slot : slot(0), branch, digests });
    if (branch === null) return;

    const answer = await this.#stream.read(messages.logWanted);
    if (!answer.wanted) return;
    const except = new Set(answer.except);
    await writeUpdate(this.#stream, { type: 'snapshot', snapshot: copy.snapshot(({ id }) => !except.has(id)) });
  }

  /** The next update; null once either side has closed the stream. */
  async next(): Promise<LogUpdate | null> {
    const update = await readUpdate(this.#stream);
    return this.#isClosed ? null : update;
  }

  send(batch: readonly Request[]): void {
    if (this.#isClosed) return;
    // Lost requests are resent on the next stream.
    this.#sent = this.#sent.then(() => writeRequests(this.#stream, batch)).catch(() => this.close());
    this.#cancelKeepAlive ??= this.#clock.setTimer(keepAliveMs, () => {
      this.#cancelKeepAlive = null;
      this.send([]);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelKeepAlive?.();
    this.#stream.abort('the stream is no longer needed');
  }
}
