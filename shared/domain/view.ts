import type { ContentHash } from './ids.ts';

/** What a worker needs to show a task the submitter's files. Paths are those of a view (`ports/view-source.ts`), and lead through no link. */
export interface ViewDetails {
  /** The folder that the task's folder stands for. */
  readonly folder: string;
  readonly home: string;
  /** The absolute paths in the command and its variables that lead into the view, each as it is spelled there. */
  readonly typed: readonly { readonly spelling: string; readonly path: string }[];
  /**
   * The typed paths and the folders of fonts that lie where a worker has its own files: in a system folder, in `/tmp` or in a hidden folder of
   * the home. They are the submitter's all the same, and so is `folder`.
   */
  readonly reached: readonly string[];
  /** The folders of the user's fonts. */
  readonly fonts: readonly string[];
  /** See `services/files/view/name-hashes.ts`. Absent if tasks get the files as they are when they start. */
  readonly names?: { readonly salt: string; readonly hashes: string } | undefined;
  /**
   * Hashed like `names`: the hidden entries of the submitter's home, apart from caches, and the folders in the private part of its `/tmp`.
   * What a worker has kept in their place is not shown.
   */
  readonly hidden?: ViewDetails['names'];
  /** For a project that runs in the background: what else lies in the folders that are sent ahead. See `services/files/view/sent-project.ts`. */
  readonly unsent?: readonly UnsentEntry[] | undefined;
  /** For a project that travels only for the machines without a view: the paths of the shared inputs that the others get too. */
  readonly ahead?: readonly string[] | undefined;
  /** For a job in the background: the typed files and folders that the task's folder lacks. See `services/files/view/select-copies.ts`. */
  readonly copies?: readonly TypedCopy[] | undefined;
}

export interface TypedCopy extends UnsentEntry {
  /** A folder whose entries are all among the copies, in the order of the submitter's disk. */
  readonly isListed?: boolean | undefined;
  /** Where a file's bytes are, if they were copied. */
  readonly content?: { readonly hash: ContentHash; readonly at: number } | undefined;
}

/** `entry` is a `SourceEntry`, with its 64-bit numbers in decimal. */
export interface UnsentEntry {
  readonly path: string;
  readonly entry: Record<'mode' | 'bytes' | 'links', number> &
    Record<'device' | 'inode' | 'modifiedNs' | 'changedNs' | 'version', string> &
    ({ readonly type: 'file' | 'folder' } | { readonly type: 'link'; readonly target: string });
}

/** At the top of a view, these are the worker's own. */
export const systemFolderNames: ReadonlySet<string> = new Set([
  ...['bin', 'boot', 'dev', 'etc', 'gnu', 'lib', 'lib32', 'lib64', 'libx32'],
  ...['nix', 'opt', 'proc', 'run', 'sbin', 'snap', 'sys', 'usr', 'var'],
]);

/** The reasons for hiding a file from a task that its user is told about. */
export const withheldReasons = ['key', 'excluded', 'declined', 'dependencies', 'setting'] as const;
export type WithheldReason = (typeof withheldReasons)[number];

/** In the home. The files in it and in its direct subfolders are settings, like the hidden files of the home itself. */
export const settingsFolder = '.config';

/** In the home. Apart from installed tools and keys, what programs keep there is the user's data, at any depth. */
export const dataFolder = '.local/share';

/** In the home. Like `settingsFolder`, these hold the entries of many programs, so each entry counts by itself. */
export const localFolders: readonly string[] = ['.local', dataFolder, '.local/state'];
