import {
  fail,
  ok,
  usageError,
  failureError,
  makeFailure,
  type Failure,
  type Result,
} from '../../../shared/domain/failure.ts';
import { jobId, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import { matchMachines } from '../../../shared/domain/machine-lookup.ts';
import { isPlanNumber } from '../../../shared/domain/plan-number.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { type Job, isDeleted } from '../../core/tasks/job.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import { describeDeparture, memberGone } from './member-removal.ts';

export interface NodeRef {
  readonly id: string;
  readonly name: string;
}

/** A machine's id and display name: the name in its grant, or the end of its id. */
export function nodeRef(membership: MembershipSet, node: NodeId): NodeRef {
  return { id: node, name: knownName(membership, node) ?? unnamed(node) };
}

/** The name of a current or former member. */
export const knownName = (membership: MembershipSet, node: NodeId): string | undefined =>
  (membership.member(node) ?? membership.formerMember(node))?.name;

/** Stands in for the name of an unknown machine. */
export const unnamed = (node: NodeId): string => `…${node.slice(-6)}`;

/** The failure for work that was given up because a machine ceased to be a member. It may have joined again since. */
export function whyGone(membership: MembershipSet, node: NodeId): Failure {
  const former = membership.formerMember(node);
  if (former !== undefined) return memberGone(former);
  return makeFailure('not-found', msg('node.memberWasGone', { name: nodeRef(membership, node).name }));
}

/** Resolves an id, a name or an earlier name to a member. Fails if there is no match or more than one. */
export function resolveMember(membership: MembershipSet, text: string): Result<NodeId> {
  const members = membership.members();
  const current = matchMachines(members, text);
  const [former] = current.length > 0 ? [] : matchMachines(membership.formerMembers(), text);
  const [found, second] = current.length > 0 || former !== undefined ? current : membership.onceNamed(text);
  if (found === undefined) {
    return fail(
      'not-found',
      former === undefined ? msg('node.noSuchMember', { text }) : describeDeparture(former),
      msg('node.memberList', {
        members: members
          .map((member) => member.name)
          .join(', ')
          .slice(0, 300),
      }),
    );
  }
  if (second !== undefined) return fail('bad-input', msg('node.ambiguousMember', { text }), msg('node.useMemberId'));
  return ok(found.id);
}

export interface JobSelection {
  readonly job: JobId;
  /** The task index; null selects the whole job. */
  readonly index: number | null;
}

/** The jobs that users see, newest first. */
export const listedJobs = (state: SwarmStateView): readonly Job[] =>
  state.tasks.jobs().filter((job) => !isDeleted(job));

/** The newest of `jobs` that the user of `self` has started or, if there is none, that a schedule of `self` has. */
export function lastOwnJob(jobs: readonly Job[], self: NodeId): Job | undefined {
  const own = jobs.filter(({ submitter }) => submitter === self);
  return own.find(({ spec }) => spec.isScheduled !== true) ?? own[0];
}

/** This machine's last job or, if it has none and nothing is to be changed, the newest of any machine. */
function lastJob(state: SwarmStateView, self: NodeId, toChange: boolean): Job | null {
  const jobs = listedJobs(state);
  const own = lastOwnJob(jobs, self);
  if (own !== undefined) return own;
  if (toChange && jobs.length > 0) throw failureError('not-found', msg('node.noOwnJob'), msg('node.listJobs'));
  return jobs[0] ?? null;
}

/**
 * Parses `81`, `81.3` or `last` (see `lastOwnJob`, else of anyone unless it is `toChange`). Throws `bad-input` or `not-found`.
 * `orDeleted` is for the later steps of a workflow, which still get the results of a deleted job.
 */
export function parseJobSelector(
  state: SwarmStateView,
  self: NodeId,
  selector: string,
  { orDeleted = false, toChange = false } = {},
): JobSelection {
  const match = /^(last|\d{1,15})(?:\.(\d{1,9}))?$/.exec(selector);
  if (match === null) throw usageError(msg('node.invalidSelector', { selector }), msg('node.selectorExamples'));
  const job = match[1] === 'last' ? lastJob(state, self, toChange) : state.tasks.job(jobId(Number(match[1])));
  const [, id = ''] = match;
  if (job === null && isPlanNumber(id))
    throw usageError(msg('node.planIsNoJob', { id }), msg('node.findJobOfPlan', { id }));
  if (job === null || (isDeleted(job) && !orDeleted))
    throw match[1] === 'last'
      ? failureError('not-found', msg('node.noJobsYet'), msg('node.submitAJob'))
      : failureError('not-found', msg('node.noSuchJob', { job: id }), msg('node.listJobs'));
  const index = match[2] === undefined ? null : Number(match[2]);
  if (index !== null && index >= job.taskCount) {
    throw failureError('not-found', msg('node.noSuchTask', { id: job.id, index, taskCount: job.taskCount }));
  }
  return { job: job.id, index };
}
