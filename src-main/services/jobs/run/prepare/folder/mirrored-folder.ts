import { dirname, join } from 'node:path';
import { assert } from '../../../../../../shared/assert.ts';
import { returnsFiles } from '../../../../../../shared/domain/created-files.ts';
import type { FileMode } from '../../../../../../shared/domain/file-modes.ts';
import { formatNameList } from '../../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import { isSafeRelativePath } from '../../../../../formats/staged-entries.ts';
import { removeTree } from '../../../../../os/own-folders.ts';
import type { BlobPin } from '../../../../../ports/content-store.ts';
import type { ProcessRequest } from '../../../../../ports/process-runner.ts';
import type { ChangeSet } from '../../../../files/task-changes/change-set.ts';
import { leftoverSampleTasks } from '../../../../files/task-folders/leftover-files.ts';
import type { OutputRequest } from '../../../../files/task-changes/output-patterns.ts';
import type { TaskInputs } from '../../../../files/task-folders/work-folders.ts';
import { isInstalled } from '../../../../files/workspaces/installed-files.ts';
import type { Mirrored } from '../../../../files/workspaces/mirrored.ts';
import { UnreturnedFiles } from '../../../../files/workspaces/unreturned-files.ts';
import { WorkspaceChanges } from '../../../../files/task-changes/workspace-changes.ts';
import { adaptInputsToPlatform } from '../adapt-inputs.ts';
import type { AttemptEnvironment, EnteredEnvironment } from '../attempt-environment.ts';
import type { PrepareContext } from '../prepare-context.ts';
import type { ClosedView } from './closed-view.ts';
import { ensureSubfolder } from '../run-setup.ts';
import { pathInTask, type TaskFolder } from './task-folder.ts';
import { mountsOf, pathsOf, type FolderTask, type WorkspaceUse } from './workspace-use.ts';

interface Prepared {
  readonly changes: WorkspaceChanges;
  readonly unreturned: UnreturnedFiles;
  /** When the command started, on the file system's clock. */
  readonly startedAt: number;
}

/**
 * A workspace that mirrors the submitter's folder, apart from the files that stay and those of the set-up. The command runs in the
 * workspace itself, because builds and the files that a set-up installs point back into it.
 */
export class MirroredFolder implements TaskFolder {
  readonly mode: FileMode;
  readonly #task: FolderTask;
  readonly #use: WorkspaceUse;
  readonly #context: PrepareContext;
  #inputs: TaskInputs;
  #prepared: Prepared | null = null;
  #hasRescuedFiles = false;

  constructor(task: FolderTask, use: WorkspaceUse, context: PrepareContext) {
    this.mode = task.mode;
    this.#task = task;
    this.#use = use;
    this.#context = context;
    this.#inputs = { submitter: task.work.submitter, shared: task.manifest.shared, own: task.own };
  }

  get path(): string {
    return this.#use.lease.workspace.folder;
  }

  get submitterPaths(): readonly string[] {
    return pathsOf(this.path, this.#task);
  }

  get closedView(): ClosedView | null {
    return this.#task.view?.closed ?? null;
  }

  /** Fetches nothing: the workspace later fetches only the files that it lacks, and converts their modes. */
  async prefetch(): Promise<void> {
    this.#inputs = await adaptInputsToPlatform(this.#inputs, { ...this.#context, isFromWindows: false });
  }

  enter(environment: AttemptEnvironment, signal: AbortSignal): Promise<EnteredEnvironment> {
    return this.#use.enter(environment, signal);
  }

  async prepare(request: ProcessRequest, hold: BlobPin, signal: AbortSignal): Promise<ProcessRequest> {
    const { spec, key, taskCount } = this.#task.work;
    const { root, ignore } = this.#use.details;
    const { workspace, prepare } = await this.#use.reserve(signal);
    const unreturned = new UnreturnedFiles(workspace, { statReader: this.#context.store.statReader, ignore });
    let mirrored: Mirrored = new Map();
    await prepare(async () => {
      await unreturned.rescue(key.job, this.#inputs);
      mirrored = await this.#use.update(this.#inputs, hold, signal);
      if (this.#task.view !== null) await this.#removeUnsentRepositories(mirrored);
      this.#task.view?.beginSetup(this.path);
      await this.#use.setUp(request, signal);
    });

    if (taskCount > 1) await workspace.dropSharedOutputs(key.job, spec.outputs);
    if (returnsFiles(spec) || spec.handOn !== undefined) {
      const changes = await WorkspaceChanges.begin(workspace, { mirrored, ignore, patterns: spec.outputs });
      this.#prepared = { changes, unreturned, startedAt: await unreturned.begin(key.job) };
    }
    return {
      ...request,
      folders: [this.path],
      mounts: mountsOf(this.path, this.#task),
      appendsOutput: spec.setup !== undefined,
      // If Skein's home lies inside a Git repository, Git must not mistake that for the project's repository.
      env: { GIT_CEILING_DIRECTORIES: dirname(this.path), ...request.env },
      cwd: await ensureSubfolder(this.path, spec.workdir ?? '.'),
      rewrite: { from: await pathInTask(this), to: root },
    };
  }

  commandEnded(): Promise<void> {
    this.#use.lease.leaveSlot();
    return Promise.resolve();
  }

  async diff(outputs: OutputRequest): Promise<ChangeSet> {
    assert(this.#prepared !== null, 'the job returns files');
    const { changes, unreturned, startedAt } = this.#prepared;
    const { taskCount, key } = this.#task.work;
    const rescued = await unreturned.list();
    this.#hasRescuedFiles = rescued.length > 0;
    const { selectsLeftovers } = this.mode;
    const wasSearched = key.index >= leftoverSampleTasks;
    const changeSet = await changes.find({ outputs, startedAt, rescued, selectsLeftovers, wasSearched });
    const { found, ignored, touched } = changeSet;
    if (taskCount > 1) this.#use.lease.workspace.lastUse = { ...this.#inputs, found, ignored, touched };

    const { redated } = this.#use;
    if (redated.length === 0) return changeSet;
    return {
      ...changeSet,
      remarks: [...changeSet.remarks, msg('results.redated', { names: formatNameList(redated) })],
    };
  }

  /** If the delivery fails, the task runs again. Rescued files could not be made again, so a task that has some keeps the folder. */
  async resultsStored(): Promise<void> {
    if (this.#task.work.taskCount === 1 || this.#hasRescuedFiles) return;
    await this.markReturned();
    this.release();
  }

  async markReturned(): Promise<void> {
    if (this.#use.isReleased || this.#prepared === null) return;
    await this.#prepared.unreturned.markReturned().catch(() => undefined);
    this.#use.lease.workspace.adopt(this.#prepared.changes.strays);
  }

  release(): void {
    this.#use.release();
  }

  /** What an earlier command has written to a `.git` that came on demand would hide the submitter's, as a commit that never arrived. */
  async #removeUnsentRepositories(mirrored: Mirrored): Promise<void> {
    const { nested = [] } = this.#use.details.ignore;
    const { installedPaths } = this.#use.lease.workspace;
    for (const path of ['.git', ...nested.map((repository) => `${repository.path}/.git`)]) {
      const isKept = !isSafeRelativePath(path) || mirrored.has(path) || isInstalled(installedPaths, path);
      if (!isKept) await removeTree(join(this.path, path));
    }
  }
}
