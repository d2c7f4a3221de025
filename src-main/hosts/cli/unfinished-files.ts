import { unfinishedWarning, whenWritten } from '../../file-writers.ts';
import type { CliContext } from './cli-context.ts';

/** Runs `read`, which reads the file at `path` or has the node read it, and warns if the file is still being written. */
export const readingFile = <Value>(context: CliContext, path: string, read: () => Promise<Value>): Promise<Value> =>
  whenWritten(path, read, () => context.note(unfinishedWarning(path)));

/** The same for standard input, where that is redirected from a file. */
export const readingStdin = <Value>(context: CliContext, read: () => Promise<Value>): Promise<Value> =>
  context.world.stdinKind === 'file'
    ? whenWritten(0, read, () => context.note(unfinishedWarning('The file on standard input')))
    : read();
