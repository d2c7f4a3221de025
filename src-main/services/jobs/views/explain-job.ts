import { codeOf } from '../../../../shared/language/message-codes.ts';
import { joined, phrase, sentences, storedText, type Text } from '../../../../shared/language/message.ts';
import type { SkeinServices } from '../../../api/service-interfaces.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { explainJob, explainTask } from '../../../core/tasks/explain-placement.ts';
import { isOpen, liveCount, liveTaskStates, narrowJobToTask, type Job, type Task } from '../../../core/tasks/job.ts';
import { whyIneligible, type Worker } from '../../../core/tasks/placement.ts';
import { machineConditions } from '../../common/machine-status.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { namesInBraces } from '../../common/placeholders.ts';
import { unreachableReason } from './unreachable-reason.ts';
import { narrowToFirstWaitingTask, decisiveObstacle, workersOf } from './jobs-view.ts';
import { SharedJobFacts } from './shared-job-facts.ts';
import { probePlacementOutlook, type OutlookDependencies } from './executable-probe.ts';
import { findUnmetRequirements, toSentence } from './unmet-requirements.ts';
import { formatAttemptOutcome, stateName } from './attempt-outcome.ts';
import { readJobStatus, readTaskStatus, type StatusSources } from './status-facts.ts';
import { formatAdvice } from './job-advice.ts';
import { adviceForSuspended, whyNotOn } from './job-obstacle.ts';
import { machineState, swarmFacts } from './machine-facts.ts';
import { phasesOfJob } from './task-phases.ts';
import { awaitsSubmitter } from './task-status.ts';
import { bottleneckOf } from './job-bottleneck.ts';

const historyTasksMax = 20;

type Explanation = Awaited<ReturnType<SkeinServices['tasks']['explain']>>;

export interface ExplainDependencies extends OutlookDependencies, StatusSources {
  readonly hints: PeerHints;
  readonly isOnWifi: () => boolean;
  readonly waker: {
    sleepers(): readonly Worker[];
    lastOf(node: NodeId): { readonly agoMs: number; readonly times: number } | null;
  };
}

/** Explains the state of a job or task, with a verdict for each machine and the history of attempts. */
export async function explain(peer: ExplainDependencies, logged: Job, index: number | null): Promise<Explanation> {
  const job = await withProbedExecutables(peer, logged);
  const { tasks } = peer.replica.state();
  const view = new SharedJobFacts(peer).placementOf(job);
  const task = index !== null || job.taskCount === 1 ? tasks.task(job.id, index ?? 0) : null;
  const narrowed = task === null ? narrowToFirstWaitingTask(peer, job) : narrowJobToTask(job, task.index);
  const nameOf = (node: NodeId): string => nodeRef(peer.membership, node).name;
  const placement = task === null ? explainJob(view, narrowed) : explainTask(view, job, task, nameOf);

  const why = explainState(peer, { job, task, narrowed }, placement.sentence);
  const { bottleneck, raceHint } = index === null ? bottleneckOf(peer, job) : {};

  const workers = placement.machines.map((machine) => {
    const verdict = whyNotOn(peer, narrowed, machine.node, view.workers) ?? machine.verdict;
    return {
      node: nodeRef(peer.membership, machine.node),
      verdict: phrase`${verdict}${formatUnsignedNote(peer, job, machine.node)}`,
      eligible: machine.eligible,
      doneInMs: machine.doneInMs ?? undefined,
      distance: machine.distance ?? undefined,
    };
  });
  const machines = [...workers, ...sleepingMachines(peer, narrowed)];
  const listed = machines.map(({ node }) => node.id);

  return {
    sentence: sentences(why, bottleneck, raceHint),
    machines: [...machines, ...missingMachines(peer, job, listed)],
    history: task === null ? jobHistory(peer, job) : taskHistory(peer, task),
  };
}

/** The job or task to explain. */
interface Subject {
  readonly job: Job;
  /** The selected task, or the only one; null if a job with several tasks is explained as a whole. */
  readonly task: Task | null;
  /** The job, restricted to the machines on which the task in question may run. */
  readonly narrowed: Job;
}

/** Says what the subject does or waits for. An unreachable machine or disk takes precedence over all other reasons. */
function explainState(peer: ExplainDependencies, subject: Subject, placementSentence: Text): Text {
  const { job, task } = subject;
  const unreachable = unreachableReason(peer, job, task);
  if (unreachable !== null)
    return sentences(msg('status.waitsBecause', { reason: unreachable.reason }), unreachable.hint);

  const unmet = job.counts.waiting === 0 ? null : findUnmetRequirements(peer, job);
  const unmetNote = unmet === null ? '' : phrase`${toSentence(unmet.reason)} `;
  return phrase`${formatDeputyNote(peer, job)}${unmetNote}${describeStatus(peer, subject, placementSentence)}`;
}

/** Combines the subject's status, why its tasks wait, and the advice that would let them continue. */
function describeStatus(peer: ExplainDependencies, { job, task, narrowed }: Subject, placementSentence: Text): Text {
  const jobStatus = readJobStatus(peer, job, '');
  const { kind, text } = task !== null && job.taskCount > 1 ? readTaskStatus(peer, job, task) : jobStatus;
  const status = kind === 'unreachable' ? phrase`${text}.` : toSentence(text);
  const nodes = task === null ? jobStatus.activeOn : task.attempts.filter(isOpen).map(({ node }) => node);
  const resumeAdvice = kind === 'suspended' ? adviceForSuspended(peer, job, nodes) : undefined;

  let whyWaiting = placementSentence;
  const obstacle = task === null || task.state === 'waiting' ? decisiveObstacle(peer, narrowed) : null;
  if (obstacle?.advice !== undefined) {
    const awaitsApproval = obstacle.owner === undefined && obstacle.advice[0]?.action === 'approve';
    whyWaiting = sentences(
      awaitsApproval ? toSentence(obstacle.reason) : msg('status.waitsBecause', { reason: obstacle.reason }),
      resumeAdvice === undefined ? formatAdvice(peer.self, obstacle.advice) : '',
    );
  }

  // The scheduler knows only the steps in the log, so for work in progress the status says more than its sentence.
  const isOnMachine = task === null ? liveCount(job.counts) > 0 : liveTaskStates.has(task.state);
  if (isOnMachine || kind === 'delivering' || kind === 'undelivered') {
    const hasWaitingTasks = task === null && job.counts.waiting > 0;
    return sentences(status, hasWaitingTasks ? whyWaiting : '', formatAdvice(peer.self, resumeAdvice ?? []));
  }
  return sentences(whyWaiting, task === null && kind === 'failed' ? status : '');
}

const formatDeputyNote = (peer: ExplainDependencies, job: Job): Text =>
  job.endedAt !== null ||
  peer.jobs.view.isSubmitterPresent(job) ||
  phasesOfJob(peer, job).values().some(awaitsSubmitter)
    ? ''
    : phrase`${msg('status.continuesWithout', { name: nodeRef(peer.membership, job.submitter).name })} `;

/** The sleeping machines that could run the job, and whether they were woken. */
function sleepingMachines(peer: ExplainDependencies, job: Job): Explanation['machines'] {
  if (job.counts.waiting === 0) return [];
  const eligible = peer.waker.sleepers().filter((worker) => whyIneligible(job, worker) === null);
  return eligible.map(({ node }) => ({
    node: nodeRef(peer.membership, node),
    verdict: formatWakeStatus(peer, node),
    eligible: false,
  }));
}

/** The other members that are offline or otherwise unavailable. A job that cannot start may be waiting for one of them. */
function missingMachines(
  peer: ExplainDependencies,
  { counts }: Job,
  listed: readonly string[],
): Explanation['machines'] {
  if (counts.waiting === 0 || counts.running > 0) return [];
  return peer.membership
    .members()
    .filter(({ id, role }) => role !== 'observer' && !listed.includes(id))
    .flatMap(({ id }) => {
      const [condition] = machineConditions(machineState(peer, id, swarmFacts(peer)), peer.clock.wall());
      return condition ? { node: nodeRef(peer.membership, id), verdict: condition.text, eligible: false } : [];
    });
}

function formatWakeStatus(peer: ExplainDependencies, node: NodeId): Text {
  const last = peer.waker.lastOf(node);
  if (last === null) return msg('status.asleep');
  const again = last.times === 1 ? '' : phrase`, ${msg('status.timesSoFar', { times: last.times })}`;
  return msg('status.wokenNotOnline', { duration: formatApproximateDuration(last.agoMs), again });
}

/** While tasks wait, probes the machines for the job's executable: the log only knows about machines that were tried. */
async function withProbedExecutables(peer: ExplainDependencies, job: Job): Promise<Job> {
  const isSameForAllTasks = namesInBraces(job.spec.argv.slice(0, 1)).length === 0;
  if (job.counts.waiting === 0 || !isSameForAllTasks) return job;
  const { lacking, where } = await probePlacementOutlook(peer, job.spec, { index: 0 });
  return { ...job, lacking: new Set([...job.lacking, ...lacking]), where: new Set([...job.where, ...where]) };
}

/**
 * A note for a machine whose owner lists the submitter as allowed: the job is unsigned, so nothing proves who submitted
 * it.
 */
function formatUnsignedNote(peer: ExplainDependencies, job: Job, node: NodeId): Text {
  const isNamed = workersOf(peer).some(
    (worker) =>
      worker.node === node && worker.accepts.from === 'listed' && worker.accepts.members.includes(job.submitter),
  );
  if (job.signature !== undefined || !isNamed || job.submitter === node) return '';
  return phrase`; ${msg('status.unsignedJob', { name: nodeRef(peer.membership, job.submitter).name })}`;
}

/** A job that needs much memory begins with many attempts that are handed back unstarted. Its history leaves those out. */
const isNotable = ({ outcome }: Task['attempts'][number]): boolean =>
  outcome?.type !== 'returned' || codeOf(outcome.reason) !== 'run.noMemoryYet';

function jobHistory(peer: ExplainDependencies, job: Job): Text[] {
  const { tasks } = peer.replica.state().tasks.tasksPage(job.id, 0, historyTasksMax);
  return tasks.flatMap((task) => taskHistory(peer, { ...task, attempts: task.attempts.filter(isNotable) }));
}

function taskHistory(peer: ExplainDependencies, task: Task): Text[] {
  return task.attempts.map((attempt) => {
    const summary = msg('status.attemptHistory', {
      job: task.job,
      index: task.index,
      number: attempt.number,
      where: nodeRef(peer.membership, attempt.node).name,
      token: attempt.token,
      end: describeEnd(attempt),
    });
    const choice = attempt.reason === '' ? [] : [msg('status.chosenBecause', { reason: storedText(attempt.reason) })];
    return joined([summary, ...choice], ' ');
  });
}

function describeEnd(attempt: Task['attempts'][number]): Text {
  const { endedAt, outcome } = attempt;
  if (endedAt === null) return msg('task.notEnded');
  if (outcome?.type === 'returned') return storedText(outcome.reason);
  const detail = outcome === null ? '' : phrase` (${formatAttemptOutcome(outcome)})`;
  return phrase`${stateName(attempt)}${detail}`;
}
