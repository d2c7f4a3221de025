import type { Advice } from '../../../../shared/contract/machine-status.ts';
import { awaitsConsent } from '../../../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { joined, phrase, type Text, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isJobAllowedOn } from '../../../core/tasks/job.ts';
import { actorOf, toAdvice, type Viewpoint } from './job-advice.ts';
import { obstaclesOn, type Candidate, type Obstacle, type PlaceableJob } from './machine-obstacles.ts';

const machinesNamed = 3;

/** How much trouble a step is, to choose the machine that the advice is about. */
const efforts = { resume: 1, changeSetting: 3, byHand: 20, onOtherMachine: 1, reachMachine: 20 };

export interface UnschedulableReason {
  /** The reasons why no machine is eligible for the job, the decisive one first. */
  readonly reason: Text;
  /** All steps for the machine on which they are the least trouble; absent if no steps are known to help. */
  readonly advice: Unrendered<Advice>[] | undefined;
  /** The machine that could run the job if its owner's settings were different. */
  readonly owner: Advice['machine'] | undefined;
}

interface Blocked {
  readonly machine: Candidate;
  readonly obstacles: readonly Obstacle[];
}

/** The only machines that may run a job; undefined where all may. */
export const boundTo = ({ on, among }: JobSpec): readonly NodeId[] | undefined => (on === null ? among : [on]);

export const formatObstacles = (obstacles: readonly Obstacle[]): Text =>
  joined(
    obstacles.map(({ reason }) => reason),
    ', ',
  );

/** Why no machine may run a job; null if one may. Machines that the job does not ask for are ignored. */
export function unschedulableReason(job: PlaceableJob, viewpoint: Viewpoint, now: number): UnschedulableReason | null {
  const isBound = boundTo(job.spec) !== undefined;
  const blocked = viewpoint.members
    .filter(({ worker, role }) => isJobAllowedOn(job.spec, worker.node) && (isBound || role !== 'observer'))
    .map((machine) => ({ machine, obstacles: obstaclesOn(job, machine, now) }))
    .map((entry) => ({ ...entry, effort: effortOf(viewpoint, entry) }))
    .sort((a, b) => a.effort - b.effort || a.machine.worker.name.localeCompare(b.machine.worker.name));
  if (blocked.some(({ obstacles }) => obstacles.length === 0)) return null;

  const easiest = blocked.filter(({ effort }) => effort < Infinity && effort === blocked[0]?.effort);
  const best = easiest.find(({ machine }) => machine.worker.node === viewpoint.self) ?? easiest[0];
  const advice = best?.obstacles.flatMap(({ step }) => (step ? toAdvice(viewpoint, best.machine, step) : []));
  const isUpToOwner =
    best !== undefined && isConnected(best) && !awaitsApproval(best) && best.machine.state.unavailable === null;
  return {
    reason: formatReason(blocked, best, isBound),
    advice,
    owner: isUpToOwner ? advice?.[0]?.machine : undefined,
  };
}

const isConnected = ({ machine }: Blocked): boolean =>
  ['online', 'connecting', 'too-old'].includes(machine.state.presence);

const awaitsApproval = ({ obstacles }: Blocked): boolean => obstacles.every(({ reason }) => awaitsConsent(reason));

/** The trouble of removing all of a machine's obstacles; Infinity if one of them cannot be removed. */
function effortOf(viewpoint: Viewpoint, blocked: Blocked): number {
  if (awaitsApproval(blocked)) return 0;
  let effort = isConnected(blocked) ? 0 : efforts.reachMachine;
  for (const { step } of blocked.obstacles) {
    if (step === undefined) return Infinity;
    if (step.args === undefined) effort += efforts.byHand;
    else effort += step.action === 'resume' ? efforts.resume : efforts.changeSetting;
    const isHere = actorOf(viewpoint, blocked.machine, step).worker.node === viewpoint.self;
    if (!isHere) effort += efforts.onOtherMachine;
  }
  return effort;
}

function formatReason(blocked: readonly Blocked[], best: Blocked | undefined, isBound: boolean): Text {
  const namesOf = (entries: readonly Blocked[]): Text =>
    joined(
      entries.map(({ machine }) => machine.worker.name),
      ' or ',
    );
  if (isBound && blocked.length === 0) return msg('machine.requiredHasLeft');
  if (!blocked.some(isConnected))
    return isBound
      ? msg('status.requiredMachineOffline', { machines: namesOf(blocked) })
      : msg('status.noMachineOnline');
  const awaitingApproval = blocked.filter(awaitsApproval);
  if (awaitingApproval.length > 0)
    return msg('status.awaitingApproval', { names: namesOf(awaitingApproval.slice(0, machinesNamed)) });
  const shown = blocked
    .filter((entry) => entry === best || isConnected(entry))
    .map(({ machine, obstacles }) => ({ name: machine.worker.name, why: formatObstacles(obstacles) }));
  if (shown[0] !== undefined && shown.length === 1) return msg('status.machineIneligible', shown[0]);
  const reasons = shown.slice(0, machinesNamed).map(({ name, why }) => phrase`${name}: ${why}`);
  const more = shown.length > machinesNamed ? phrase`; ${msg('status.andOthers')}` : '';
  return msg('status.noEligibleMachine', { reasons: joined(reasons, '; '), more });
}
