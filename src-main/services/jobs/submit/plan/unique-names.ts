/**
 * Chooses the values of the `{unique}` placeholder, so that the results of different input files get different names.
 */
import { posix } from 'node:path';
import type { TaskItem } from '../../../../../shared/domain/task.ts';
import { pathPlaceholders } from '../../../common/placeholders.ts';

interface FileItem {
  readonly file: { readonly path: string };
  readonly named?: TaskItem['named'];
}

/** In lower case, because Windows and macOS treat names that differ only in case as the same. */
const keyOf = ({ named }: FileItem): string | undefined => named?.['unique']?.toLowerCase();

/** The two forms of a file's `{unique}`: `a` and `a-jpg` for `a.jpg`. */
export function uniqueNamesOf(path: string): { readonly short: string; readonly long: string } {
  const short = pathPlaceholders(path)['unique'] ?? path;
  return { short, long: short + posix.extname(path).replace('.', '-') };
}

/**
 * Completes `{unique}`, which is `{noext}` except where two files of a job would share that: `a.jpg` and `a.png` become `a-jpg` and
 * `a-png`. Without it, one such pair would move the results of every task into a folder of its own.
 */
export function withUniqueNames<Item extends FileItem>(items: readonly Item[]): readonly Item[] {
  // With `--each`, several items have the same file, which is no collision.
  const onePerFile = new Map(items.map((item) => [item.file.path, item]));
  const byName = Map.groupBy(onePerFile.values(), keyOf);
  return items.map((item) => {
    const name = item.named?.['unique'];
    if (name === undefined || byName.get(keyOf(item))?.length === 1) return item;
    return { ...item, named: { ...item.named, unique: uniqueNamesOf(item.file.path).long } };
  });
}
