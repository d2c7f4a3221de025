import type { ContentHash, JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { JobSpec, TaskState } from '../../../shared/domain/task.ts';
import type { Arrangement, InputCopy } from './commands.ts';
import { tasksPerBlock, type MutableTask, type Tally, type Untouched } from './job.ts';
import type { PackedTasks } from './packed-tasks.ts';

export interface MutableJob {
  readonly id: JobId;
  readonly submitter: NodeId;
  readonly spec: JobSpec;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly signature?: string | undefined;
  readonly submittedAt: WallTime;
  endedAt: WallTime | null;
  state: TaskState;
  readonly counts: Record<TaskState, number>;
  extraAttempts: number;
  refusedResults: number;
  readonly where: Set<NodeId>;
  readonly rejectedBy: Map<NodeId, string>;
  readonly lacking: Set<NodeId>;
  arranged?: Arrangement | undefined;
  /** Orders arrangements in a merge: the later one wins. */
  arrangedAt?: number | undefined;
  readonly attended?: boolean | undefined;
  blocked?: boolean | undefined;
  readonly copies: Map<NodeId, InputCopy>;
  readonly tallies: Map<NodeId, Tally>;
  /** Tasks that something has happened to. The others cost nothing: they are all in `untouched`. */
  readonly touched: Map<number, MutableTask>;
  /** Those of them in a long job that are over and done, and in `touched` no more. */
  readonly packed: PackedTasks;
  untouched: Untouched;
  /** Something has happened to every task below it. */
  cursor: number;
  /** Touched tasks that wait, the one that waits longest first. */
  readonly waiting: Set<number>;
  /** Texts of blocks of tasks for the next snapshot, kept while nothing in them moves; null or absent: not known. */
  readonly rows: (string | null)[];
}

/** A task of this block is about to change or has changed: its text is not known any more. */
export function forgetRows(job: MutableJob, index: number): void {
  job.rows[Math.floor(index / tasksPerBlock)] = null;
}
