import type { ContentHash, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import {
  idCharsMax,
  largeMessageCopiesMax,
  nameCharsMax,
  queueMessageBytesMax,
  reasonCharsMax,
} from '../machine/limits.ts';
import type { MessageOutcome, NewMessage } from '../queues/commands.ts';
import type { LargeBody, QueueConsumer } from '../queues/records.ts';
import { added, count, flag, list, record, required, text, union, type FieldsOf } from './schema.ts';
import { lineMessagesLevel, missingProgramLevel } from '../levels/feature-levels.ts';

const largeBody = record<LargeBody>('LargeBody', {
  hash: required(1, text<ContentHash>(idCharsMax)),
  bytes: required(2, count),
  ticket: required(3, text(idCharsMax)),
  at: list(4, text<NodeId>(idCharsMax), largeMessageCopiesMax),
  from: added(5, count),
});

export const newMessageFields: FieldsOf<NewMessage> = {
  body: required(1, text(queueMessageBytesMax)),
  priority: required(2, count),
  key: required(3, text(nameCharsMax)),
  retries: required(4, count),
  delayMs: required(5, count),
  large: added(6, largeBody),
  isLine: added(7, flag, lineMessagesLevel),
};

export const queueConsumerFields: FieldsOf<QueueConsumer> = {
  session: required(2, text<SessionId>(idCharsMax)),
  owner: required(3, text(nameCharsMax)),
};

export const messageOutcome = union<MessageOutcome>('MessageOutcome', 'type', {
  done: [1, 'MessageDone', {}],
  back: [2, 'MessageBack', { lacksProgram: added(1, flag, missingProgramLevel) }],
  failed: [3, 'MessageFailed', { reason: required(1, text(reasonCharsMax)) }],
});

/** Marks a new message as a line, if a swarm of this level can store that. */
export const lineMark = (level: number): Pick<NewMessage, 'isLine'> =>
  level >= lineMessagesLevel ? { isLine: true } : {};
