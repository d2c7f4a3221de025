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

/** Names what a task wrote to `..`, which does not come back. It may be all that is left of a deleted file, so none is deleted. */
export async function withWrittenAbove(outputs: StoredOutputs, options: Options): Promise<StoredOutputs> {
  // Any other error must fail the task, or its deletions would be applied unchecked.
  const names = (await writtenAbove(options).catch(nullIfNotFound(dirname(options.folder)))) ?? [];
  if (names.length === 0) return outputs;
  const deleted = outputs.entries.flatMap(({ type, path }) => (type === 'deleted' ? path : []));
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
  const isOwn = (name: string): boolean =>
    isProject ? name === basename(folder) : attemptEntry.test(name) || name === attemptMarker;
  const written: string[] = [];
  // Blocking: the folder has a few entries, and the task keeps its slot meanwhile.
  for (const entry of readdirSync(parent, { withFileTypes: true })) {
    if (isOwn(entry.name)) continue;
    // A workspace keeps what earlier commands wrote there.
    const stats = [...(await statReader.stat([join(parent, entry.name)]))];
    if (entry.isDirectory()) for await (const [, stat] of walkStats(parent, entry.name, statReader)) stats.push(stat);
    if (stats.some((stat) => stat !== null && stat.changedMs > startedAt - clockTickMs)) written.push(entry.name);
  }
  return written;
}
