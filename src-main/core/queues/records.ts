import type {
  ContentHash,
  FencingToken,
  NodeId,
  QueueName,
  SessionId,
  Slot,
  WallTime,
} from '../../../shared/domain/ids.ts';

/** Where a message is. What is done is gone. */
export type MessagePlace =
  | { readonly type: 'ready' }
  /** With a program, until it says what came of it or the session of its machine ends. A report needs the token. */
  | {
      readonly type: 'taken';
      readonly session: SessionId;
      readonly owner: string;
      readonly token: FencingToken;
      readonly at: WallTime;
    }
  /** From slot `since` on for so long. */
  | { readonly type: 'resting'; readonly since: Slot; readonly delayMs: number }
  /** Tried too often: it waits for a person. */
  | { readonly type: 'failed'; readonly at: WallTime };

/** The bytes of a message that the log does not hold, because they are many or no text: machines have them in their stores. */
export interface LargeBody {
  readonly hash: ContentHash;
  readonly bytes: number;
  /** Where they begin in the content, where other messages lie in it, too. Understood from feature level 25 on. */
  readonly from?: number | undefined;
  /** Under which those machines promise to keep them, unique to one content that was put. */
  readonly ticket: string;
  /** Who put it, and who else has promised. */
  readonly at: readonly NodeId[];
}

export interface QueueMessage {
  /** Counts from 1 in its queue. */
  readonly id: number;
  /** Of a large one its first line. */
  readonly body: string;
  /** Absent where `body` is all of it. Understood from feature level 13 on. */
  readonly large?: LargeBody | undefined;
  /** The higher one goes first. */
  readonly priority: number;
  /** Another message with the same key is not put a second time; empty: none. */
  readonly key: string;
  /** Further tries after a failure. */
  readonly retries: number;
  readonly by: NodeId;
  readonly at: WallTime;
  readonly tries: number;
  /** Why the last try came to nothing. */
  readonly reason: string;
  readonly place: MessagePlace;
}

/** Reasons of tries that ended without a report from the taker. */
export const machineLostReason = 'The machine that had it was lost.';
export const takerDiedReason = 'The program that had it ended without finishing it.';

/**
 * What the end of a session means for the messages it holds:
 * - `closed`: the node stopped cleanly; the try does not count.
 * - `replaced`: the node crashed and started again; the try has failed.
 * - `expired`: the machine crashed, or merely sleeps; the try has failed, but one such loss never sets a message aside.
 * - `legacy`: any of them below feature level 34; the try has failed, and the next one follows without a back-off.
 */
export type SessionLoss = 'closed' | 'replaced' | 'expired' | 'legacy';

/** A program that waits for its next message. */
export interface Taker {
  readonly session: SessionId;
  readonly owner: string;
}

/** The name under which a program has the message number `nth`, from 0, of those it claimed as `owner`. */
export const claimedAs = (owner: string, nth: number): string => `${owner}.${nth}`;

export interface QueueSnapshot {
  readonly name: QueueName;
  readonly nextId: number;
  /** By id. */
  readonly messages: readonly QueueMessage[];
  /** In the order of their turns. */
  readonly takers: readonly Taker[];
  /** Of messages that are done, the latest last: they are still doubles. */
  readonly doneKeys: readonly string[];
  readonly done: number;
}

/** A program has its next message. */
export interface Taken extends Taker {
  readonly queue: QueueName;
  readonly message: number;
  readonly token: FencingToken;
}
