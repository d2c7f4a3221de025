import type {
  ContentHash,
  FencingToken,
  NodeId,
  QueueName,
  SessionId,
  Slot,
  WallTime,
} from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { largeMessagesLevel, sharedMessagesLevel } from '../levels/feature-levels.ts';
import {
  idCharsMax,
  largeMessageCopiesMax,
  nameCharsMax,
  queueMessageBytesMax,
  reasonCharsMax,
} from '../machine/limits.ts';
import type { MessageOutcome, NewMessage } from '../queues/commands.ts';
import type { LargeBody, QueueMessageState, QueueMessage, QueueSnapshot, QueueConsumer } from '../queues/records.ts';
import { added, count, list, record, required, shapesOf, text, type FieldsOf, type VariantsOf } from './schema.ts';
import { anyOf, branded, isCount, isNumber, isText, listOf, objectOf, oneOf, optional } from './shape-guards.ts';

const largeBody = record<LargeBody>('LargeBody', {
  hash: required(1, text<ContentHash>(idCharsMax)),
  bytes: required(2, count),
  ticket: required(3, text(idCharsMax)),
  at: list(4, text<NodeId>(idCharsMax), largeMessageCopiesMax),
  from: added(5, count, { level: sharedMessagesLevel, what: msg('feature.sharedMessageBlob') }),
});

export const newMessageFields: FieldsOf<NewMessage> = {
  body: required(1, text(queueMessageBytesMax)),
  priority: required(2, count),
  key: required(3, text(nameCharsMax)),
  retries: required(4, count),
  delayMs: required(5, count),
  large: added(6, largeBody, { level: largeMessagesLevel, what: msg('feature.largeMessage') }),
};

export const queueConsumerFields: FieldsOf<QueueConsumer> = {
  session: required(2, text<SessionId>(idCharsMax)),
  owner: required(3, text(nameCharsMax)),
};

export const messageOutcomeVariants: VariantsOf<MessageOutcome> = {
  done: [1, 'MessageDone', {}],
  back: [2, 'MessageBack', {}],
  failed: [3, 'MessageFailed', { reason: required(1, text(reasonCharsMax)) }],
};

const isTime = branded<WallTime>(isNumber);

const messageStateShape = anyOf<QueueMessageState>(
  objectOf({ type: oneOf(['ready']) }),
  objectOf({
    ...shapesOf(queueConsumerFields),
    type: oneOf(['taken']),
    token: branded<FencingToken>(isCount),
    at: isTime,
  }),
  objectOf({ type: oneOf(['resting']), since: branded<Slot>(isCount), delayMs: isCount }),
  objectOf({ type: oneOf(['failed']), at: isTime }),
);

export const queueShape = objectOf<QueueSnapshot>({
  name: branded<QueueName>(isText),
  nextId: isCount,
  messages: listOf(
    objectOf<QueueMessage>({
      ...{ id: isCount, body: isText, large: optional(largeBody.is), priority: isCount, key: isText, retries: isCount },
      ...{ by: branded<NodeId>(isText), at: isTime, tries: isCount, reason: isText, place: messageStateShape },
    }),
  ),
  takers: listOf(objectOf(shapesOf(queueConsumerFields))),
  doneKeys: listOf(isText),
  done: isCount,
});
