import type { SwarmTimeline, Timeline } from '../../../../shared/contract/job-views.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { Replica } from '../../replica/replica.ts';
import { latestAttempts } from './latest-attempts.ts';

export interface TimelineDependencies {
  readonly membership: MembershipSet;
  readonly replica: Pick<Replica, 'state'>;
}

/** When and where each attempt of a job ran. For a long job, only the most recently started tasks are included. */
export function timelineOf({ replica, membership }: TimelineDependencies, { id, taskCount, counts }: Job): Timeline {
  const from = Math.max(0, taskCount - counts.waiting - tasksPerJobMax);
  const columns = new Columns();
  for (const task of replica.state().tasks.tasksPage(id, from, tasksPerJobMax).tasks)
    for (const attempt of task.attempts) columns.add(task.index, attempt);
  return { machines: columns.nodes().map((node) => nodeRef(membership, node)), attempts: columns.attempts };
}

/** The timeline of all jobs since a given time, including idle machines. Limited to about the latest `most` attempts. */
export function swarmTimelineOf(
  { replica, membership }: TimelineDependencies,
  { since, now, most }: { readonly since: number; readonly now: number; readonly most: number },
): SwarmTimeline {
  const { tasks } = replica.state();
  const latest = latestAttempts(tasks, since, most);
  const columns = new Columns(membership.members().map(({ id }) => id));
  for (const { task, attempt } of latest.found) columns.add(task, attempt);
  const job = latest.found.map((found) => found.job);
  return {
    since: Math.min(latest.since, now),
    isWhole: latest.since === since,
    machines: columns.nodes().map((node) => nodeRef(membership, node)),
    jobs: [...new Set(job)].map((id) => ({ id, name: tasks.job(id)?.spec.name ?? '' })),
    attempts: { ...columns.attempts, job },
  };
}

/** Collects attempts as one array per field, which keeps a large timeline small. Machines are referred to by index. */
class Columns {
  readonly attempts: Timeline['attempts'] = {
    task: [],
    number: [],
    machine: [],
    state: [],
    assignedAt: [],
    startedAt: [],
    endedAt: [],
  };
  readonly #indexByNode: Map<NodeId, number>;

  constructor(nodes: readonly NodeId[] = []) {
    this.#indexByNode = new Map(nodes.map((node, index) => [node, index]));
  }

  nodes(): readonly NodeId[] {
    return [...this.#indexByNode.keys()];
  }

  add(task: number, attempt: Attempt): void {
    const index = this.#indexByNode.get(attempt.node) ?? this.#indexByNode.size;
    this.#indexByNode.set(attempt.node, index);
    this.attempts.task.push(task);
    this.attempts.number.push(attempt.number);
    this.attempts.machine.push(index);
    this.attempts.state.push(attempt.state);
    this.attempts.assignedAt.push(attempt.assignedAt);
    this.attempts.startedAt.push(attempt.startedAt);
    this.attempts.endedAt.push(attempt.endedAt);
  }
}
