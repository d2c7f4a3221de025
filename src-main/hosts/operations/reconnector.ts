import { setTimeout as sleep } from 'node:timers/promises';
import { isInterruption, isOutage, type Failure, type FailureCode } from '../../../shared/domain/failure.ts';
import { unlessAborted } from './cancellation.ts';
import { StatusMonitor, type Connection, type Progress, type Status } from './status-monitor.ts';

const retryMs = 200;

export type { Connection, Progress };

/** How the command line, or the library, reaches its node and represents errors. */
export interface NodeAccess<Node extends Connection> {
  /** Returns the open connection or a new one. Throws `not-running`. */
  connect(signal: AbortSignal | undefined): Promise<Node>;
  failureOf(error: unknown): Failure;
  toError(failure: Failure): Error;
  readonly onStatus?: ((status: Status, previous: Status) => void) | undefined;
}

/**
 * The rule for outages, which `python/skein/_outages.py` repeats: an operation that has begun goes on through restarts
 * of the node, sleep and a missing majority, until its signal aborts. Any other failure ends it.
 */
export class Reconnector<Node extends Connection = Connection> {
  readonly access: NodeAccess<Node>;
  readonly #monitor: StatusMonitor;

  constructor(access: NodeAccess<Node>) {
    this.access = access;
    this.#monitor = new StatusMonitor(access.onStatus);
  }

  get keepsWaiting(): boolean {
    return this.#monitor.keepsWaiting;
  }

  /** Runs `attempt` until it returns a value. Throws the reason of `signal` once that aborts. */
  async run<Result>(
    signal: AbortSignal,
    attempt: (node: Node, progress: Progress) => Promise<Result | undefined>,
    progress: Progress = { hasBegun: false },
  ): Promise<Result> {
    this.#monitor.add(progress);
    try {
      for (;;) {
        const node = await this.#connect(signal, progress);
        try {
          const result = await attempt(node, progress);
          if (result !== undefined) return result;
        } catch (error) {
          if (!signal.aborted && !(await this.#passes(error, node, progress))) throw error;
        }
        await this.#pause(signal, progress);
      }
    } finally {
      this.#monitor.remove(progress);
    }
  }

  /** Repeats an idempotent call that is a step of an operation that has begun. */
  retry<Result>(signal: AbortSignal, call: (node: Node) => Promise<Result | undefined>): Promise<Result> {
    return this.run(signal, call, { hasBegun: true });
  }

  /** Yields the frames of one subscription after another, and ends without an error once `signal` aborts. */
  async *follow<Frame>(
    signal: AbortSignal,
    subscribe: (node: Node) => AsyncIterable<Frame>,
    progress: Progress = { hasBegun: false },
  ): AsyncGenerator<Frame, void, void> {
    this.#monitor.add(progress);
    try {
      for (;;) {
        const node = await this.#connect(signal, progress);
        try {
          for await (const frame of subscribe(node)) {
            progress.hasBegun = true;
            yield frame;
          }
        } catch (error) {
          if (!signal.aborted && !(await this.#passes(error, node, progress))) throw error;
        }
        await this.#pause(signal, progress);
      }
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#monitor.remove(progress);
    }
  }

  hasCode(error: unknown, ...codes: readonly FailureCode[]): boolean {
    return codes.includes(this.access.failureOf(error).code);
  }

  async #passes(error: unknown, { lost }: Node, { hasBegun }: Progress): Promise<boolean> {
    const { code } = this.access.failureOf(error);
    if (code !== 'not-running') return hasBegun ? isOutage(code) : isInterruption(code);
    // Another connection to the node may have broken first.
    if (!lost.aborted) await sleep(retryMs);
    return lost.aborted;
  }

  async #connect(signal: AbortSignal, { hasBegun }: Progress): Promise<Node> {
    for (;;) {
      signal.throwIfAborted();
      if (hasBegun) this.#monitor.checkConnection();
      try {
        const node = await unlessAborted(this.access.connect(signal), signal);
        this.#monitor.connected(node);
        return node;
      } catch (error) {
        if (signal.aborted || !hasBegun || !this.hasCode(error, 'not-running')) throw error;
        this.#monitor.connectionRefused();
      }
      await unlessAborted(sleep(retryMs), signal);
    }
  }

  /** A node that is stopping ends its subscriptions just before it closes the connection. */
  async #pause(signal: AbortSignal, progress: Progress): Promise<void> {
    progress.hasBegun = true;
    signal.throwIfAborted();
    await unlessAborted(sleep(retryMs), signal);
  }
}
