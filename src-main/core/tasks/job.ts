import type { ContentHash, JobId, NodeId, SessionId, WallTime } from '../../../shared/domain/ids.ts';
import { runsTasks, type Role } from '../../../shared/domain/member.ts';
import type { Attempt, JobPriority, JobSpec, TaskState } from '../../../shared/domain/task.ts';
import { taskStates } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { JobOverrides, AttemptKey, InputCopy, OutputSummary } from './commands.ts';
import { forbidsRepeat, traitsOf } from './job-kinds.ts';
import type { TaskResources } from './task-resources.ts';
import { attemptsKeptMax } from '../machine/limits.ts';

/** How many tasks of a job are in each state; the sum is the job's task count. */
export type TaskCounts = Readonly<Record<TaskState, number>>;

/** A job as every node knows it. The object is mutated in place, so read it but do not retain it. */
export interface Job {
  readonly id: JobId;
  readonly submitter: NodeId;
  readonly spec: JobSpec;
  readonly taskCount: number;
  /** Hash of the job's `JobManifest`. */
  readonly manifest: ContentHash;
  /** Absent if the job was submitted before every machine supported signatures. The log does not verify it. */
  readonly signature?: string | undefined;
  readonly submittedAt: WallTime;
  /** When a retry last started the job again after its end. */
  readonly retriedAt?: WallTime | undefined;
  /** When the job's last task became final; null while a task may still run. */
  readonly endedAt: WallTime | null;
  readonly state: TaskState;
  readonly counts: TaskCounts;
  /** Attempts beyond the first of each task. */
  readonly extraAttempts: number;
  /** The number of results rejected for a stale fencing token. */
  readonly refusedResults: number;
  /** Machines on which the job's tasks run or ran. */
  readonly where: ReadonlySet<NodeId>;
  /** Machines whose owners refused the job, each with the reason given. The job is not placed there again. */
  readonly rejectedBy: ReadonlyMap<NodeId, string>;
  /** Machines that lack the job's executable. The job is not placed there again until they restart or a user retries it. */
  readonly lacking: ReadonlySet<NodeId>;
  /** Succeeded and failed tasks per machine. */
  readonly tallies: ReadonlyMap<NodeId, WorkerResultCounts>;
  /** Hold and priority overrides; absent if none were set since submission. */
  readonly arranged?: JobOverrides | undefined;
  /** Whether a `skein run` is waiting for the job, which then must not start where an interrupt could go unnoticed. */
  readonly attended?: boolean | undefined;
  /** Whether the job waits for what its log cannot see: the end of a job in another log, or the delivery of results. */
  readonly blocked?: boolean | undefined;
  /** The submitter has removed the job. It stays as a tombstone until it is evicted, so that no merge brings it back. */
  readonly deleted?: boolean | undefined;
  readonly copies: ReadonlyMap<NodeId, InputCopy>;
}

/** Whether the job's stragglers get a second attempt. The output of `run` is shown as it comes, so it has only one. */
export const isRacing = ({ spec, attended }: Pick<Job, 'spec' | 'attended'>): boolean =>
  spec.race === true && attended !== true && traitsOf(spec).whyNoRace === null;

/** A race has two attempts, and each machine enters it once. */
export const mayStartRace = (job: Job, { state, attempts }: Task, node: NodeId): boolean =>
  isRacing(job) &&
  (state === 'running' || state === 'uploading') &&
  attempts.filter(isOpen).length === 1 &&
  attempts.length < attemptsKeptMax &&
  attempts.every((attempt) => attempt.node !== node || attempt.outcome?.type === 'returned');

/**
 * Whether the job's tasks start only while the submitter is reachable. `owner` is the owner of its job log, which has a
 * writer in each partition: there, a limit on task starts holds only if a single machine starts them.
 */
export function needsSubmitter({ spec, attended }: Job, { owner }: { readonly owner: NodeId | null }): boolean {
  const limitsStarts = forbidsRepeat(spec, { startedAt: null }) || traitsOf(spec).isExclusive;
  return attended === true || (owner !== null && limitsStarts);
}

export const priorityOf = ({ spec, arranged }: Pick<Job, 'spec' | 'arranged'>): JobPriority | undefined =>
  arranged === undefined ? spec.priority : (arranged.priority ?? undefined);

type JobReaders = Pick<Job, 'submitter' | 'where' | 'spec'>;

/** Whether every member may read the job: it was submitted with `--public`, or before jobs were restricted by default. */
export const isPublicJob = (spec: JobSpec): boolean => spec.restricted !== true && spec.private !== true;

/** Whether a member may look at a job's results and output. The machine that has them decides, by its own member list. */
export function mayReadJob({ submitter, where, spec }: JobReaders, node: NodeId, role: Role | null): boolean {
  if (node === submitter || isPublicJob(spec)) return true;
  // A private job of release 0.8 stays readable for its workers.
  if (spec.restricted !== true) return where.has(node);
  return role === 'admin' && spec.private !== true;
}

/** Whether a member may be given a job's inputs, and copies of its results and checkpoints, to run it or to keep it going. */
export function mayHoldJobFiles(job: JobReaders, node: NodeId, role: Role | null): boolean {
  if (mayReadJob(job, node, role) || job.where.has(node)) return true;
  return job.spec.private !== true && runsTasks(role ?? undefined) && isJobAllowedOn(job.spec, node);
}

/** A task's replicated state. An untouched task has no attempts and an empty reason. */
export interface Task {
  readonly job: JobId;
  readonly index: number;
  readonly state: TaskState;
  /** Why the task is in its state, for display; may be empty. */
  readonly reason: string;
  /** The first and the latest attempts, about `attemptsKeptMax`. The one that determines the task's state is last. */
  readonly attempts: readonly Attempt[];
  /** The highest attempt number; 0 before the first. */
  readonly attemptCount: number;
  /** Failed attempts that count against `retries`, since the last manual retry. */
  readonly failures: number;
  /** Attempts that could not start or deliver their results, since the last manual retry. */
  readonly broken: number;
  /** Attempts lost with their machine, since the last manual retry. */
  readonly lost: number;
  /** Machines that the task failed on; other machines are preferred. */
  readonly avoided: readonly NodeId[];
  /** The output files of the accepted successful attempt. */
  readonly outputs: OutputSummary | null;
  /** How often the task was reopened after ending, which orders its versions in a merge. Absent for 0. */
  readonly round?: number | undefined;
  /**
   * Present while a task that has failed is waiting, because its machine may be to blame. A `parked` task is not
   * assigned; a `trial` goes to another machine.
   */
  readonly doubt?: (typeof taskDoubts)[number] | undefined;
}

/** An attempt that has not ended in the log. */
export interface LiveAttempt {
  readonly key: AttemptKey;
  readonly node: NodeId;
  readonly session: SessionId;
  readonly submitter: NodeId;
  readonly state: TaskState;
  /** The resources that the attempt occupies: none once its process has ended, or while its machine is unreachable. */
  readonly takes: TaskResources;
}

/** Succeeded and failed tasks of one job on one machine. */
export interface WorkerResultCounts {
  readonly done: number;
  readonly failed: number;
  /** The time of the latest of its first five failures, or of the end of its exclusion. */
  readonly failedAt?: WallTime | undefined;
  /** Present while the machine gets no tasks: `held` until others have shown who is to blame, then `excluded`. */
  readonly standing?: WorkerStanding | undefined;
}

export const taskDoubts = ['parked', 'trial'] as const;
export const workerStandings = ['held', 'excluded'] as const;
export type WorkerStanding = (typeof workerStandings)[number];

export interface MutableTask extends Writable<Task> {
  readonly job: JobId;
  readonly index: number;
  attempts: Attempt[];
  avoided: NodeId[];
}

type Writable<Value> = { -readonly [Name in keyof Value]: Value[Name] };

/** The states possible for tasks that never had an attempt. */
export const untouchedStates = ['waiting', 'cancelled', 'failed'] as const;
export type UntouchedState = (typeof untouchedStates)[number];

/** The state shared by all tasks of a job that never had an attempt. */
export interface UntouchedTasks extends Pick<Task, 'reason' | 'round'> {
  readonly state: UntouchedState;
}

/** Number of consecutive tasks whose snapshot text is cached as one block. */
export const tasksPerBlock = 256;

/** The states in which a task has a live attempt. */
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

/** Number of tasks that have a live attempt. */
export const liveCount = (counts: TaskCounts): number =>
  counts.assigned + counts.fetching + counts.running + counts.uploading;

/** Whether the job's `atOnce` limit allows one more task, in addition to `pendingAssignments` that are about to start. */
export const isBelowConcurrencyLimit = (
  { spec, counts }: Pick<Job, 'spec' | 'counts'>,
  pendingAssignments = 0,
): boolean => spec.atOnce === undefined || liveCount(counts) + pendingAssignments < spec.atOnce;

/** Why the job starts no task regardless of free capacity, completing the sentence “it …”; null if it may start one. */
export function whyHeldBack(job: Pick<Job, 'id' | 'spec' | 'counts' | 'arranged'>): Text | null {
  if (job.arranged?.held === true) return msg('placement.held', { id: job.id });
  return isBelowConcurrencyLimit(job) ? null : msg('placement.atOnceLimit', { atOnce: String(job.spec.atOnce) });
}

/** The state of a whole job: the most advanced one while tasks are unfinished, the worst one at the end. */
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

/** The owner name under which an attempt requests locks, which are released when it ends. */
export const attemptOwner = (job: JobId, index: number, attempt: number): string =>
  `attempt:${job}.${index}#${attempt}`;

export const isAttemptOwner = (owner: string): boolean => owner.startsWith('attempt:');

/** Returns the task's running attempt, or null. */
export function liveAttemptOf(task: Task): Attempt | null {
  return liveTaskStates.has(task.state) ? (task.attempts.at(-1) ?? null) : null;
}

export const isOpen = ({ endedAt }: Attempt): boolean => endedAt === null;

/** Whether the task's process is known to have started, in any attempt. */
export const hasStarted = (task: Task | null): boolean =>
  task?.attempts.some(({ startedAt, state }) => startedAt !== null || state === 'uploading') === true;

export const attemptKeyOf = (task: Task, attempt: Pick<Attempt, 'number' | 'token' | 'assignedAs'>): AttemptKey => ({
  job: task.job,
  index: task.index,
  attempt: attempt.assignedAs ?? attempt.number,
  token: attempt.token,
});

export const findAttemptByKey = (task: Task | null | undefined, key: AttemptKey): Attempt | undefined =>
  task?.attempts.find(({ number, assignedAs = number, token }) => assignedAs === key.attempt && token === key.token);

/** The number of the attempt whose result counts; 0 before the first. */
export const decidingNumber = ({ attempts }: Pick<Task, 'attempts'>): number => attempts.at(-1)?.number ?? 0;

const executableCharsMax = 100;

/** The job's executable, shortened for use in messages. */
export const executableNameOf = ({ argv: [program = ''] }: JobSpec): string =>
  program.length <= executableCharsMax ? program : `${program.slice(0, executableCharsMax - 1)}…`;

/** Whether the job's machine constraints allow this task on `node`. */
export const isTaskAllowedOn = (spec: JobSpec, index: number, node: NodeId): boolean =>
  isJobAllowedOn(spec, node) && (spec.eachMachine !== true || spec.among?.[index] === node);

/** Returns the job as it applies to one task: with `eachMachine`, restricted to that task's machine. */
export function narrowJobToTask<Asking extends Pick<Job, 'spec'>>(job: Asking, index: number): Asking {
  const { eachMachine, among, ...spec } = job.spec;
  return eachMachine === true ? { ...job, spec: { ...spec, on: among?.[index] ?? null } } : job;
}

/** Whether the job's machine constraints (`on`, `among`, `notOn`) allow `node`. */
export const isJobAllowedOn = ({ on, among, notOn }: Pick<JobSpec, 'on' | 'among' | 'notOn'>, node: NodeId): boolean =>
  (on === null || on === node) && (among === undefined || among.includes(node)) && notOn?.includes(node) !== true;

/** A job that another writer reopened while it was being deleted stays visible until it has ended again. */
export const isDeleted = ({ deleted, endedAt }: Job): boolean => deleted === true && endedAt !== null;
