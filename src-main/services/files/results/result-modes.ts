/** The permissions of results, as close as possible to what the same command would have left locally. */
import type { StagedEntry, StagedFile, StagedFolder } from '../../../../shared/domain/task.ts';

interface CreationRules {
  readonly umask: number;
  /** See `defaultRightsIn`. */
  readonly defaultRights?: number | undefined;
}

interface ModeOrigin extends CreationRules {
  /** The permission bits of what is here now. */
  readonly replaced: number | null;
  /** The input that the task had at this path. */
  readonly given: StagedEntry | undefined;
}

/** What programs usually ask for, by what the usual umask of a worker leaves of it. */
const requestedModes = new Map([
  [0o644, 0o666],
  [0o755, 0o777],
]);

export function creationMode({ mode }: { readonly mode: number }, { umask, defaultRights }: CreationRules): number {
  return defaultRights === undefined ? mode & ~umask : (requestedModes.get(mode) ?? mode) & defaultRights;
}

export function resultMode({ type, mode }: StagedFile | StagedFolder, origin: ModeOrigin): number {
  const { umask, replaced, given } = origin;
  if (replaced === null) return creationMode({ mode }, origin);
  // Unless the task has changed the permissions, those that the file has now stay.
  if (given?.type === type && given.mode === mode) return replaced;
  // The task received the file with the old bits, so any difference is the process's own chmod.
  if (given?.type === type) {
    const changed = mode ^ given.mode;
    return (replaced & ~changed) | (mode & changed & (~umask | replaced));
  }
  if (given !== undefined) return mode & (~umask | replaced);
  // Overwriting a file keeps its permissions, but a result that the process made private stays private.
  const executable = mode & 0o111 & (replaced >> 2);
  return ((replaced & 0o666) | executable) & ((mode & 0o077) === 0 ? 0o700 : 0o777);
}
