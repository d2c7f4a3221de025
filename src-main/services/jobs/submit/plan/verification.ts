/** Plans `--verify`, with which a worker checks each converted file against its input before it returns the result. */
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { withVerifyMark } from '../../../../formats/verify-mark.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import { hasWildcard } from '../record/expected-outputs.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** Marks the tasks of a job with `--verify` for their workers. Throws `bad-input` if they could not be checked. */
export function withVerification(
  programs: ProgramRegistry,
  plan: SubmissionPlan,
  allowsDamage: boolean,
): SubmissionPlan {
  const { argv, outputs } = plan.spec;
  const isOneToOne = !hasWildcard(outputs[0] ?? '*') && plan.items.every(({ file, more }) => file !== null && !more);
  const supported = programs.all.flatMap(({ name, verify }) => (verify ? name : [])).sort();
  if (!supported.includes(argv[0] ?? '') || !placeholdersIn(argv).includes('file') || !isOneToOne)
    throw usageError(msg('verify.unsupported'), msg('verify.supported', { programs: supported.join(', ') }));

  const wholeFileMark = allowsDamage ? 'damaged-file' : 'file';
  const items = plan.items.map((item, index) => {
    const isPiece = splitFileOf(plan.splits, index) !== undefined;
    return { ...item, named: withVerifyMark(item.named, isPiece ? 'piece' : wholeFileMark) };
  });
  return { ...plan, items };
}
