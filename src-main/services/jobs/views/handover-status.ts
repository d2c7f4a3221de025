/** Tells whether this machine may be turned off without stalling a job, and if not, why. */
import type { Job as JobView } from '../../../../shared/contract/job-views.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import { fileModeOf } from '../../../../shared/domain/file-modes.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { joined, storedText, type Text, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Lock } from '../../../core/locks/records.ts';
import { quorumOf, findVoter } from '../../../core/paxos/voters.ts';
import { jobDependenciesOf } from '../../../core/tasks/job-dependencies.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { ResultDelivery } from '../../files/results/result-delivery.ts';
import type { TaskQuestions } from '../../files/view/task-questions.ts';
import type { CopyDelays } from '../inputs/copy-delays.ts';
import { inputReplicaCandidates } from '../inputs/input-copies.ts';
import { SharedJobFacts } from './shared-job-facts.ts';
import type { PhaseSources } from './task-phases.ts';

export interface HandoverDependencies extends PhaseSources {
  readonly self: NodeId;
  readonly copyDelays: CopyDelays;
  readonly delivery: ResultDelivery;
  readonly taskQuestions: TaskQuestions;
}

type HandoverStatus = Unrendered<JobView>['handover'];

const needed = (why: Text): HandoverStatus => ({
  state: 'needed',
  words: msg('status.keepMachineOn', { why }),
});
const done = (): HandoverStatus => ({ state: 'done', words: msg('status.mayCloseMachine') });

/** Whether an unfinished local job would continue if this machine were shut down now. */
export function handoverStatus(
  peer: HandoverDependencies,
  job: Job,
  shared = new SharedJobFacts(peer),
): HandoverStatus {
  const status = statusOfSentFiles(peer, job, new Set());
  if (status === undefined) return status;
  const { view } = peer.delivery.inputRulesOf(job.id);
  if (job.spec.needsView !== true && view === undefined) return status;
  const isProject = fileModeOf(job.spec).sendsFolder && view?.isProjectAnswered !== true;
  const offer = !isProject && status.state !== 'needed' && isReplaceable(peer, job, shared) && { maySendFolder: true };
  if (status.state !== 'done') return { ...status, ...offer };

  if (peer.taskQuestions.open(job.id).length > 0) return needed(msg('status.awaitsAnswerHere'));
  if (view?.uncopied !== undefined)
    return needed(msg('status.typedNotSentAhead', { names: formatNameList(view.uncopied.map(readableName)) }));
  const remedy = isProject ? [] : [msg('status.sendFolderAhead')];
  const words = joined([status.words, msg('status.unsentFileWaits'), ...remedy], ' ');
  return { ...status, ...offer, words, sentAhead: isProject ? 'project' : 'named' };
}

/** Whether the job can be cancelled, and its unfinished tasks be submitted as a new one, without harm to them or to another job. */
function isReplaceable(peer: HandoverDependencies, job: Job, shared: SharedJobFacts): boolean {
  const { id, spec, counts, arranged } = job;
  // A task that may race has no lock, state or message, and no promise to start only once.
  const isOrdinary = traitsOf(spec).whyNoRace === null;
  if (
    spec.isScheduled === true ||
    arranged?.held === true ||
    counts.failed + counts['timed-out'] + counts.cancelled > 0
  )
    return false;
  if (!isOrdinary || peer.delivery.inputRulesOf(id).workflowStartedAt !== undefined) return false;
  return !shared.hasDependents(id);
}

/** Leaves aside the files that tasks fetch on demand. */
function statusOfSentFiles(peer: HandoverDependencies, job: Job, seen: Set<JobId>): HandoverStatus {
  if (job.submitter !== peer.self || job.endedAt !== null || job.attended === true) return undefined;
  if (peer.membership.members().length === 1) return undefined;

  const { view, stores } = peer.jobs;
  const state = peer.replica.state();
  const isInConsensusLog = stores.of(job.id)?.owner === null;
  if (isInConsensusLog && !hasMajorityWithout(peer, peer.self)) return needed(msg('status.neededForMajority'));

  for (const { job: id } of jobDependenciesOf(job.spec)) {
    const dependency = state.tasks.job(id);
    if (dependency === null || seen.has(id)) continue;
    seen.add(id);
    const status = statusOfSentFiles(peer, dependency, seen);
    if (status !== undefined && status.state !== 'done') return status;
  }

  const runsHere = state.tasks.openOn(peer.self).some(({ key }) => key.job === job.id);
  const hasAllStarted = job.counts.waiting + job.counts.assigned + job.counts.fetching === 0;
  if (hasAllStarted && !runsHere && (isInConsensusLog || !traitsOf(job.spec).isExclusive)) return done();
  const lock = job.spec.lock === null ? null : state.locks.get(job.spec.lock);
  if (!hasAllStarted && lock !== null && holdsLockAgainst(peer.self, lock, job.id))
    return needed(msg('status.holdsAwaitedLock', { lock: lock.name }));
  if (!hasAllStarted && job.spec.lock !== null && getsCurrentFiles(peer, job))
    return needed(msg('status.lockNeedsCurrentFiles', { lock: job.spec.lock }));
  if (view.needsSubmitter(job)) return needed(msg('status.onlySubmitterAssigns'));
  if (runsHere && (!traitsOf(job.spec).mayRepeat || job.spec.eachMachine === true))
    return needed(msg('status.runsUnmovableTask'));
  return copyStatus(peer, job, job.taskCount);
}

/** Without the submitter, such a task would start from the files as they were submitted, and miss what the one before has changed. */
function getsCurrentFiles({ delivery }: HandoverDependencies, { id, spec }: Job): boolean {
  const { selection, policy, view } = delivery.inputRulesOf(id);
  return view !== undefined || (selection !== undefined && returnsFiles(spec) && policy?.holdsInputs === true);
}

/** Whether the machine holds the lock for something other than the job's own tasks. */
export const holdsLockAgainst = (machine: NodeId, { holders }: Lock, job: JobId): boolean =>
  holders.some(({ node, owner }) => node === machine && !owner.startsWith(`attempt:${job}.`));

/** Whether another machine's job, whose submitter is away, would continue without this machine's copy of its inputs. */
export function holderStatus(peer: HandoverDependencies, job: Job): HandoverStatus {
  const tasks = job.copies.get(peer.self)?.tasks ?? 0;
  return tasks === 0 || peer.jobs.view.isSubmitterPresent(job) ? undefined : copyStatus(peer, job, tasks);
}

/** Whether another machine has the inputs of the job's first `tasks` tasks, or how far its copy has got. */
function copyStatus(
  { self, jobs: { view }, replica, membership, copyDelays }: HandoverDependencies,
  job: Job,
  tasks: number,
): HandoverStatus {
  const candidate = inputReplicaCandidates(job, view, replica.state()).find((node) => node !== self);
  if (candidate === undefined) return needed(msg('status.noDeputy'));
  if (view.copiesOf(job).some((copy) => copy.node !== self && copy.tasks >= tasks)) return done();

  const copy = job.copies.get(candidate);
  const { name } = nodeRef(membership, candidate);
  const { files } = job.spec;
  const inputBytes = files ? files.sharedBytes + files.ownBytes * job.taskCount : 0;
  const bytesLeft = copy?.bytesLeft ?? inputBytes;
  if (copy?.error)
    return { state: 'needed', words: msg('status.inputCopyFailed', { name, error: storedText(copy.error) }) };
  // The job may have no inputs at all: only its list of tasks is still to be copied then.
  if (bytesLeft === 0) return { state: 'copying', words: msg('status.inputsNotCopied', { name }) };
  return {
    state: 'copying',
    bytesLeft,
    words: copyDelays.isDelayed(job.id)
      ? msg('status.inputCopyDelayed')
      : msg('status.inputsLeftToCopy', { size: byteAmount(bytesLeft), name }),
  };
}

function hasMajorityWithout({ replica, jobs }: HandoverDependencies, absent: NodeId): boolean {
  const { config } = replica.status();
  if (config === null) return false;
  const otherVoters = jobs.view
    .workers()
    .filter(({ node }) => node !== absent && findVoter(config, node) !== undefined);
  return otherVoters.length >= quorumOf(config);
}
