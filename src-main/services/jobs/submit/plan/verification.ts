import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { upcomingLevel } from '../../../../core/levels/feature-levels.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import { verifiers } from '../../../files/verify/verifiers.ts';
import { hasWildcard } from '../reuse/expected-outputs.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** Marks the tasks of a job with `--verify` for their workers. Throws `bad-input` if they could not be checked. */
export function withVerification(plan: SubmissionPlan, level: number): SubmissionPlan {
  const { argv, outputs } = plan.spec;
  const isOneToOne = !hasWildcard(outputs[0] ?? '*') && plan.items.every(({ file, more }) => file !== null && !more);
  if (!verifiers.has(argv[0] ?? '') || !placeholdersIn(argv).includes('file') || !isOneToOne)
    throw usageError(
      msg('verify.unsupported'),
      msg('verify.supported', { programs: [...verifiers.keys()].join(', ') }),
    );
  return {
    ...plan,
    items: plan.items.map((item, at) => ({
      ...item,
      named: { ...item.named, _verify: splitFileOf(plan.splits, at) ? 'piece' : 'file' },
    })),
    remarks: level < upcomingLevel ? [...plan.remarks, msg('verify.olderMachines')] : plan.remarks,
  };
}
