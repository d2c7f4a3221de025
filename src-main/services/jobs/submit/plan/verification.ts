/** Plans `--verify`, with which a worker checks each converted file against its input before it returns the result. */
import { usageError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt, levelOf } from '../../../../core/levels/feature-levels.ts';
import { membersBelow } from '../../../../core/node/level-gate.ts';
import { isJobAllowedOn } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import { withVerifyMark } from '../../../../formats/verify-mark.ts';
import { levelViewOf } from '../../../common/feature-level-view.ts';
import { nodeRef } from '../../../common/name-resolution.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { splitFileOf } from '../../../files/pieces/file-format.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import { probePlacementOutlook, type OutlookDependencies } from '../../views/executable-probe.ts';
import { hasWildcard } from '../record/expected-outputs.ts';
import { valuesOfItem, type SubmissionPlan } from './submission-plan.ts';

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

/** Older workers ignore the mark, so they are left out unless no other machine can run the job now. */
export async function restrictToVerifyingMachines(
  peer: OutlookDependencies,
  plan: SubmissionPlan,
  missingPrograms: ReadonlyMap<NodeId, string[]>,
): Promise<SubmissionPlan> {
  const { level } = peer.replica.state().levels;
  const olderMachines = membersBelow(levelOf.verification, levelViewOf(peer)).filter(
    (node) => node !== peer.self && isJobAllowedOn(plan.spec, node),
  );
  if (canAt(level).verification || olderMachines.length === 0) return plan;
  const spec = { ...plan.spec, notOn: [...(plan.spec.notOn ?? []), ...olderMachines].sort() };
  const firstTask = plan.items[0] && valuesOfItem(plan.items[0]);
  const outlook = await probePlacementOutlook(peer, spec, firstTask, { missing: missingPrograms });
  const canRunWithoutThem =
    canAt(level).avoidedMachines && peer.jobs.view.workers().some((worker) => whyIneligible(outlook, worker) === null);
  if (!canRunWithoutThem) return { ...plan, remarks: [...plan.remarks, msg('verify.olderMachines')] };
  const names = formatNameList(olderMachines.map((node) => nodeRef(peer.membership, node).name));
  return { ...plan, spec, remarks: [...plan.remarks, msg('verify.olderLeftOut', { names })] };
}
