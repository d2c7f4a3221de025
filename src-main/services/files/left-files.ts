import { lstat, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readableName } from '../../../shared/domain/file-names.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { systemPath } from '../../system-path.ts';
import { entriesBelow } from '../common/folder-entries.ts';
import { parseJson } from '../common/node-record.ts';
import type { AttemptFolder } from './attempt-folder.ts';
import { isSameFile } from './same-bytes.ts';

/** Enough to tell a person what to ask for next time. */
const pathsMax = 20;
const lookedAtMax = 2_000;
const pathCharsMax = 1_000;
/** Systems keep the date of a file less exactly than others. */
const sameDateMs = 2_000;

/** People are told what the first tasks that succeeded have left: so many of them. */
export const tasksAsked = 20;

/** Whether a task is likely to be among these. All later ones are spared a walk through their folders. */
export const isAmongFirst = (index: number, succeeded: number): boolean => index < tasksAsked || succeeded < tasksAsked;

interface Noting {
  readonly inputs: readonly StagedEntry[];
  readonly store: ContentStore;
  readonly logger: Logger;
}

/**
 * Notes beside the output text which files a program made or changed that nobody asked for: they are about to go with their
 * folder. Answers whether there are any.
 */
export async function noteLeft(folder: AttemptFolder, { inputs, store, logger }: Noting): Promise<boolean> {
  const placed = new Map(inputs.map((input) => [input.path, input]));
  const left: string[] = [];
  try {
    let looks = 0;
    for await (const { path, isFile } of entriesBelow(folder.work)) {
      const before = placed.get(path);
      if (isFile && (before === undefined || (await isChanged(join(folder.work, path), before, store))))
        left.push(readableName(path));
      if (++looks === lookedAtMax || left.length === pathsMax) break;
    }
    if (left.length > 0) await writeFile(notePath(folder), JSON.stringify(left.sort()));
  } catch (error) {
    logger.debug('the files that a program left could not be noted', { folder: folder.root, reason: String(error) });
  }
  return left.length > 0;
}

/** A program that sets back the date of what it wrote keeps its secret: this is a hint, and each file need not be read for it. */
async function isChanged(path: string, before: StagedEntry, store: ContentStore): Promise<boolean> {
  if (before.type !== 'file') return true;
  const { size, mtimeMs } = await lstat(systemPath(path));
  if (size !== before.bytes) return true;
  const isAsPlaced = before.modifiedMs !== null && Math.abs(mtimeMs - before.modifiedMs) < sameDateMs;
  return !isAsPlaced && !(await isSameFile(path, before, store));
}

/** None where nothing was noted. */
export async function leftIn(folder: AttemptFolder): Promise<readonly string[]> {
  return checkedPaths(parseJson(await readFile(notePath(folder), 'utf8').catch(() => '[]')));
}

/** Another machine may have said them. */
export const checkedPaths = (value: unknown): readonly string[] =>
  (Array.isArray(value) ? value.slice(0, pathsMax) : []).filter(
    (path): path is string => typeof path === 'string' && path.length <= pathCharsMax,
  );

const notePath = ({ root }: AttemptFolder): string => join(root, 'left.json');
