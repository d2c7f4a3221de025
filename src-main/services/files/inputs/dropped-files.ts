import { posix, resolve } from 'node:path';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { systemFolders } from '../../../../shared/domain/system-folders.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { Exclusions } from './exclusions.ts';
import { selectFiles } from './file-selection.ts';
import { InputPatterns } from './input-patterns.ts';
import { findUnsearchedPaths, metadataPatterns } from './unsearched-paths.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/**
 * Expands the paths that a user has dragged onto the window into a list of files. Hidden files and folders are skipped
 * and returned as `hidden`, unless the user dropped them directly.
 */
export async function expandDropped(
  cwd: string,
  paths: readonly string[],
  statReader: FileStatReader,
): Promise<{ files: string[]; hidden: string[] }> {
  const files = new Set<string>();

  async function addFiles(patterns: readonly string[]): Promise<ReadonlySet<string>> {
    const inputs = new InputPatterns(cwd, { exclude: ['.*', ...systemFolders] });
    const options = {
      statReader,
      cwd,
      inputs,
      filesMax: tasksPerJobMax,
      includesFolderContents: true,
      allowsNoMatch: true,
    };
    for (const { type, path } of unwrapResult(await selectFiles(patterns, options)).entries)
      if (type === 'file' && !isSystemFile(path)) files.add(path);
    return inputs.excluded;
  }

  const excluded = await addFiles(paths);
  const litterRules = new Exclusions(cwd, { exclude: metadataPatterns });
  const hidden = new Set<string>();
  for (const path of paths) {
    const absolute = resolve(cwd, path);
    if (files.has(path) || isSystemFile(path) || litterRules.excludedAs(absolute) === 'exclude') continue;
    // A path that is the only pattern overrides the exclusions.
    if (excluded.has(absolute)) await addFiles([path]);
    if (files.has(path)) continue;
    for (const name of await findUnsearchedPaths('**', new Set(), { cwd: absolute }))
      if (posix.basename(name).startsWith('.')) hidden.add(posix.join(path, name));
  }

  // A path that was dropped itself has not been skipped, even if it also lies in a dropped folder.
  for (const path of paths) {
    hidden.delete(posix.join(path));
    hidden.delete(posix.join(path, '/'));
  }
  return { files: [...files], hidden: [...hidden] };
}
