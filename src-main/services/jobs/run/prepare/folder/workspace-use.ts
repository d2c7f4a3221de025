import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { win32 } from 'node:path';
import { assert } from '../../../../../../shared/assert.ts';
import type { FileMode } from '../../../../../../shared/domain/file-modes.ts';
import type { JobManifest, StagedEntry, WorkspaceDetails } from '../../../../../../shared/domain/task.ts';
import { filesOf } from '../../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../../ports/content-store.ts';
import type { FolderMount, ProcessRequest } from '../../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../../common/attempt-work.ts';
import { setUpWithCleanPackages } from '../../../../environments/setup-packages.ts';
import { sanitizePath } from '../../../../files/manifests/portable-paths.ts';
import { withPosixModes } from '../../../../files/manifests/windows-modes.ts';
import type { TaskInputs } from '../../../../files/task-folders/work-folders.ts';
import type { Mirrored } from '../../../../files/workspaces/mirrored.ts';
import { Relocation } from '../../../../files/workspaces/relocation.ts';
import type { WorkspaceLease } from '../../../../files/workspaces/workspaces.ts';
import { viewFailed } from '../../attempt/attempt-outcomes.ts';
import { writerOf, type AttemptEnvironment, type EnteredEnvironment } from '../attempt-environment.ts';
import type { PrepareContext } from '../prepare-context.ts';
import { runSetup, SetupError } from '../run-setup.ts';
import type { TaskView } from '../view/task-view.ts';

/** The task for which a folder is opened. */
export interface FolderTask {
  readonly work: AttemptWork;
  readonly manifest: JobManifest;
  /** The inputs of this task alone. */
  readonly own: readonly StagedEntry[];
  readonly mode: FileMode;
  /** The submitter's paths at which the sandbox shows the folder. */
  readonly submitterPaths: readonly string[];
  readonly view: TaskView | null;
}

/** The other paths at which the task sees `folder`. */
export const pathsOf = (folder: string, { submitterPaths, view }: FolderTask): readonly string[] =>
  view === null ? submitterPaths : [view.pathOf(folder)];

/** Shows `folder` at the submitter's paths. */
export const mountsOf = (folder: string, { submitterPaths }: FolderTask): readonly FolderMount[] =>
  submitterPaths.map((path) => ({ folder, path }));

/** One attempt's use of a workspace, which is a folder that a worker keeps between jobs: leases it, updates it, and runs the set-up. */
export class WorkspaceUse {
  readonly details: WorkspaceDetails;
  /** The inputs that were given a different modification time in the workspace. */
  readonly redated: string[] = [];
  readonly #task: FolderTask;
  readonly #context: PrepareContext;
  #lease: WorkspaceLease | null = null;
  #environment: EnteredEnvironment | null = null;
  #isReleased = false;

  constructor(task: FolderTask, details: WorkspaceDetails, context: PrepareContext) {
    this.#task = task;
    this.details = details;
    this.#context = context;
  }

  get lease(): WorkspaceLease {
    assert(this.#lease !== null, 'the workspace is reserved');
    return this.#lease;
  }

  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** Leases a copy of the workspace on the first call. Tasks that do not run in it share a copy with those that have the same set-up. */
  async reserve(signal: AbortSignal): Promise<WorkspaceLease> {
    const { work, manifest, mode, submitterPaths, view } = this.#task;
    const [place = view !== null && mode.runsInWorkspace ? 'view' : ''] = submitterPaths;
    const { root, setupKey } = this.details;
    const request = {
      submitter: work.submitter,
      // Builds and set-ups record the path at which they ran, and outside the sandbox that one may be the owner's.
      id: (work.spec.workspace ?? '') + place,
      name: sanitizePath(win32.basename(root).replace(/^\.*$/, 'project'), process.platform),
      sharingKey: mode.runsInWorkspace ? null : setupKey + keyOfList(manifest.shared) + writerOf(work),
    };
    this.#lease ??= await this.#context.workspaces.leaseWhenFree(request, signal);
    // Set now, because a task that shares its workspace may only wait while another runs the set-up.
    this.#context.setActivity(this.#activity);
    await mkdir(this.#context.folder.root, { recursive: true, mode: 0o700 });
    return this.#lease;
  }

  /** A set-up may add to the environment, which then belongs to this copy and is freed together with it. */
  async enter(environment: AttemptEnvironment, signal: AbortSignal): Promise<EnteredEnvironment> {
    if (this.#task.work.spec.setup === undefined) return environment.enter();
    const { workspace } = await this.reserve(signal);
    this.#environment = await environment.enter(workspace.directory);
    return { ...this.#environment, [Symbol.dispose]: () => undefined };
  }

  /** Brings the workspace up to date, fetching only the files that it lacks. */
  async update(inputs: Pick<TaskInputs, 'shared' | 'own'>, hold: BlobPin, signal: AbortSignal): Promise<Mirrored> {
    const { fetcher, store, isFromWindows, setActivity } = this.#context;
    const { workspace } = this.lease;
    const { ignore, followed } = this.details;
    const fetch = async (missing: readonly StagedEntry[]): Promise<readonly StagedEntry[]> => {
      hold.keep(filesOf(missing).map(({ hash }) => hash));
      setActivity('fetching');
      await fetcher.files(missing, signal);
      setActivity(this.#activity);
      return isFromWindows ? withPosixModes(missing, store) : missing;
    };
    if (followed !== undefined) await workspace.emptyIfAsked(followed);
    const relocation = this.#task.mode.runsInWorkspace
      ? await Relocation.of(workspace, this.details, pathsOf(workspace.folder, this.#task)[0])
      : undefined;
    return workspace.update(inputs, { ignore, fetch, relocation, onRedated: (path) => this.redated.push(path) });
  }

  /** Runs the job's set-up, if it has one that has not yet succeeded here. `request` describes the task's own process. */
  async setUp(request: ProcessRequest, signal: AbortSignal): Promise<void> {
    const { work, view } = this.#task;
    const command = work.spec.setup;
    if (command === undefined) return;
    const { workspace } = this.lease;
    const { setupKey, setupDir } = this.details;
    const environment = this.#environment;
    const { folder } = workspace;
    const mounts = mountsOf(folder, this.#task);
    const setup = { command, folder, setupDir, environment, request: { ...request, mounts }, signal };
    const homeId = (await this.#context.home?.id()) ?? '';
    await setUpWithCleanPackages(
      workspace,
      {
        // Reinstalling an environment or evicting the home removes what the set-up added there, so the set-up must then run again.
        setupKey: setupKey + String(environment?.lease.installedAt ?? '') + homeId,
        writer: writerOf(work),
        statReader: this.#context.store.statReader,
      },
      () =>
        runSetup(work, setup, this.#context).catch((error: unknown) => {
          throw view?.failure && !signal.aborted ? new SetupError(viewFailed(view.failure)) : error;
        }),
    );
  }

  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#environment?.[Symbol.dispose]();
    this.#lease?.release();
  }

  get #activity(): 'starting' | 'setting-up' {
    return this.#task.work.spec.setup === undefined ? 'starting' : 'setting-up';
  }
}

const listKeys = new WeakMap<readonly StagedEntry[], string>();

/** A hash of a list of inputs. It is cached, because all tasks of a job share the same list. */
function keyOfList(entries: readonly StagedEntry[]): string {
  const key = listKeys.get(entries) ?? createHash('sha256').update(JSON.stringify(entries)).digest('hex');
  listKeys.set(entries, key);
  return key;
}
