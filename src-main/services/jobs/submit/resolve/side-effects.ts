import type { CheckedSubmission, ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';

/** Whether Skein must not repeat a started task, because the job is no computation and does not say that it may be repeated. */
export function mayHaveEffects(submission: ResolvedSubmission, spec: JobSpec, isShippedRecipe: boolean): boolean {
  const { mayRepeat, mayMove } = traitsOf(spec);
  // Such a job has stricter rules of its own.
  if (!mayRepeat) return false;

  const { each, matrix, outputs, inheritsOutputs, stdoutTo, split, isPiece, isHarmless, repeatable } = submission;
  // Rows and lines are as often customers or hosts as they are inputs, so they say nothing about the command.
  const isRecords = each.type === 'rows' || each.type === 'lines';
  const hasElements = !isRecords && ((each.type !== 'once' && each.type !== 'machines') || matrix !== undefined);
  // Any command may print something, so the file of `--stdout` says nothing about it.
  const namesOutputs = inheritsOutputs !== true && outputs.some((output) => output !== stdoutTo);
  const isSplit = split !== undefined || isPiece === true;
  const isComputation = hasElements || namesOutputs || isSplit || isShippedRecipe || isHarmless === true;
  const saysItMay = repeatable === true || spec.retries > 0 || spec.race === true || mayMove;
  return !isComputation && !saysItMay;
}

/** Whether the command is Skein's own: an unchanged shipped recipe, or the worker of a Python pool that may repeat its calls. */
export const isRecipeOrPool = ({ isHarmless, repeatable, interactive }: CheckedSubmission): boolean =>
  isHarmless === true || (repeatable === true && interactive === 'pipe');
