import type { ContentHash, JobId, NodeId, SessionId, WallTime } from '../../../shared/domain/ids.ts';
import type { Attempt, JobPriority, JobSpec, TaskState } from '../../../shared/domain/task.ts';
import { taskStates } from '../../../shared/domain/task.ts';
import type { Arrangement, AttemptKey, InputCopy, OutputSummary } from './commands.ts';
import type { Share } from './share.ts';

/** How many tasks of a job are in each state; the sum is the job's task count. */
export type TaskCounts = Readonly<Record<TaskState, number>>;

/** A job as every node knows it. The object is live: read it, do not keep it. */
export interface Job {
  readonly id: JobId;
  readonly submitter: NodeId;
  readonly spec: JobSpec;
  readonly taskCount: number;
  /** Hash of its JobManifest. */
  readonly manifest: ContentHash;
  /** Absent where it was submitted before every machine understood signatures. The log does not look at what it says. */
  readonly signature?: string | undefined;
  readonly submittedAt: WallTime;
  /** When its last task became final; null while one may still run. */
  readonly endedAt: WallTime | null;
  readonly state: TaskState;
  readonly counts: TaskCounts;
  /** Attempts beyond the first of each task. */
  readonly extraAttempts: number;
  /** Results that came with a stale token. */
  readonly refusedResults: number;
  /** Machines its tasks run or ran on. */
  readonly where: ReadonlySet<NodeId>;
  /** Machines whose owners refused it, each with the reason given. It is not placed there again. */
  readonly rejectedBy: ReadonlyMap<NodeId, string>;
  /** Machines that turned out to lack its program. It is not placed there again until they start anew, or somebody asks. */
  readonly lacking: ReadonlySet<NodeId>;
  /** How its tasks ended on each machine; empty below feature level 20. */
  readonly tallies: ReadonlyMap<NodeId, Tally>;
  /** Absent while nobody has said anything since it was submitted. */
  readonly arranged?: Arrangement | undefined;
  /** A `skein run` waits for it, so it must not start where an interrupt could go unnoticed. */
  readonly attended?: boolean | undefined;
  /** It follows a job in another log, which has not been seen to end yet. */
  readonly blocked?: boolean | undefined;
  readonly copies: ReadonlyMap<NodeId, InputCopy>;
}

/** Whether the job limits how many of its programs run at a time. Only such programs are killed when contact is lost. */
export const isExclusive = ({ lock, atOnce }: JobSpec): boolean => lock !== null || atOnce !== undefined;

/** Whether its attempts end with their sessions in the consensus log. A balanced job has one assigner, which keeps the limit itself. */
export const isLeased = (spec: JobSpec): boolean => isExclusive(spec) && spec.assign !== 'balanced';

/**
 * Whether its tasks start only while the submitter is reachable. `owner` is that of its job log, which has a writer in each
 * partition: a limit on how often tasks start only holds there if a single machine starts them.
 */
export const needsSubmitter = ({ spec, attended }: Job, { owner }: { readonly owner: NodeId | null }): boolean =>
  attended === true || (owner !== null && (spec.once === true || isExclusive(spec)));

export const priorityOf = ({ spec, arranged }: Pick<Job, 'spec' | 'arranged'>): JobPriority | undefined =>
  arranged === undefined ? spec.priority : (arranged.priority ?? undefined);

/** Whether a machine may be given the files, the results and the output of a job. */
export const mayRead = ({ submitter, where, spec }: Pick<Job, 'submitter' | 'where' | 'spec'>, node: NodeId): boolean =>
  spec.private !== true || submitter === node || where.has(node);

/** A task as every node knows it. A task that nothing has happened to yet has no attempts and an empty reason. */
export interface Task {
  readonly job: JobId;
  readonly index: number;
  readonly state: TaskState;
  /** Why it stands as it stands, in words; empty when there is nothing to say. */
  readonly reason: string;
  /** The first and the latest ones, about `attemptsKeptMax`. The one that determines the task's state is last. */
  readonly attempts: readonly Attempt[];
  /** The highest attempt number; 0 before the first. */
  readonly attemptCount: number;
  /** Failed attempts that count against `retries`, since the last time a person asked. */
  readonly failures: number;
  /** Attempts that could not start or deliver, since the last time a person asked. */
  readonly broken: number;
  /** Attempts that ended with their machine, since the last time a person asked. */
  readonly lost: number;
  /** Machines it failed on: another one comes first. */
  readonly avoided: readonly NodeId[];
  /** What the accepted successful attempt brought back. */
  readonly outputs: OutputSummary | null;
  /** How often it was reopened after it had ended, which orders its versions in a merge. Absent for 0. */
  readonly round?: number | undefined;
}

/** An attempt that has not ended in the log. */
export interface LiveAttempt {
  readonly key: AttemptKey;
  readonly node: NodeId;
  readonly session: SessionId;
  readonly submitter: NodeId;
  readonly state: TaskState;
  /** What it occupies on its machine: nothing once its program has ended, or while it is unreachable. */
  readonly takes: Share;
}

/** Of one job on one machine. */
export interface Tally {
  readonly done: number;
  readonly failed: number;
}

export interface MutableTask {
  readonly job: JobId;
  readonly index: number;
  state: TaskState;
  reason: string;
  attempts: Attempt[];
  attemptCount: number;
  failures: number;
  broken: number;
  lost: number;
  avoided: NodeId[];
  outputs: OutputSummary | null;
  round?: number | undefined;
}

/** Where tasks can be that never had an attempt. */
export const untouchedStates = ['waiting', 'cancelled', 'failed'] as const;
export type UntouchedState = (typeof untouchedStates)[number];

/** What all tasks of a job have in common that never had an attempt. */
export interface Untouched extends Pick<Task, 'reason' | 'round'> {
  readonly state: UntouchedState;
}

/** Tasks whose text for a snapshot is kept together. */
export const tasksPerBlock = 256;

/** A task with a machine in one of these has a live attempt. */
export const liveTaskStates: ReadonlySet<TaskState> = new Set<TaskState>([
  'assigned',
  'fetching',
  'running',
  'uploading',
]);

export function emptyCounts(): Record<TaskState, number> {
  const counts: Partial<Record<TaskState, number>> = {};
  for (const state of taskStates) counts[state] = 0;
  return counts as Record<TaskState, number>;
}

/** Tasks that have a live attempt. */
export const liveCount = (counts: TaskCounts): number =>
  counts.assigned + counts.fetching + counts.running + counts.uploading;

/** Whether it may have one task more at the same time, beside `given` that it is about to have. */
export const hasRoom = ({ spec, counts }: Pick<Job, 'spec' | 'counts'>, given = 0): boolean =>
  spec.atOnce === undefined || liveCount(counts) + given < spec.atOnce;

/** Why it begins no task now, whatever is free, as in “it …”; null when it may. */
export function whyHeldBack(job: Pick<Job, 'id' | 'spec' | 'counts' | 'arranged'>): string | null {
  if (job.arranged?.held === true) return `is held until somebody lets it go on: skein release ${job.id}`;
  return hasRoom(job) ? null : `lets only ${job.spec.atOnce} of its tasks run at once`;
}

/** One state for a whole job: what is furthest on while something runs, what is worst at the end. */
export function jobState(counts: TaskCounts): TaskState {
  const order = [
    'running',
    'uploading',
    'fetching',
    'assigned',
    'waiting',
    'failed',
    'timed-out',
    'cancelled',
  ] as const;
  return order.find((state) => counts[state] > 0) ?? 'succeeded';
}

/** The owner as which an attempt asks for locks; they end with it. */
export const attemptOwner = (job: JobId, index: number, attempt: number): string =>
  `attempt:${job}.${index}#${attempt}`;

export const isAttemptOwner = (owner: string): boolean => owner.startsWith('attempt:');

/** The attempt a task runs now; null when it runs none. */
export function liveAttemptOf(task: Task): Attempt | null {
  return liveTaskStates.has(task.state) ? (task.attempts.at(-1) ?? null) : null;
}

export const isOpen = ({ endedAt }: Attempt): boolean => endedAt === null;

/** Whether its program is known to have started, in any attempt. */
export const hasStarted = (task: Task | null): boolean =>
  task?.attempts.some(({ startedAt, state }) => startedAt !== null || state === 'uploading') === true;

export const keyOf = (task: Task, attempt: Pick<Attempt, 'number' | 'token' | 'assignedAs'>): AttemptKey => ({
  job: task.job,
  index: task.index,
  attempt: attempt.assignedAs ?? attempt.number,
  token: attempt.token,
});

export const attemptWith = (task: Task | null | undefined, key: AttemptKey): Attempt | undefined =>
  task?.attempts.find(({ number, assignedAs = number, token }) => assignedAs === key.attempt && token === key.token);

/** The number of the attempt whose result counts; 0 before the first. */
export const decidingNumber = ({ attempts }: Pick<Task, 'attempts'>): number => attempts.at(-1)?.number ?? 0;

const programCharsMax = 100;

/** What a job runs, as sentences name it. */
export const programOf = ({ argv: [program = ''] }: JobSpec): string =>
  program.length <= programCharsMax ? program : `${program.slice(0, programCharsMax - 1)}…`;

/** Whether this task may run there, as far as the job says it. */
export const isFor = (spec: JobSpec, index: number, node: NodeId): boolean =>
  asksFor(spec, node) && (spec.eachMachine !== true || spec.among?.[index] === node);

/** A job as one of its tasks sees it: where each machine has its own, it asks for that machine. */
export function forTask<Asking extends Pick<Job, 'spec'>>(job: Asking, index: number): Asking {
  const { eachMachine, among, ...spec } = job.spec;
  return eachMachine === true ? { ...job, spec: { ...spec, on: among?.[index] ?? null } } : job;
}

/** Whether a job may run on this machine as far as it asks for some. */
export const asksFor = ({ on, among, notOn }: JobSpec, node: NodeId): boolean =>
  (on === null || on === node) && (among === undefined || among.includes(node)) && notOn?.includes(node) !== true;
