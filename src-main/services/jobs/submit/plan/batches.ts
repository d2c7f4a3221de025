/** The planning step for `--batch`, which lets one task process several files, lines or numbers. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { filesOfItem, valuesOfItem, type Tasks } from './submission-plan.ts';

/** Merges every `batch` tasks into one. For files and lines, `{index}` then counts the batches. Throws `bad-input`. */
export function inBatches(plan: Tasks, { batch = 1, each, matrix, newOnly }: CheckedSubmission): Tasks['items'] {
  if (batch === 1) return plan.items;
  refuseTogether('--batch', { '--each': matrix !== undefined, '--new-only': newOnly === true });
  const isNumbered = each.type === 'range' || each.type === 'numbers';
  const canBeBatched = isNumbered || each.type === 'files' || each.type === 'lines';
  if (plan.long !== undefined || !canBeBatched)
    throw usageError(msg('submit.batchNeedsList', { max: tasksPerJobMax }), msg('submit.omitBatch'));

  const batches = Map.groupBy(plan.items, (_, position) => Math.floor(position / batch));
  return [...batches].flatMap(([index, elements]) => {
    const [first, ...others] = isNumbered ? elements : elements.map((element) => ({ ...element, index }));
    if (first === undefined) return [];
    // The first element's file stays the task's own file, and all other files are sent as named files.
    const files = new Map(elements.flatMap(filesOfItem).map((file) => [file.path, file]));
    files.delete(first.sentAs ?? first.file?.path ?? '');
    const folders = [...new Set(elements.flatMap((element) => element.folders ?? []))];
    return { ...first, folders, namedFiles: [...files.values()], more: others.map(valuesOfItem) };
  });
}
