import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Assigner, JobSpec } from '../../../../shared/domain/task.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import type { Assignment } from '../../../core/tasks/commands.ts';

/** The reachable machines that could assign a job's tasks. */
export interface Assigners {
  readonly coordinator: NodeId | null;
  /** The writer of the job's log: for a job log the submitter, or its deputy. */
  readonly writer: NodeId;
}

/** A way of assigning tasks. All strategies compute the same placement and differ in which machine proposes it. */
export interface AssignmentStrategy {
  /** The machine that proposes an assignment to `worker`. */
  proposer(assigners: Assigners, worker: NodeId): NodeId;
  /** The log commands that record these assignments. */
  commands(assignments: readonly Assignment[]): readonly Command[];
}

const pushAssignments: AssignmentStrategy['commands'] = (assignments) => [{ type: 'tasks-assigned', assignments }];

const strategies: Readonly<Record<Assigner | 'coordinator', AssignmentStrategy>> = {
  coordinator: { proposer: ({ coordinator, writer }) => coordinator ?? writer, commands: pushAssignments },
  balanced: { proposer: ({ writer }) => writer, commands: pushAssignments },
  decentralized: {
    proposer: (_assigners, worker) => worker,
    commands: (assignments) =>
      [...Map.groupBy(assignments, ({ session }) => session)].map(([session, ofSession]) => ({
        type: 'tasks-taken',
        session,
        tasks: ofSession.map(({ job, index, attempt, reason }) => ({ job, index, attempt, reason })),
      })),
  },
};

export const strategyOf = ({ assign }: JobSpec): AssignmentStrategy => strategies[assign ?? 'coordinator'];
