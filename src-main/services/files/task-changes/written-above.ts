/** Finds the files that a task has written above its folder, in `..`. They are not returned. */
import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { attemptEntry, attemptMarker } from '../../../os/own-layout.ts';
import type { TreeReader } from '../../../ports/file-stats.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { scanTree } from '../workspaces/scan-tree.ts';
import type { AttemptFolder } from '../task-folders/attempt-folder.ts';
import { clockTickMs } from './change-set.ts';
import type { TaskResults } from './store-results.ts';

interface Options {
  /** The folder with the task's files. */
  readonly folder: string;
  readonly attempt: AttemptFolder;
  readonly startedAt: number;
  /** Whether the user expects every file that the task has created. */
  readonly returnsCreated: boolean;
  readonly statReader: TreeReader;
}

/** One such file may be the only copy of an input that the task has moved, so its deletions are then not passed on. */
export async function withWrittenAbove(results: TaskResults, options: Options): Promise<TaskResults> {
  // Any other error must fail the task, or its deletions would be applied unchecked.
  const names = (await writtenAbove(options).catch(nullIfNotFound(dirname(options.folder)))) ?? [];
  if (names.length === 0) return results;
  const deleted = results.entries.filter(({ type }) => type === 'deleted').map(({ path }) => path);
  const above = msg('results.writtenAbove', { names: formatNameList(names.map((name) => `../${readableName(name)}`)) });
  if (deleted.length === 0 && !options.returnsCreated) return { ...results, remarks: [above, ...results.remarks] };
  const kept = deleted.length === 0 ? [] : [msg('results.deletedOnWorker', { names: formatNameList(deleted) })];
  return {
    entries: results.entries.filter(({ type }) => type !== 'deleted'),
    remarks: [...kept, ...results.remarks],
    unreturnable: [above, ...results.unreturnable],
  };
}

async function writtenAbove({ folder, attempt, startedAt, statReader }: Options): Promise<string[]> {
  const parent = dirname(folder);
  const isCreatedBySkein = (name: string): boolean =>
    parent === attempt.root ? attemptEntry.test(name) || name === attemptMarker : name === basename(folder);
  const everything = { statReader, ignore: { exclude: [], git: [] }, override: () => true, entriesMax: Infinity };
  const written: string[] = [];
  // Synchronous, because the folder has few entries.
  for (const entry of readdirSync(parent, { withFileTypes: true })) {
    if (isCreatedBySkein(entry.name)) continue;
    const path = join(parent, entry.name);
    const inside = entry.isDirectory() ? (await scanTree(path, everything)).found.values() : [];
    // Times are compared, because a workspace still has the files that earlier commands wrote above it.
    const stats = [...(await statReader.stat([path])), ...inside];
    if (stats.some((stat) => stat !== null && stat.changedMs > startedAt - clockTickMs)) written.push(entry.name);
  }
  return written;
}
