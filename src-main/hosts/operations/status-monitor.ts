import type { SkeinClient } from '../../../shared/contract/client.ts';

/** A connection to one run of the node. */
export interface Connection {
  readonly client: SkeinClient;
  readonly lost: AbortSignal;
}

export type Status = 'connected' | 'node-stopped' | 'node-silent' | 'no-majority';

/** Until an operation has begun, it fails like a single call. */
export interface Progress {
  hasBegun: boolean;
}

const heartbeatMs = 2_000;
/** Neither an election nor a busy moment is worth a report. */
const badHeartbeatsMin = 2;

/** Reports the changes of a client's status, and sends heartbeats for as long as an operation lasts. */
export class StatusMonitor {
  readonly #report: ((status: Status, previous: Status) => void) | undefined;
  #status: Status = 'connected';
  #node: Connection | null = null;
  readonly #operations = new Set<Progress>();
  #timer: NodeJS.Timeout | null = null;
  #pending: AbortController | null = null;
  #unanswered = 0;
  #stale = 0;

  constructor(report: ((status: Status, previous: Status) => void) | undefined) {
    this.#report = report;
  }

  /** Whether every operation outlasts a missing majority. */
  get keepsWaiting(): boolean {
    return [...this.#operations].every(({ hasBegun }) => hasBegun);
  }

  add(operation: Progress): void {
    this.#operations.add(operation);
    if (this.#report !== undefined) this.#timer ??= setInterval(() => void this.#beat(), heartbeatMs).unref();
  }

  remove(operation: Progress): void {
    this.#operations.delete(operation);
    // An open call would keep the process alive.
    if (this.#operations.size === 0) this.#pending?.abort();
  }

  connected(node: Connection): void {
    this.#node = node;
    if (this.#status === 'node-stopped') this.#set('connected');
  }

  connectionRefused(): void {
    this.#set('node-stopped');
  }

  checkConnection(): void {
    if (this.#node?.lost.aborted === true) this.#set('node-stopped');
  }

  async #beat(): Promise<void> {
    if (this.#operations.size === 0 && this.#timer !== null) {
      clearInterval(this.#timer);
      this.#timer = null;
    }
    if (this.#operations.size === 0 || this.#node === null) return;
    if (this.#node.lost.aborted) return this.checkConnection();
    if (this.#pending !== null) return ++this.#unanswered >= badHeartbeatsMin ? this.#set('node-silent') : undefined;
    const { signal } = (this.#pending = new AbortController());
    // The operations themselves report a failure.
    const answer = await this.#node.client.kv.usage(undefined, { signal }).catch(() => null);
    this.#pending = null;
    this.#unanswered = 0;
    if (answer === null) return;
    this.#stale = answer.provenance.consistency === 'stale' ? this.#stale + 1 : 0;
    this.#set(this.#stale >= badHeartbeatsMin ? 'no-majority' : 'connected');
  }

  #set(status: Status): void {
    const previous = this.#status;
    this.#status = status;
    if (status !== previous) this.#report?.(status, previous);
  }
}
