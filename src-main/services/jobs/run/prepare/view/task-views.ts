/**
 * Gives the attempts on this machine their views.
 *
 * A file that a task opens is asked of the view's *source*, which is put together here. A call passes `withoutOwnPlaces`, `FetchedBlocks`
 * (a cache) and `RemoteSource`, which sends it to the submitter. A task on the submitter itself calls its `AttemptSource` in place of the
 * last two.
 */
import { basename, dirname } from 'node:path';
import type { NodeId } from '../../../../../../shared/domain/ids.ts';
import type { JobManifest } from '../../../../../../shared/domain/task.ts';
import type { ViewDetails } from '../../../../../../shared/domain/view.ts';
import { fileModeOf } from '../../../../../../shared/domain/file-modes.ts';
import { failureError } from '../../../../../../shared/domain/failure.ts';
import type { Text } from '../../../../../../shared/language/message.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import type { Clock } from '../../../../../ports/clock.ts';
import { nameReuseMs, type FixedEntry } from '../../../../../ports/file-view.ts';
import type { ChangeReceiver } from '../../../../../formats/view-changes.ts';
import type { ViewSource } from '../../../../../ports/view-source.ts';
import type { AttemptWork } from '../../../../common/attempt-work.ts';
import type { PeerRpc } from '../../../../common/peer-rpc.ts';
import type { AttemptFolder } from '../../../../files/task-folders/attempt-folder.ts';
import { FetchedBlocks } from '../../../../files/view/fetched-blocks.ts';
import type { MachineViews } from '../../../../files/view/machine-views.ts';
import { NameHashes } from '../../../../files/view/name-hashes.ts';
import { newRequestLimiter, RemoteSource, type RemoteSourceOptions } from '../../../../files/view/remote-source.ts';
import { SentProject } from '../../../../files/view/sent-project.ts';
import { TypedCopies, type CopiedBlobs } from '../../../../files/view/typed-copies.ts';
import { lineageOf } from '../../../../files/view/view-paths.ts';
import type { Replica } from '../../../../replica/replica.ts';
import type { JobViews } from '../../../inputs/job-views.ts';
import type { SandboxPolicy } from '../../admit/sandbox-policy.ts';
import { OwnPlaces } from './own-places.ts';
import { SetupFiles } from './setup-files.ts';
import { TaskView } from './task-view.ts';
import { withoutOwnPlaces } from './worker-source.ts';

export interface TaskViewsOptions {
  readonly self: NodeId;
  readonly replica: Pick<Replica, 'state'>;
  readonly attemptsHome: string;
  readonly rpc: PeerRpc;
  readonly clock: Pick<Clock, 'setTimer'>;
  readonly machineViews: Pick<MachineViews, 'isAvailable' | 'driverFor'>;
  readonly jobViews: Pick<JobViews, 'sourceOf'>;
  readonly sandboxPolicy: Pick<SandboxPolicy, 'mountPoints'>;
  readonly nameOf: (node: NodeId) => string;
  readonly connected: () => readonly NodeId[];
}

interface ViewedAttempt {
  readonly work: AttemptWork;
  readonly manifest: JobManifest;
  readonly folder: AttemptFolder;
  readonly isConfined: boolean;
  readonly signal: AbortSignal;
  readonly blobs: CopiedBlobs;
  readonly onWaiting: (reason: Text | null) => void;
}

/** What a source knows without its submitter. */
type OfflineAnswers = Pick<RemoteSourceOptions, 'names' | 'project' | 'copies' | 'isConnected'>;

/** What all tasks of a job share. */
interface SharedByJob {
  readonly places: OwnPlaces;
  readonly setupFiles: SetupFiles | null;
  readonly offlineAnswers: OfflineAnswers;
}

const sharedByJob = new WeakMap<ViewDetails, SharedByJob>();

export class TaskViews {
  readonly #options: TaskViewsOptions;
  readonly #limiter = newRequestLimiter();
  readonly #fetched: FetchedBlocks;
  readonly #busyNames = new Set<string>();

  constructor(options: TaskViewsOptions) {
    this.#options = options;
    this.#fetched = new FetchedBlocks({ folder: options.attemptsHome, clock: options.clock });
  }

  /** Frees the disk space of what earlier tasks have fetched. */
  dropFetched(): void {
    this.#fetched.clear();
  }

  /** Null if the job uses no view, or this machine has none. The caller must dispose of it. */
  async for({ work, manifest, folder, isConfined, signal, blobs, onWaiting }: ViewedAttempt): Promise<TaskView | null> {
    const { self, machineViews, connected } = this.#options;
    const { view: details } = manifest;
    if (details === undefined || !(await machineViews.isAvailable())) return null;
    const { places, setupFiles, offlineAnswers } = sharedByJob.getOrInsertComputed(details, () => ({
      places: new OwnPlaces(details),
      setupFiles: work.spec.setup === undefined ? null : SetupFiles.of(manifest),
      offlineAnswers: {
        names: details.names === undefined ? null : new NameHashes(details.names),
        project: details.unsent && new SentProject(details.folder, details.unsent),
      },
    }));
    const isConnected = (): boolean => work.submitter === self || connected().includes(work.submitter);
    const { runsInWorkspace } = fileModeOf(work.spec, manifest);
    const mountPoints = isConfined ? await this.#mountPointsAround(details, runsInWorkspace) : null;
    const name = this.#takeName();
    const copies = details.copies && new TypedCopies(details.copies, blobs);
    const openSource = () => this.#sourceOf(work, { ...offlineAnswers, copies, isConnected }, onWaiting);
    return new TaskView({
      details,
      places,
      setupFiles,
      mountPoints,
      signal,
      attempt: folder,
      isSingleTask: work.taskCount === 1,
      driver: machineViews.driverFor(work.submitter),
      // Builds and set-ups record the path at which they ran.
      nameFor: (taskFolder) => (runsInWorkspace ? workspaceNameOf(taskFolder) : name),
      source: async () => withoutOwnPlaces(await openSource(), places, isConnected),
      receiver: { report: async (...changes) => (await openSource()).report(...changes) },
      onDisposed: () => void this.#options.clock.setTimer(nameReuseMs, () => this.#busyNames.delete(name)),
    });
  }

  async #sourceOf(
    work: AttemptWork,
    offlineAnswers: OfflineAnswers,
    onWaiting: ViewedAttempt['onWaiting'],
  ): Promise<ViewSource & ChangeReceiver> {
    const { self, replica, rpc, jobViews, nameOf } = this.#options;
    const { key, submitter } = work;
    if (submitter !== self) {
      const submitterName = nameOf(submitter);
      const remote = new RemoteSource({
        ...offlineAnswers,
        work,
        rpc,
        onWaiting,
        submitterName,
        limiter: this.#limiter,
      });
      return { ...this.#fetched.share(submitter, remote), report: (...changes) => remote.report(...changes) };
    }
    const job = replica.state().tasks.job(key.job);
    const source = job && (await jobViews.sourceOf(job, key, self));
    if (source === null) throw failureError('not-found', msg('files.notRunningThere'));
    return source;
  }

  /** Null if the view cannot be the sandbox's root, because the system or a tool would cover one of the submitter's paths. */
  async #mountPointsAround(
    details: ViewDetails,
    runsInWorkspace: boolean,
  ): Promise<ReadonlyMap<string, FixedEntry> | null> {
    const absolute = await this.#options.sandboxPolicy.mountPoints();
    const points = new Map([...absolute].map(([path, entry]) => [path.slice(1), entry]));
    const { folder, home, typed } = details;
    const wanted = [folder, home, ...typed.map(({ path }) => path)];
    if (wanted.flatMap(lineageOf).some((path) => points.has(path))) return null;
    // A set-up has the workspace mounted at the same path.
    const holdsMount = points.keys().some((path) => lineageOf(path).includes(folder));
    return runsInWorkspace && holdsMount ? null : points;
  }

  /** Caches record paths in the home, so tasks get the same few paths again. */
  #takeName(): string {
    let number = 1;
    while (this.#busyNames.has(String(number))) number++;
    this.#busyNames.add(String(number));
    return String(number);
  }
}

/** A project is in `WORKSPACE/copy/NAME`, and two views that are open together need different names. */
const workspaceNameOf = (taskFolder: string): string => basename(dirname(dirname(taskFolder)));
