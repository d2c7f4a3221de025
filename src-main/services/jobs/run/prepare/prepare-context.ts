import type { Locales } from '../../../../ports/locales.ts';
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import type { EnvironmentRequest, Environments } from '../../../environments/environments.ts';
import type { WorkFolders } from '../../../files/task-folders/work-folders.ts';
import type { Workspaces } from '../../../files/workspaces/workspaces.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { AttemptContext, Launcher } from '../attempt/attempt-context.ts';
import type { TaskDiskSpace } from '../resources/task-disk-space.ts';
import type { TaskHome } from './home/task-home.ts';
import type { TaskView } from './view/task-view.ts';
import type { InputFetcher } from './input-fetcher.ts';
import type { VariableValues } from '../../../../formats/job-variables.ts';
import type { LockTurns } from '../../inputs/lock-turns.ts';

/** The dependencies of an attempt's prepare phase, which gets the task's files and packages ready. */
export interface PrepareContext extends AttemptContext {
  readonly fetcher: InputFetcher;
  readonly lockTurns: Pick<LockTurns, 'isSubmitterPresent' | 'refreshInputs'>;
  readonly locales: Locales;
  /** False if the owner restricts commands, so that the job must not choose what a name or a path leads to. */
  readonly mayMapRoots: () => boolean;
  /** Empty unless this machine has submitted the job. Throws a FailureError. */
  readonly loginVariables: () => Promise<Readonly<Record<string, string>>>;
  /** The job's variables, as far as this machine's owner allows them. Throws a FailureError. */
  readonly variablesOf: (manifest: JobManifest, signal: AbortSignal) => Promise<VariableValues>;
  readonly folders: Pick<WorkFolders, 'prepare'>;
  readonly diskSpace: TaskDiskSpace;
  readonly workspaces: Pick<Workspaces, 'leaseWhenFree'>;
  /** Those of the submitter's paths for its folder at which the task sees its own. Only a sandbox can do that. */
  readonly submitterPathsOf: (manifest: JobManifest) => Promise<readonly string[]>;
  /** Null if the task has this machine's real home. */
  readonly home: Pick<TaskHome, 'id'> | null;
  /** Null if the task runs without one. */
  readonly viewFor: (manifest: JobManifest) => Promise<TaskView | null>;
  /** Whether the submitter runs on Windows. */
  readonly isFromWindows: boolean;
  readonly programs: ProgramRegistry;
  /** Starts the executables that are installed on this machine, outside any package environment. */
  readonly launcher: Launcher;
  readonly launcherIn: (view: TaskView) => Launcher;
  /** The jobs whose executable was found on this machine. If it disappears later, the next task's start fails. */
  readonly jobsWithProgram: WeakSet<JobSpec>;
  readonly environments: Pick<Environments, 'preinstall' | 'use'>;
  /** How packages are installed: by processes that outlive the attempt and have a folder of their own. */
  readonly installer: Pick<EnvironmentRequest, 'isConfined' | 'runnerIn'>;
}
