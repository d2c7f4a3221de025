import { level35 } from '../../../../core/levels/feature-levels.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import { withOneEncoder } from '../check/job-environment.ts';
import { withEarlyPieces, type SplitPlan } from '../plan/early-pieces.ts';
import { forPieces } from '../plan/piece-command.ts';
import { needsFolderPerTask } from '../plan/task-values.ts';
import { withVerification } from '../plan/verification.ts';
import type { PreparedJob } from './prepare-job.ts';
import type { SubmitDependencies, SubmitRequest } from './submit-request.ts';

/** A job with its final tasks. */
export type SplitJob = PreparedJob & SplitPlan;

/** Cuts large files into pieces if the submission asks for that, and marks the tasks for their workers. */
export async function splitJob(peer: SubmitDependencies, request: SubmitRequest, job: PreparedJob): Promise<SplitJob> {
  const { split, isPiece, verify, allowDamaged } = request.submission;
  // The results of damaged pieces are too short to be joined.
  const allowsDamage = verify === true && allowDamaged === true;
  await using untilReturned = new AsyncDisposableStack();
  const cut = split === undefined || allowsDamage ? null : untilReturned.use(await cutFiles(peer, request, job, split));
  let plan = cut === null ? job.plan : withOneEncoder(cut.plan);
  if (isPiece === true || (plan.splits?.length ?? 0) > 0) plan = forPieces(plan, peer.replica.state().levels.level);
  if (verify === true) plan = withVerification(peer.programs, plan, allowsDamage);
  const scanning = untilReturned.move();
  return { ...job, plan, confirm: cut?.confirm, [Symbol.asyncDispose]: () => scanning.disposeAsync() };
}

async function cutFiles(
  peer: SubmitDependencies,
  { scansFirst, recorded, hold, signal }: SubmitRequest,
  { plan, storage, outlook }: PreparedJob,
  split: string,
): Promise<SplitPlan> {
  const isInPlace = storage.own === 'in-place';
  const found = await outlook;
  const workers = peer.jobs.view.workers().filter((worker) => whyIneligible(found, worker) === null);
  // After a wrong prediction, the tasks run again in another job. The first pieces are stored twice.
  const mayPredict =
    scansFirst !== true &&
    recorded === undefined &&
    traitsOf(plan.spec).mayRepeat &&
    plan.resultsTo === undefined &&
    peer.replica.state().levels.level >= level35 &&
    (isInPlace || (await peer.inputReader.hasRoomFor(2 * plan.inputBytes)));
  return withEarlyPieces(
    peer,
    { ...plan, isPerTask: needsFolderPerTask(plan) },
    { split, workers, isInPlace, mayPredict, hold, signal },
  );
}
