/**
 * Gives a task a profile of its own for a program that cannot share one. Every task gets it, since any script may start the program,
 * so it costs next to nothing unless it is used.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emptyFolderSync, makeTemporaryFolder, removeTree } from '../../../../os/own-folders.ts';
import { removeEmptyFolderSync } from '../../../../os/single-files.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { ProgramProfile } from '../../../programs/program.ts';
import { profileInTmp } from '../attempt/tool-paths.ts';

interface Setting {
  readonly programs: ProgramRegistry;
  /** Only the owner's own tasks start with the owner's settings. */
  readonly isOwnTask: boolean;
  readonly isConfined: boolean;
  readonly logger: Pick<Logger, 'warn'>;
}

/** A copy of the user's settings. The stamps are those of the original and of the copy, when it was made. */
interface Copy {
  readonly folder: string;
  readonly sourceStamp: string;
  readonly stamp: string;
}

const spareMs = 5 * 60_000;
/** The copies that their last task has not used, each with the timer that deletes it. */
const spares = new Map<Copy, NodeJS.Timeout>();

process.on('exit', () => {
  for (const { folder } of spares.keys().filter((copy) => existsSync(copy.folder))) {
    emptyFolderSync(folder);
    removeEmptyFolderSync(folder);
  }
});

export async function withTemporaryProfile<Exit>(
  request: ProcessRequest,
  { programs, isOwnTask, isConfined, logger }: Setting,
  run: (request: ProcessRequest) => Promise<Exit>,
): Promise<Exit> {
  const profile = programs.profileNeededWith(request.env);
  if (profile === undefined) return run(request);
  const withProfileIn = (folder: string): ProcessRequest => ({
    ...request,
    env: { ...request.env, ...profile.variables(folder) },
  });
  const source = isOwnTask ? profile.userSettings(request.env) : undefined;
  if (source === undefined) {
    // The program creates the folder. A sandbox has a `/var/tmp` of its own.
    if (isConfined) return run(withProfileIn(`/var/tmp/${profileInTmp}`));
    const folder = join(tmpdir(), `${profileInTmp}-${randomBytes(8).toString('hex')}`);
    return run(withProfileIn(folder)).finally(async () => existsSync(folder) && succeeds(removeTree(folder)));
  }
  // Most tasks never start the program, so none may fail over its settings. It then has the original, as outside Skein.
  const copy = await takeCopy(profile, source).catch((error: unknown) => {
    logger.warn('could not copy a profile', { source, error });
    return null;
  });
  if (copy === null) return run(request);
  const folders = [...(request.folders ?? [request.cwd]), copy.folder];
  return run({ ...withProfileIn(copy.folder), folders }).finally(() => release(copy));
}

/** Changes when a program saves settings in the folder or in one of its entries. Synchronous, because the task keeps its slot meanwhile. */
function stampOf(folder: string): string {
  const paths = existsSync(folder) ? [folder, ...readdirSync(folder).map((name) => join(folder, name))] : [];
  return paths.map((path) => `${path} ${statSync(path, { throwIfNoEntry: false })?.ctimeMs}`).join();
}

async function takeCopy(profile: ProgramProfile, source: string): Promise<Copy> {
  const sourceStamp = stampOf(source);
  const spare = spares.keys().find((copy) => copy.sourceStamp === sourceStamp && isUnused(copy));
  if (spare !== undefined) {
    clearTimeout(spares.get(spare));
    spares.delete(spare);
    return spare;
  }
  const folder = await makeTemporaryFolder('profile');
  try {
    await profile.copySettings(source, folder);
    return { folder, sourceStamp, stamp: stampOf(folder) };
  } catch (error) {
    await succeeds(removeTree(folder));
    throw error;
  }
}

const isUnused = ({ folder, stamp }: Copy): boolean => stampOf(folder) === stamp;

async function release(copy: Copy): Promise<void> {
  const remove = (): Promise<boolean> => {
    spares.delete(copy);
    return succeeds(removeTree(copy.folder));
  };
  if (isUnused(copy)) spares.set(copy, setTimeout(() => void remove(), spareMs).unref());
  else await remove();
}
