import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { attemptEntry, attemptMarker } from '../../../os/own-layout.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import type { StoredOutputs } from './attempt-folder.ts';
import { walkStats } from './unselected-changes.ts';

/** File times come from a clock that may lag by a tick. */
const clockTickMs = 20;

interface Options {
  /** The folder with the task's files. */
  readonly folder: string;
  readonly isProject: boolean;
  readonly startedAt: number;
  readonly statReader: FileStatReader;
}

/**
 * Adds a remark to a task's outputs that names the files which it wrote above its folder, in `..`. Those are not
 * returned. One of them may be the only copy of an input that the task has moved, so the task's deletions are then
 * reported but not applied.
 */
export async function withWrittenAbove(outputs: StoredOutputs, options: Options): Promise<StoredOutputs> {
  // Any other error must fail the task, or its deletions would be applied unchecked.
  const names = (await writtenAbove(options).catch(nullIfNotFound(dirname(options.folder)))) ?? [];
  if (names.length === 0) return outputs;
  const deleted = outputs.entries.filter(({ type }) => type === 'deleted').map(({ path }) => path);
  return {
    entries: outputs.entries.filter(({ type }) => type !== 'deleted'),
    remarks: [
      msg('results.writtenAbove', { names: formatNameList(names.map((name) => `../${readableName(name)}`)) }),
      ...(deleted.length === 0 ? [] : [msg('results.deletedOnWorker', { names: formatNameList(deleted) })]),
      ...outputs.remarks,
    ],
  };
}

async function writtenAbove({ folder, isProject, startedAt, statReader }: Options): Promise<string[]> {
  const parent = dirname(folder);
  const isCreatedBySkein = (name: string): boolean =>
    isProject ? name === basename(folder) : attemptEntry.test(name) || name === attemptMarker;
  const written: string[] = [];
  // Synchronous, because the folder has few entries and the task keeps its slot while this runs.
  for (const entry of readdirSync(parent, { withFileTypes: true })) {
    if (isCreatedBySkein(entry.name)) continue;
    // Times are compared, because a workspace still has the files that earlier commands wrote above it.
    const stats = [...(await statReader.stat([join(parent, entry.name)]))];
    if (entry.isDirectory()) for await (const [, stat] of walkStats(parent, entry.name, statReader)) stats.push(stat);
    if (stats.some((stat) => stat !== null && stat.changedMs > startedAt - clockTickMs)) written.push(entry.name);
  }
  return written;
}
