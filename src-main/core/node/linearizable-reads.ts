import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { NodeEvent, NodeMessage, ReadMessage } from './messages.ts';
import { ReadIndexRounds, type ReadableReplica, type ReadIndexReply } from './read-index-rounds.ts';
import { PendingReads } from './pending-reads.ts';

export interface LinearizableReadsOptions {
  readonly self: NodeId;
  /** See `PendingReadsOptions`. */
  readonly firstAttempt: number;
  readonly retryMs: number;
  readonly replica: ReadableReplica & { readonly phase: 'idle' | 'preparing' | 'leading' };
  readonly coordinator: () => NodeId | null;
  /** While this is true, the coordinator answers no read. */
  readonly isPaused: () => boolean;
  readonly send: (to: NodeId, message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
}

/** Linearizable reads: those of this node, and those it answers while it coordinates. */
export class LinearizableReads {
  readonly #options: LinearizableReadsOptions;
  readonly #reads: PendingReads;
  readonly #rounds = new ReadIndexRounds();

  constructor(options: LinearizableReadsOptions) {
    const { self, firstAttempt, retryMs, emit, send } = options;
    this.#options = options;
    this.#reads = new PendingReads({
      firstAttempt,
      retryMs,
      emit,
      ask: (coordinator, attempt) => {
        if (coordinator === self) this.#rounds.ask(self, attempt);
        else send(coordinator, { type: 'read-index', attempt });
      },
    });
  }

  request(now: Instant, id: number): void {
    this.#reads.request(now, id);
  }

  onMessage(from: NodeId, message: ReadMessage): void {
    if (message.type === 'read-index-answer') this.#reads.onAnswer(from, message);
    else if (this.#options.replica.phase === 'leading') this.#rounds.ask(from, message.attempt);
    else this.#answer([{ to: from, attempt: message.attempt, slot: null }]);
  }

  /**
   * Advances reads until nothing more changes. It loops because a reply to this node itself may trigger another
   * request.
   */
  advance(now: Instant): void {
    let answers: ReadIndexReply[];
    do {
      this.#advanceOwn(now);
      answers = this.#options.isPaused() ? [] : this.#rounds.advance(now, this.#options.replica);
      this.#answer(answers);
    } while (answers.length > 0);
  }

  #advanceOwn(now: Instant): void {
    this.#reads.advance(now, this.#options.coordinator(), this.#options.replica.committed);
  }

  /** Repeats the read-index request, because its recipient may no longer be the coordinator. */
  askAgain(): void {
    this.#reads.coordinatorChanged();
  }

  /** Fails reads that have timed out. */
  expire(now: Instant): void {
    this.#reads.expire(now, this.#options.coordinator());
  }

  /** Called when this node stops coordinating; tells the waiting nodes to ask elsewhere. */
  endCoordination(): void {
    this.#answer(this.#rounds.end());
  }

  #answer(answers: readonly ReadIndexReply[]): void {
    const { self, send } = this.#options;
    for (const { to, attempt, slot } of answers) {
      if (to === self) this.#reads.onAnswer(to, { attempt, slot });
      else send(to, { type: 'read-index-answer', attempt, slot });
    }
  }
}
