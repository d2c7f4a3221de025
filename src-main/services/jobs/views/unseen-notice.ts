import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';

const shownMax = 3;

/** Says that a job's tasks do not get these files of its folder. */
export const describeUnseen = (names: readonly string[]): Text =>
  msg('submit.unseenFiles', {
    names: [...names.slice(0, shownMax).map(readableName), ...(names.length > shownMax ? ['…'] : [])].join(', '),
  });
