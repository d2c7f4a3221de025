import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import { filesOfItem, valuesOfItem, type SubmissionPlan } from './submission-plan.ts';

/** Merges every `batch` tasks into one. For files and lines, `{index}` then counts the batches. Throws `bad-input`. */
export function inBatches(
  plan: SubmissionPlan,
  { batch = 1, each, matrix, newOnly }: CheckedSubmission,
): SubmissionPlan {
  if (batch === 1) return plan;
  refuseTogether('--batch', { '--each': matrix !== undefined, '--new-only': newOnly === true });
  const isNumbered = each.type === 'range' || each.type === 'numbers';
  if (plan.long !== undefined || !(isNumbered || each.type === 'files' || each.type === 'lines'))
    throw usageError(msg('submit.batchNeedsList', { max: tasksPerJobMax }), msg('submit.omitBatch'));
  const items = [...Map.groupBy(plan.items, (_, at) => Math.floor(at / batch))].flatMap(([index, elements]) => {
    const [first, ...others] = isNumbered ? elements : elements.map((element) => ({ ...element, index }));
    if (first === undefined) return [];
    const files = new Map(elements.flatMap(filesOfItem).map((file) => [file.path, file]));
    files.delete(first.sentAs ?? first.file?.path ?? '');
    const folders = [...new Set(elements.flatMap((element) => element.folders ?? []))];
    return { ...first, folders, namedFiles: [...files.values()], more: others.map(valuesOfItem) };
  });
  return { ...plan, items, taskCount: items.length };
}
