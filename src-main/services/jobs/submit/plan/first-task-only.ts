/** Plans a trial run (`firstOnly`), which lets the user check a command on one task before running all of them. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import type { JobManager } from '../../assign/job-manager.ts';
import { workersOf } from '../../views/jobs-view.ts';
import type { Tasks } from './submission-plan.ts';

/** Throws `bad-input` for a trial run of a queue job, which would consume a message for good. */
export function checkFirstOnly({ firstOnly, each }: Pick<CheckedSubmission, 'firstOnly' | 'each'>): void {
  if (firstOnly !== true || each.type !== 'messages') return;
  throw usageError(msg('submit.cannotTryMessages'), msg('submit.useTestQueue'));
}

/** Reduces a plan to its first task. For an each-machine job, that is the task of the first online machine. */
export function keepFirstTask(peer: { readonly jobs: JobManager }, plan: Tasks): Tasks {
  const { among = [], eachMachine } = plan.spec;
  const online = new Set(eachMachine === true ? workersOf(peer).map(({ node }) => node) : []);
  const firstOnline = among.findIndex((machine) => online.has(machine));
  const position = firstOnline < 0 ? 0 : firstOnline;
  const first = plan.items[position] ?? firstItemOfLongJob(plan);
  const spec = eachMachine === true ? { ...plan.spec, among: among.slice(position, position + 1) } : plan.spec;
  return { ...plan, spec, items: [first], long: undefined };
}

function firstItemOfLongJob({ long }: Tasks): Tasks['items'][number] {
  const { index = 0, line = null } = taskItemAt({ items: [], long }, 0) ?? {};
  return { file: null, line, index };
}
