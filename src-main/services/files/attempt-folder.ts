import { constants } from 'node:fs';
import { access, chmod, readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { readableName } from '../../../shared/domain/file-names.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { manyResultsLevel } from '../../core/levels/feature-levels.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { FileLooks } from '../../ports/file-looks.ts';
import type { Logger } from '../../ports/logger.ts';
import type { DroppedOutput } from '../../ports/process-runner.ts';
import { changedOutputs } from './changed-outputs.ts';
import { selectFiles } from './file-selection.ts';
import { isDiskFailure } from '../common/file-failure.ts';
import { removeTree } from '../common/remove-folder.ts';
import { isRecord } from '../common/stream-messages.ts';
import { succeeds } from '../common/succeeds.ts';
import type { SelectedEntry } from './folder-walk.ts';
import { storeEntries } from './storing.ts';
import { systemPath } from '../../system-path.ts';
import { withModesOf } from './windows-modes.ts';

/** Files one attempt may bring back: the frames of an hour's film. */
export const outputFilesMax = 100_000;
const outputFilesMaxBefore = 10_000;

export interface AttemptFolder {
  readonly root: string;
  /** Where the program runs and its files are. */
  readonly work: string;
  readonly stdout: string;
  readonly stderr: string;
  /** Where its program may say how far it is. */
  readonly progress: string;
}

/** `81.3.1`: the last part is the attempt's number. */
export const folderName = ({ job, index, attempt }: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): string =>
  `${job}.${index}.${attempt}`;

export function attemptFolder(attemptsHome: string, key: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): AttemptFolder {
  const root = join(attemptsHome, folderName(key));
  const of = (name: string): string => `${root}${sep}${name}`;
  return { root, work: of('work'), stdout: of('stdout'), stderr: of('stderr'), progress: of('progress') };
}

export interface OutputOptions {
  readonly store: ContentStore;
  readonly hold: ContentHold;
  /** The feature level of the swarm. */
  readonly level: number;
  /** What was placed there: it comes back only where the program changed it. */
  readonly inputs: readonly StagedEntry[];
  /** Whether every pattern must match something. */
  readonly complete: boolean;
  /** The program saw nothing beside its folder: no link of its making brings anything else back. */
  readonly isConfined?: boolean;
  /** When the program was started, by the wall clock. */
  readonly startedAt?: number;
}

/** What a program brings back. */
export interface Outputs {
  readonly entries: readonly StagedEntry[];
  /** What is left out, in sentences for people. */
  readonly remarks: readonly string[];
}

/**
 * The output files that the patterns name, taken into the store and held. Fails naming a pattern that matches nothing, where
 * each must; throws a FailureError of the disk.
 */
export async function storeOutputs(
  folder: AttemptFolder,
  patterns: readonly string[],
  { store, hold, level, inputs, complete, isConfined = false, startedAt }: OutputOptions,
): Promise<Result<Outputs>> {
  const most = level >= manyResultsLevel ? outputFilesMax : outputFilesMaxBefore;
  const closed: string[] = [];
  const looks = openingLooks(store.looks, (path) => closed.push(path));
  // What the program found there does not count.
  const filesMax = most + inputs.length;
  const options = {
    looks,
    cwd: folder.work,
    foldersWhole: true,
    filesMax,
    mayMiss: !complete,
    staysInside: isConfined,
  };
  const selected = await selectFiles(patterns, options);
  if (!selected.ok) {
    const { code, message } = selected.failure;
    return code === 'not-found'
      ? fail(
          'not-found',
          `The program ended well but an output is missing. ${message.replace(` in ${folder.work}`, '')}`,
        )
      : selected;
  }
  const found = process.platform === 'win32' ? withModesOf(inputs, selected.value.entries) : selected.value.entries;
  const changed = await changedOutputs(found, { patterns, inputs, store, startedAt });
  if (changed.length > most)
    return fail(
      'limit-reached',
      `The program left ${changed.length} files as results; ${most} of one task can come back.`,
      'Have it put them into one, for instance with tar.',
    );
  const { readable, remarks } = await readableOnes(changed);
  const entries = await storeEntries(readable, store, { hold, level, filesMax: most, mayMove: true });
  const shut = closed.map((path) => `The folder ${readableName(relative(folder.work, path))} could not be read.`);
  return ok({ entries, remarks: [...selected.value.remarks, ...shut, ...remarks] });
}

/**
 * Whatever a program created or changed, taken into the store and held. Nobody named these files, so only a disk failure fails the
 * task, and links are not followed out of its folder.
 */
export async function storeCreatedFiles(
  folder: AttemptFolder,
  options: Omit<OutputOptions, 'complete'>,
): Promise<Result<Outputs>> {
  if (options.inputs.length === 0 && (await readdir(systemPath(folder.work)).catch(() => [])).length === 0)
    return ok({ entries: [], remarks: [] });
  const outputs = await storeOutputs(folder, ['.'], { ...options, complete: false, isConfined: true });
  if (outputs.ok || isDiskFailure(outputs.failure)) return outputs;
  const remark =
    outputs.failure.code === 'limit-reached'
      ? `A task created more than ${outputFilesMax} files, and none came back. Name those you need with --output.`
      : `The files of a task did not come back: ${outputs.failure.message}`;
  return ok({ entries: [], remarks: [remark] });
}

/** A program may close its own folders as well. What stays closed is told, and counts as empty. */
function openingLooks(looks: FileLooks, closed: (folder: string) => void): FileLooks {
  const whenClosed = (otherwise: () => ReturnType<FileLooks['list']>) => (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EACCES' && error.code !== 'EPERM') throw error;
    return otherwise();
  };
  return {
    look: (paths) => looks.look(paths),
    list: (folder, most) =>
      looks
        .list(folder, most)
        .catch(whenClosed(() => chmod(systemPath(folder), 0o700).then(() => looks.list(folder, most))))
        .catch(
          whenClosed(() => {
            closed(folder);
            return Promise.resolve({ names: [], founds: [] });
          }),
        ),
  };
}

/** A program may forbid its own results to be read, or have them made by another user: a container, for instance. */
async function readableOnes(
  entries: readonly SelectedEntry[],
): Promise<{ readonly readable: readonly SelectedEntry[]; readonly remarks: readonly string[] }> {
  const [readable, remarks]: [SelectedEntry[], string[]] = [[], []];
  for (const entry of entries) {
    const place = entry.type === 'file' ? systemPath(entry.absolute) : null;
    const mayRead = place === null || (await succeeds(access(place, constants.R_OK).catch(() => chmod(place, 0o600))));
    if (mayRead) readable.push(entry);
    else remarks.push(`${readableName(entry.path)} belongs to another user and could not be read.`);
  }
  return { readable, remarks };
}

/** Frees the disk of an attempt's files; its output text stays to be read. A failure only costs space. */
export async function removeWork(folder: AttemptFolder, logger: Logger): Promise<void> {
  // Many tasks leave no file.
  await rmdir(folder.work)
    .catch(() => removeTree(folder.work))
    .catch((error: unknown) => {
      logger.warn('the folder of an attempt could not be removed', { folder: folder.work, reason: String(error) });
    });
}

/** Notes beside the output text how much of it was not kept, for whoever reads it later. */
export async function noteDropped(folder: AttemptFolder, dropped: DroppedOutput, logger: Logger): Promise<void> {
  if (dropped.stdout + dropped.stderr === 0) return;
  await writeFile(droppedPath(folder), JSON.stringify(dropped)).catch((error: unknown) => {
    logger.warn('the amount of dropped output could not be noted', { folder: folder.root, reason: String(error) });
  });
}

/** Bytes of each stream that were not kept; nothing where nothing was noted. */
export async function droppedOf(folder: AttemptFolder): Promise<DroppedOutput> {
  const text = await readFile(droppedPath(folder), 'utf8').catch(() => '{}');
  const noted: unknown = JSON.parse(text);
  const count = (value: unknown): number => (typeof value === 'number' && Number.isSafeInteger(value) ? value : 0);
  return isRecord(noted)
    ? { stdout: count(noted['stdout']), stderr: count(noted['stderr']) }
    : { stdout: 0, stderr: 0 };
}

const droppedPath = (folder: AttemptFolder): string => join(folder.root, 'dropped.json');
