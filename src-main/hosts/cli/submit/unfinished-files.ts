import { english } from '../../../../shared/language/message.ts';
import { stillBeingWrittenWarning, readWhenSettled } from '../../../os/wait-for-writers.ts';
import type { CliContext } from '../cli-context.ts';

/** Runs `read`, which reads the file at `path` or has the node read it, and warns if the file is still being written. */
export const readingFile = <Value>(context: CliContext, path: string, read: () => Promise<Value>): Promise<Value> =>
  readWhenSettled(path, read, () => context.note(english(stillBeingWrittenWarning(path))));

/** Like `readingFile`, for standard input that is redirected from a file. */
export const readingStdin = <Value>(context: CliContext, read: () => Promise<Value>): Promise<Value> =>
  context.world.stdinKind === 'file'
    ? readWhenSettled(0, read, () => context.note(english(stillBeingWrittenWarning('The file on standard input'))))
    : read();
