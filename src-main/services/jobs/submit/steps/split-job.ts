import { msg } from '../../../../../shared/language/msg.ts';
import { relativeSpeeds } from '../../../../core/tasks/cost-model.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import { withOneEncoder } from '../check/job-environment.ts';
import { forPieces } from '../plan/piece-command.ts';
import { withoutPieces, withPieces, type SplitPlan } from '../plan/split-files.ts';
import { withVerification } from '../plan/verification.ts';
import type { PreparedJob } from './prepare-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A job with its final tasks. Disposing of it stops the cuts that are still open. */
export type SplitJob = PreparedJob & SplitPlan & AsyncDisposable;

/**
 * The step after preparing: cuts large files into pieces if the submission asks for that, and marks the tasks for
 * `--verify`.
 */
export async function splitJob(peer: SubmitDependencies, request: SubmitRequest, job: PreparedJob): Promise<SplitJob> {
  const { split, isPiece, verify, allowDamaged } = request.submission;
  const allowsDamage = verify === true && allowDamaged === true;

  // The cuts are stopped if this function throws. Otherwise the returned job takes over that clean-up.
  await using cleanup = new AsyncDisposableStack();
  const stop = new AbortController();
  let cut: SplitPlan | null = null;
  cleanup.defer(async () => {
    stop.abort();
    await Promise.allSettled(cut?.open.map((openCut) => openCut.cut.result) ?? []);
  });

  if (split !== undefined && allowsDamage) cut = withoutPieces(peer.pieces, job.plan, msg('split.mayBeDamaged'));
  else if (split !== undefined)
    cut = await cutFiles(peer, { ...request, signal: AbortSignal.any([request.signal, stop.signal]) }, job, split);
  let plan = cut === null ? job.plan : withOneEncoder(cut.plan);
  if (isPiece === true || (plan.splits?.length ?? 0) > 0) plan = forPieces(plan);
  if (verify === true) plan = withVerification(peer.programs, plan, allowsDamage);

  const jobCleanup = cleanup.move();
  const { open = [], remarks = [] } = cut ?? {};
  // While a cut is open, a task's part of the manifest holds only its piece, so its other files must be copied first.
  const storage = open.length === 0 ? job.storage : ({ ...job.storage, taskFiles: 'copy-first' } as const);
  return { ...job, plan, storage, open, remarks, [Symbol.asyncDispose]: () => jobCleanup.disposeAsync() };
}

async function cutFiles(
  peer: SubmitDependencies,
  { original, hold, signal }: SubmitRequest,
  { plan, storage, outlook }: PreparedJob,
  split: string,
): Promise<SplitPlan> {
  const { spec } = plan;
  const resolvedOutlook = await outlook;
  const view = peer.jobs.view.placement();
  const speeds = relativeSpeeds(view, peer.self);
  const machines = view.workers
    .filter((worker) => whyIneligible(resolvedOutlook, worker) === null)
    .map(({ node, slots }) => ({ node, slots, speed: speeds.get(node) ?? 1 }));
  return withPieces(peer, plan, {
    split,
    machines,
    hold,
    signal,
    isInPlace: storage.taskFiles === 'in-place',
    // An early start may leave surplus tasks, whose success must not count for `stopAfter` or reach a results queue.
    mayStartEarly:
      original.cutFirst !== true &&
      traitsOf(spec).mayRepeat &&
      original.resultsTo === undefined &&
      spec.stopAfter === undefined,
    mayPlanPlacement:
      spec.policy === 'fastest' &&
      spec.assign !== 'decentralized' &&
      spec.private !== true &&
      !traitsOf(spec).startsInOrder,
  });
}
