/** Warns of inputs that a folder or a glob has brought along, and that the user probably did not mean to send. */
import { join, posix } from 'node:path';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { Exclusions } from '../../../files/inputs/exclusions.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { rulesWithoutGit } from '../../../files/inputs/git-rules.ts';
import { dependencyFolderNames } from '../../../files/paths/dependency-folders.ts';

/** Folders that tools manage, and that are rarely meant to be sent whatever their size. */
const toolFolders = new Set(['.git', '.hg', '.svn', '.tox', '.terraform', ...dependencyFolderNames]);
/** Folders that are often generated. Like those that git ignores, they are reported only when large. */
const buildFolders = new Set(['target', 'venv', '.gradle', '.cache', '.next', '__pycache__']);
const largeFolder = { bytes: 1_024 ** 2, files: 200 };

/** The input patterns that the user gave. */
interface InputRequest {
  readonly cwd: string;
  readonly patterns: readonly string[];
  /** Absolute paths that patterns name literally. */
  readonly literal: ReadonlySet<string>;
}

interface FolderSize {
  bytes: number;
  files: number;
}

/** Warns of large ignored folders, and says which flag leaves them out. */
export function inputWarnings(entries: readonly SelectedEntry[], request: InputRequest): readonly Text[] {
  const { cwd, literal } = request;
  const files = entries.filter((entry) => entry.type === 'file');
  const isGitIgnored = gitIgnoredIn(cwd);
  const isAskedFor = (folder: string): boolean =>
    literal.has(join(cwd, folder)) ||
    request.patterns.some((pattern) => pattern.split(/[\\/]/).includes(posix.basename(folder)));
  const folders = new Map<string, FolderSize>();
  for (const [path, size] of folderSizes(files)) {
    if (isInside(folders, path) || isAskedFor(path)) continue;
    const name = posix.basename(path);
    const isLarge = size.bytes >= largeFolder.bytes || size.files >= largeFolder.files;
    // Inside an ignored folder that was asked for, everything counts as ignored.
    const isIgnored = (): boolean => isGitIgnored(path, true) && !isGitIgnored(posix.dirname(path), true);
    if (toolFolders.has(name) || (isLarge && (buildFolders.has(name) || isIgnored()))) folders.set(path, size);
  }
  if (folders.size === 0) return [];
  const paths = [...folders.keys()];
  const remedy = paths.every((path) => isGitIgnored(path, true)) ? '--gitignore' : flagsFor('--exclude', paths);
  const foldersWithSizes = [...folders].map(([path, { bytes }]) => phrase`${path} (${byteAmount(bytes)})`);
  return [msg('submit.sendingIgnoredFolders', { folders: formatNameList(foldersWithSizes), remedy })];
}

/** The total size of each folder. Every folder comes before those inside it. */
function folderSizes(files: readonly SelectedFile[]): ReadonlyMap<string, FolderSize> {
  const sizes = new Map<string, FolderSize>();
  for (const { path, bytes } of files)
    for (let end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
      const folder = path.slice(0, end);
      const size = sizes.get(folder) ?? { bytes: 0, files: 0 };
      size.bytes += bytes;
      size.files += 1;
      sizes.set(folder, size);
    }
  return sizes;
}

function isInside(folders: ReadonlyMap<string, unknown>, path: string): boolean {
  const parent = posix.dirname(path);
  return parent !== '.' && (folders.has(parent) || isInside(folders, parent));
}

/** Returns a test for whether the `.gitignore` files under `cwd` ignore a path. They are read on first use. */
export function gitIgnoredIn(cwd: string): (path: string, isFolder: boolean) => boolean {
  let exclusions: Exclusions | undefined;
  return (path, isFolder) => {
    try {
      exclusions ??= new Exclusions(cwd, { gitignore: rulesWithoutGit() });
      return exclusions.excludedBy(join(cwd, path), isFolder) !== null;
    } catch {
      // An unreadable .gitignore must not stop a job that did not ask for it.
      return false;
    }
  };
}
