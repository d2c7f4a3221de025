/** A task whose inputs were read again when it got its lock has a second manifest, which lists only those. */
import type { JobManifest, StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';

/** A job's manifest, and the item of one of its tasks. */
export interface TaskManifest {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
}

const stdinAmong = (entries: readonly StagedEntry[]): readonly StagedEntry[] =>
  entries.filter(({ path }) => path === stdinStagingPath);

/** Replaces the task's files. Its standard input cannot be read again, and stays. */
export function withRefreshedInputs({ manifest, item }: TaskManifest, refreshed: JobManifest): TaskManifest {
  const stdin = stdinAmong(manifest.shared);
  const shared = stdin.length === 0 ? refreshed.shared : [...refreshed.shared, ...stdin];
  // Each element of a batch has an item.
  const own = new Map(refreshed.items.flatMap(({ inputs }) => inputs).map((entry) => [entry.path, entry]));
  const { unread: _unread, ...element } = item;
  return {
    manifest: {
      ...manifest,
      shared,
      workspace: refreshed.workspace && { ...refreshed.workspace, followed: manifest.workspace?.followed },
      refreshesInputs: false,
    },
    item: { ...element, inputs: [...own.values(), ...stdinAmong(item.inputs)] },
  };
}
