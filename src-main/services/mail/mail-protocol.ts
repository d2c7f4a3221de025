import { isFailure, type Failure } from '../../../shared/domain/failure.ts';
import { isRecord, malformed } from '../common/stream-messages.ts';
import type { InboxMessage } from './mail-state.ts';

/**
 * The mail protocol: the sender opens a stream with an ordered batch of messages, and the receiver reports for each
 * whether it is on disk. The sender repeats an unacknowledged batch before it sends the next.
 */
export const mailService = 'mail';
export const mailBatchMessagesMax = 256;
/** The most body characters in one batch, unless a single message is longer. */
export const mailBatchCharsMax = 512 * 1_024;
/** JSON escapes take up to six bytes per character. */
export const mailRequestBytesMax = 6 * mailBatchCharsMax + 256 * 1_024;
export const mailResponseBytesMax = 256 * 1_024;

const bodyCharsMax = 65_536;
const boxCharsMax = 200;

export type MailPayload = Pick<InboxMessage, 'key' | 'box' | 'body'>;

/** For each message: null if it is on the receiver's disk, otherwise why not. */
export type MailAcks = readonly (Failure | null)[];

/** Throws `malformed` unless `message` is a valid batch. */
export function parseMailBatch(message: unknown): readonly MailPayload[] {
  const letters = isRecord(message) ? message['letters'] : null;
  if (!Array.isArray(letters) || letters.length > mailBatchMessagesMax) throw malformed('no messages for mailboxes');
  return (letters as readonly unknown[]).map((letter) => {
    const { key, box, body } = isRecord(letter) ? letter : {};
    if (typeof key !== 'string' || !/^[0-9a-f-]{36}$/i.test(key)) throw malformed('a message without a name');
    if (typeof box !== 'string' || box === '' || box.length > boxCharsMax || /\p{Cc}/u.test(box))
      throw malformed('a message for no mailbox');
    if (typeof body !== 'string' || body.length > bodyCharsMax) throw malformed('a message that is too long');
    return { key, box, body };
  });
}

/** Throws `malformed` unless `message` has exactly `count` acknowledgements. */
export function parseMailAcks(message: unknown, count: number): MailAcks {
  const answers = isRecord(message) ? message['answers'] : null;
  if (!Array.isArray(answers) || answers.length !== count) throw malformed('no answer for each message');
  return (answers as readonly unknown[]).map((answer) => {
    if (answer === null || isFailure(answer)) return answer;
    throw malformed('an answer that says nothing');
  });
}
