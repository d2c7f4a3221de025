import { dirname } from 'node:path';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { withLinkFallback } from '../../../files/manifests/symlink-fallback.ts';
import { withPosixModes } from '../../../files/manifests/windows-modes.ts';
import type { TaskInputs } from '../../../files/task-folders/work-folders.ts';

interface AdaptContext {
  readonly store: ContentStore;
  readonly folder: AttemptFolder;
  readonly isFromWindows: boolean;
}

/** The shared inputs of a job are converted once, not for each of its tasks. */
const sharedWithPosixModes = new WeakMap<readonly StagedEntry[], readonly StagedEntry[]>();

/**
 * Adapts a task's inputs to this machine: POSIX modes for files from Windows, and copies where links cannot be made.
 * Their blobs must be in the store.
 */
export async function adaptInputsToPlatform(
  inputs: TaskInputs,
  { store, folder, isFromWindows }: AdaptContext,
): Promise<TaskInputs> {
  let { shared, own } = inputs;
  if (isFromWindows) {
    shared = sharedWithPosixModes.get(shared) ?? (await withPosixModes(shared, store));
    sharedWithPosixModes.set(inputs.shared, shared);
    own = await withPosixModes(own, store);
  }

  const all = [...shared, ...own];
  const { entries } = await withLinkFallback(all, dirname(folder.root));
  if (entries === all) return { ...inputs, shared, own };
  // The copies count as the task's own inputs, because a link among the shared inputs may point to one of the task's
  // own files.
  const sharedWithoutLinks = shared.filter((entry) => entry.type !== 'link');
  const sharedPaths = new Set(sharedWithoutLinks.map(({ path }) => path));
  return { ...inputs, shared: sharedWithoutLinks, own: entries.filter(({ path }) => !sharedPaths.has(path)) };
}
