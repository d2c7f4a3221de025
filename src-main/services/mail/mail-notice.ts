import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MailState } from './mail-state.ts';

/** What a user who leaves a swarm must know about this machine's mail. Empty if there is none. */
export function remainingMailNotice({ letters, outgoing }: MailState): Text {
  const undelivered = [...outgoing.values()].filter(({ isGivenUp }) => !isGivenUp).length;
  return sentences(
    letters.size === 0 ? '' : msg('messaging.unreadMailStays', { count: letters.size }),
    undelivered === 0 ? '' : msg('messaging.undeliveredMailStays', { count: undelivered }),
  );
}
