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
import { asFirstWaiting, decisiveObstacle, placementOf, workersOf } from './jobs-view.ts';
import { probePlacementOutlook, type OutlookDependencies } from './executable-probe.ts';
import { findUnmetRequirements, toSentence } from './unmet-requirements.ts';
import { formatAttemptOutcome, stateName } from './attempt-outcome.ts';
import { readJobStatus, readTaskStatus, type StatusSources } from './status-facts.ts';
import { formatAdvice } from './job-advice.ts';
import { adviceForSuspended, whyNotOn } from './job-obstacle.ts';
import { machineState, swarmFacts } from './machine-facts.ts';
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
export async function explain(peer: ExplainDependencies, known: Job, index: number | null): Promise<Explanation> {
  const job = await withProbedExecutables(peer, known);
  const state = peer.replica.state();
  const view = placementOf(peer, job);
  const task = state.tasks.task(job.id, index ?? 0);
  const single = task !== null && (index !== null || job.taskCount === 1);
  const asking = single ? narrowJobToTask(job, task.index) : asFirstWaiting(peer, job);
  const nameOf = (node: NodeId): string => nodeRef(peer.membership, node).name;
  const { machines, ...placement } = single ? explainTask(view, job, task, nameOf) : explainJob(view, asking);
  const ofJob = readJobStatus(peer, job, '');
  const { kind, text } = single && job.taskCount > 1 ? readTaskStatus(peer, job, task) : ofJob;
  const nodes = single ? task.attempts.filter(isOpen).map(({ node }) => node) : ofJob.activeOn;
  const toContinue = kind === 'suspended' ? adviceForSuspended(peer, job, nodes) : undefined;
  const obstacle = single && task.state !== 'waiting' ? null : decisiveObstacle(peer, asking);
  const isAsking = obstacle?.owner === undefined && obstacle?.advice?.[0]?.action === 'approve';
  const waiting =
    obstacle?.advice === undefined
      ? placement.sentence
      : sentences(
          isAsking ? toSentence(obstacle.reason) : msg('status.waitsBecause', { reason: obstacle.reason }),
          toContinue === undefined ? formatAdvice(peer.self, obstacle.advice) : '',
        );
  // The scheduler knows only the steps in the log.
  const isOnMachine = single ? liveTaskStates.has(task.state) : liveCount(job.counts) > 0;
  const status = kind === 'unreachable' ? phrase`${text}.` : toSentence(text);
  const sentence =
    isOnMachine || kind === 'delivering' || kind === 'undelivered'
      ? sentences(status, single || job.counts.waiting === 0 ? '' : waiting, formatAdvice(peer.self, toContinue ?? []))
      : sentences(waiting, !single && kind === 'failed' ? status : '');
  const unschedulable = job.counts.waiting === 0 ? null : findUnmetRequirements(peer, job);
  const unreachable = unreachableReason(peer, job, single ? task : null);
  const why =
    unreachable !== null
      ? sentences(msg('status.waitsBecause', { reason: unreachable.reason }), unreachable.hint)
      : phrase`${formatDeputyNote(peer, job)}${unschedulable === null ? '' : phrase`${toSentence(unschedulable.words)} `}${sentence}`;
  const unavailableReason = (node: NodeId): Text | null => whyNotOn(peer, asking, node, view.workers);
  const { bottleneck, raceHint } = index === null ? bottleneckOf(peer, job) : {};
  const absent = [...olderMachines(peer, job), ...sleepingMachines(peer, asking)];
  return {
    sentence: sentences(why, bottleneck, raceHint),
    machines: [
      ...machines.map((machine) => ({
        node: nodeRef(peer.membership, machine.node),
        verdict: phrase`${unavailableReason(machine.node) ?? machine.verdict}${formatUnsignedNote(peer, job, machine.node)}`,
        eligible: machine.eligible,
        doneInMs: machine.doneInMs ?? undefined,
        distance: machine.distance ?? undefined,
      })),
      ...absent,
      ...missingMachines(peer, job, [...machines.map(({ node }) => node), ...absent.map(({ node }) => node.id)]),
    ],
    history: single
      ? taskHistory(peer, task)
      : state.tasks
          .tasksPage(job.id, 0, historyTasksMax)
          .tasks.flatMap((each) => taskHistory(peer, { ...each, attempts: each.attempts.filter(isNotable) })),
  };
}

const formatDeputyNote = (peer: ExplainDependencies, job: Job): Text =>
  job.endedAt !== null || peer.jobs.view.isSubmitterPresent(job)
    ? ''
    : phrase`${msg('status.continuesWithout', { name: nodeRef(peer.membership, job.submitter).name })} `;

/** The sleeping machines that could run the job, and whether they were woken. */
function sleepingMachines(peer: ExplainDependencies, job: Job): Explanation['machines'] {
  if (job.counts.waiting === 0) return [];
  const able = peer.waker.sleepers().filter((worker) => whyIneligible(job, worker) === null);
  return able.map(({ node }) => ({
    node: nodeRef(peer.membership, node),
    verdict: formatWakeStatus(peer, node),
    eligible: false,
  }));
}

/** A job that cannot start may be waiting for one of these. */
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

/** The machines too old to follow the job's log. They only take tasks from the coordinator until they are updated. */
function olderMachines(peer: ExplainDependencies, { id }: Job): Explanation['machines'] {
  const log = peer.jobs.logs.all.find(({ state }) => state.tasks.job(id) !== null);
  return peer.membership
    .members()
    .filter((member) => log?.isOutdated(member.id))
    .map(({ id: node }) => ({
      node: nodeRef(peer.membership, node),
      verdict: msg('status.needsUpdateToTake'),
      eligible: false,
    }));
}

/** While tasks wait, probes the machines for the job's executable: the log only knows about machines that were tried. */
async function withProbedExecutables(peer: ExplainDependencies, job: Job): Promise<Job> {
  const isSame = namesInBraces(job.spec.argv.slice(0, 1)).length === 0;
  if (job.counts.waiting === 0 || !isSame) return job;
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

/** A heavy job begins with many tasks that are handed back before they start. */
const isNotable = ({ outcome }: Task['attempts'][number]): boolean =>
  outcome?.type !== 'returned' || codeOf(outcome.reason) !== 'run.noMemoryYet';

function taskHistory(peer: ExplainDependencies, task: Task): Text[] {
  return task.attempts.map((attempt) => {
    const where = nodeRef(peer.membership, attempt.node).name;
    const end =
      attempt.endedAt === null
        ? msg('task.notEnded')
        : attempt.outcome?.type === 'returned'
          ? storedText(attempt.outcome.reason)
          : phrase`${stateName(attempt)}${attempt.outcome === null ? '' : phrase` (${formatAttemptOutcome(attempt.outcome)})`}`;
    const what = msg('status.attemptHistory', {
      job: task.job,
      index: task.index,
      number: attempt.number,
      where,
      token: attempt.token,
      end,
    });
    return joined(
      [what, ...(attempt.reason === '' ? [] : [msg('status.chosenBecause', { reason: storedText(attempt.reason) })])],
      ' ',
    );
  });
}
