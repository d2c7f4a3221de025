/**
 * If the tasks of a job would overwrite each other's results, each gets its own subfolder. This file detects that case
 * and names the subfolders.
 */
import { posix } from 'node:path';
import type { CompactElementList, TaskItem } from '../../../../../shared/domain/task.ts';
import { expandPlaceholders, lineOf, namesInBraces } from '../../../common/placeholders.ts';
import { hasDuplicateLines } from '../../manifests/long-list.ts';

export type TaskSubject = Pick<TaskItem, 'file' | 'line' | 'named' | 'index'>;

/** File systems allow names of 255 bytes, and a character takes up to four. */
const nameCharsMax = 60;

/** Whether two tasks of a job would write the same output path: true as soon as one expanded pattern repeats. */
export function outputsCollide(patterns: readonly string[], items: readonly TaskSubject[]): boolean {
  return patterns.some((pattern) => {
    const seen = new Set<string>();
    return items.some((item) => {
      const path = expandPlaceholders(pattern, item);
      if (seen.has(path)) return true;
      seen.add(path);
      return false;
    });
  });
}

/**
 * `outputsCollide` for a long job, without expanding a path per task: a pattern collides unless it contains `{index}`,
 * or `{line}` with distinct lines.
 */
export function longOutputsCollide(patterns: readonly string[], list: CompactElementList): boolean {
  const whole = list.type === 'some' ? list.of : list;
  return patterns.some((pattern) => {
    const placeholders = namesInBraces([pattern]);
    return !placeholders.includes('index') && (!placeholders.includes('line') || hasDuplicateLines(whole));
  });
}

/**
 * Returns patterns with which all tasks' results could share one folder, if the command names its outputs after the
 * task's file or index: `*{index}*.png` for `*.png`. Null if there are none.
 */
export function perTaskOutputPatterns(
  patterns: readonly string[],
  items: readonly TaskSubject[],
): readonly string[] | null {
  const placeholder = items.every(({ file }) => file !== undefined) ? 'stem' : 'index';
  if (placeholder === 'index' && items.some((item) => lineOf(item) !== undefined)) return null;
  const rewritten = patterns.map((pattern) =>
    outputsCollide([pattern], items) ? pattern.replace(/(?<!\*)\*(?!\*)/, `*{${placeholder}}*`) : pattern,
  );
  return outputsCollide(rewritten, items) ? null : rewritten;
}

/**
 * Names a results folder for each task after its file (without the extension), line or index, using the shortest scheme
 * that makes all names distinct. No name equals the input file's own, since that file may be next to the folder.
 */
export function taskFolderNames(items: readonly TaskSubject[]): readonly string[] {
  const strategies: readonly ((item: TaskSubject) => string)[] = [
    (item) => (item.file === undefined ? (lineOf(item) ?? String(item.index)) : posix.parse(item.file).name),
    (item) =>
      item.file === undefined
        ? `${lineOf(item) ?? ''} ${item.index}`
        : `${posix.parse(item.file).name}-${posix.extname(item.file).slice(1)}`,
    ({ file, index }) => (file === undefined ? String(index) : withoutExtension(file)),
    ({ file, index }) =>
      file === undefined ? String(index) : `${withoutExtension(file)}-${posix.extname(file).slice(1)}`,
  ];
  for (const strategy of strategies) {
    const names = items.map((item) => toPortableName(strategy(item)));
    if (new Set(names.map((name) => name.toLowerCase())).size === items.length) return names;
  }
  return items.map((item, position) => `${toPortableName(item.file ?? lineOf(item) ?? '')} ${position}`);
}

/** Names the results folder of a long job's task without comparing it to the others: the index makes it unique. */
export const longJobFolderName = ({ line, index }: TaskSubject): string =>
  line === undefined ? String(index) : `${toPortableName(line)} ${index}`;

const withoutExtension = (file: string): string => posix.join(posix.dirname(file), posix.parse(file).name);

/** Converts text to a single folder name that every platform allows. */
function toPortableName(subject: string): string {
  const name = subject
    .replace(/[\p{Cc}\p{Surrogate}<>:"/\\|?*]+/gu, '-')
    .slice(0, nameCharsMax)
    .replace(/\p{Surrogate}$/u, '')
    .replace(/^[\s.]+|[\s.]+$/g, '');
  return name === '' || /^(con|prn|aux|nul|com\d|lpt\d)$/i.test(name) ? `-${name}` : name;
}
