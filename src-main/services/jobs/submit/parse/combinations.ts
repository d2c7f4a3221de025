/**
 * Implements `--each NAME=VALUES`: a job gets one task for every combination of the lists' values, as in a parameter
 * sweep.
 */
import { parseArrayOption } from '../../../../../shared/contract/each-options.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError, failureError, type FailureError } from '../../../../../shared/domain/failure.ts';
import type { TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { pathPlaceholders, placeholderNames } from '../../../common/placeholders.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';

interface Dimension {
  readonly name: string;
  readonly values: readonly string[];
}

const tooManyTasksError = (count: number): FailureError =>
  failureError('limit-reached', msg('submit.tooManyTasks', { count, max: tasksPerJobMax }), msg('submit.splitJob'));

/** Parses `--each` lists such as `lr=0.1,0.01` and `seed=1-5`. `\,` is a comma within a value. Throws `bad-input`. */
export function parseDimensions(lists: readonly string[] = []): readonly Dimension[] {
  const reservedNames = new Set<string>([
    ...placeholderNames,
    ...Object.keys(pathPlaceholders('')),
    'results',
    'machine',
  ]);
  return lists.map((text) => {
    const [, name, list = ''] = /^\s*([\p{L}_][\p{L}\p{N}_-]*)\s*=(.*)$/su.exec(text) ?? [];
    const values = list
      .split(/(?<!\\),/)
      .map((value) => value.trim().replaceAll('\\,', ','))
      .filter((value) => value !== '');
    if (name === undefined || values.length === 0)
      throw usageError(msg('jobFile.invalidValue', { key: '--each', text }), msg('submit.eachExamples'));
    if (reservedNames.has(name))
      throw usageError(msg('submit.placeholderTaken', { placeholder: `{${name}}` }), msg('stored.chooseOtherName'));
    reservedNames.add(name);
    return { name, values: values.flatMap(expandRange) };
  });
}

/** A value such as `2024-01`, which does not count upwards, is text. */
function expandRange(value: string): readonly string[] {
  const [, from, to] = /^(\d{1,15})(?:-|\.\.)(\d{1,15})(?::[1-9]\d*)?$/.exec(value) ?? [];
  const range = Number(from) <= Number(to) ? parseArrayOption(value, '--each') : null;
  if (range?.type !== 'range') return [value];
  const { step = 1, digits = 0 } = range;
  const length = Math.floor((range.to - range.from) / step) + 1;
  if (length > tasksPerJobMax) throw tooManyTasksError(length);
  return Array.from({ length }, (_, position) => String(range.from + position * step).padStart(digits, '0'));
}

/** Repeats each item for every combination of the values. The last list changes fastest, as in GNU Parallel. */
export function withCombinations<Item extends Pick<TaskItem, 'index' | 'named'>>(
  items: readonly Item[],
  { matrix, each }: Pick<CheckedSubmission, 'matrix' | 'each'>,
): readonly Item[] {
  const dimensions = parseDimensions(matrix);
  if (dimensions.length === 0) return items;
  refuseTogether('--each', { '--each-machine': each.type === 'machines', '--each-message': each.type === 'messages' });
  // A long job has no items, and already exceeds the limit.
  const itemCount = items.length > 0 ? items.length : tasksPerJobMax + 1;
  const count = dimensions.reduce((product, { values }) => product * values.length, itemCount);
  if (count > tasksPerJobMax) throw tooManyTasksError(count);
  const combined = dimensions.reduce(
    (all, { name, values }) =>
      all.flatMap((item) => values.map((value) => ({ ...item, named: { ...item.named, [name]: value } }))),
    items,
  );
  return each.type === 'range' || each.type === 'numbers'
    ? combined
    : combined.map((item, index) => ({ ...item, index }));
}
