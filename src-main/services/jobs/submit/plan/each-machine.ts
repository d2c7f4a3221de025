/** Plans jobs that run one task on every machine (`--each-machine`, or `--on all` for a single command). */
import { homedir } from 'node:os';
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { awaitsConsent } from '../../../../../shared/domain/accept-limits.ts';
import { failureError, usageError } from '../../../../../shared/domain/failure.ts';
import { compareText, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import { joined, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { unmetJobRequirements } from '../../../../core/tasks/job-requirements.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { MembershipSet } from '../../../../swarm/membership-set.ts';
import { nodeRef, resolveMember } from '../../../common/name-resolution.ts';
import type { PeerHints } from '../../../common/peer-hints.ts';
import { namesInBraces } from '../../../common/placeholders.ts';
import { unavailableMessage } from '../../../common/unavailability.ts';
import type { ProgramQueries } from '../../../programs/program-queries.ts';
import type { JobManager } from '../../assign/job-manager.ts';
import { whyNotOn } from '../../views/job-obstacle.ts';
import { workersOf } from '../../views/jobs-view.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { Tasks } from './submission-plan.ts';

export interface EachMachineDependencies {
  readonly clock: Clock;
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly hints: PeerHints;
}

/**
 * Resolves `on: all`, unless a machine has that name: a single command runs on each machine, and a list on any. Throws
 * a FailureError.
 */
export function expandOnAll(
  { membership }: EachMachineDependencies,
  submission: ResolvedSubmission,
): ResolvedSubmission {
  const { on = [], ...rest } = submission;
  const names = typeof on === 'string' ? [on] : on;
  const onlyName = names.length === 1 ? names[0] : undefined;
  if (onlyName?.toLowerCase() !== 'all' || resolveMember(membership, onlyName).ok) return submission;
  if (rest.isFollowed === true) throw usageError(msg('submit.followOneMachine'), msg('submit.useWaitAndLogs'));
  return rest.each.type === 'once' ? { ...rest, each: { type: 'machines' } } : rest;
}

/**
 * Gives a plan one task per machine: those that `--on` names, or all that may run it. Offline machines run their task
 * when they return. Throws a FailureError if no machine is left.
 */
export function forEachMachine(
  peer: EachMachineDependencies,
  plan: Pick<Tasks, 'spec' | 'remarks'>,
): Pick<Tasks, 'spec' | 'items' | 'remarks'> {
  const { on, among, ...spec } = plan.spec;
  const requested = among ?? (on === null ? null : [on]);
  const online = new Map(workersOf(peer).map((worker) => [worker.node, worker]));
  const job = { spec: { ...spec, on: null }, submitter: peer.self, rejectedBy: new Map(), lacking: new Set<never>() };
  const usesMachineName = namesInBraces([...spec.argv, ...spec.outputs, ...Object.values(spec.env)]).includes(
    'machine',
  );
  const { inventory } = peer.replica.state();
  const unmetNeedsOffline = (id: NodeId): Text | null => {
    const attributes = inventory.attributesOf(id);
    const unmet = attributes === null ? [] : unmetJobRequirements(plan.spec, attributes);
    return unmet.length === 0 ? null : joined(unmet, ', ');
  };

  const candidates = peer.membership
    .members()
    .filter(({ id, role }) => (requested === null ? role !== 'observer' : requested.includes(id)))
    .filter(({ id }) => spec.notOn?.includes(id) !== true)
    .toSorted((one, other) => compareText(one.name, other.name));

  const machines: { readonly id: NodeId; readonly name: string }[] = [];
  const remarks: Text[] = [];
  for (const { id, name } of candidates) {
    const worker = online.get(id);
    const unavailability = worker === undefined ? null : peer.hints.unavailabilityOf(id);
    // A machine that is short of memory or unavailable for now still gets its task, and runs it later.
    const reason =
      worker === undefined
        ? unmetNeedsOffline(id)
        : whyIneligible(job, {
            ...worker,
            memory: undefined,
            ...(unavailability !== null && { accepts: { from: 'everyone' } }),
          });
    const needsApproval = awaitsConsent(reason);
    if (reason === null || needsApproval) machines.push({ id, name });

    if (needsApproval) {
      remarks.push(msg('submit.ownerAskedFirst', { name }));
    } else if (reason !== null) {
      const explanation = whyNotOn(peer, job, id, [...online.values()]) ?? reason;
      remarks.push(msg('submit.machineLeftOut', { name, reason: explanation }));
    } else if (unavailability !== null) {
      const explanation = unavailableMessage(unavailability, peer.clock.wall());
      remarks.push(msg('submit.machineUnavailable', { name, reason: explanation }));
    } else if (worker === undefined) {
      remarks.push(msg('submit.machineOffline', { name }));
    }
  }

  if (machines.length === 0)
    throw failureError(
      'precondition-failed',
      joined([msg('submit.noEligibleMachine'), ...remarks], ' '),
      msg('submit.listPeers'),
    );
  return {
    spec: { ...spec, on: null, among: machines.map(({ id }) => id), eachMachine: true },
    items: machines.map(({ name }, index) => ({
      file: null,
      line: name,
      index,
      ...(usesMachineName ? { named: { machine: name } } : {}),
    })),
    remarks: [...plan.remarks, ...remarks],
  };
}

export interface SandboxRemarkDependencies {
  readonly membership: MembershipSet;
  readonly programQueries: Pick<ProgramQueries, 'askSandboxed'>;
}

/** Names the machines on which the job sees a sandbox, where it would otherwise seem to report on the machine itself. */
export async function sandboxRemark(peer: SandboxRemarkDependencies, spec: JobSpec): Promise<readonly Text[]> {
  const { eachMachine, among = [] } = spec;
  if (eachMachine !== true) return [];
  const answers = await peer.programQueries.askSandboxed(among);
  const names = among.filter((node) => answers.get(node) === true).map((node) => nodeRef(peer.membership, node).name);
  return names.length === 0 ? [] : [msg('submit.machinesSandboxed', { names: joined(names, ', ') })];
}

/** The shell has expanded `~` before Skein sees the command, so a machine with another home needs to know which path it was. */
export const homeNamedIn = (argv: readonly string[], home = homedir()): Pick<JobManifest, 'submitterHome'> =>
  argv.some((word) => word.includes(home)) ? { submitterHome: home } : {};

/** Keeps each remaining task on its machine after some tasks were dropped from the plan. */
export function realignMachines(plan: Tasks): Tasks {
  const { eachMachine, among = [] } = plan.spec;
  if (eachMachine !== true || among.length === plan.items.length) return plan;
  return { ...plan, spec: { ...plan.spec, among: plan.items.flatMap(({ index }) => among[index] ?? []) } };
}
