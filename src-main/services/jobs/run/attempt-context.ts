import type { Failure } from '../../../../shared/domain/failure.ts';
import type { FencingToken, LockName, NodeId } from '../../../../shared/domain/ids.ts';
import type { TaskActivity } from '../../../../shared/domain/task-activity.ts';
import type { AttemptOutcome, JobManifest, JobSpec, StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import type { AttemptProgress, OutputSummary } from '../../../core/tasks/commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { ExecutableCheck } from '../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../ports/executable-version.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ProcessRunner, RunningProcess } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { EnvironmentLease, Environments } from '../../environments/environments.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';
import type { AttemptFolder, StoredOutputs } from '../../files/task-folders/attempt-folder.ts';
import type { TaskInputs } from '../../files/task-folders/work-folders.ts';
import type { Workspaces } from '../../files/workspaces/workspaces.ts';
import type { ProgramRegistry } from '../../programs/program-registry.ts';
import type { AttachedTasks } from '../attach/attached-tasks.ts';
import type { TaskDiskSpace } from './task-disk-space.ts';

export type Variables = Readonly<Record<string, string>>;

/** What an attempt needs from the machine it runs on. */
export interface AttemptContext {
  readonly programs: ProgramRegistry;
  readonly self: NodeId;
  readonly folder: AttemptFolder;
  readonly killGraceMs: number;
  /** Whether the process helper kills the process when this machine's lease runs out. */
  readonly isLeased: boolean;
  /** Why the machine owner's current policy rejects this task and its inputs; null if it may run. */
  refusal(manifest: JobManifest, item: TaskItem): Text | null;
  /** Why the machine is currently unavailable for other members' tasks; null if the task may start. */
  rest(): Promise<Text | null>;
  /**
   * Tracks a process's progress, and suspends it when the machine's owner needs the machine. Returns a function that
   * ends the tracking.
   */
  trackProcess(program: RunningProcess, argv: readonly string[]): () => void;
  /** The time limit in milliseconds; null for none. */
  timeLimit(work: AttemptWork): number | null;
  /** How many tasks of the same job are known to have succeeded. */
  succeeded(): number;
  /** The feature level of the swarm. */
  level(): number;
  readonly store: ContentStore;
  readonly diskSpace: TaskDiskSpace;
  /** The disk of the home; see `DiskMonitor`. */
  readonly disk: {
    readonly state: 'ready' | 'low' | 'full' | 'failed';
    wasFullSince(at: number): Promise<boolean>;
    reportNoSpace(): Promise<boolean>;
  };
  /** How many earlier attempts of the task broke for this reason. */
  readonly timesBrokenBy: (reason: Text) => number;
  readonly held: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly workspaces: Pick<Workspaces, 'lease'>;
  readonly attached: Pick<AttachedTasks, 'add'>;
  readonly clock: Clock;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** Like `runner`, for processes that outlive the attempt and have a folder of their own. */
  readonly runnerIn: (folder: string) => Pick<ProcessRunner, 'start'>;
  readonly environments: Pick<Environments, 'preinstall' | 'use'>;
  /** The environment in which the attempt runs. */
  readonly environment?: Pick<EnvironmentLease, 'installedAt' | 'setUp'>;
  /** Whether the process runs in the sandbox and sees nothing outside its folder. */
  readonly isConfined: boolean;
  /** Whether the submitter runs on Windows. */
  readonly isFromWindows: boolean;
  readonly hasProgram: ExecutableCheck;
  /** The jobs whose executable was found on this machine. If it disappears later, the next task's start fails. */
  readonly jobsWithProgram: WeakSet<JobSpec>;
  readonly versionOf: ExecutableVersionProbe;
  fetchManifest(work: AttemptWork, signal: AbortSignal): Promise<JobManifest>;
  /** The task's own inputs, which the submitter may have to read first. */
  fetchInputList(manifest: JobManifest, signal: AbortSignal): Promise<readonly StagedEntry[]>;
  prepareShared(manifest: JobManifest, signal: AbortSignal): Promise<void>;
  /** Throws an UnreadableInputError if the submitter can no longer read an input that it has not copied. */
  checkSources(manifest: JobManifest, signal: AbortSignal): Promise<void>;
  fetchFiles(work: AttemptWork, files: readonly StagedEntry[], signal: AbortSignal): Promise<void>;
  /** Creates the work folder and stages the inputs in it. */
  prepareFolder(inputs: TaskInputs): Promise<void>;
  /** Runs `program` once the lock is granted to this attempt. */
  underLock<Value>(
    work: AttemptWork,
    name: LockName,
    signal: AbortSignal,
    program: (lock: TaskLock) => Promise<Value>,
  ): Promise<Value>;
  /** Runs `program` once this machine has capacity for the task, with the variables that select its graphics cards. */
  withCapacity<Value>(
    work: AttemptWork,
    signal: AbortSignal,
    program: (variables: Variables) => Promise<Value>,
  ): Promise<Value>;
  /** Uploads the outputs and resolves once the submitter has them on disk. Until then they are held here. */
  deliver(work: AttemptWork, outputs: StoredOutputs, hold: BlobPin, signal: AbortSignal): Promise<OutputSummary>;
  /**
   * Standard input that is streamed while the process runs, until `signal` aborts. Throws a FailureError if the source
   * is gone.
   */
  streamedStdin(work: AttemptWork, signal: AbortSignal): AsyncIterable<Uint8Array>;
  progressed(state: AttemptProgress['state']): void;
  /** For the task's status. Unlike `progressed`, it writes nothing to the log. */
  setActivity(activity: TaskActivity): void;
  readonly logger: Logger;
}

export interface TaskLock {
  readonly token: FencingToken;
  /** Aborts when the lock is lost. */
  readonly lost: AbortSignal;
}

export interface AttemptEnd {
  readonly outcome: AttemptOutcome;
  readonly outputs: OutputSummary | null;
  /** The process is known to have printed nothing and to have left no uncollected files. */
  readonly isQuiet?: boolean;
  /** The failure that kept the attempt from starting or from delivering its outputs. */
  readonly failure?: Failure;
}
