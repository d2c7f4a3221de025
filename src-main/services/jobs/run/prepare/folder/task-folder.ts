import type { FileMode } from '../../../../../../shared/domain/file-modes.ts';
import type { BlobPin } from '../../../../../ports/content-store.ts';
import type { ProcessRequest } from '../../../../../ports/process-runner.ts';
import { realFolder } from '../../../../files/paths/real-path.ts';
import type { ChangeSet } from '../../../../files/task-changes/change-set.ts';
import type { OutputRequest } from '../../../../files/task-changes/output-patterns.ts';
import type { AttemptEnvironment, EnteredEnvironment } from '../attempt-environment.ts';
import type { ClosedView } from './closed-view.ts';

/**
 * The folder in which one attempt runs: a `NewFolder` with only its inputs, or a `MirroredFolder` that the worker keeps. The methods
 * are listed in the order of their use, and throw a FailureError.
 */
export interface TaskFolder {
  readonly mode: FileMode;
  /** Known once the folder is prepared. */
  readonly path: string;
  /** The other paths at which the sandbox or a view shows the folder; the task runs at the first. Empty if it runs at `path`. */
  readonly submitterPaths: readonly string[];
  /** Null until the command has ended, and for a task without a view. */
  readonly closedView: ClosedView | null;
  /** Does what can be done before the task has a slot. `pin` keeps the inputs in the store. */
  prefetch(pin: BlobPin, signal: AbortSignal): Promise<void>;
  /** Enters the job's package environment until the result is disposed of. */
  enter(environment: AttemptEnvironment, signal: AbortSignal): Promise<EnteredEnvironment>;
  /** Puts the inputs in place and runs the set-up. Returns `request`, which describes the task's process, adapted to the folder. */
  prepare(request: ProcessRequest, hold: BlobPin, signal: AbortSignal): Promise<ProcessRequest>;
  /** Call whenever a process of the task's command has ended. */
  commandEnded(): Promise<void>;
  diff(outputs: OutputRequest): Promise<ChangeSet>;
  /** Call when the results are in the store. The job's next task may then get the folder while they are being delivered. */
  resultsStored(): Promise<void>;
  /** Call once the changes are safe elsewhere, or are not wanted. */
  markReturned(): Promise<void>;
  release(): void;
}

/** The real path of the folder, as the task's processes see it. */
export const pathInTask = async (folder: Pick<TaskFolder, 'path' | 'submitterPaths'>): Promise<string> =>
  folder.submitterPaths[0] ?? realFolder(folder.path);
