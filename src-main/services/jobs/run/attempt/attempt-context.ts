/** The types that all phases of an attempt share: prepare, claim resources, execute and finish. */
import type { Failure } from '../../../../../shared/domain/failure.ts';
import type { FencingToken, NodeId } from '../../../../../shared/domain/ids.ts';
import type { TaskActivity } from '../../../../../shared/domain/task-activity.ts';
import type { AttemptOutcome } from '../../../../../shared/domain/task.ts';
import type { AttemptProgress, OutputSummary } from '../../../../core/tasks/commands.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { ExecutableCheck } from '../../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../../ports/executable-version.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { ProcessRunner, RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import type { ProgramInventory } from '../../../programs/program-inventory.ts';

export type Variables = Readonly<Record<string, string>>;

/** The dependencies that every phase has. Each phase extends this with its own. */
export interface AttemptContext {
  readonly self: NodeId;
  readonly folder: AttemptFolder;
  readonly store: ContentStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Reports the attempt's new state to its job's log. */
  progressed(state: AttemptProgress['state']): void;
  /** Sets the activity that the task's status shows. Unlike `progressed`, it writes nothing to the log. */
  setActivity(activity: TaskActivity): void;
}

/**
 * Finds and starts an attempt's processes: its set-up, its command and its checks. A package environment has a launcher
 * of its own.
 */
export interface Launcher {
  readonly runner: Pick<ProcessRunner, 'start'>;
  readonly hasProgram: ExecutableCheck;
  readonly versionOf: ExecutableVersionProbe;
  readonly storedOutput: ProgramInventory['storedOutput'];
  readonly killGraceMs: number;
  /**
   * Tracks a process's progress, and suspends it when the machine's owner needs the machine. Returns a function that
   * ends the tracking.
   */
  trackProcess(program: RunningProcess, argv: readonly string[]): () => void;
}

/** The disk that holds Skein's home folder; see `DiskMonitor`. */
export interface HomeDisk {
  readonly state: 'ready' | 'low' | 'full' | 'failed';
  wasFullSince(at: number): Promise<boolean>;
  reportNoSpace(): Promise<boolean>;
}

export interface TaskLock {
  readonly token: FencingToken;
  /** Aborts when the lock is lost. */
  readonly lost: AbortSignal;
}

/** How an attempt has ended. Any phase may return one to end the attempt early. */
export interface AttemptEnd {
  readonly outcome: AttemptOutcome;
  readonly outputs: OutputSummary | null;
  /** See `AttemptResult`. */
  readonly keepsLock?: true;
  /** The process is known to have printed nothing and to have left no uncollected files. */
  readonly isQuiet?: boolean;
  /** The failure that kept the attempt from starting or from delivering its outputs. */
  readonly failure?: Failure;
}
