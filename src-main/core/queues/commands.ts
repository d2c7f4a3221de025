import type { FencingToken, NodeId, QueueName, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { QueueMessage, QueueConsumer } from './records.ts';
import type { Fence } from '../../../shared/domain/fence.ts';

export interface NewMessage extends Pick<QueueMessage, 'body' | 'large' | 'isLine' | 'priority' | 'key' | 'retries'> {
  /** The message is not delivered before this delay has passed. */
  readonly delayMs: number;
}

/** The result of processing a message: `done`, `back` for one returned unprocessed, or a failure with its reason. */
export type MessageOutcome =
  | { readonly type: 'done' }
  | { readonly type: 'back'; readonly lacksProgram?: boolean | undefined }
  | { readonly type: 'failed'; readonly reason: string };

export type QueueCommand =
  /** The first message creates the queue. */
  | {
      readonly type: 'messages-put';
      readonly queue: QueueName;
      readonly by: NodeId;
      readonly messages: readonly NewMessage[];
      readonly fences?: readonly Fence[] | undefined;
    }
  /**
   * Requests the next message, now or once there is one. A consumer that already holds a message gets the same one
   * again.
   */
  | ({ readonly type: 'message-wanted'; readonly queue: QueueName } & QueueConsumer)
  /** Takes up to `most` ready messages at once, each under the owner name that `claimOwnerName` gives. */
  | ({ readonly type: 'messages-claimed'; readonly queue: QueueName; readonly most: number } & QueueConsumer)
  /** Stops waiting, and returns any message that the consumer holds. */
  | ({ readonly type: 'message-unwanted'; readonly queue: QueueName } & QueueConsumer)
  | {
      readonly type: 'message-settled';
      readonly queue: QueueName;
      readonly session: SessionId;
      readonly message: number;
      readonly token: FencingToken;
      readonly outcome: MessageOutcome;
    }
  /** Deletes messages that no consumer holds: only the failed ones, or all. */
  | {
      readonly type: 'queue-purged';
      readonly queue: QueueName;
      readonly failedOnly: boolean;
      readonly by: string;
      /** Deletes no message but this one. */
      readonly message?: number | undefined;
      readonly fences?: readonly Fence[] | undefined;
    }
  /** Requeues failed messages; null `messages` means all of them. */
  | {
      readonly type: 'messages-retried';
      readonly queue: QueueName;
      readonly messages: readonly number[] | null;
      readonly fences?: readonly Fence[] | undefined;
    }
  /** The delay of the messages delayed at slot `since` for `delayMs` has elapsed on the coordinator's clock. */
  | {
      readonly type: 'rest-ended';
      readonly queue: QueueName;
      readonly since: Slot;
      readonly delayMs: number;
    };
