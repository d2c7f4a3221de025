/** Collects the facts about tasks that are on machines. The cost depends on their number, not on the size of the job. */
import { taskStatusKinds } from '../../../../shared/contract/task-status.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../../shared/domain/task.ts';
import { attemptKeyOf, isOpen, type Job, type LiveAttempt, type Task } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { formatUnavailability } from '../../common/unavailability.ts';
import type { ProgramRegistry } from '../../programs/program-registry.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../assign/job-manager.ts';
import type { TaskActivities } from '../output/task-activities.ts';
import { awaitsSubmitter, kindOfPhase, type TaskPhase } from './task-status.ts';

export interface PhaseSources {
  readonly clock: Clock;
  readonly programs: ProgramRegistry;
  readonly replica: Replica;
  readonly membership: MembershipSet;
  readonly jobs: JobManager;
  readonly hints: PeerHints;
  readonly taskActivities: Pick<TaskActivities, 'activityOf' | 'runningCountOf' | 'resultsOf'>;
}

type LoggedAttempt = Pick<LiveAttempt, 'key' | 'node' | 'state' | 'submitter'>;

/** Returns a function that gives the phase of an attempt on `node`. */
function phasesOn(peer: PhaseSources, node: NodeId): (attempt: LoggedAttempt) => TaskPhase {
  const machine = nodeRef(peer.membership, node).name;
  const isReachable = peer.jobs.view.isConnected(node);
  const unavailability = peer.hints.unavailabilityOf(node);
  return (attempt) => {
    const step = (isReachable ? peer.taskActivities.activityOf(attempt) : null) ?? 'unreachable';
    if (step === 'unreachable') return { step, node, machine, absence: peer.hints.absenceOf(node) };
    // A machine that is unavailable suspends the processes of other members' tasks.
    const hasProcess = step === 'running' || step === 'setting-up';
    if (hasProcess && unavailability !== null && attempt.submitter !== node)
      return { step: 'suspended', node, machine, why: formatUnavailability(unavailability, peer.clock.wall()) };
    if (awaitsSubmitter({ step }))
      return { step, node, machine, submitter: nodeRef(peer.membership, attempt.submitter).name };
    if (step === 'installing') return { step, node, machine, installs: installedBy(peer, attempt) };
    return { step, node, machine };
  };
}

const installedBy = ({ replica, programs }: PhaseSources, { key }: Pick<LiveAttempt, 'key'>): string =>
  programs.titleOfPackages(replica.state().tasks.job(key.job)?.spec.environment?.packages ?? []);

/** Lower for more active phases. Among queued tasks, those that wait for memory or disk space come first. A process that waits comes before them. */
const rankOf = (phase: TaskPhase): number =>
  2 * taskStatusKinds.indexOf(awaitsSubmitter(phase) ? 'suspended' : kindOfPhase(phase)) +
  Number(phase.step === 'queued');

/** The open attempts on a machine, or some of them, with their phases. Running ones come first. */
export function attemptsOn(
  peer: PhaseSources,
  node: NodeId,
  open = peer.replica.state().tasks.openOn(node),
): { readonly attempt: LiveAttempt; readonly phase: TaskPhase }[] {
  if (open.length === 0) return [];
  const phaseOf = phasesOn(peer, node);
  const found = open.map((attempt) => ({ attempt, phase: phaseOf(attempt) }));
  // The start of a very short task is never logged, so the first ones in the queue stand for those that run.
  for (const [id, ofJob] of Map.groupBy(found, ({ attempt }) => attempt.key.job)) {
    const logged = ofJob.filter(({ phase }) => phase.step === 'running').length;
    let unlogged = peer.taskActivities.runningCountOf(id, node) - logged;
    for (const entry of ofJob) {
      if (unlogged <= 0) break;
      if (entry.phase.step !== 'queued') continue;
      entry.phase = { ...entry.phase, step: 'running' };
      unlogged -= 1;
    }
  }
  return found.sort((one, other) => rankOf(one.phase) - rankOf(other.phase));
}

/** Null if the task is on no machine. Of two attempts, the more active one counts. */
export function phaseOfTask(peer: PhaseSources, { submitter }: Job, task: Task): TaskPhase | null {
  if (finalTaskStates.has(task.state)) return null;
  const phases = task.attempts
    .filter(isOpen)
    .map((attempt) => phasesOn(peer, attempt.node)({ ...attempt, submitter, key: attemptKeyOf(task, attempt) }));
  return phases.sort((one, other) => rankOf(one) - rankOf(other))[0] ?? null;
}

/** The phases of a job's tasks that are on machines, by index. The most active come first. */
export function phasesOfJob(peer: PhaseSources, job: Job): ReadonlyMap<number, TaskPhase> {
  const phases = new Map<number, TaskPhase>();
  if (job.endedAt !== null) return phases;
  const { tasks } = peer.jobs.stores.of(job.id)?.state ?? peer.replica.state();
  const onlyTask = job.taskCount === 1 ? tasks.task(job.id, 0) : null;
  if (onlyTask !== null) {
    const phase = phaseOfTask(peer, job, onlyTask);
    return phase === null ? phases : phases.set(0, phase);
  }
  const attempts = [...job.where].flatMap((node) => {
    const open = tasks.openOn(node).filter(({ key }) => key.job === job.id);
    return attemptsOn(peer, node, open);
  });
  for (const { attempt, phase } of attempts.sort((one, other) => rankOf(one.phase) - rankOf(other.phase)))
    if (!phases.has(attempt.key.index)) phases.set(attempt.key.index, phase);
  return phases;
}
