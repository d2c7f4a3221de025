import { posix, resolve } from 'node:path';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { systemFolders } from '../../../../shared/domain/system-folders.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { Exclusions } from './exclusions.ts';
import { selectFiles } from './file-selection.ts';
import { InputPatterns } from './input-patterns.ts';
import { findUnsearchedPaths, litter } from './unsearched-paths.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/** The files in a drop, and the hidden files and folders that are skipped. What is hidden counts if it was dropped itself. */
export async function expandDropped(
  cwd: string,
  paths: readonly string[],
  statReader: FileStatReader,
): Promise<{ files: string[]; hidden: string[] }> {
  const files = new Set<string>();
  async function select(patterns: readonly string[]): Promise<ReadonlySet<string>> {
    const inputs = new InputPatterns(cwd, { exclude: ['.*', ...systemFolders] });
    const options = { statReader, cwd, inputs, filesMax: tasksPerJobMax, foldersWhole: true, mayMiss: true };
    for (const { type, path } of unwrapResult(await selectFiles(patterns, options)).entries)
      if (type === 'file' && !isSystemFile(path)) files.add(path);
    return inputs.excluded;
  }
  const excluded = await select(paths);
  const unwanted = new Exclusions(cwd, { exclude: litter });
  const hidden = new Set<string>();
  for (const path of paths) {
    const absolute = resolve(cwd, path);
    if (files.has(path) || isSystemFile(path) || unwanted.excludedAs(absolute) === 'exclude') continue;
    // A path that is the only pattern overrides the exclusions.
    if (excluded.has(absolute)) await select([path]);
    if (files.has(path)) continue;
    for (const name of await findUnsearchedPaths('**', new Set(), { cwd: absolute }))
      if (posix.basename(name).startsWith('.')) hidden.add(posix.join(path, name));
  }
  for (const path of paths) for (const name of [posix.join(path), posix.join(path, '/')]) hidden.delete(name);
  return { files: [...files], hidden: [...hidden] };
}
