import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import type { UserFiles } from '../../../../ports/user-files.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { findHardLinks } from '../../../files/inputs/hard-links.ts';

/** Marks the files that are hard links to each other here, so that a workspace links them too. */
export async function withLinkGroups(
  staged: readonly StagedEntry[],
  selected: readonly SelectedEntry[],
  userFiles: Pick<UserFiles, 'inspect'>,
): Promise<readonly StagedEntry[]> {
  // A stored file is not the one that lies in the folder, but another version of it.
  const onDisk = selected.filter((entry) => entry.type === 'file').filter(({ stored }) => stored === undefined);
  const files = new Map(onDisk.map((file) => [file.path, file]));
  const groups = await findHardLinks(files, (path) => files.get(path)?.absolute ?? path, userFiles);
  if (groups.length === 0) return staged;

  const groupOf = new Map(groups.flatMap((paths, number) => paths.map((path) => [path, String(number)])));
  return staged.map((entry) =>
    entry.type === 'file' && groupOf.has(entry.path) ? { ...entry, linkGroup: groupOf.get(entry.path) } : entry,
  );
}
