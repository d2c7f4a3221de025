import type { Job as JobView } from '../../../../shared/contract/tasks.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { bytesText } from '../../../../shared/domain/sizes.ts';
import { quorumOf, voterIn } from '../../../core/paxos/voters.ts';
import { followedJobs } from '../../../core/tasks/following.ts';
import { isExclusive, type Job } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/names.ts';
import { keepersOf } from '../input-copies.ts';
import type { Jobs } from '../jobs.ts';
import type { Replica } from '../../log/replica.ts';

export interface HandoverDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: Jobs;
}

/** For an unfinished job of this machine: whether it would go on if this machine were closed now. */
export function handoverOf(peer: HandoverDependencies, job: Job, seen = new Set<JobId>()): JobView['handover'] {
  if (
    job.submitter !== peer.self ||
    job.endedAt !== null ||
    job.attended === true ||
    peer.membership.members().length === 1
  )
    return undefined;
  const { view, stores } = peer.jobs;
  const state = peer.replica.state();
  const needed = (why: string): JobView['handover'] => ({ state: 'needed', words: `Keep this machine on: ${why}.` });
  const done = { state: 'done', words: 'You can close this machine now. The results come when it is back.' } as const;
  if (!view.isResilient(job)) return needed('not all machines have been updated');
  const isAgreed = stores.of(job.id)?.owner === null;
  if (isAgreed && !hasMajorityWithout(peer, peer.self))
    return needed('this job needs a majority, and the others have none without it');
  for (const { job: id } of followedJobs(job.spec)) {
    const before = state.tasks.job(id);
    const handover = before === null || seen.has(id) ? undefined : handoverOf(peer, before, seen.add(id));
    if (handover && handover.state !== 'done') return handover;
  }
  const runsHere = state.tasks.openOn(peer.self).some(({ key }) => key.job === job.id);
  const hasAllStarted = job.counts.waiting + job.counts.assigned + job.counts.fetching === 0;
  if (hasAllStarted && !runsHere && (isAgreed || !isExclusive(job.spec))) return done;
  if (view.needsSubmitter(job)) return needed('only it may start the tasks of this job');
  if (runsHere && (job.spec.once === true || job.spec.eachMachine === true))
    return needed('it runs a task that no other machine can take over');
  const [keeper] = keepersOf(job, view, state);
  if (keeper === undefined) return needed('no other machine can take over this job now');
  const [copy] = view.copiesOf(job);
  if (copy?.tasks === job.taskCount) return done;
  const { name } = nodeRef(peer.membership, copy?.node ?? keeper);
  const { files } = job.spec;
  const bytesLeft = copy?.bytesLeft ?? (files && files.sharedBytes + files.ownBytes * job.taskCount);
  if (bytesLeft === undefined)
    return { state: 'copying', words: `Keep this machine on: the inputs are still to copy to ${name}.` };
  if (copy?.error)
    return { state: 'needed', words: `Keep this machine on: the inputs could not be copied to ${name}. ${copy.error}` };

  return {
    state: 'copying',
    bytesLeft,
    words: `Keep this machine on: ${bytesText(bytesLeft)} still to copy to ${name}.`,
  };
}

function hasMajorityWithout({ replica, jobs }: HandoverDependencies, absent: NodeId): boolean {
  const { config } = replica.status();
  const others = jobs.view.workers().filter(({ node }) => node !== absent);
  return config !== null && others.filter(({ node }) => voterIn(config, node) !== undefined).length >= quorumOf(config);
}
