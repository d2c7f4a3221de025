/**
 * One attempt's view. It lies over the task's folder while the command runs, and is closed when the command has ended.
 *
 * 1. `prepare-task.ts` gives the attempt a launcher with the runner of `wrapRunner`.
 * 2. `execute/run-process.ts` calls `beginCommand` and starts the command. That opens the view, through the driver in `adapters/view`.
 * 3. The driver calls the source for each file that the command opens; see `task-views.ts`.
 * 4. When the command exits, the view is closed and its journal is left in `closed`. `finish/collect-results.ts` reads it as the task
 *    folder's `closedView`.
 *
 * A set-up that runs before the command gets a view of its own in the same way, after `beginSetup`.
 */
import { mkdirSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { ok, unwrapResult, type Failure, type Result } from '../../../../../../shared/domain/failure.ts';
import type { ViewDetails } from '../../../../../../shared/domain/view.ts';
import type { ChangeReceiver } from '../../../../../formats/view-changes.ts';
import { makeTemporaryFolder, removeTree } from '../../../../../os/own-folders.ts';
import type { FileView, FixedEntry, ViewDriver } from '../../../../../ports/file-view.ts';
import type {
  FolderMount,
  HomeUse,
  ProcessExit,
  ProcessRequest,
  RunningProcess,
  StrayFile,
} from '../../../../../ports/process-runner.ts';
import type { ViewJournal } from '../../../../../ports/view-journal.ts';
import { emptySource, type ViewSource } from '../../../../../ports/view-source.ts';
import { succeeds } from '../../../../common/succeeds.ts';
import type { AttemptFolder } from '../../../../files/task-folders/attempt-folder.ts';
import { lineageOf } from '../../../../files/view/view-paths.ts';
import { namedResultsOf } from '../../attempt/named-results.ts';
import type { ClosedView } from '../folder/closed-view.ts';
import type { HomeRunner } from '../home/task-home.ts';
import { withBlockedPrograms, type BlockedPrograms } from './blocked-programs.ts';
import { HomeInView, type Caches } from './home-in-view.ts';
import { temporaryFolder, type OwnPlaces } from './own-places.ts';
import type { SetupFiles } from './setup-files.ts';
import { sortOutChanges } from './sort-out-changes.ts';
import { withHome } from './with-home.ts';

export interface TaskViewOptions {
  readonly details: ViewDetails;
  readonly places: OwnPlaces;
  readonly attempt: AttemptFolder;
  readonly isSingleTask: boolean;
  readonly driver: Pick<ViewDriver, 'open'> & { readonly mountPoint: string };
  /** By path in the view, what the sandbox needs to have it as its root. Null if the task finds it below a folder. */
  readonly mountPoints: ReadonlyMap<string, FixedEntry> | null;
  readonly nameFor: (taskFolder: string) => string;
  /** Throws a FailureError. */
  readonly source: () => Promise<ViewSource>;
  /** Null if a set-up has nothing to fetch. */
  readonly setupFiles: SetupFiles | null;
  readonly receiver: ChangeReceiver;
  /** Aborts when the attempt is stopped. */
  readonly signal: AbortSignal;
  readonly onDisposed: () => void;
}

/** A view while one process runs in it. */
interface OpenView {
  readonly view: FileView;
  readonly fixed: ReadonlySet<string>;
  readonly home: HomeInView | null;
  readonly localPathOf: (path: string) => string;
}

interface EndedProcess {
  readonly taskFolder: string;
  readonly argv: readonly string[];
  readonly exit: ProcessExit;
}

/** How long a stopped task's view may wait for the submitter, to complete the files that the task has edited. */
const stoppedCloseMs = 5_000;
/** A few names are enough to tell that a deleted input may have gone there. */
const straysMax = 20;

export class TaskView implements AsyncDisposable {
  readonly details: ViewDetails;
  /** Set when the command has ended, unless the view has failed. */
  closed: ClosedView | null = null;
  /** Why the command's result counts for nothing, whatever its exit says. */
  failure: Failure | null = null;
  readonly #options: TaskViewOptions;
  readonly #temporary: string[] = [];
  /** Null until `beginSetup` or `beginCommand` sets it. Processes start without a view until then. */
  #taskFolder: string | null = null;
  /** False while the processes are those of a set-up. */
  #hasCommandBegun = false;
  #blocked: BlockedPrograms | null = null;

  constructor(options: TaskViewOptions) {
    this.details = options.details;
    this.#options = options;
  }

  /** Whether the task has the submitter's files at their own paths. */
  get isRoot(): boolean {
    return this.#options.mountPoints !== null;
  }

  /** Where a sandbox without the view, such as that of a set-up, must show the task's folder. */
  get mountPaths(): readonly string[] {
    return this.isRoot ? [`/${this.details.folder}`] : [];
  }

  /** What the task's absolute paths into the view begin with. */
  prefixFor(taskFolder: string): string {
    const { driver, nameFor } = this.#options;
    return this.isRoot ? '' : join(driver.mountPoint, nameFor(taskFolder));
  }

  /** Where the task sees its folder. */
  pathOf(taskFolder: string): string {
    return join(this.prefixFor(taskFolder), '/', this.details.folder).replace(/(?<=.)\/$/, '');
  }

  /** Call before a set-up that runs in the task's folder. It gets nothing but the project, at the path at which the command sees it. */
  beginSetup(taskFolder: string): void {
    if (!this.isRoot || this.#options.setupFiles !== null) this.#taskFolder = taskFolder;
  }

  /** The next process is the task's command. */
  beginCommand(taskFolder: string): void {
    this.#taskFolder = taskFolder;
    this.#hasCommandBegun = true;
  }

  /** The command finds these programs in the folders `after`, or not at all. The names must not be paths. */
  blockPrograms(names: readonly string[], after: readonly string[]): void {
    this.#blocked = { names, after };
  }

  /** A process that cannot have its view throws a FailureError. */
  wrapRunner(runner: HomeRunner): HomeRunner {
    return {
      start: (request, home) =>
        this.#taskFolder === null ? runner.start(request) : this.#start(runner, request, this.#taskFolder, home),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#options.onDisposed();
    for (const folder of this.#temporary.splice(0)) await succeeds(removeTree(folder));
  }

  async #start(
    runner: HomeRunner,
    given: ProcessRequest,
    taskFolder: string,
    homeUse: HomeUse | undefined,
  ): Promise<Result<RunningProcess>> {
    const scratchRoot = await this.#makeScratchRoot(taskFolder);
    const request =
      this.#blocked === null ? given : withBlockedPrograms(given, this.#blocked, join(scratchRoot, 'blocked'));
    const folders = request.folders?.filter((folder) => folder !== taskFolder) ?? [];
    const mounts = request.mounts?.filter(({ folder }) => folder !== taskFolder) ?? [];
    // A set-up keeps the home that it has without a view, since what it installs may lead there.
    const { details } = this.#options;
    const caches = this.#hasCommandBegun ? (homeUse ?? { caches: `/${details.home}` }) : undefined;
    const open = await this.#open(taskFolder, scratchRoot, [...folders, ...mounts.map(({ path }) => path)], caches);
    const { view } = open;
    const inView = {
      ...request,
      folders,
      cwd: '/',
      entersFolder: join(this.pathOf(taskFolder), relative(taskFolder, request.cwd)),
      env: { ...request.env, ...view.env },
      ...this.#sandboxMountsFor(view, mounts),
    };
    const home = join(this.prefixFor(taskFolder), '/', details.home);
    const started = await runner
      .start(caches === undefined ? inView : withHome(inView, home, homeUse, scratchRoot))
      .catch(async (error: unknown) => {
        await view.discard();
        throw error;
      });
    if (!started.ok) {
      await view.discard();
      return started;
    }
    // A program takes the errors of a failed view for missing files, and goes on.
    void view.failed.then(() => started.value.kill(0));
    return ok({
      ...started.value,
      exit: started.value.exit.then((exit) => this.#close(open, taskFolder, request.argv, exit)),
    });
  }

  /** How a sandbox shows the view. That of a set-up has only the job's folder of it. */
  #sandboxMountsFor({ path }: FileView, mounts: readonly FolderMount[]): Pick<ProcessRequest, 'mounts' | 'root'> {
    if (!this.isRoot) return { mounts: [...mounts, { folder: path, path }] };
    if (this.#hasCommandBegun) return { mounts, root: path };
    const { folder } = this.details;
    return { mounts: [...mounts, { folder: join(path, folder), path: `/${folder}` }] };
  }

  /** The view moves files between this folder and the task's. */
  async #makeScratchRoot(taskFolder: string): Promise<string> {
    const { root } = this.#options.attempt;
    const isSameDisk = dirname(taskFolder) === root || statSync(root).dev === statSync(taskFolder).dev;
    const folder = await makeTemporaryFolder('view', isSameDisk ? root : dirname(taskFolder));
    this.#temporary.push(folder);
    return folder;
  }

  async #open(taskFolder: string, scratchRoot: string, mounted: readonly string[], caches?: Caches): Promise<OpenView> {
    const { details, places, driver, mountPoints, nameFor, source, setupFiles } = this.#options;
    const folders = (paths: readonly string[]) => paths.map((path) => [path, { type: 'folder' }] as const);
    const requested = mountPoints === null ? [] : mounted.map((path) => path.slice(1));
    const uncovered = requested.filter((path) => !lineageOf(path).some((above) => mountPoints?.has(above)));
    const points = new Map<string, FixedEntry>([...(mountPoints ?? []), ...folders(uncovered)]);
    const home = caches === undefined ? null : new HomeInView(details, caches, places, [...points.keys()]);
    const fixed = new Map([...folders([details.home, temporaryFolder]), ...(home?.entries ?? []), ...points]);

    const backing = join(scratchRoot, 'root');
    const scratch = join(scratchRoot, 'scratch');
    for (const folder of [backing, scratch]) mkdirSync(folder, 0o755);
    const opened = await driver.open({
      backing,
      scratch,
      fixed,
      name: nameFor(taskFolder),
      source: this.#hasCommandBegun ? await source() : (setupFiles?.within(await source()) ?? emptySource),
      taskFolder: { path: details.folder, local: taskFolder },
    });
    const localPathOf = (path: string): string =>
      lineageOf(path).includes(details.folder)
        ? join(taskFolder, path.slice(details.folder.length))
        : join(backing, path);
    const aboveFolder = lineageOf(details.folder).slice(1);
    const fixedPaths = new Set([...fixed.keys(), ...aboveFolder].flatMap(lineageOf));
    fixedPaths.delete(details.folder);
    return { view: unwrapResult(opened), fixed: fixedPaths, home, localPathOf };
  }

  /** Returns the exit of the process, or that of a killed one if the view has failed. */
  async #close(open: OpenView, taskFolder: string, argv: readonly string[], exit: ProcessExit): Promise<ProcessExit> {
    const closed = await this.#closeUnlessStopped(open.view);
    if (!closed.ok) return this.#fail(exit, closed.failure);
    if (this.#hasCommandBegun) return this.#recordChanges(open, closed.value, { taskFolder, argv, exit });
    const refusal = this.#options.setupFiles?.refusalOf(closed.value.changes) ?? null;
    return refusal === null ? exit : this.#fail(exit, refusal);
  }

  /** Keeps the command's changes to the home's caches, and sets `closed` to those that go to the submitter. */
  async #recordChanges(
    { fixed, home, localPathOf }: OpenView,
    fullJournal: ViewJournal,
    { taskFolder, argv, exit }: EndedProcess,
  ): Promise<ProcessExit> {
    const { details, places, isSingleTask, receiver } = this.#options;
    const isFixed = (path: string): boolean => fixed.has(path);
    const isUsersData = (path: string): boolean => home?.isUsersData(path) === true;
    const { returned, inCaches, strays, droppedTemporary } = sortOutChanges(fullJournal.changes, {
      places,
      isFixed,
      isUsersData,
      isSingleTask,
    });
    const kept = await home?.keep(inCaches, localPathOf);
    if (kept?.ok === false) return this.#fail(exit, kept.failure);
    const journal = { ...fullJournal, changes: returned };
    const unreturned = home?.unreturnedOf(inCaches) ?? [];
    this.closed = {
      details,
      journal,
      unreturned,
      droppedTemporary: exit.type === 'exited' && exit.exitCode === 0 ? droppedTemporary : [],
      receiver,
      localPathOf,
      prefix: this.prefixFor(taskFolder),
    };
    return withStrayFiles(exit, strays, argv);
  }

  #fail(exit: ProcessExit, failure: Failure): ProcessExit {
    this.failure = failure;
    return { ...exit, type: 'killed', reason: failure.code };
  }

  async #closeUnlessStopped(view: FileView): ReturnType<FileView['close']> {
    const { signal } = this.#options;
    let timer: NodeJS.Timeout | undefined;
    const discardSoon = (): void => {
      timer = setTimeout(() => void view.discard(), stoppedCloseMs);
    };
    if (signal.aborted) discardSoon();
    else signal.addEventListener('abort', discardSoon, { once: true });
    try {
      return await view.close();
    } finally {
      signal.removeEventListener('abort', discardSoon);
      clearTimeout(timer);
    }
  }
}

/** Adds the files that the command has left in the worker's own places, and the first of them that it names as a result. */
function withStrayFiles(exit: ProcessExit, strays: readonly StrayFile[], argv: readonly string[]): ProcessExit {
  if (strays.length === 0) return exit;
  const lostResult = strays.map(({ place, path }) => join(place, path)).find(namedResultsOf(argv)) ?? exit.lostResult;
  const leftInTemporary = [...strays.slice(0, straysMax), ...(exit.leftInTemporary ?? [])];
  return { ...exit, leftInTemporary, ...(lostResult !== undefined && { lostResult }) };
}
