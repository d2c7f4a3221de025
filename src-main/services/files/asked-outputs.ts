import { posix } from 'node:path';
import type { StagedEntry, TaskItem } from '../../../shared/domain/task.ts';
import { expandPattern, expandPlaceholders } from '../common/placeholders.ts';
import { lossyName } from '../../system-path.ts';
import { pathTest, type PathTest } from './path-pattern.ts';

/**
 * Tells the entries that an output pattern of the task selects, or a folder that they are in, from all others. The worker's
 * system may not tell letters by their case, and looks for names with the bytes lost that are no text.
 */
export function askedOutputs(
  entries: readonly StagedEntry[],
  outputs: readonly string[],
  item: TaskItem,
): { readonly asked: readonly StagedEntry[]; readonly strange: readonly StagedEntry[] } {
  const tests = outputs.flatMap((output): readonly PathTest[] => {
    let asPattern: PathTest | undefined;
    return [
      isIn(plain(expandPlaceholders(output, item))),
      (path) => (asPattern ??= pathTest(plain(expandPattern(output, item))))(path),
    ];
  });
  const { true: asked = [], false: strange = [] } = Object.groupBy(entries, ({ path }) =>
    tests.some((test) => test(lossyName(path))) ? 'true' : 'false',
  );
  return { asked, strange };
}

const plain = (pattern: string): string => lossyName(posix.normalize(pattern).replace(/\/$/, ''));

/** A name that exists is itself before it is a pattern. */
function isIn(folder: string): PathTest {
  const folded = folder.toLowerCase();
  return (path) => folded === '.' || `${path.toLowerCase()}/`.startsWith(`${folded}/`);
}
