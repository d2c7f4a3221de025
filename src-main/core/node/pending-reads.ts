import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { outstandingReadsMax } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import type { NodeEvent } from './messages.ts';

/** A read fails if no coordinator answers within this time. That is safe, since reads have no side effects. */
export const linearizableReadTimeoutMs = 10_000;

interface ReadIndexAttempt {
  readonly number: number;
  readonly sentAt: Instant;
  readonly to: NodeId;
  readonly reads: readonly number[];
}

export interface PendingReadsOptions {
  /** The first attempt number. It differs between runs, so that a late answer to an earlier run is ignored. */
  readonly firstAttempt: number;
  /** An unanswered attempt is replaced by a new one after this time. */
  readonly retryMs: number;
  readonly emit: (event: NodeEvent) => void;
  /** Sends a read-index request to the coordinator, which may be this node. */
  readonly ask: (coordinator: NodeId, attempt: number) => void;
}

/**
 * This node's linearizable reads. It asks the coordinator for the commit index at some moment after the read started,
 * and waits until the local state has reached that index. Every attempt has its own number, because the answer to an
 * earlier attempt may predate a read that joined later. One attempt runs at a time.
 */
export class PendingReads {
  readonly #options: PendingReadsOptions;
  /** Start times of the reads that have no read index yet. */
  readonly #awaitingIndex = new Map<number, Instant>();
  /** Reads whose read index the local state has not reached yet. */
  readonly #awaitingApply = new Map<number, { readonly since: Instant; readonly index: Slot }>();
  #attempt: ReadIndexAttempt | null = null;
  #attempts: number;
  /** Set when the coordinator could not answer; it is not asked again until the next `expire`. */
  #refused = false;

  constructor(options: PendingReadsOptions) {
    this.#options = options;
    this.#attempts = options.firstAttempt;
  }

  get size(): number {
    return this.#awaitingIndex.size + this.#awaitingApply.size;
  }

  request(now: Instant, id: number): void {
    if (this.size >= outstandingReadsMax) this.#fail(id, tooManyReads);
    else this.#awaitingIndex.set(id, now);
  }

  /** Answers to earlier attempts are ignored. */
  onAnswer(from: NodeId, answer: { readonly attempt: number; readonly slot: Slot | null }): void {
    const attempt = this.#attempt;
    if (attempt?.number !== answer.attempt || attempt.to !== from) return;
    this.#attempt = null;
    const index = answer.slot;
    if (index === null) {
      this.#refused = true;
      return;
    }
    for (const id of attempt.reads) {
      const since = this.#awaitingIndex.get(id);
      if (since === undefined) continue;
      this.#awaitingIndex.delete(id);
      this.#awaitingApply.set(id, { since, index });
    }
  }

  /** Abandons the current attempt, because the coordinator changed or was lost. */
  coordinatorChanged(): void {
    this.#attempt = null;
    this.#refused = false;
  }

  /** Requests a read index if needed, and completes the reads that the local state has caught up with. */
  advance(now: Instant, coordinator: NodeId | null, committed: Slot): void {
    if (this.#awaitingIndex.size > 0) this.#ask(now, coordinator);
    for (const [id, { index }] of this.#awaitingApply) {
      if (index > committed) continue;
      this.#awaitingApply.delete(id);
      this.#options.emit({ type: 'read-ready', id, slot: index });
    }
  }

  /** Called periodically: abandons an unanswered attempt and fails reads that have timed out. */
  expire(now: Instant, coordinator: NodeId | null): void {
    this.#refused = false;
    if (this.#attempt !== null && now - this.#attempt.sentAt >= this.#options.retryMs) this.#attempt = null;
    for (const [id, since] of this.#awaitingIndex) {
      if (now - since <= linearizableReadTimeoutMs) break;
      this.#fail(id, coordinator === null ? noCoordinator : unanswered);
    }
    for (const [id, { since }] of this.#awaitingApply)
      if (now - since > linearizableReadTimeoutMs) this.#fail(id, farBehind);
  }

  #ask(now: Instant, coordinator: NodeId | null): void {
    if (coordinator === null || this.#attempt !== null || this.#refused) return;
    this.#attempts += 1;
    this.#attempt = { number: this.#attempts, sentAt: now, to: coordinator, reads: [...this.#awaitingIndex.keys()] };
    this.#options.ask(coordinator, this.#attempts);
  }

  #fail(id: number, failure: Failure): void {
    this.#awaitingIndex.delete(id);
    this.#awaitingApply.delete(id);
    this.#options.emit({ type: 'read-failed', id, failure });
  }
}

const tooManyReads = makeFailure(
  'limit-reached',
  msg('log.tooManyReads', { max: outstandingReadsMax }),
  msg('log.waitForAnswers'),
);

const noCoordinator = makeFailure(
  'no-coordinator',
  msg('log.readWithoutCoordinator', { seconds: linearizableReadTimeoutMs / 1_000 }),
  msg('log.waitOrReadLocally'),
);

const unanswered = makeFailure(
  'timed-out',
  msg('log.readUnconfirmed', { seconds: linearizableReadTimeoutMs / 1_000 }),
  msg('log.retryOrReadLocally'),
);

const farBehind = makeFailure(
  'timed-out',
  msg('log.readNotCaughtUp', { seconds: linearizableReadTimeoutMs / 1_000 }),
  msg('log.retrySoonOrReadLocally'),
);
