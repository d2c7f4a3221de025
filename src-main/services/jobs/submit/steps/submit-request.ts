/** The options, dependencies and request object that all steps of a submission share. */
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import { FailureError, storedFailure } from '../../../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import { commandTable } from '../../../../core/state-machine/command-table.ts';
import { checkPermission } from '../../../../core/state-machine/permissions.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { MembershipSet } from '../../../../swarm/membership-set.ts';
import type { Signer } from '../../../../swarm/signature.ts';
import type { EnvironmentParts } from '../../../environments/environment-parts.ts';
import type { Pieces } from '../../../files/pieces/pieces.ts';
import type { RememberedAnswers } from '../../../files/projects/remembered-answers.ts';
import type { Destination } from '../../../files/results/placing/destination.ts';
import type { BlobExchange } from '../../../files/transfer/blob-exchange.ts';
import type { ProposeOptions } from '../../../replica/replica.ts';
import type { JobHooks } from '../../hooks/job-hooks.ts';
import type { LastErrorsDependencies } from '../../output/last-errors.ts';
import type { ResultQueuePublisher } from '../../hooks/result-queue-publisher.ts';
import type { JobSecrets } from '../../variables/job-secrets.ts';
import { requireResultsDisk } from '../check/missing-disks.ts';
import type { SubmissionPlanDependencies } from './plan-job.ts';
import type { ClaimedMessagesDependencies } from '../select/claimed-messages.ts';
import type { InputReadProgress } from '../store/input-read-progress.ts';
import type { InputReader } from '../store/input-reader.ts';
import type { JobVariables } from '../../variables/job-variables.ts';

/** Options for cancelling a submission and following its progress. */
export interface SubmitOptions extends ProposeOptions {
  /**
   * The results folder as a schedule or workflow last saw it. With this, a job waits for an unplugged disk instead of
   * being refused.
   */
  readonly destination?: Destination | undefined;
  /** See `JobSpec`. */
  readonly isScheduled?: boolean;
  readonly signal: AbortSignal;
  readonly readProgress: InputReadProgress;
  /** Called with the job's number before it is proposed, or afterwards if the log chooses the number. */
  readonly onJobNumber?: ((job: JobId) => Promise<void>) | undefined;
  /**
   * Called once the submission is stored. The job is not proposed until the returned promise resolves. Such a caller finds
   * its job again after a restart, so `signal` does not cancel a job that has started. `tasks` finds the job's results after it has left the log.
   */
  readonly onStored?: (manifest: ContentHash, tasks: ReusedTasks) => Promise<void>;
}

export interface SubmitDependencies
  extends SubmissionPlanDependencies, ClaimedMessagesDependencies, EnvironmentParts, LastErrorsDependencies {
  readonly nodeHome: string;
  readonly answers: Pick<RememberedAnswers, 'of' | 'pathsOf'>;
  readonly signer: Signer;
  readonly jobSecrets: Pick<JobSecrets, 'hide'>;
  readonly jobVariables: JobVariables;
  readonly pieces: Pieces;
  readonly inputReader: InputReader;
  readonly hooks: JobHooks;
  readonly exchange: BlobExchange;
  readonly resultQueuePublisher: ResultQueuePublisher;
}

/** One submission, as each step receives it. */
export interface SubmitRequest extends SubmitOptions {
  /** The submission with all the options that the caller gave. */
  readonly original: ResolvedSubmission;
  /** `original` without the options that apply only to this call. It is stored, so that the job can be run again. */
  readonly reusable: ResolvedSubmission;
  /** The submission to plan: `reusable`, with standard input. */
  readonly submission: ResolvedSubmission;
  /** Protects the job's blobs from deletion until the job is in the log. */
  readonly hold: BlobPin;
}

/** Checks that this machine may submit the job and can reach its results folder. Throws a FailureError. */
export async function openRequest(
  peer: SubmitDependencies,
  original: ResolvedSubmission,
  options: SubmitOptions,
  hold: BlobPin,
): Promise<SubmitRequest> {
  const { stdin, ticket: _ticket, mayReadInPlace: _mayReadInPlace, solveAgain: _solveAgain, ...reusable } = original;
  requireSubmitter(peer);
  if (options.destination === undefined) await requireResultsDisk(peer.ledger, reusable);
  return { ...options, original, reusable, submission: stdin === undefined ? reusable : { ...reusable, stdin }, hold };
}

/**
 * Throws `not-authorised` if this machine's role may not submit jobs, as with observers. Called before any file is
 * read.
 */
export function requireSubmitter(peer: { readonly self: NodeId; readonly membership: MembershipSet }): void {
  const role = peer.membership.member(peer.self)?.role;
  const failure = role === undefined ? null : checkPermission(role, commandTable['job-submitted'].right);
  if (failure !== null) throw new FailureError(storedFailure(failure));
}
