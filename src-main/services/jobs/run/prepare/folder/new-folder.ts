import { FailureError, toFailure } from '../../../../../../shared/domain/failure.ts';
import type { FileMode } from '../../../../../../shared/domain/file-modes.ts';
import { pieceBytes } from '../../../../../core/machine/limits.ts';
import { totalFileBytes } from '../../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../../ports/content-store.ts';
import type { ProcessRequest } from '../../../../../ports/process-runner.ts';
import { asLocalDiskFailure } from '../../../../common/file-failure.ts';
import { claimStrayFiles } from '../../../../files/task-folders/attempt-folder.ts';
import type { ChangeSet } from '../../../../files/task-changes/change-set.ts';
import { changesInNewFolder } from '../../../../files/task-changes/new-folder-changes.ts';
import type { OutputRequest } from '../../../../files/task-changes/output-patterns.ts';
import { isWorthReusing, type TaskInputs } from '../../../../files/task-folders/work-folders.ts';
import { InstalledLinks } from '../../../../files/workspaces/installed-files.ts';
import { adaptInputsToPlatform } from '../adapt-inputs.ts';
import type { AttemptEnvironment, EnteredEnvironment } from '../attempt-environment.ts';
import { fetchInputs } from '../fetch-inputs.ts';
import type { PrepareContext } from '../prepare-context.ts';
import type { ClosedView } from './closed-view.ts';
import { NoDiskSpaceError } from '../../resources/task-disk-space.ts';
import type { TaskFolder } from './task-folder.ts';
import { mountsOf, pathsOf, type FolderTask, type WorkspaceUse } from './workspace-use.ts';

/** A folder that starts with exactly the task's inputs. The job's set-up runs in a shared workspace, whose files are linked into it. */
export class NewFolder implements TaskFolder {
  readonly mode: FileMode;
  readonly path: string;
  readonly #task: FolderTask;
  readonly #setup: WorkspaceUse | null;
  readonly #context: PrepareContext;
  readonly #links: InstalledLinks;
  #inputs: TaskInputs;
  /** The inputs that the set-up has replaced, and that are removed with its other files. */
  #replacedInputs: readonly string[] = [];
  #startedAt = 0;

  constructor(task: FolderTask, setup: WorkspaceUse | null, context: PrepareContext) {
    this.mode = task.mode;
    this.path = context.folder.work;
    this.#task = task;
    this.#setup = setup;
    this.#context = context;
    this.#links = new InstalledLinks(this.path);
    this.#inputs = { submitter: task.work.submitter, shared: task.manifest.shared, own: task.own };
  }

  get submitterPaths(): readonly string[] {
    return pathsOf(this.path, this.#task);
  }

  get closedView(): ClosedView | null {
    return this.#task.view?.closed ?? null;
  }

  async prefetch(pin: BlobPin, signal: AbortSignal): Promise<void> {
    const { work, manifest, own } = this.#task;
    const movable = await fetchInputs(work, { manifest, own, pin }, this.#context, signal).catch((error: unknown) =>
      this.#rethrowOrBlameSource(error, signal),
    );
    this.#inputs = await adaptInputsToPlatform({ ...this.#inputs, movable }, this.#context);
    if (!this.#isFilledLate) await this.#fill(signal);
  }

  enter(environment: AttemptEnvironment, signal: AbortSignal): Promise<EnteredEnvironment> {
    return this.#setup?.enter(environment, signal) ?? environment.enter();
  }

  async prepare(request: ProcessRequest, hold: BlobPin, signal: AbortSignal): Promise<ProcessRequest> {
    if (this.#isFilledLate) await this.#fill(signal);
    const adapted = this.#setup === null ? request : await this.#linkSetup(this.#setup, request, hold, signal);
    this.#startedAt = this.#context.clock.wall();
    return { ...adapted, mounts: mountsOf(this.path, this.#task) };
  }

  /** Removes the links, so that they are not taken for results. Files that the task wrote into the workspace are moved here. */
  async commandEnded(): Promise<void> {
    // Clean-up must also delete what the task has written beside its folder, as in `../out`.
    claimStrayFiles(this.#context.folder);
    if (this.#setup === null) return;
    const { lease } = this.#setup;
    await this.#links.remove();
    await lease.finish(async (since) => {
      const { folder, installedPaths } = lease.workspace;
      const written = await this.#links.collect(folder, installedPaths, since, this.#context.store.statReader);
      if (written === 'changed') await lease.workspace.repeatSetup();
      return written !== 'nothing';
    });
    lease.leaveSlot();
  }

  diff(outputs: OutputRequest): Promise<ChangeSet> {
    const { shared, own } = this.#inputs;
    const inputs = [...own, ...shared].filter(({ path }) => !this.#replacedInputs.includes(path));
    return changesInNewFolder(this.path, { inputs, outputs, startedAt: this.#startedAt, store: this.#context.store });
  }

  resultsStored(): Promise<void> {
    this.release();
    return Promise.resolve();
  }

  markReturned(): Promise<void> {
    return Promise.resolve();
  }

  release(): void {
    this.#setup?.release();
  }

  /** An earlier task's folder only becomes free together with its slot, and inputs that may be refreshed are not final before. */
  get #isFilledLate(): boolean {
    const { shared, refreshesInputs } = this.#task.manifest;
    return isWorthReusing(shared) || refreshesInputs === true;
  }

  async #fill(signal: AbortSignal): Promise<void> {
    const { folders, folder, diskSpace } = this.#context;
    const inputs = this.#inputs;
    await folders.prepare(folder, inputs).catch((cause: unknown) => {
      const error =
        cause instanceof FailureError ? new FailureError(asLocalDiskFailure(cause.failure), { cause }) : cause;
      const bytes = totalFileBytes([...inputs.shared, ...inputs.own]);
      const lacksSpace = toFailure(error).code === 'disk-full' && bytes > pieceBytes;
      return this.#rethrowOrBlameSource(lacksSpace ? new NoDiskSpaceError(bytes) : error, signal);
    });
    diskSpace.prepared(this.#task.work);
  }

  async #linkSetup(
    setup: WorkspaceUse,
    request: ProcessRequest,
    hold: BlobPin,
    signal: AbortSignal,
  ): Promise<ProcessRequest> {
    const { workspace, prepare } = await setup.reserve(signal);
    await prepare(async () => {
      await setup.update({ shared: this.#inputs.shared, own: [] }, hold, signal);
      await setup.setUp(request, signal);
      await workspace.findEditedInputs();
    });
    this.#replacedInputs = workspace.editedInputs;
    await this.#links.create(workspace.folder, workspace.record.installed);
    await this.#links.overlay(workspace.folder, this.#replacedInputs);
    return { ...request, folders: [workspace.folder, this.path], appendsOutput: true };
  }

  /**
   * The submitter reads some inputs straight from the user's files. If one has changed or gone meanwhile, the submitter's error
   * replaces ours, so that this machine is not blamed.
   */
  async #rethrowOrBlameSource(error: unknown, signal: AbortSignal): Promise<never> {
    if (!signal.aborted) await this.#context.fetcher.checkSources(this.#task.manifest, signal);
    throw error;
  }
}
