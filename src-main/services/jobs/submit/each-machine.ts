import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { waitsForOwner } from '../../../../shared/domain/accept-limits.ts';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import { compareText, type NodeId } from '../../../../shared/domain/ids.ts';
import { lacksFor } from '../../../core/tasks/needs.ts';
import { whyNot } from '../../../core/tasks/placement.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { memberNamed } from '../../common/names.ts';
import type { PeerHints } from '../../common/peer-hints.ts';
import { wordsInBraces } from '../../common/placeholders.ts';
import { notNow } from '../../common/rest-words.ts';
import type { Jobs } from '../jobs.ts';
import { workersOf } from '../views/jobs-view.ts';
import type { Replica } from '../../log/replica.ts';
import type { SubmissionPlan } from './submission.ts';

export interface EachMachineDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: Jobs;
  readonly hints: PeerHints;
}

/** `on: all`, unless a machine is called so: one command goes to each machine, a list to any. Throws a FailureError. */
export function withAll({ membership }: EachMachineDependencies, submission: CheckedSubmission): CheckedSubmission {
  const { on, ...rest } = submission;
  const [name, second] = [on ?? []].flat();
  if (name?.toLowerCase() !== 'all' || second !== undefined || memberNamed(membership, name).ok) return submission;
  if (rest.isFollowed === true)
    throw new FailureError(
      fail(
        'bad-input',
        'Only one program can be followed.',
        'Use “skein submit --on all --wait”, then “skein logs last”.',
      ).failure,
    );
  return rest.each.type === 'once' ? { ...rest, each: { type: 'machines' } } : rest;
}

/**
 * Gives a plan a task for each machine: those that `--on` names, or all that may run it. Whoever is away has its task when it is
 * back. Throws a FailureError when no machine is left.
 */
export function forEachMachine(
  peer: EachMachineDependencies,
  { each }: Pick<CheckedSubmission, 'each'>,
  plan: SubmissionPlan,
): SubmissionPlan {
  if (each.type !== 'machines') return plan;
  const { on, among, ...spec } = plan.spec;
  const asked = among ?? (on === null ? null : [on]);
  const here = new Map(workersOf(peer).map((worker) => [worker.node, worker]));
  const job = { spec: { ...spec, on: null }, submitter: peer.self, rejectedBy: new Map(), lacking: new Set<never>() };
  const isNamed = wordsInBraces([...spec.argv, ...spec.outputs, ...Object.values(spec.env)]).includes('machine');
  const { inventory } = peer.replica.state();
  const lackWhileAway = (id: NodeId): string | null => {
    const facts = inventory.factsOf(id);
    const lacks = facts === null ? [] : lacksFor(plan.spec, facts);
    return lacks.length === 0 ? null : lacks.join(', ');
  };
  const remarks: string[] = [];
  const machines = peer.membership
    .members()
    .filter(({ id, role }) => (asked === null ? role !== 'observer' : asked.includes(id)))
    .filter(({ id }) => spec.notOn?.includes(id) !== true)
    .toSorted((one, other) => compareText(one.name, other.name))
    .filter(({ id, name }) => {
      const worker = here.get(id);
      const rest = worker === undefined ? null : peer.hints.restOf(id);
      const obstacle =
        worker === undefined
          ? lackWhileAway(id)
          : whyNot(job, rest === null ? worker : { ...worker, accepts: { from: 'everyone' } });
      const isAsked = obstacle === waitsForOwner;
      if (isAsked) remarks.push(`${name}: its owner is asked first. Its task waits.`);
      else if (obstacle !== null) remarks.push(`${name} is left out: ${obstacle}.`);
      else if (rest !== null) remarks.push(`${name}: ${notNow(rest, Date.now())}. Its task waits.`);
      else if (worker === undefined) remarks.push(`${name} is away: its task waits until it is back.`);
      return obstacle === null || isAsked;
    });
  if (machines.length === 0)
    throw new FailureError(
      fail('precondition-failed', ['No machine may run it.', ...remarks].join(' '), 'See them with “skein peer list”.')
        .failure,
    );
  return {
    ...plan,
    spec: { ...spec, on: null, among: machines.map(({ id }) => id), eachMachine: true },
    items: machines.map(({ name }, index) => ({
      file: null,
      line: name,
      index,
      ...(isNamed ? { named: { machine: name } } : {}),
    })),
    taskCount: machines.length,
    remarks: [...plan.remarks, ...remarks],
  };
}

/** A plan of which some tasks were left out: each keeps its machine. */
export function withTheirMachines(plan: SubmissionPlan): SubmissionPlan {
  const { eachMachine, among = [] } = plan.spec;
  if (eachMachine !== true || among.length === plan.items.length) return plan;
  return { ...plan, spec: { ...plan.spec, among: plan.items.flatMap(({ index }) => among[index] ?? []) } };
}
