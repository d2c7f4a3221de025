/**
 * Handles the files that Finder and Explorer put into folders, such as `.DS_Store`. They must not keep `apply` or `undo` from deleting
 * a folder, so they follow it when it is renamed, and are deleted with it otherwise.
 */
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import type { ChangeRun } from './change-run.ts';
import { byDepth, type LineMaker, stepTo } from './change-steps.ts';
import { type FileMove, moveFiles, orderMoves } from './move-files.ts';

/** A folder that is about to be deleted. With `renamedTo`, its content has moved to that folder. */
export interface RemovedFolder {
  readonly name: string;
  readonly renamedTo?: string | undefined;
  readonly line: LineMaker;
}

export async function hasOnlySystemFiles(run: ChangeRun, folder: string): Promise<boolean> {
  return (await run.entriesOf(folder))?.every(isSystemFile) === true;
}

/** Deletes those of the folders that are empty, apart from system files. They must have been read. */
export async function removeEmptyFolders(run: ChangeRun, folders: readonly RemovedFolder[]): Promise<void> {
  for (const level of byDepth(folders, ({ name }) => name)) {
    const empty: RemovedFolder[] = [];
    for (const folder of level) if (await hasOnlySystemFiles(run, folder.name)) empty.push(folder);
    await removeSystemFiles(run, empty);
    await run.takeSteps(empty.map(({ name, line }) => stepTo(name, run.found(name), null, line)));
  }
}

/** Moves or deletes the system files in these folders. */
export async function removeSystemFiles(run: ChangeRun, folders: readonly RemovedFolder[]): Promise<void> {
  const files: { name: string; target: string | undefined; line: LineMaker }[] = [];
  for (const { name, renamedTo, line } of folders) {
    const entries = (await run.entriesOf(name)) ?? [];
    for (const entry of entries.filter(isSystemFile))
      files.push({ name: `${name}/${entry}`, target: renamedTo && `${renamedTo}/${entry}`, line });
  }
  if (files.length === 0) return;
  await run.read(files.flatMap(({ name, target }) => (target === undefined ? [name] : [name, target])));

  const moves: FileMove[] = [];
  const deletions = [];
  for (const { name, target, line } of files) {
    if (run.found(name).stat?.type !== 'file') continue;
    if (target !== undefined && run.hasVersion(target, null))
      moves.push({ from: name, to: target, metadata: {}, mayReplace: false, line });
    else deletions.push(stepTo(name, run.found(name), null, line));
  }
  await moveFiles(run, orderMoves(run, moves));
  await run.takeSteps(deletions);
}
