import { join } from 'node:path';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { AttemptOutcome, JobManifest, JobSpec } from '../../../../shared/domain/task.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { isPoolWorker } from '../../../core/tasks/fairness/shares.ts';
import { forbidsRepeat, traitsOf } from '../../../core/tasks/job-kinds.ts';
import { machineCapacity, sharedCapacity } from '../../../core/tasks/task-resources.ts';
import { thisOwner } from '../../../os/installed-tools.ts';
import type { ExecutableCheck } from '../../../ports/executable-lookup.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { MemoryMeter } from '../../../ports/memory-meter.ts';
import type { ProcessRunner } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { isDiskFailure } from '../../common/file-failure.ts';
import type { Environments } from '../../environments/environments.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';
import { runsWindows } from '../../files/manifests/windows-modes.ts';
import type { ResultUploader } from '../../files/results/transport/result-uploader.ts';
import type { TailSender } from '../../files/results/transport/tail-sender.ts';
import { attemptFolderOwner, AttemptFolderRetention } from '../../files/task-folders/attempt-folder-retention.ts';
import { attemptFolder, attemptFolderName, type AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import { WorkFolders } from '../../files/task-folders/work-folders.ts';
import type { Workspaces } from '../../files/workspaces/workspaces.ts';
import type { LockDelayReleaser } from '../../locks/lock-delay-releaser.ts';
import type { MemoryReports } from '../assign/memory-reports.ts';
import type { CatchUpGuard } from '../assign/catch-up-guard.ts';
import type { SchedulingView } from '../assign/scheduling-view.ts';
import type { AttachedTasks } from '../attach/attached-tasks.ts';
import type { StdinStreams } from '../inputs/stdin-streams.ts';
import type { JobStores } from '../log/job-store.ts';
import type { TaskActivities } from '../output/task-activities.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import { Admission, type AdmissionOptions } from './admit/admission.ts';
import type { AttemptContext, AttemptEnd, HomeDisk, Launcher } from './attempt/attempt-context.ts';
import { PlannedMove } from './attempt/planned-move.ts';
import type { ExecuteContext } from './execute/run-process.ts';
import { timeLimitOf } from './execute/time-limit.ts';
import type { FinishContext } from './finish/finish-context.ts';
import { TaskHome, type HomeRunner } from './prepare/home/task-home.ts';
import { InputFetcher, type InputFetcherOptions } from './prepare/input-fetcher.ts';
import type { PrepareContext } from './prepare/prepare-context.ts';
import type { TaskView } from './prepare/view/task-view.ts';
import { TaskViews, type TaskViewsOptions } from './prepare/view/task-views.ts';
import type { ResourceContext } from './resources/claim-resources.ts';
import type { GpuAllocator } from './resources/gpu-allocator.ts';
import { MemoryGovernor, type AttemptMemory } from './resources/memory-governor.ts';
import { capacityElsewhere } from './resources/other-workers-capacity.ts';
import { ResourceLimiter } from './resources/resource-limiter.ts';
import { TaskDiskSpace } from './resources/task-disk-space.ts';
import type { TaskServices } from './resources/task-services.ts';
import { TaskSuspender } from './resources/task-suspender.ts';
import { threadShare } from './resources/thread-share.ts';
import { WaitingTasks } from './resources/waiting-tasks.ts';
import { runAttempt, type PhaseContexts } from './run-attempt.ts';
import { AttemptSupervisor, type SupervisedAttempt } from './supervise/attempt-supervisor.ts';
import type { LocalFaultBreaker } from './supervise/fault-breaker.ts';
import { UnstartedTasks } from './supervise/unstarted-tasks.ts';
import type { JobVariables } from '../variables/job-variables.ts';

export interface TaskExecutorOptions
  extends
    AdmissionOptions,
    InputFetcherOptions,
    Omit<TaskViewsOptions, keyof AdmissionOptions | keyof InputFetcherOptions> {
  readonly attemptsHome: string;
  readonly stores: JobStores;
  readonly catchUp: CatchUpGuard;
  readonly jobVariables: Pick<JobVariables, 'forAttempt'>;
  readonly view: SchedulingView;
  readonly faultBreaker: LocalFaultBreaker;
  readonly lockDelayReleaser: LockDelayReleaser;
  /** Whether the disk has space for `bytes`. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  readonly disk: HomeDisk;
  readonly progress: Pick<TaskProgress, 'follow'>;
  readonly taskActivities: Pick<TaskActivities, 'refresh' | 'set'>;
  readonly meter: MemoryMeter;
  readonly memoryReports: Pick<MemoryReports, 'publishIfDue'>;
  readonly runTool: RunTool;
  readonly hasProgram: ExecutableCheck;
  readonly storedOutput: Launcher['storedOutput'];
  /** Lets the runner get ready while an attempt's inputs arrive. */
  readonly prepareRunner: () => void;
  readonly taskFiles: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly workspaces: Workspaces;
  readonly environments: Pick<Environments, 'preinstall' | 'use' | 'stop'>;
  readonly attachedTasks: AttachedTasks;
  readonly gpus: GpuAllocator;
  readonly services: TaskServices;
  readonly uploader: ResultUploader;
  readonly readReporter: FinishContext['readReporter'];
  readonly outsideResults: FinishContext['outsideResults'];
  readonly tailSender: Pick<TailSender, 'send' | 'flush'>;
  readonly stdinStreams: Pick<StdinStreams, 'of'>;
  readonly lockTurns: PrepareContext['lockTurns'] & ResourceContext['lockTurns'];
  readonly announceCapacity: () => void;
  readonly logger: Logger;
  /** How long a process gets to exit after it is asked to, before it is killed. */
  readonly killGraceMs: number;
}

/** What separates an attempt from the files of this machine's owner. */
interface Isolation {
  readonly isConfined: boolean;
  readonly home: TaskHome | null;
  /** Ends the attempt's views, after its results have been taken from them. */
  readonly views: AsyncDisposableStack;
}

/**
 * Runs the attempts that are assigned to this machine, as its owner's policy allows. This class owns the parts that all
 * attempts share, and builds each attempt's contexts from them. `AttemptSupervisor` decides when an attempt starts and
 * stops, and `runAttempt` takes it through its phases.
 */
export class TaskExecutor {
  readonly #options: TaskExecutorOptions;
  readonly #supervisor: AttemptSupervisor;
  readonly #capacity: ResourceLimiter;
  readonly #memory: MemoryGovernor;
  readonly #suspender: TaskSuspender;
  readonly #waiting: WaitingTasks;
  readonly #unstarted: UnstartedTasks;
  readonly #admission: Admission;
  readonly #folderRetention: AttemptFolderRetention;
  readonly #folders: WorkFolders;
  readonly #diskSpace: TaskDiskSpace;
  readonly #views: TaskViews;
  readonly #stopping = new AbortController();
  readonly #jobsWithProgram = new WeakSet<JobSpec>();
  /** How many tasks of each job have succeeded here. The log's count lags behind. */
  readonly #succeeded = new WeakMap<JobSpec, number>();

  constructor(options: TaskExecutorOptions) {
    const { replica, clock } = options;
    this.#options = options;
    this.#folders = new WorkFolders(options);
    this.#diskSpace = new TaskDiskSpace(options);
    this.#views = new TaskViews(options);
    this.#capacity = new ResourceLimiter(() => {
      const { slots, limits } = options.policy();
      const all = machineCapacity(slots, replica.state().inventory.attributesOf(options.self));
      return { all, shared: sharedCapacity(all, limits) };
    });
    this.#memory = new MemoryGovernor({
      ...options,
      isSuspended: ({ submitter }) => submitter !== options.self && options.unavailability() !== null,
      sharedBytes: () => options.policy().limits?.memoryBytes,
      changed: () => this.#capacity.admit(),
    });
    this.#suspender = new TaskSuspender({
      clock,
      limiter: this.#capacity,
      unavailability: options.unavailability,
      mayGoElsewhere: ({ key }) => this.#capacityElsewhere()(key),
    });
    this.#waiting = new WaitingTasks({ clock, limiter: this.#capacity, changed: options.announceCapacity });
    this.#unstarted = new UnstartedTasks({
      ...options,
      freeSlots: () => options.policy().slots - this.#capacity.used.slots,
    });
    this.#admission = new Admission(options);
    this.#folderRetention = new AttemptFolderRetention(
      options.attemptsHome,
      (name) => this.#supervisor.running.some(({ work: { key } }) => attemptFolderName(key) === name),
      (name) => attemptFolderOwner(replica.state().tasks, name),
    );
    this.#supervisor = new AttemptSupervisor({
      ...options,
      run: (attempt) => this.#run(attempt),
      cleanUp: (work, end) => this.#cleanUp(work, end).finally(() => this.#diskSpace.release(work)),
      queued: () => this.#queuedShortTasks(),
    });
  }

  /** The number of attempts whose processes are running or about to start. */
  get running(): number {
    return this.#supervisor.running.filter(({ state }) => state !== 'uploading').length;
  }

  /** Whether another member's task is running or about to start. */
  get isRunningForOthers(): boolean {
    return this.#supervisor.running.some(({ work }) => work.submitter !== this.#options.self);
  }

  /** The number of slots held by processes that are suspended, or wait for a file. */
  get suspendedSlots(): number {
    return this.#suspender.suspendedSlots + this.#waiting.lentSlots;
  }

  /** Suspends or resumes other members' processes according to the machine's availability. */
  updateSuspension(): void {
    this.#suspender.update();
  }

  /** Starts to move the tasks that can continue elsewhere. */
  moveTasks(why: Text): readonly AttemptWork[] {
    return this.#supervisor.moveTasks(why);
  }

  /** Stops a job's tasks on this machine, or the one with this index. Returns their number. */
  stopForOwner(job: JobId, index: number | null): number {
    return this.#supervisor.stopForOwner(job, index);
  }

  start(): void {
    this.#options.taskActivities.refresh();
    this.#supervisor.start();
  }

  /** Stops every attempt and kills its process tree before it resolves. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#supervisor.stop();
    this.#options.tailSender.flush();
    this.#options.faultBreaker.stop();
    this.#views.dropFetched();
    this.#memory.stop();
    this.#suspender.stop();
    this.#unstarted.stop();
    await this.#folders.stop();
    await this.#options.environments.stop();
    await this.#options.workspaces.unload();
  }

  async #run(attempt: SupervisedAttempt): Promise<AttemptEnd> {
    const { work, stop } = attempt;
    const { logger, faultBreaker, disk } = this.#options;
    const endWith = (outcome: AttemptOutcome): AttemptEnd => ({ outcome, outputs: null });
    const recordFault = async (reason: Text): Promise<void> => {
      logger.error('unexpected error while running a task', { attempt: attemptFolderName(work.key), reason });
      faultBreaker.record(reason);
      this.#views.dropFetched();
      await disk.reportNoSpace();
    };
    const refusal = this.#admission.refuseOnArrival(work) ?? (await this.#admission.refuseWithoutView(work));
    if (refusal !== null) return refusal;
    this.#unstarted.add(attempt);
    try {
      const memory = this.#memory.forAttempt(attempt);
      // Read once, because the owner may switch the sandbox at any time and all phases must agree.
      const isConfined = this.#options.sandboxPolicy.appliesTo(work.submitter);
      using home = this.#homeFor(work, isConfined);
      await using views = new AsyncDisposableStack();
      const end = await runAttempt(
        work,
        this.#phaseContexts(attempt, memory, { isConfined, home, views }),
        stop.signal,
      );
      const { outcome, failure } = end;
      if (outcome.type === 'exited') faultBreaker.clear();
      if (outcome.type === 'exited' && outcome.exitCode === 0)
        this.#succeeded.set(work.spec, (this.#succeeded.get(work.spec) ?? 0) + 1);
      if (failure !== undefined) {
        if (isDiskFailure(failure)) await recordFault(failure.message);
        // A failure while the submitter is away is probably a failed transfer, which must not count against the task.
        else if (!forbidsRepeat(work.spec, { startedAt: null }) && this.#isSubmitterAway(work))
          return endWith({ type: 'returned', reason: english(msg('run.filesUnreachable')) });
      }
      return { ...end, outcome: memory.outcome(outcome) };
    } catch (error) {
      await recordFault(String(error));
      return endWith({
        type: 'broken',
        reason: english(msg('run.unexpectedError')),
        retryable: true,
      });
    } finally {
      this.#unstarted.delete(attempt);
      this.#options.taskActivities.set(work.key, 'ended');
    }
  }

  /**
   * Sends the end of the attempt's output to the submitter, releases its work folder, and prunes old attempts' folders.
   */
  async #cleanUp(work: AttemptWork, { outcome, isQuiet }: AttemptEnd): Promise<void> {
    const { logger, tailSender, attemptsHome } = this.#options;
    const folder = attemptFolder(attemptsHome, work.key);
    const moreTasksFollow = this.#capacity.waiting > 0 || this.#hasWaiting(work.key.job);
    tailSender.send(work, isQuiet === true ? null : folder, moreTasksFollow);
    if (!(await this.#folders.release(folder, outcome.type === 'exited', moreTasksFollow))) return;
    await this.#folderRetention
      .ended(attemptFolderName(work.key))
      .catch((error: unknown) =>
        logger.warn('could not delete the folders of old attempts', { reason: String(error) }),
      );
  }

  /**
   * How many queued tasks can keep the slots busy while reports are delayed for batching. Zero if only a few are queued
   * and some task has large inputs: its successor must be assigned at once, so that it can prefetch.
   */
  #queuedShortTasks(): number {
    const { slots } = this.#options.policy();
    const queued = Math.max(this.#capacity.waiting, this.#supervisor.count - slots);
    const needsPromptReports =
      queued <= 2 * slots && this.#supervisor.running.some(({ work }) => traitsOf(work.spec).mayPrefetch);
    return needsPromptReports ? 0 : queued;
  }

  /** Whether tasks of the job are waiting for a machine. */
  #hasWaiting(job: JobId): boolean {
    return (this.#options.replica.state().tasks.job(job)?.counts.waiting ?? 0) > 0;
  }

  /** Null for the real home, which the user's own tasks get, and jobs about the machine itself if they have full rights. */
  #homeFor({ submitter, spec }: AttemptWork, isConfined: boolean): TaskHome | null {
    const { self, workspaces } = this.#options;
    const isAboutMachine = spec.eachMachine === true || spec.realHome === true;
    if (submitter === self || (isAboutMachine && !isConfined)) return null;
    return new TaskHome({ workspaces, submitter, isConfined, owner: thisOwner() });
  }

  #phaseContexts(attempt: SupervisedAttempt, memory: AttemptMemory, isolation: Isolation): PhaseContexts {
    const { self, store, clock, logger, attemptsHome, taskActivities } = this.#options;
    const { work, progressed } = attempt;
    const common: AttemptContext = {
      self,
      store,
      clock,
      logger,
      progressed,
      folder: attemptFolder(attemptsHome, work.key),
      setActivity: (activity) => taskActivities.set(work.key, activity),
    };
    return {
      prepare: this.#prepareContext(common, attempt, memory, isolation),
      resources: this.#resourceContext(common, attempt, memory),
      execute: this.#executeContext(common, attempt, isolation),
      finish: this.#finishContext(common, work, isolation.isConfined),
    };
  }

  #prepareContext(
    common: AttemptContext,
    attempt: SupervisedAttempt,
    memory: AttemptMemory,
    { isConfined, home, views }: Isolation,
  ): PrepareContext {
    const { sandboxPolicy, self, replica, runner, gpus, workspaces, environments, programs } = this.#options;
    const { work } = attempt;
    this.#options.prepareRunner();
    // The runner for package installers, which work in the folder `root`.
    const runnerIn = (root: string): Pick<ProcessRunner, 'start'> => {
      if (work.submitter === self) return gpus.wrapRunner(runner);
      const limited = this.#admission.runnerForOthers(work, { root, progress: join(root, 'progress') });
      return gpus.wrapRunner({ start: (request) => limited.start({ ...request, yields: true }) });
    };
    let waitsFor: Text | null = null;
    const launcher = this.#launcher(attempt, common.folder, memory, () => waitsFor);
    const launcherWith = (inner: HomeRunner): Launcher => ({ ...launcher, runner: home?.wrapRunner(inner) ?? inner });
    const viewFor = async (manifest: JobManifest): Promise<TaskView | null> => {
      if (!this.#admission.mayMapRoots(work)) return null;
      const onWaiting = (reason: Text | null): void => {
        waitsFor = reason;
        this.#waiting.set(work, reason !== null);
      };
      const { signal } = attempt.stop;
      return views.use(await this.#views.for({ work, manifest, isConfined, signal, onWaiting, folder: common.folder }));
    };
    return {
      ...common,
      workspaces,
      environments,
      programs,
      lockTurns: this.#options.lockTurns,
      fetcher: new InputFetcher(this.#options, attempt, () => this.#unstarted.isAwaited(attempt)),
      variablesOf: async (manifest, signal) =>
        this.#admission.allowedVariables(work, await this.#options.jobVariables.forAttempt(work, manifest, signal)),
      folders: this.#folders,
      diskSpace: this.#diskSpace,
      isFromWindows: runsWindows(replica.state(), work.submitter),
      submitterPathsOf: async ({ roots }) =>
        isConfined && roots !== undefined && this.#admission.mayMapRoots(work)
          ? sandboxPolicy.freePaths(roots, workspaces.directory)
          : [],
      home,
      viewFor,
      launcher: launcherWith(launcher.runner),
      launcherIn: (view) => launcherWith(view.wrapRunner(launcher.runner)),
      jobsWithProgram: this.#jobsWithProgram,
      installer: { isConfined, runnerIn },
    };
  }

  #launcher(
    { work, stop }: SupervisedAttempt,
    folder: AttemptFolder,
    memory: AttemptMemory,
    waitsFor: () => Text | null,
  ): Launcher {
    const { self, runner, gpus, progress, hasProgram, storedOutput, killGraceMs } = this.#options;
    const isOwn = work.submitter === self;
    return {
      hasProgram,
      storedOutput,
      killGraceMs,
      runner: withMeasuring(gpus.wrapRunner(isOwn ? runner : this.#admission.runnerForOthers(work, folder)), memory),
      versionOf: (program) => this.#admission.versionFor(work, program),
      trackProcess: (program, argv) => {
        const onWritten = isPoolWorker(work.spec) ? memory.callEnded : undefined;
        const endFollowing = progress.follow({ key: work.key, folder, argv, onWritten, waitsFor });
        if (isOwn) return endFollowing;
        const endLending = this.#waiting.track(work, () => stop.abort(new PlannedMove(msg('run.filesUnreachable'))));
        const leave = (why: Text): void => stop.abort(traitsOf(work.spec).mayMove ? new PlannedMove(why) : why);
        const untrack = this.#suspender.track(work, program, leave);
        const endEnforcing = this.#admission.enforce(work, leave);
        return () => {
          endFollowing();
          endLending();
          untrack();
          endEnforcing();
        };
      },
    };
  }

  #resourceContext(common: AttemptContext, attempt: SupervisedAttempt, memory: AttemptMemory): ResourceContext {
    const { replica, gpus, services, disk, lockDelayReleaser, lockTurns } = this.#options;
    return {
      ...common,
      attempt,
      memory,
      replica,
      gpus,
      services,
      disk,
      lockDelayReleaser,
      lockTurns,
      stopping: this.#stopping.signal,
      capacity: this.#capacity,
      unstarted: this.#unstarted,
      diskSpace: this.#diskSpace,
      threadShare: () => this.#threadShare(attempt.work, memory),
    };
  }

  #executeContext(
    common: AttemptContext,
    { work: { key, spec }, isLeased }: SupervisedAttempt,
    { isConfined }: Isolation,
  ): ExecuteContext {
    const { self, replica, programs, stdinStreams: stdin, attachedTasks, taskFiles, runTool } = this.#options;
    const timeLimit = () => timeLimitOf({ id: key.job, spec }, self, (job) => replica.state().tasks.expected(job));
    return {
      ...common,
      admission: this.#admission,
      programs,
      isLeased,
      isConfined,
      timeLimit,
      stdin,
      attachedTasks,
      taskFiles,
      runTool,
    };
  }

  #finishContext(common: AttemptContext, work: AttemptWork, isConfined: boolean): FinishContext {
    const { replica, disk, uploader, outsideResults, taskFiles, runTool } = this.#options;
    return {
      ...common,
      disk,
      uploader,
      outsideResults,
      readReporter: this.#options.readReporter,
      taskFiles,
      runTool,
      isConfined,
      diskSpace: this.#diskSpace,
      succeeded: () =>
        Math.max(replica.state().tasks.job(work.key.job)?.counts.succeeded ?? 0, this.#succeeded.get(work.spec) ?? 0),
      timesDiskFilled: () => {
        const { attempts = [], broken = 0 } = replica.state().tasks.task(work.key.job, work.key.index) ?? {};
        const diskFilledAttempts = attempts.filter(
          ({ outcome }) => outcome?.type === 'broken' && codeOf(outcome.reason) === 'run.diskFilledUp',
        );
        return Math.min(broken, diskFilledAttempts.length);
      },
    };
  }

  /** The variables that divide this machine's cores among the job's tasks that can run here at the same time. */
  #threadShare({ spec, key }: AttemptWork, memory: AttemptMemory): Record<string, string> {
    const { self, replica, policy } = this.#options;
    const { cores = 1, vram = [] } = replica.state().inventory.attributesOf(self) ?? {};
    const tasksByGpus = spec.gpus === undefined ? Infinity : vram.length / spec.gpus;
    const tasksMax = Math.floor(Math.min(policy().slots / spec.slots, tasksByGpus, memory.tasksAllowed()));
    return threadShare(spec, cores, this.#supervisor.countOf(key.job, tasksMax));
  }

  #capacityElsewhere(): (key: AttemptKey) => boolean {
    const { replica, view, self } = this.#options;
    return capacityElsewhere(
      replica.state().tasks,
      view.workers().filter(({ node }) => node !== self),
    );
  }

  #isSubmitterAway({ key, submitter }: AttemptWork): boolean {
    return !this.#options.view.isSubmitterPresent({ id: key.job, submitter });
  }
}

/**
 * Reports the memory use and exit of each process to `memory`, unless the request has a `measured` callback of its own.
 */
const withMeasuring = (runner: Pick<ProcessRunner, 'start'>, memory: AttemptMemory): Pick<ProcessRunner, 'start'> => ({
  start: async (request) => {
    if (request.measured !== undefined) return runner.start(request);
    const started = await runner.start({ ...request, measured: memory.measured });
    if (started.ok) void started.value.exit.then((exit) => memory.exited(exit));
    return started;
  },
});
