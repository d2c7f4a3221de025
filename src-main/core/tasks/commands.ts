import type { ContentHash, FencingToken, JobId, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { AttemptOutcome, JobPriority, JobSpec } from '../../../shared/domain/task.ts';

export interface Assignment {
  readonly job: JobId;
  readonly index: number;
  /** The attempt's number: one above the task's previous attempt. */
  readonly attempt: number;
  readonly node: NodeId;
  readonly session: SessionId;
  readonly reason: string;
}

export type TakenTask = Omit<Assignment, 'node' | 'session'>;

/** Identifies one attempt of one task; `token` is the slot of its assignment. */
export interface AttemptKey {
  readonly job: JobId;
  readonly index: number;
  readonly attempt: number;
  readonly token: FencingToken;
}

/** Output files of an attempt, as the submitter verified and stored them. */
export interface OutputSummary {
  /** The document that lists the files: a JSON array of StagedFile. */
  readonly manifest: ContentHash;
  readonly fileCount: number;
  readonly bytes: number;
}

export interface AttemptResult extends AttemptKey {
  readonly outcome: AttemptOutcome;
  readonly outputs: OutputSummary | null;
  /** How long the process ran, without transfers and waiting. Only feeds estimates. */
  readonly ranMs?: number | undefined;
  /** The job's lock does not end with the attempt. The worker releases it when the results are delivered. */
  readonly keepsLock?: boolean | undefined;
}

export interface AttemptProgress extends AttemptKey {
  readonly state: 'fetching' | 'running' | 'uploading';
}

/** Settings changed after submission, which override the job's spec. */
export interface JobOverrides {
  /** While held, no task of the job starts; running tasks continue. */
  readonly held: boolean;
  /** Null for normal priority. */
  readonly priority: JobPriority | null;
  /** Whether the hold is the submitter's own, which it lifts when a disk is usable again. */
  readonly automatic?: boolean | undefined;
}

/** How much of a job's inputs a machine other than the submitter has. */
export interface InputCopy {
  /** The machine has all inputs for the tasks below this index. */
  readonly tasks: number;
  readonly bytesLeft: number;
  /** The error of the last copy attempt; empty if it did not fail. */
  readonly error: string;
}

/** What the coordinator's scheduler proposes in the coordinator's own name. */
export type SchedulerCommand = Extract<TaskCommand, { readonly type: 'tasks-assigned' | 'job-lock-queued' }>;

export type TaskCommand =
  | {
      readonly type: 'job-submitted';
      readonly submitter: NodeId;
      readonly spec: JobSpec;
      readonly taskCount: number;
      readonly manifest: ContentHash;
      /**
       * The submitter's signature in hex, which workers verify before running a task.
       */
      readonly signature?: string | undefined;
      /** Machines already known to lack the job's executable. */
      readonly lacking?: readonly NodeId[] | undefined;
      /** Reserved with `job-numbered`. */
      readonly number?: JobId | undefined;
      readonly attended?: boolean | undefined;
      readonly blocked?: boolean | undefined;
      /** The submitter's jobs that this one must not evict; see `sparedJobs`. */
      readonly undelivered?: readonly JobId[] | undefined;
    }
  /** Reserves a job number. `above` is the highest that the proposer knows: a forced recovery may have lost reservations. */
  | { readonly type: 'job-numbered'; readonly above: number }
  /**
   * The job no longer waits for something that its log cannot see: the jobs in other logs that it depends on have ended
   * as required, or it is time to decide about its failures.
   */
  | { readonly type: 'job-unblocked'; readonly job: JobId }
  | ({ readonly type: 'inputs-copied'; readonly session: SessionId; readonly job: JobId } & InputCopy)
  /**
   * Each assignment is checked separately: the task still waits, the session is alive, and the attempt number is the
   * next.
   */
  | { readonly type: 'tasks-assigned'; readonly assignments: readonly Assignment[] }
  /** A worker pulls tasks of jobs with decentralized assignment. Each is checked like an assignment. */
  | { readonly type: 'tasks-taken'; readonly session: SessionId; readonly tasks: readonly TakenTask[] }
  /** Adds a job to its lock's wait queue, or removes it. */
  | { readonly type: 'job-lock-queued'; readonly job: JobId; readonly queued: boolean }
  | { readonly type: 'attempts-progressed'; readonly session: SessionId; readonly changes: readonly AttemptProgress[] }
  | { readonly type: 'attempts-finished'; readonly session: SessionId; readonly results: readonly AttemptResult[] }
  /** `indices` null means the whole job. */
  | {
      readonly type: 'tasks-cancelled';
      readonly job: JobId;
      readonly indices: readonly number[] | null;
      readonly by: string;
      readonly reason: string;
    }
  /** `indices` null means every failed, cancelled or timed-out task of the job. */
  | {
      readonly type: 'tasks-retried';
      readonly job: JobId;
      readonly indices: readonly number[] | null;
      readonly by: string;
    }
  /** Fails the tasks that these attempts completed, because their results can never be delivered. */
  | {
      readonly type: 'results-rejected';
      readonly job: JobId;
      readonly submitter: NodeId;
      readonly attempts: readonly Pick<AttemptKey, 'index' | 'attempt'>[];
      readonly reason: string;
    }
  /** Takes back a rejection, because the changes of these attempts have been carried out since. */
  | {
      readonly type: 'results-accepted';
      readonly job: JobId;
      readonly submitter: NodeId;
      readonly attempts: readonly Pick<AttemptKey, 'index' | 'attempt'>[];
    }
  | { readonly type: 'job-deleted'; readonly job: JobId; readonly submitter: NodeId }
  /** Holds, releases or reprioritises an existing job. */
  | ({ readonly type: 'job-arranged'; readonly job: JobId; readonly by: string } & Omit<JobOverrides, 'automatic'>);
