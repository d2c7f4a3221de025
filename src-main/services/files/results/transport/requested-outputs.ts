/**
 * Separates the files that a task was asked to return from any others in its result list. The list comes from a worker,
 * so the submitter filters it before it downloads or places anything.
 */
import { posix } from 'node:path';
import type { TaskItem, JobManifest, ResultEntry } from '../../../../../shared/domain/task.ts';
import { isAbsent } from '../../../../formats/staged-entries.ts';
import type { AcceptedChanges } from '../../../../formats/view-changes.ts';
import { expandPattern, expandPlaceholders, elementsOf } from '../../../common/placeholders.ts';
import { lossyName } from '../../../../os/fs-path.ts';
import { inputPathsOf, sharedByPath } from '../../manifests/long-list.ts';
import { compileGlobMatcher, type GlobMatcher } from '../../paths/glob-matcher.ts';

/** Whether a task may return this path because it is one of its inputs, or an original that it has changed in its view. */
export type EditedInputs = (path: string) => boolean;

export const editedInputsOf = (
  manifest: JobManifest,
  item: TaskItem,
  accepted?: AcceptedChanges | null,
): EditedInputs => {
  const originals = accepted ? [...accepted.given.map(({ path }) => path), ...accepted.appended] : [];
  const taskInputs = new Set(manifest.returnsEdits === true ? [...inputPathsOf(item), ...originals] : []);
  return (path) => manifest.returnsEdits === true && (taskInputs.has(path) || sharedByPath(manifest).has(path));
};

/**
 * Whether a task's output patterns select a path, directly or through a parent folder. Matching is lenient because the worker's
 * file system may be case-insensitive, and the worker matches names with their invalid bytes replaced.
 */
export function outputMatcherOf(outputs: readonly string[], task: TaskItem): GlobMatcher {
  const matchers = elementsOf(task).flatMap((item) =>
    outputs.flatMap((output): readonly GlobMatcher[] => {
      // The glob is compiled only if the literal match fails for some path.
      let glob: GlobMatcher | undefined;
      const matchesGlob: GlobMatcher = (path) => {
        glob ??= compileGlobMatcher(normalizePattern(expandPattern(output, item)));
        return glob(path);
      };
      return [isUnder(normalizePattern(expandPlaceholders(output, item))), matchesGlob];
    }),
  );
  return (path) => matchers.some((matches) => matches(lossyName(path)));
}

/** Splits entries into those that the task was asked for (`requested`), and all others (`unrequested`). */
export function partitionRequestedOutputs(
  entries: readonly ResultEntry[],
  outputs: readonly string[],
  task: TaskItem,
  isEditedInput: EditedInputs = () => false,
): { readonly requested: readonly ResultEntry[]; readonly unrequested: readonly ResultEntry[] } {
  const isSelected = outputMatcherOf(outputs, task);
  const requested: ResultEntry[] = [];
  const unrequested: ResultEntry[] = [];
  for (const entry of entries) {
    const isRequested = isAbsent(entry) || isEditedInput(entry.path) || isSelected(entry.path);
    if (isRequested) requested.push(entry);
    else unrequested.push(entry);
  }
  return { requested, unrequested };
}

export const normalizePattern = (pattern: string): string => lossyName(posix.normalize(pattern).replace(/\/$/, ''));

/** Matches a pattern as a literal path, since an existing name takes precedence over glob syntax. */
function isUnder(folder: string): GlobMatcher {
  const folded = folder.toLowerCase();
  return (path) => folded === '.' || `${path.toLowerCase()}/`.startsWith(`${folded}/`);
}
