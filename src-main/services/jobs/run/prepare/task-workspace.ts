import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join, win32 } from 'node:path';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { ok, unwrapResult, type Result, fail } from '../../../../../shared/domain/failure.ts';
import { hasSameStat } from '../../../../../shared/domain/file-stamp.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { JobSpec, StagedEntry, StagedFile, WorkspaceDetails } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt, levelOf } from '../../../../core/levels/feature-levels.ts';
import { filesOf, outputFilesMax } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { FileStat } from '../../../../ports/file-stats.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { chainCmdLines } from '../../../../windows/cmd-quoting.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { setUpWithCleanPackages } from '../../../environments/setup-packages.ts';
import { selectFiles } from '../../../files/inputs/file-selection.ts';
import { type SelectedEntry, toEntries } from '../../../files/inputs/folder-walk.ts';
import { sanitizePath } from '../../../files/manifests/portable-paths.ts';
import { storeEntries } from '../../../files/manifests/store-entries.ts';
import { restoreInputModes, withPosixModes } from '../../../files/manifests/windows-modes.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { StoredOutputs } from '../../../files/task-folders/attempt-folder.ts';
import { leftoverSampleTasks } from '../../../files/task-folders/leftover-files.ts';
import { createFolderInside } from '../../../files/task-folders/paths-inside.ts';
import { absentEntries } from '../../../files/task-folders/unselected-changes.ts';
import type { TaskInputs } from '../../../files/task-folders/work-folders.ts';
import {
  changedIgnoredPaths,
  type IgnoredChangeOptions,
  movedAmong,
  isSelfIgnored,
} from '../../../files/workspaces/ignored-changes.ts';
import { InstalledLinks } from '../../../files/workspaces/installed-files.ts';
import { changesIn, scanKept, type MirrorOptions } from '../../../files/workspaces/mirror.ts';
import type { Mirrored } from '../../../files/workspaces/mirrored.ts';
import { isInGitFolder, type TreeScan } from '../../../files/workspaces/scan-tree.ts';
import { UnreturnedFiles } from '../../../files/workspaces/unreturned-files.ts';
import type { WorkspaceLease } from '../../../files/workspaces/workspaces.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, outcomeOf } from '../attempt/attempt-outcomes.ts';
import { graceMsAfter } from '../attempt/planned-move.ts';
import { writerOf, type AttemptEnvironment, type EnteredEnvironment } from './attempt-environment.ts';
import type { PrepareContext } from './prepare-context.ts';
import { ownTimesAmong } from '../../../files/workspaces/file-times.ts';

/** Ends an attempt whose set-up did not succeed. */
export class SetupError extends Error {
  readonly end: AttemptEnd;

  constructor(end: AttemptEnd) {
    super('setup-failed');
    this.end = end;
  }
}

/** A shell's exit codes for a program that has crashed. */
const crashCodes: Readonly<Record<string, number>> = { SIGILL: 132, SIGABRT: 134, SIGSEGV: 139 };

/** Until they are retried, the other tasks of a job fail here at once, instead of repeating its set-up a thousand times. */
const failedSetups = new WeakMap<
  JobSpec,
  { readonly error: SetupError; readonly round: number; readonly tasks: Set<number> }
>();

/**
 * An attempt's use of a workspace. A command in a project runs in the workspace itself, because what a set-up installs
 * may point back into the project. Other tasks that share a set-up run in folders of their own, with
 * links to what the set-up has installed there.
 */
export class TaskWorkspace {
  readonly runsInPlace: boolean;
  readonly #work: AttemptWork;
  readonly #details: WorkspaceDetails;
  readonly #context: PrepareContext;
  #lease: WorkspaceLease | null = null;
  #environment: EnteredEnvironment | null = null;
  #mirrored: Mirrored = new Map();
  #links: InstalledLinks | null = null;
  /** The files of the set-up before the command, and the paths that it has added among them. */
  #installed: TreeScan['found'] = new Map();
  #addedToInstalled: readonly (readonly [string, FileStat])[] = [];
  #unreturned: UnreturnedFiles | null = null;
  readonly #redated: string[] = [];
  #startedAt = 0;
  #isMoved: IgnoredChangeOptions['isMoved'] = () => false;
  #entries: Pick<TaskInputs, 'shared' | 'own'> = { shared: [], own: [] };
  /** The named outputs that earlier commands have left. */
  #leftovers = new Map<string, SelectedEntry>();

  constructor(work: AttemptWork, details: WorkspaceDetails, context: PrepareContext) {
    this.#work = work;
    this.#details = details;
    this.#context = context;
    this.runsInPlace = work.spec.workdir !== undefined;
  }

  /** The folder with the task's files. */
  get folder(): string {
    return this.runsInPlace && this.#lease !== null ? this.#lease.workspace.folder : this.#context.folder.work;
  }

  /** The inputs that the set-up has replaced in the task's own folder. */
  get editedInputs(): readonly string[] {
    return this.#lease?.workspace.editedInputs ?? [];
  }

  /** Chooses a copy of the workspace, once. It is shared only with tasks of the same job. */
  #reserve({ shared }: Pick<TaskInputs, 'shared'>): WorkspaceLease {
    const { root, setupKey } = this.#details;
    return (this.#lease ??= this.#context.workspaces.lease({
      submitter: this.#work.submitter,
      id: this.#work.spec.workspace ?? '',
      name: sanitizePath(win32.basename(root).replace(/^\.*$/, 'project'), process.platform),
      sharingKey: this.runsInPlace ? null : setupKey + keyOfList(shared) + writerOf(this.#work),
    }));
  }

  /** Enters the environment that belongs to this copy and its set-up. It is released only together with the copy. */
  async enterEnvironment(
    environment: AttemptEnvironment | null,
    inputs: TaskInputs,
  ): Promise<EnteredEnvironment | undefined> {
    if (environment === null) return undefined;
    this.#environment = await environment.enter(this.#reserve(inputs).workspace.directory);
    return { ...this.#environment, [Symbol.dispose]: () => undefined };
  }

  /** Updates the workspace and sets it up. `request` describes the task's process; the result is how to start it there. */
  async enter(
    { shared, own }: TaskInputs,
    request: ProcessRequest,
    hold: BlobPin,
    signal: AbortSignal,
  ): Promise<ProcessRequest> {
    const [work, context] = [this.#work, this.#context];
    const { workdir, setup } = work.spec;
    const { root, ignore, setupKey } = this.#details;
    const entries = (this.#entries = { shared, own: this.runsInPlace ? own : [] });
    const { workspace, prepare } = this.#reserve({ shared });
    // A task that shares its workspace waits for the set-up that another one runs.
    const activity = setup === undefined ? 'starting' : 'setting-up';
    context.setActivity(activity);
    const fetch = async (missing: readonly StagedEntry[]): Promise<readonly StagedEntry[]> => {
      hold.keep(filesOf(missing).map(({ hash }) => hash));
      context.setActivity('fetching');
      await context.fetcher.files(missing, signal);
      context.setActivity(activity);
      return context.isFromWindows ? withPosixModes(missing, context.store) : missing;
    };
    await mkdir(context.folder.root, { recursive: true, mode: 0o700 });
    const unreturned = new UnreturnedFiles(workspace, { statReader: context.store.statReader, ignore });
    await prepare(async () => {
      await unreturned.rescue(work.key.job, entries);
      this.#mirrored = await workspace.update(entries, {
        ignore,
        fetch,
        onRedated: (path) => this.#redated.push(path),
      });
      if (setup !== undefined)
        // What a set-up has put into an environment is gone when that is installed again.
        await setUpWithCleanPackages(
          workspace,
          {
            setupKey: setupKey + String(this.#environment?.lease.installedAt ?? ''),
            writer: writerOf(work),
            statReader: context.store.statReader,
          },
          () => this.#runSetup(setup, workspace.folder, request, signal),
        );
      if (!this.runsInPlace) await workspace.findEditedInputs();
    });
    const { folder } = this;
    this.#links = this.runsInPlace ? null : new InstalledLinks(folder);
    await this.#links?.create(workspace.folder, workspace.record.installed);
    await this.#links?.overlay(workspace.folder, workspace.editedInputs);
    const common = { ...request, folders: [workspace.folder, folder], appendsOutput: setup !== undefined };
    if (workdir === undefined) return common;
    this.#installed = await scanKept(folder, this.#mirrored, this.#mirrorOptions);
    if (returnsFiles(work.spec))
      [this.#unreturned, this.#startedAt] = [unreturned, await unreturned.begin(work.key.job)];
    const left = work.spec.outputs.length === 0 ? null : await this.#select(work.spec.outputs);
    if (left?.ok === true) this.#leftovers = new Map(left.value.entries.map((entry) => [entry.path, entry]));
    // Git must not take a repository that contains Skein's home for that of the project.
    const env = { GIT_CEILING_DIRECTORIES: dirname(folder), ...request.env };
    return {
      ...common,
      env,
      cwd: await subfolder(folder, workdir),
      rewrite: { from: await realFolder(folder), to: root },
    };
  }

  /** Call once the changes are safe outside the workspace. */
  async markReturned(): Promise<void> {
    await this.#unreturned?.markReturned().catch(() => undefined);
    // They belong to the project now, and must be gone in the next run if the user deletes them.
    this.#lease?.workspace.adopt(this.#addedToInstalled);
  }

  /** Removes the links, so that they are not taken for results, and collects the results that lie in a shared workspace. */
  async unlink(): Promise<void> {
    const [links, lease] = [this.#links, this.#lease];
    if (links === null || lease === null) return;
    await links.remove();
    await lease.finish(async (since) => {
      const written = await links.collect(
        lease.workspace.folder,
        this.#mirrorOptions.kept,
        since,
        this.#context.store.statReader,
      );
      if (written === 'changed') await lease.workspace.repeatSetup();
      return written !== 'nothing';
    });
  }

  /**
   * Stores what the command changed in the project, and the ignored files that `patterns` name. In a list of tasks, a `complete` one
   * fails if a pattern matches nothing.
   */
  async storeChanges(
    patterns: readonly string[],
    hold: BlobPin,
    { isList, complete }: { readonly isList: boolean; readonly complete: boolean },
  ): Promise<Result<StoredOutputs>> {
    const { store, level } = this.#context;
    const { changed, deleted, ...scan } = await changesIn(this.folder, this.#mirrored, this.#mirrorOptions);
    if (this.#lease !== null && this.#work.taskCount > 1) this.#lease.workspace.lastUse = { ...scan, ...this.#entries };
    const rescued = (await this.#unreturned?.list()) ?? [];
    const selected = new Map(
      [
        ...changed.filter(({ path }) => !isSelfIgnored(path, scan.ignored)),
        ...(await this.#changesInInstalled()),
        ...rescued,
      ].map((entry) => [entry.path, entry]),
    );
    this.#isMoved = movedAmong(deleted, this.#mirrored);
    const gone = deleted.filter((path) => !isInGitFolder(path));
    const reportsDifference = canAt(level()).changeReports;
    const remarks = [
      ...(gone.length === 0 || reportsDifference
        ? []
        : [msg('results.deletedOnWorker', { names: formatNameList(gone) })]),
      ...(changed.some(({ path }) => /(^|\/)\.git\/(HEAD|refs\/)/.test(path)) ? [msg('results.gitChangesStay')] : []),
      ...(this.#redated.length === 0 ? [] : [msg('results.redated', { names: formatNameList(this.#redated) })]),
      ...rescued.flatMap(({ path }) => (path.includes('/') ? [] : msg('results.rescued', { folder: path }))),
    ];
    for (const pattern of patterns) {
      const named = await this.#select([pattern]);
      if (!named.ok) return named;
      const { entries } = named.value;
      // What a wildcard matches may be the work of the job's other tasks.
      const own = entries.filter(
        (entry) => !isList || entries.length === 1 || this.#leftoverKind(entry) !== 'untouched',
      );
      if (entries.length === 0 && isList && complete)
        return fail('not-found', msg('results.outputNotMade', { pattern }));
      if (entries.length === 0) remarks.push(msg('results.outputNotMade', { pattern }));
      for (const entry of own) if (!this.#mirrored.has(entry.path)) selected.set(entry.path, entry);
    }
    if (selected.size > outputFilesMax)
      return ok({ entries: [], remarks: [msg('files.tooManyCreatedFiles', { max: outputFilesMax })] });
    const found = [...selected.values()].filter(({ path }) => !isInGitFolder(path));
    const entries =
      process.platform === 'win32'
        ? restoreInputModes(
            [...this.#mirrored.values()].map(({ entry }) => entry),
            found,
          )
        : found;
    const stored = await storeEntries(entries, store, { hold, level: levelOf.workspaces, filesMax: outputFilesMax });
    const ownTimeOf = ownTimesAmong(scan.touched.flatMap((path) => this.#mirrored.get(path) ?? []));
    const marked = stored.map((entry) => {
      const file = selected.get(entry.path);
      if (entry.type !== 'file' || file?.type !== 'file') return entry;
      return { ...entry, modifiedMs: ownTimeOf(file), leftover: this.#leftoverKind(file) };
    });
    if (!reportsDifference) return ok({ entries: marked, remarks });
    const inGit = gone.length > 0 && changed.some(({ path }) => isInGitFolder(path)) ? ['.git'] : [];
    const withheld = await changedIgnoredPaths(this.folder, scan.ignored, {
      ...{ statReader: store.statReader, since: this.#startedAt, isMoved: this.#isMoved },
      isReturned: (path) => selected.has(path),
      depth: gone.length > 0 ? 'all' : isList && this.#work.key.index >= leftoverSampleTasks ? 'quick' : 'outputs',
    });
    return ok({ entries: [...marked, ...absentEntries(gone, [...withheld, ...inGit])], remarks });
  }

  #select(patterns: readonly string[]): ReturnType<typeof selectFiles> {
    const options = {
      cwd: this.folder,
      foldersWhole: true,
      staysInside: true,
      mayMiss: true,
      filesMax: outputFilesMax,
    };
    return selectFiles(patterns, { ...options, statReader: this.#context.store.statReader });
  }

  /** A file that has grown in place may have been appended to, and then lacks what the user has changed since. */
  #leftoverKind(file: SelectedEntry | undefined): StagedFile['leftover'] {
    if (file?.type !== 'file' || !canAt(this.#context.level()).leftoverFiles || this.#mirrored.has(file.path))
      return undefined;
    if (file.changedMs < this.#startedAt && !this.#isMoved(file)) return 'untouched';
    const before = this.#leftovers.get(file.path);
    return before?.type === 'file' && before.inode === file.inode && before.bytes < file.bytes ? 'extended' : undefined;
  }

  release(): void {
    this.#environment?.[Symbol.dispose]();
    this.#lease?.release();
  }

  async #runSetup(setup: string, folder: string, request: ProcessRequest, signal: AbortSignal): Promise<void> {
    const { spec, key, round = 0 } = this.#work;
    const earlier = failedSetups.get(spec);
    if (earlier?.round === round && !earlier.tasks.has(key.index)) {
      earlier.tasks.add(key.index);
      throw earlier.error;
    }
    failedSetups.delete(spec);
    const run = (): Promise<void> => this.#runSetupCommand(setup, folder, request, signal);
    await (this.#environment?.lease.setUp(run) ?? run());
  }

  async #runSetupCommand(setup: string, folder: string, request: ProcessRequest, signal: AbortSignal): Promise<void> {
    const [{ spec, key, round = 0 }, context] = [this.#work, this.#context];
    const { launcher } = this.#environment ?? context;
    // Standard output is for the command alone.
    const argv =
      process.platform === 'win32'
        ? ['cmd', '/c', `(${chainCmdLines(setup)}) 1>&2`]
        : ['sh', '-ec', `exec >&2; ${setup}`];
    const cwd = await subfolder(folder, this.#details.setupDir);
    signal.throwIfAborted();
    const started = unwrapResult(
      await launcher.runner.start({
        ...request,
        argv,
        cwd,
        folders: [folder],
        timeoutMs: null,
        outputBytesMax: Number.MAX_SAFE_INTEGER,
      }),
    );
    context.progressed('running');
    const kill = (): void => started.kill(graceMsAfter(signal, launcher.killGraceMs));
    signal.addEventListener('abort', kill);
    if (signal.aborted) kill();
    const exit = await started.exit.finally(launcher.trackProcess(started, argv));
    signal.removeEventListener('abort', kill);
    const exitCode =
      exit.type === 'exited' ? exit.exitCode : exit.type === 'signalled' ? crashCodes[exit.signal] : undefined;
    if (exitCode === undefined)
      throw new SetupError({ outcome: outcomeOf(exit, spec, signal, context.level()), outputs: null });

    if (exitCode === 0) return;
    const { outcome } = broken(msg('run.setupFailed', { exitCode, task: `${key.job}.${key.index}` }), false);
    const error = new SetupError({
      outcome: !canAt(context.level()).setupFailures ? outcome : { ...outcome, inSetup: true },
      outputs: null,
    });
    failedSetups.set(spec, { error, round, tasks: new Set([key.index]) });
    throw error;
  }

  get #mirrorOptions(): MirrorOptions {
    const { installed = [], packageFolders = [] } = this.#lease?.workspace.record ?? {};
    return {
      store: this.#context.store,
      kept: [...installed, ...packageFolders],
      ignore: this.#details.ignore,
    };
  }

  /** What the command has written among the files of the set-up. */
  async #changesInInstalled(): Promise<readonly SelectedEntry[]> {
    const changed = [...(await scanKept(this.folder, this.#mirrored, this.#mirrorOptions))].filter(([path, now]) => {
      const before = this.#installed.get(path);
      return before === undefined || (now.type !== 'folder' && !hasSameStat(before, now));
    });
    this.#addedToInstalled = changed.filter(([path]) => !this.#installed.has(path));
    return toEntries(this.folder, changed);
  }
}

async function subfolder(folder: string, path: string): Promise<string> {
  if (path !== '.') await createFolderInside(folder, path);
  return join(folder, path);
}

const listKeys = new WeakMap<readonly StagedEntry[], string>();

function keyOfList(entries: readonly StagedEntry[]): string {
  const key = listKeys.get(entries) ?? createHash('sha256').update(JSON.stringify(entries)).digest('hex');
  listKeys.set(entries, key);
  return key;
}
