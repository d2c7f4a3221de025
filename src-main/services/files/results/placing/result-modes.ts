/** The permissions of results, as close as possible to what the same command would have left locally. */
import type { StagedEntry, StagedFile, StagedFolder } from '../../../../../shared/domain/task.ts';

interface CreationRules {
  readonly umask: number;
  /** See `defaultAclBitsIn`. */
  readonly defaultAclBits?: number | undefined;
}

interface ModeContext extends CreationRules {
  /** The permission bits of the file that the result replaces; null if there is none. */
  readonly replacedMode: number | null;
  /** The input that the task had at this path. */
  readonly given: StagedEntry | undefined;
}

/** Maps a mode that results from the usual umask 022 on a worker to the mode that the program probably asked for. */
const requestedModes = new Map([
  [0o644, 0o666],
  [0o755, 0o777],
]);

/** The mode of a result that is a new file or folder. */
export function creationMode({ mode }: { readonly mode: number }, { umask, defaultAclBits }: CreationRules): number {
  return defaultAclBits === undefined ? mode & ~umask : (requestedModes.get(mode) ?? mode) & defaultAclBits;
}

/** The mode of a result, which may replace an existing file or folder. */
export function resultMode({ type, mode }: StagedFile | StagedFolder, context: ModeContext): number {
  const { umask, replacedMode, given } = context;
  if (replacedMode === null) return creationMode({ mode }, context);
  // The task has not changed the permissions, so the existing file keeps its own.
  if (given?.type === type && given.mode === mode) return replacedMode;
  // The task received the file with the old bits, so any difference is the process's own chmod.
  if (given?.type === type) {
    const changed = mode ^ given.mode;
    return (replacedMode & ~changed) | (mode & changed & (~umask | replacedMode));
  }
  // The task has replaced its input with an entry of another type.
  if (given !== undefined) return mode & (~umask | replacedMode);
  // Overwriting a file keeps its permissions, but a result that the process made private stays private.
  // The result is executable only for those who may read the existing file.
  const executable = mode & 0o111 & (replacedMode >> 2);
  const isPrivate = (mode & 0o077) === 0;
  return ((replacedMode & 0o666) | executable) & (isPrivate ? 0o700 : 0o777);
}
