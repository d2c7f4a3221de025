import { posix } from 'node:path';
import type { TaskItem, JobManifest, ResultEntry } from '../../../../shared/domain/task.ts';
import { isAbsent } from '../../../formats/staged-entries.ts';
import { expandPattern, expandPlaceholders, elementsOf } from '../../common/placeholders.ts';
import { lossyName } from '../../../os/fs-path.ts';
import { inputPathsOf, sharedByPath } from '../manifests/long-list.ts';
import { compileGlobMatcher, type GlobMatcher } from '../paths/glob-matcher.ts';

/** Whether a task may return this path because it is one of its inputs. */
export type EditedInputs = (path: string) => boolean;

export const editedInputsOf = (manifest: JobManifest, item: TaskItem): EditedInputs => {
  const own = new Set(manifest.returnsEdits === true ? inputPathsOf(item) : []);
  return (path) => manifest.returnsEdits === true && (own.has(path) || sharedByPath(manifest).has(path));
};

/**
 * Splits entries into those that the task's output patterns select, directly or through a parent folder (`asked`), and
 * all others (`strange`). Matching is lenient because the worker's file system may be case-insensitive, and the worker
 * matches names with their invalid bytes replaced.
 */
export function partitionRequestedOutputs(
  entries: readonly ResultEntry[],
  outputs: readonly string[],
  task: TaskItem,
  isEditedInput: EditedInputs = () => false,
): { readonly asked: readonly ResultEntry[]; readonly strange: readonly ResultEntry[] } {
  const tests = elementsOf(task).flatMap((item) =>
    outputs.flatMap((output): readonly GlobMatcher[] => {
      let asPattern: GlobMatcher | undefined;
      return [
        isUnder(normalizePattern(expandPlaceholders(output, item))),
        (path) => (asPattern ??= compileGlobMatcher(normalizePattern(expandPattern(output, item))))(path),
      ];
    }),
  );
  const { true: asked = [], false: strange = [] } = Object.groupBy(entries, (entry) =>
    isAbsent(entry) || isEditedInput(entry.path) || tests.some((test) => test(lossyName(entry.path)))
      ? 'true'
      : 'false',
  );
  return { asked, strange };
}

const normalizePattern = (pattern: string): string => lossyName(posix.normalize(pattern).replace(/\/$/, ''));

/** Matches a pattern as a literal path, since an existing name takes precedence over glob syntax. */
function isUnder(folder: string): GlobMatcher {
  const folded = folder.toLowerCase();
  return (path) => folded === '.' || `${path.toLowerCase()}/`.startsWith(`${folded}/`);
}
