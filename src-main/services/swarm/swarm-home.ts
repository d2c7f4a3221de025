import { chmod, readdir, stat, mkdir } from 'node:fs/promises';
import { join, basename } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { listOwn } from '../../os/own-folders.ts';
import { runtimeFiles, isMachineKey } from '../../os/own-layout.ts';
import { readFailure } from '../common/file-failure.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import {
  chooseFolderName,
  filesAmong,
  folderNames,
  homeEntries,
  ownerOfFile,
  withoutDraftSuffix,
} from './home-entries.ts';
import { succeeds } from '../common/succeeds.ts';
import { isSystemFile } from '../../../shared/domain/system-files.ts';

/** `names` has the folders that are not under their usual name. */
export function swarmHome(root: string, names: ReadonlyMap<string, string> = new Map()): SwarmHome {
  const folder = (name: string): string => join(root, names.get(name) ?? name);
  return {
    root,
    folder,
    journal: folder('journal'),
    content: folder('content'),
    attempts: folder('attempts'),
    tails: folder('tails'),
    submissions: folder('submissions'),
    sending: folder('sending'),
    mail: folder('mail'),
    balancedJobLog: folder('book'),
    jobLogs: folder('shared-books'),
    workspaces: folder('workspaces'),
    hooks: folder('hooks'),
    pieces: folder('pieces'),
    plans: folder('plans'),
  };
}

/** Finds the folders of a home, avoiding those of the user. Changes nothing. */
export async function findSwarmHome(root: string): Promise<SwarmHome> {
  const names = new Map<string, string>();
  for (const name of folderNames(homeEntries)) names.set(name, (await chooseFolderName(root, name)) ?? name);
  return swarmHome(root, names);
}

/** Creates the folders that have another name than usual, so that the choice lasts whatever becomes of the user's. */
export async function reserveFolders(home: SwarmHome): Promise<void> {
  for (const name of folderNames(homeEntries))
    if (basename(home.folder(name)) !== name) await succeeds(mkdir(home.folder(name), { mode: 0o700 }));
}

/** Holds the input files that a browser has uploaded. */
export const jobUploadsOf = ({ sending }: SwarmHome): string => join(sending, 'for-jobs');

/**
 * Restricts what is in the home to this user, since it has keys, files and output. This repairs permissions left open by a
 * user, an older version or a copy. A folder that also has the user's files keeps its permissions, for those who use them.
 */
export async function restrictHomePermissions(home: SwarmHome): Promise<void> {
  const namesIn = async (folder: string): Promise<string[]> =>
    (await readdir(folder).catch(() => [])).filter((name) => !isSystemFile(name));
  const restrict = (path: string, mode: number): Promise<void> =>
    chmod(path, mode).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw new FailureError(readFailure(path, error), { cause: error });
    });
  const own = folderNames(homeEntries).map(home.folder);
  for (const folder of own) {
    const count = (await isOpen(folder)) ? (await namesIn(folder)).length : 0;
    if (count > 0 && count <= (await listOwn(folder)).length) await restrict(folder, 0o700);
  }
  const files: string[] = [];
  for (const entry of filesAmong(homeEntries)) {
    const path = join(home.root, entry.file);
    own.push(path);
    if ((await isOpen(path)) && (await ownerOfFile(home.root, entry)) === 'skein') files.push(path);
  }
  // The key goes last: while it is open, the other files are recognised although they are open too.
  for (const path of files.sort((one, other) => Number(isMachineKey(one)) - Number(isMachineKey(other))))
    await succeeds(chmod(path, 0o600));
  const isOwn = (name: string): boolean =>
    runtimeFiles.has(name) || own.includes(join(home.root, withoutDraftSuffix(name)));
  if ((await namesIn(home.root)).every(isOwn)) await restrict(home.root, 0o700);
}

const isOpen = async (path: string): Promise<boolean> =>
  process.platform !== 'win32' && (((await stat(path).catch(() => null))?.mode ?? 0) & 0o077) !== 0;
