/** The system's own files belong to their folder: they follow it when it is renamed, and go when it is deleted. */
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import type { ChangeRun } from './change-run.ts';
import { type LineMaker, stepTo } from './change-steps.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';

export interface LeavingFolder {
  readonly name: string;
  readonly renamedTo?: string | undefined;
  readonly line: LineMaker;
}

/** Whether a folder has nothing but such files, and what has been deleted. */
export async function isDispensable(run: ChangeRun, folder: string): Promise<boolean> {
  return (await run.entriesOf(folder))?.every(isSystemFile) === true;
}

/** Takes them out of folders that are about to be deleted. */
export async function removeSystemFiles(run: ChangeRun, folders: readonly LeavingFolder[]): Promise<void> {
  const files: { name: string; target: string | undefined; line: LineMaker }[] = [];
  for (const { name, renamedTo, line } of folders)
    for (const entry of (await run.entriesOf(name))?.filter(isSystemFile) ?? [])
      files.push({ name: `${name}/${entry}`, target: renamedTo && `${renamedTo}/${entry}`, line });
  if (files.length === 0) return;
  await run.read(files.flatMap(({ name, target }) => (target === undefined ? [name] : [name, target])));

  const moves: FileMove[] = [];
  const deletions = [];
  for (const { name, target, line } of files) {
    if (run.at(name).stat?.type !== 'file') continue;
    if (target !== undefined && run.has(target, null))
      moves.push({ from: name, to: target, metadata: {}, mayReplace: false, line });
    else deletions.push(stepTo(name, run.at(name), null, line));
  }
  await moveFiles(run, orderMoves(run, moves));
  await run.take(deletions);
}
