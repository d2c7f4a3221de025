import { posix } from 'node:path';
import type { StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import { expandPattern, expandPlaceholders, elementsOf } from '../../common/placeholders.ts';
import { lossyName } from '../../../os/fs-path.ts';
import { compileGlobMatcher, type GlobMatcher } from '../paths/glob-matcher.ts';

/**
 * Splits entries into those that the task's output patterns select, directly or through a parent folder (`asked`), and
 * all others (`strange`). Matching is lenient because the worker's file system may be case-insensitive, and the worker
 * matches names with their invalid bytes replaced.
 */
export function partitionRequestedOutputs(
  entries: readonly StagedEntry[],
  outputs: readonly string[],
  task: TaskItem,
): { readonly asked: readonly StagedEntry[]; readonly strange: readonly StagedEntry[] } {
  const tests = elementsOf(task).flatMap((item) =>
    outputs.flatMap((output): readonly GlobMatcher[] => {
      let asPattern: GlobMatcher | undefined;
      return [
        isUnder(normalizePattern(expandPlaceholders(output, item))),
        (path) => (asPattern ??= compileGlobMatcher(normalizePattern(expandPattern(output, item))))(path),
      ];
    }),
  );
  const { true: asked = [], false: strange = [] } = Object.groupBy(entries, ({ path }) =>
    tests.some((test) => test(lossyName(path))) ? 'true' : 'false',
  );
  return { asked, strange };
}

const normalizePattern = (pattern: string): string => lossyName(posix.normalize(pattern).replace(/\/$/, ''));

/** Matches a pattern as a literal path, since an existing name takes precedence over glob syntax. */
function isUnder(folder: string): GlobMatcher {
  const folded = folder.toLowerCase();
  return (path) => folded === '.' || `${path.toLowerCase()}/`.startsWith(`${folded}/`);
}
