import type {
  ContentHash,
  FencingToken,
  NodeId,
  QueueName,
  SessionId,
  Slot,
  WallTime,
} from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';

/** The state of a message. Completed messages are deleted. */
export type QueueMessageState =
  | { readonly type: 'ready' }
  /** Held by a consumer until it reports an outcome or its machine's session ends. The report must carry the token. */
  | {
      readonly type: 'taken';
      readonly session: SessionId;
      readonly owner: string;
      readonly token: FencingToken;
      readonly at: WallTime;
    }
  /** Delayed for `delayMs`, starting at slot `since`. */
  | { readonly type: 'resting'; readonly since: Slot; readonly delayMs: number }
  /** Out of retries; stays until a user retries or purges it. */
  | { readonly type: 'failed'; readonly at: WallTime };

/** The body of a message that is too large for the log or not text, and is stored as a blob on some machines. */
export interface LargeBody {
  readonly hash: ContentHash;
  readonly bytes: number;
  /** Offset of the body in a blob shared with other messages. */
  readonly from?: number | undefined;
  /** The ticket under which those machines retain the blob; unique to one stored blob. */
  readonly ticket: string;
  /** The machines that store the blob: the producer and the others that promised to retain it. */
  readonly at: readonly NodeId[];
}

export interface QueueMessage {
  /** The message's sequence number in its queue, from 1. */
  readonly id: number;
  /** For a large message, only its first line. */
  readonly body: string;
  /** Absent if `body` is the whole message. */
  readonly large?: LargeBody | undefined;
  /** A command reads the body with a newline at its end. */
  readonly isLine?: boolean | undefined;
  /** Higher priorities are delivered first. */
  readonly priority: number;
  /** De-duplication key: a second message with the same key is dropped. Empty for none. */
  readonly key: string;
  /** The number of retries after a failure. */
  readonly retries: number;
  readonly by: NodeId;
  readonly at: WallTime;
  readonly tries: number;
  /** Why the last try failed. */
  readonly reason: string;
  readonly place: QueueMessageState;
  /** At slot `since`, the message lost its priority and went behind the one with the id `behind`, which was the newest. */
  readonly postponed?: { readonly behind: number; readonly since: Slot } | undefined;
}

/** Reasons for tries that ended without a report from the consumer. */
export const machineLostReason = msgToStore('stored.consumerMachineLost');
export const consumerDiedReason = msgToStore('stored.consumerExited');

export const missingProgramReason = msgToStore('stored.consumerLackedProgram');

/**
 * What the end of a session means for the messages it holds:
 * - `closed`: the node stopped cleanly; the try does not count.
 * - `replaced`: the node crashed and started again; the try has failed.
 * - `expired`: the machine crashed, or merely sleeps; the try has failed, but one such loss never sets a message aside.
 * - `failed`: only in the entries of earlier releases; the try has failed, and the next one follows without a back-off.
 */
export type SessionLoss = 'closed' | 'replaced' | 'expired' | 'failed';

/** A client that waits for or holds a message. */
export interface QueueConsumer {
  readonly session: SessionId;
  readonly owner: string;
}

/** The owner name under which a consumer holds the `nth` message (from 0) of those it claimed as `owner`. */
export const claimOwnerName = (owner: string, nth: number): string => `${owner}.${nth}`;

export interface QueueSnapshot {
  readonly name: QueueName;
  readonly nextId: number;
  /** Sorted by id. */
  readonly messages: readonly QueueMessage[];
  /** The waiting consumers, in delivery order. */
  readonly takers: readonly QueueConsumer[];
  /** Keys of completed messages, oldest first, which still count as duplicates. */
  readonly doneKeys: readonly string[];
  readonly done: number;
}

/** A message delivered to a consumer. */
export interface QueueDelivery extends QueueConsumer {
  readonly queue: QueueName;
  readonly message: number;
  readonly token: FencingToken;
}
