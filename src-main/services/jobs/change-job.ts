/** Cancels, retries, holds, reprioritises and stops existing jobs, for the `tasks` API. */
import { submissionSchema, type CheckedSubmission } from '../../../shared/contract/submission.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { messageRetriesLevel } from '../../core/levels/feature-levels.ts';
import type { Command } from '../../core/state-machine/command.ts';
import { priorityOf, type Job } from '../../core/tasks/job.ts';
import { unprocessedMessages } from '../../core/tasks/message-tasks.ts';
import { nodeRef, type NodeRef } from '../common/name-resolution.ts';
import { changedInputs } from './submit/changed-inputs.ts';
import { usesHandedFiles } from './submit/select/handed-files.ts';
import { resolveSelector, type TasksDependencies } from './tasks-dependencies.ts';
import { jobView } from './views/jobs-view.ts';
import { releaseRefusal } from './views/release-refusal.ts';

type TasksApi = SkeinServices['tasks'];

/** The answer also names the unreachable machines on which cancelled tasks may still be running. */
export async function cancelTasks(
  peer: TasksDependencies,
  { selector, reason }: Parameters<TasksApi['cancel']>[0],
): ReturnType<TasksApi['cancel']> {
  const { job: selected, index, whose } = resolveControlled(peer, selector);
  const job = selected.id;
  const by = nodeRef(peer.membership, peer.self).name;
  const indices = index === null ? null : [index];
  const { tasks } = peer.replica.state();
  const selectedOn = (node: NodeId) =>
    tasks.openOn(node).filter(({ key }) => key.job === job && (index === null || key.index === index));
  const workers = [...(tasks.job(job)?.where ?? [])];
  const unreachable = workers.filter((node) => !peer.jobs.view.isConnected(node) && selectedOn(node).length > 0);
  const [running] = workers.flatMap(selectedOn);

  const cancelled = await proposeChange(peer, { type: 'tasks-cancelled', job, indices, by, reason });
  const partialResultsIn = running && (await peer.delivery.subfolderIfCancelled(job, running.key.index));
  return {
    cancelled,
    job: { id: job, name: selected.spec.name },
    ...whose,
    ...(unreachable.length > 0 && { mayStillRunOn: unreachable.map((node) => nodeRef(peer.membership, node)) }),
    ...(partialResultsIn && { partialResultsIn }),
  };
}

/** The answer also says if inputs have changed since the job was submitted. */
export async function retryTasks(peer: TasksDependencies, selector: string): ReturnType<TasksApi['retry']> {
  const { job: selected, index, whose } = resolveControlled(peer, selector);
  const job = selected.id;
  requireMessageRetries(peer, job, index);
  const reopened = await reopen(peer, job);
  const by = nodeRef(peer.membership, peer.self).name;
  // Checked before the retry, after which the tasks no longer count as failed.
  const changed = await changedInputs(peer, job, index);
  const forgotten = index === null ? peer.delivery.forgottenTasks(job) : [];

  const retry = (indices: readonly number[] | null): Promise<number> =>
    proposeChange(peer, { type: 'tasks-retried', job, indices, by });
  let retried = await retry(index === null ? null : [index]);
  if (forgotten.length > 0) retried += await retry(forgotten);
  if (retried === 0) return { retried, ...whose };

  if (reopened?.submission) await peer.hooks.add(reopened.manifest, reopened.submission);
  return { retried, ...whose, ...(changed !== undefined && { changedInputs: changed }) };
}

/** Holds, releases or reprioritises a job. Throws if the job stays held because of a disk that it needs. */
export async function arrangeJob(
  peer: TasksDependencies,
  { selector, held, priority }: Parameters<TasksApi['arrange']>[0],
): ReturnType<TasksApi['arrange']> {
  const { job, whose } = resolveControlled(peer, selector);
  const isHeld = job.arranged?.held === true;
  const oldPriority = priorityOf(job) ?? 'normal';
  const newPriority = priority ?? oldPriority;
  // Nothing changes, and proposing the hold again would turn an automatic hold into one by the user.
  if (held === undefined && isHeld && newPriority === oldPriority) return { ...jobView(peer, job), ...whose };

  const refusal = held === false ? releaseRefusal(peer, job) : null;
  if (refusal !== null && job.arranged?.automatic === true) throw refusal;
  await proposeChange(peer, {
    type: 'job-arranged',
    job: job.id,
    by: nodeRef(peer.membership, peer.self).name,
    held: held ?? isHeld,
    priority: newPriority === 'normal' ? null : newPriority,
  });
  // The user's hold is lifted, but an automatic one takes its place.
  if (refusal !== null) throw refusal;
  return { ...jobView(peer, peer.replica.state().tasks.job(job.id) ?? job), ...whose };
}

/** Stores the owner's no to a job. Throws a FailureError. */
export type DeclineJob = (job: Job) => Promise<void>;

/**
 * Stops the selected tasks on this machine, whoever submitted them. Another member's whole job is also declined, because
 * the log forgets a rejection at the next change of the owner's rules.
 */
export async function stopTasksHere(
  peer: TasksDependencies,
  selector: string,
  declineJob: DeclineJob,
): Promise<{ stopped: number }> {
  const { job, index } = resolveSelector(peer, selector, { toChange: true });
  const isHosted = job.submitter !== peer.self && job.where.has(peer.self) && job.endedAt === null;
  let stopped: number;
  try {
    // Declined first, so that no further task starts in a freed slot.
    if (isHosted && index === null) await declineJob(job);
  } finally {
    stopped = peer.executor.stopForOwner(job.id, index);
  }
  return { stopped };
}

interface ControlledJob {
  readonly job: Job;
  readonly index: number | null;
  /** The part of an answer that names the submitter, if that is another machine. */
  readonly whose: { readonly submittedBy?: NodeRef };
}

function resolveControlled(peer: TasksDependencies, selector: string): ControlledJob {
  const { job, index } = resolveSelector(peer, selector, { toChange: true });
  requireControl(peer, job);
  return {
    job,
    index,
    whose: job.submitter === peer.self ? {} : { submittedBy: nodeRef(peer.membership, job.submitter) },
  };
}

/** Throws `not-authorised` unless this machine submitted the job or is an admin. */
function requireControl({ self, membership, replica }: TasksDependencies, { id, submitter }: Job): void {
  const role = membership.member(self)?.role;
  // The log refuses an observer, and names its role as the reason.
  if (submitter === self || role === 'admin' || role === 'observer') return;
  const { name } = nodeRef(membership, submitter);
  const { tasks } = replica.state();
  const runsHere = tasks.openOn(self).some(({ key }) => key.job === id);
  throw failureError(
    'not-authorised',
    msg('status.notYourJob', { id, name }),
    runsHere ? msg('status.stopItHere', { id }) : msg('status.askSubmitter', { name }),
  );
}

/** At a lower level, the log refuses every retry of a job over messages, and says that they are back in their queue. */
function requireMessageRetries({ replica }: TasksDependencies, id: JobId, index: number | null): void {
  const { tasks, levels } = replica.state();
  const job = tasks.record(id);
  if (job?.spec.messages === undefined || levels.level >= messageRetriesLevel) return;
  if (unprocessedMessages(job, index === null ? null : [index]).kept.length > 0)
    throw failureError('unsupported-version', msg('status.messageRetryNeedsUpdate'), msg('feature.updateOrRemove'));
}

/** Prepares a local job for a retry; null if there is nothing to prepare. Throws `not-found` if its files were evicted since it ended. */
async function reopen(
  peer: TasksDependencies,
  id: JobId,
): Promise<{ manifest: ContentHash; submission: CheckedSubmission | undefined } | null> {
  const job = peer.replica.state().tasks.job(id);
  if (job === null || job.submitter !== peer.self || job.counts.succeeded === job.taskCount) return null;
  const { manifest } = job;
  // After a restore from a backup, only other members have the inputs.
  const isRecovered =
    (await peer.submissions.read(manifest))?.isRecovered ?? peer.delivery.forgottenTasks(id).length > 0;
  if (isRecovered) return null;

  const submission = submissionSchema.safeParse(await peer.submissions.readRequest(manifest)).data;
  const sources = await peer.inputReader.sourcesOf(manifest);
  const inPlace = new Set(sources?.shared.flatMap(({ hash }) => hash ?? []));
  if ((submission && usesHandedFiles(submission)) || (await peer.manifests.hasFilesOf(manifest, inPlace))) {
    await peer.submissions.recordEnded(manifest, false);
    await peer.submissions.recordRetried(manifest);
    return { manifest, submission };
  }
  const message = msg('status.filesEvicted', { id });
  throw failureError('not-found', message, msg('submit.submitAgain'));
}

/** Returns how many tasks have changed. */
async function proposeChange(peer: TasksDependencies, command: Command): Promise<number> {
  // A cancellation is never withdrawn: the job must end even if its user has gone by the time a majority is back.
  const isWithdrawable = command.type !== 'tasks-cancelled';
  const answer = unwrapResult(await peer.replica.propose(command, { isWithdrawable }));
  return answer.type === 'tasks-changed' ? answer.count : 0;
}
