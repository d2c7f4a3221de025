/** Replaces symbolic links with copies of their targets, for file systems that do not support links. */
import { randomUUID } from 'node:crypto';
import { lstat, mkdir, symlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedLink } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeFile } from '../../../os/single-files.ts';

/** Limits folder copies: nested symlinks to folders multiply, and each takes a pass over the list. */
const folderCopiesMax = 1_000;
/** The longest chain of symlinks that Linux follows. */
const chainMax = 40;
const remarksMax = 20;

/**
 * Replaces each symlink with a copy of its target among the entries. Symlinks to anything else, or to one of their own
 * ancestors, are dropped.
 */
export function copyLinkTargets(entries: readonly StagedEntry[], entriesMax: number): readonly StagedEntry[] {
  const entriesByPath = new Map(entries.map((entry) => [entry.path, entry]));
  const copies = new Map<string, StagedEntry>();
  let folderCopies = 0;
  const add = (entry: StagedEntry, path: string, followedLinks: readonly string[]): void => {
    if (copies.size >= entriesMax) return;
    if (entry.type === 'link') follow(entry, path, followedLinks);
    else copies.set(path, { ...entry, path });
  };
  const follow = (link: StagedLink, path: string, followedLinks: readonly string[]): void => {
    const target = posix.join(posix.dirname(link.path), link.target).replace(/\/$/, '');
    const links = [...followedLinks, link.path];
    if (link.target.startsWith('/') || links.length > chainMax) return;
    if (links.some((from) => from === target || isIn(from, target))) return;
    const found = entriesByPath.get(target);
    if (found !== undefined) add(found, path, links);
    if (found !== undefined && found.type !== 'folder') return;

    // The target is a folder, which need not have an entry of its own.
    folderCopies++;
    if (folderCopies > folderCopiesMax) return;
    for (const entry of entries)
      if (isIn(entry.path, target)) add(entry, path + entry.path.slice(target.length), links);
  };
  for (const entry of entries) add(entry, entry.path, []);
  return [...copies.values()];
}

const isIn = (path: string, folder: string): boolean => folder === '.' || path.startsWith(`${folder}/`);

/**
 * Returns the entries to write below `folder`. They are unchanged, unless they include symlinks and none can be created
 * there. To find out, this creates a test link that is named after `key`, so a retry with the same key removes a link
 * that a crash has left. With `needsFolder`, a missing `folder` is not created.
 */
export async function withLinkFallback(
  entries: readonly StagedEntry[],
  folder: string,
  { needsFolder = false, key = randomUUID() }: { needsFolder?: boolean; key?: string } = {},
): Promise<{ readonly entries: readonly StagedEntry[]; readonly remarks: readonly Text[] }> {
  const links = entries.filter((entry) => entry.type === 'link');
  if (links.length === 0 || (await canCreateLinks(folder, needsFolder, key))) return { entries, remarks: [] };
  // Links go last, so that the entry limit only ever drops copies.
  const ordered = [...entries.filter((entry) => entry.type !== 'link'), ...links];
  const copied = copyLinkTargets(ordered, entries.length + tasksPerJobMax);
  const remarks = links.slice(0, remarksMax).map(({ path }) => {
    const isCopied = copied.some((entry) => entry.path === path || isIn(entry.path, path));
    const values = { path: readableName(path) };
    return isCopied ? msg('files.linkCopied', values) : msg('files.linkSkipped', values);
  });
  return { entries: copied, remarks };
}

/**
 * Windows allows symlinks only in Developer Mode or for administrators, and FAT never does. Other errors are left to
 * the code that writes the files.
 */
async function canCreateLinks(folder: string, needsFolder: boolean, key: string): Promise<boolean> {
  const probe = toFsPath(join(folder, `.skein-${key}.tmp`));
  try {
    if (!needsFolder) await mkdir(toFsPath(folder), { recursive: true });
    await removeFile(probe);
    await symlink('target', probe, 'file');
    // Wine reports success and creates nothing.
    await lstat(probe);
    await removeFile(probe);
    return true;
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    return !['EPERM', 'ENOTSUP', 'ENOSYS', 'ENOENT', 'EISDIR', 'EINVAL'].includes(code);
  }
}
