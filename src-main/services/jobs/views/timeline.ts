import type { SwarmTimeline, Timeline } from '../../../../shared/contract/tasks.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/names.ts';
import type { Replica } from '../../log/replica.ts';
import { latestAttempts } from './latest-attempts.ts';

export interface TimelineDependencies {
  readonly membership: MembershipSet;
  readonly replica: Pick<Replica, 'state'>;
}

/** When each attempt of a job ran, and where; of a long job those of the latest tasks that have begun. */
export function timelineOf({ replica, membership }: TimelineDependencies, { id, taskCount, counts }: Job): Timeline {
  const from = Math.max(0, taskCount - counts.waiting - tasksPerJobMax);
  const columns = new Columns();
  for (const task of replica.state().tasks.tasksPage(id, from, tasksPerJobMax).tasks)
    for (const attempt of task.attempts) columns.add(task.index, attempt);
  return { machines: columns.nodes().map((node) => nodeRef(membership, node)), attempts: columns.attempts };
}

/** The same of all jobs since a moment, with the machines that ran nothing; of more than `most` attempts the latest. */
export function swarmTimelineOf(
  { replica, membership }: TimelineDependencies,
  { since, now, most }: { readonly since: number; readonly now: number; readonly most: number },
): SwarmTimeline {
  const { tasks } = replica.state();
  const latest = latestAttempts(tasks, since, most);
  const columns = new Columns(membership.members().map(({ id }) => id));
  for (const { task, attempt } of latest.found) columns.add(task, attempt);
  const job = latest.found.map((each) => each.job);
  return {
    since: Math.min(latest.since, now),
    isWhole: latest.since === since,
    machines: columns.nodes().map((node) => nodeRef(membership, node)),
    jobs: [...new Set(job)].map((id) => ({ id, name: tasks.job(id)?.spec.name ?? '' })),
    attempts: { ...columns.attempts, job },
  };
}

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
  readonly #places: Map<NodeId, number>;

  constructor(nodes: readonly NodeId[] = []) {
    this.#places = new Map(nodes.map((node, place) => [node, place]));
  }

  nodes(): readonly NodeId[] {
    return [...this.#places.keys()];
  }

  add(task: number, attempt: Attempt): void {
    const place = this.#places.get(attempt.node) ?? this.#places.size;
    this.#places.set(attempt.node, place);
    this.attempts.task.push(task);
    this.attempts.number.push(attempt.number);
    this.attempts.machine.push(place);
    this.attempts.state.push(attempt.state);
    this.attempts.assignedAt.push(attempt.assignedAt);
    this.attempts.startedAt.push(attempt.startedAt);
    this.attempts.endedAt.push(attempt.endedAt);
  }
}
