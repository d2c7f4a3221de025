import { msg } from '../language/msg.ts';
import { usageError } from './failure.ts';

const mebibytesMax = 4;

/** Throws `bad-input` for a job file that is too long. The command line checks it too, since the node may refuse the whole request. */
export function checkJobFileSize(text: string, name: string | undefined): void {
  if (text.length <= mebibytesMax * 1_024 ** 2) return;
  throw usageError(
    msg('jobFile.tooLarge', { name: name ?? msg('jobFile.theText'), max: mebibytesMax }),
    msg('jobFile.moveListToFile'),
  );
}
