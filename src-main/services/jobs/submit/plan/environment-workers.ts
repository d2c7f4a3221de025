/** Chooses the machines that can have the Python environment which a command uses. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { activationOf } from '../../variables/activated-environment.ts';
import type { PossibleWorker } from './possible-workers.ts';
import type { SubmissionPlan } from './submission-plan.ts';
import { hasView } from './view-choice.ts';
import { hasOtherSystem } from './view-plan.ts';

interface EnvironmentWorkers {
  readonly folder: string;
  readonly able: readonly PossibleWorker[];
  /** They fetch the environment in a view. Otherwise this machine is the only one, and uses it where it is. */
  readonly isFetched: boolean;
}

/** Null if the job needs no environment of this machine. Throws `bad-input` if none of `workers` can have it. */
export function environmentWorkers(
  submission: CheckedSubmission,
  workers: readonly PossibleWorker[],
  { self, mayUseViews }: { readonly self: NodeId; readonly mayUseViews: boolean },
): EnvironmentWorkers | null {
  const { surroundings, with: packages = [], setup } = submission;
  if (surroundings?.activated === undefined || setup !== undefined) return null;
  const { program, folder, isByPath = false, isIndirect = false } = surroundings.activated;
  if (packages.length > 0 && !isByPath) return null;

  const activation = activationOf(submission);
  // `--with` puts no program at a path, and conda's environments need more than their files.
  const mayFetch = mayUseViews && (isByPath ? packages.length === 0 : 'VIRTUAL_ENV' in activation);
  const fetching = mayFetch ? workers.filter((worker) => hasView(worker) && !hasOtherSystem([worker])) : [];
  if (fetching.length > 0) return { folder, able: fetching, isFetched: true };
  if (isByPath) throw usageError(msg('submit.localEnvironment', { program, folder }), msg('submit.installEnvironment'));

  const own = Object.keys(activation).length === 0 ? [] : workers.filter(({ node }) => node === self);
  // A command that certainly needs the environment is better served by the advice on how to use the other machines.
  if (own.length > 0 && (isIndirect || workers.length === 1)) return { folder, able: own, isFetched: false };
  const reason = isIndirect ? 'submit.mayUseEnvironment' : 'submit.activatedEnvironment';
  throw usageError(msg(reason, { program, folder }), msg('submit.namePackages'));
}

/** Restricts a job to the machines that can have its environment, and says which of `workers` that leaves out. */
export function onlyWithEnvironment(
  plan: SubmissionPlan,
  { folder, able, isFetched }: EnvironmentWorkers,
  workers: readonly PossibleWorker[],
): SubmissionPlan {
  const leftOut = workers.filter((worker) => !able.includes(worker));
  const names = formatNameList(leftOut.map(({ name }) => name));
  const remarks = leftOut.length === 0 ? [] : [msg('submit.leftOutWithoutEnvironment', { folder, names })];
  const [first = null, ...others] = able.map(({ node }) => node).sort();
  const among = first === null || others.length === 0 ? undefined : [first, ...others];
  // A job in views is already closed to the machines without one.
  const isClosed = isFetched && !leftOut.some(hasView);
  const spec = isClosed ? plan.spec : { ...plan.spec, on: among === undefined ? first : null, among };
  return { ...plan, spec, remarks: [...remarks, ...plan.remarks] };
}
