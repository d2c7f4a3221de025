/** Collects a member's presence, settings and work from the logs and its own reports, for the status of machines and jobs. */
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { baseLevel } from '../../../core/levels/feature-levels.ts';
import type { Worker } from '../../../core/tasks/placement.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import type { MachineFacts, MachineState } from '../../common/machine-status.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../assign/job-manager.ts';
import { attemptsOn, type PhaseSources } from './task-phases.ts';
import type { TaskPhase } from './task-status.ts';

export interface MachineFactSources {
  readonly clock: Clock;
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly hints: PeerHints;
}

export interface MachineWithWork extends MachineFacts {
  /** How many of its tasks are returning results, and so occupy no slot. */
  readonly returning: number;
  /** The slots that its tasks occupy. */
  readonly slotsUsed: number;
  /** The slots that it offers now; null if that is not known. */
  readonly slotsOffered: number | null;
}

/** The state that is the same for all members. It is read once for a pass over them. */
export interface SwarmFacts {
  readonly state: ReturnType<Replica['state']>;
  readonly status: ReturnType<Replica['status']>;
  readonly connected: ReadonlySet<NodeId>;
  readonly workers: ReadonlyMap<NodeId, Worker>;
}

export const swarmFacts = ({ replica, jobs }: MachineFactSources, workers = jobs.view.workers()): SwarmFacts => ({
  state: replica.state(),
  status: replica.status(),
  connected: jobs.view.connected(),
  workers: new Map(workers.map((worker) => [worker.node, worker])),
});

/** Collects what is known about a member. Its own report comes first, because without a majority the log is out of date. */
export function machineState(peer: MachineFactSources, node: NodeId, swarm: SwarmFacts): MachineState {
  const worker = swarm.workers.get(node);
  const report = peer.hints.reportOf(node);
  const { paused = null, problem, slots = worker?.slots ?? null } = report ?? {};
  const presence = presenceOf(peer, node, swarm);
  if (isPresent(presence))
    return {
      presence,
      paused,
      problem,
      slots,
      unavailable: peer.hints.unavailabilityOf(node),
    };
  // For an absent machine only the settings are shown, since its problems may be gone when it is back.
  const hasPauseEnded = (paused?.until ?? Infinity) <= peer.clock.wall();
  return { presence, paused: hasPauseEnded ? null : paused, problem: undefined, slots, unavailable: null };
}

/** A member's state and its work. */
export function machineFacts(
  peer: MachineFactSources & PhaseSources,
  node: NodeId,
  swarm: SwarmFacts,
): MachineWithWork {
  const state = machineState(peer, node, swarm);
  const { presence, paused, problem, slots } = state;
  const loggedSlots = swarm.state.sessions.ofNode(node)?.capacity.slots ?? null;
  const currentSlots = paused === null && problem === undefined ? slots : 0;
  return {
    ...state,
    slotsOffered: presence === 'online' ? currentSlots : loggedSlots,
    ...(isPresent(presence) ? workOn(peer, node, Math.max(1, slots ?? 0)) : { tasks: 0, slotsUsed: 0, returning: 0 }),
  };
}

const isPresent = (presence: MachineState['presence']): boolean => presence === 'online' || presence === 'connecting';

function presenceOf(peer: MachineFactSources, node: NodeId, swarm: SwarmFacts): MachineFacts['presence'] {
  const { hints } = peer;
  const worker = swarm.workers.get(node);
  const { levels, sessions } = swarm.state;
  if (!swarm.connected.has(node)) {
    const wasSeen = (sessions.ofNode(node) ?? levels.versionOf(node) ?? hints.lastSeen(node)) !== null;
    return hints.absenceOf(node) ?? (wasSeen ? 'unreachable' : 'never-seen');
  }
  const { outdated, coordinator } = swarm.status;
  // The report comes first, because a machine that is too old for the swarm cannot write its version to the log.
  const supports = (hints.reportOf(node) ?? levels.versionOf(node))?.supports ?? Infinity;
  const isTooOld = node === peer.self ? outdated !== null : supports < Math.max(levels.level, baseLevel);
  if (isTooOld) return 'too-old';
  // Without a coordinator no session opens until there is a job.
  const needsSession = coordinator !== null && peer.membership.member(node)?.role !== 'observer';
  return worker === undefined && needsSession ? 'connecting' : 'online';
}

const hasProcess = ({ step }: TaskPhase): boolean =>
  step === 'running' || step === 'setting-up' || step === 'suspended';

/**
 * Counts a machine's tasks and the slots that they use. Tasks that wait there for a slot do not count. Started ones do,
 * even if the machine now offers fewer slots.
 */
function workOn(
  peer: PhaseSources,
  node: NodeId,
  slots: number,
): Pick<MachineWithWork, 'tasks' | 'slotsUsed' | 'returning'> {
  const open = attemptsOn(peer, node).filter(({ phase: { step } }) => step !== 'ended' && step !== 'unreachable');
  const needSlots = open
    .filter(({ phase }) => phase.step !== 'returning')
    .sort((a, b) => Number(hasProcess(b.phase)) - Number(hasProcess(a.phase)));
  // A log without a writer does not record that tasks end, so only the machine's own reports tell.
  const isStale = open.some(({ attempt }) => peer.jobs.stores.of(attempt.key.job)?.writer === null);
  const returning = isStale && peer.hints.reportOf(node) === null ? 0 : open.length - needSlots.length;
  const countedMax = isStale ? peer.hints.load(node)?.running : undefined;

  const work = { tasks: returning, slotsUsed: 0, returning };
  for (const { attempt, phase } of needSlots.slice(0, countedMax)) {
    const isFirst = work.tasks === returning;
    const fits = work.slotsUsed + attempt.takes.slots <= slots;
    if (!hasProcess(phase) && !isFirst && !fits) continue;
    work.tasks += 1;
    work.slotsUsed += attempt.takes.slots;
  }
  return work;
}
