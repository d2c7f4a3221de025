import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { itemOf } from '../../files/long-list.ts';
import type { Jobs } from '../jobs.ts';
import { workersOf } from '../views/jobs-view.ts';
import { withFiles } from './planned-files.ts';
import type { SubmissionPlan } from './submission.ts';

/** Throws `bad-input` where a first element would cost the others something. */
export function checkFirst({ firstOnly, each }: Pick<CheckedSubmission, 'firstOnly' | 'each'>): void {
  if (firstOnly !== true || each.type !== 'messages') return;
  throw new FailureError(
    fail(
      'bad-input',
      'Messages of a queue cannot be tried out: one that succeeds is done for good.',
      'Put a message for the trial into a queue of its own.',
    ).failure,
  );
}

/** The plan for the first element alone; of a job for each machine, for the first that is here. */
export function firstAlone(peer: { readonly jobs: Jobs }, plan: SubmissionPlan): SubmissionPlan {
  const { among = [], eachMachine } = plan.spec;
  const here = new Set(eachMachine === true ? workersOf(peer).map(({ node }) => node) : []);
  const at = Math.max(
    0,
    among.findIndex((machine) => here.has(machine)),
  );
  const first = plan.items[at] ?? firstOfLong(plan);
  const spec = eachMachine === true ? { ...plan.spec, among: among.slice(at, at + 1) } : plan.spec;
  return withFiles({ ...plan, spec, long: undefined }, { items: [first] });
}

function firstOfLong({ long }: SubmissionPlan): SubmissionPlan['items'][number] {
  const { index = 0, line = null } = itemOf({ items: [], long }, 0) ?? {};
  return { file: null, line, index };
}
