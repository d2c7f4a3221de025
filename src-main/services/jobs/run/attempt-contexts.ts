import { join } from 'node:path';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec } from '../../../../shared/domain/task.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isPoolWorker } from '../../../core/tasks/fairness/shares.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { thisOwner } from '../../../os/installed-tools.ts';
import type { BlobPin } from '../../../ports/content-store.ts';
import type { ProcessRunner } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { runsWindows } from '../../files/manifests/windows-modes.ts';
import { attemptFolder, type AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import type { WorkFolders } from '../../files/task-folders/work-folders.ts';
import type { Admission } from './admit/admission.ts';
import type { AttemptContext, Launcher } from './attempt/attempt-context.ts';
import { FileWait } from './attempt/file-wait.ts';
import { PlannedMove } from './attempt/planned-move.ts';
import type { TaskExecutorOptions } from './executor-options.ts';
import type { ExecuteContext } from './execute/run-process.ts';
import { timeLimitOf } from './execute/time-limit.ts';
import type { FinishContext } from './finish/finish-context.ts';
import { TaskHome, type HomeRunner } from './prepare/home/task-home.ts';
import { InputFetcher } from './prepare/input-fetcher.ts';
import type { PrepareContext } from './prepare/prepare-context.ts';
import type { TaskView } from './prepare/view/task-view.ts';
import type { TaskViews } from './prepare/view/task-views.ts';
import type { ResourceContext } from './resources/claim-resources.ts';
import type { PortTarget } from '../../../ports/local-sockets.ts';
import type { AttemptMemory } from './resources/memory-governor.ts';
import type { ResourceLimiter } from './resources/resource-limiter.ts';
import type { TaskDiskSpace } from './resources/task-disk-space.ts';
import type { TaskSuspender } from './resources/task-suspender.ts';
import { threadShare } from './resources/thread-share.ts';
import type { WaitingTasks } from './resources/waiting-tasks.ts';
import type { PhaseContexts } from './run-attempt.ts';
import type { AttemptSupervisor, SupervisedAttempt } from './supervise/attempt-supervisor.ts';
import type { UnstartedTasks } from './supervise/unstarted-tasks.ts';

/** What separates an attempt from the files of this machine's owner. */
interface Isolation {
  readonly isConfined: boolean;
  readonly home: TaskHome | null;
  /** Ends the attempt's views, after its results have been taken from them. */
  readonly views: AsyncDisposableStack;
}

/** What all attempts on this machine share. */
interface SharedParts {
  readonly supervisor: Pick<AttemptSupervisor, 'countOf'>;
  readonly capacity: ResourceLimiter;
  readonly suspender: TaskSuspender;
  readonly waiting: WaitingTasks;
  readonly unstarted: UnstartedTasks;
  readonly admission: Admission;
  readonly folders: WorkFolders;
  readonly diskSpace: TaskDiskSpace;
  readonly views: TaskViews;
  /** Aborts when the node stops. */
  readonly stopping: AbortSignal;
}

/** Builds the dependencies of each phase of an attempt. */
export class AttemptContexts {
  readonly #options: TaskExecutorOptions;
  readonly #parts: SharedParts;
  readonly #jobsWithProgram = new WeakSet<JobSpec>();
  /** How many tasks of each job have succeeded here. The log's count lags behind. */
  readonly #succeeded = new WeakMap<JobSpec, number>();

  constructor(options: TaskExecutorOptions, parts: SharedParts) {
    this.#options = options;
    this.#parts = parts;
  }

  countSuccess({ spec }: AttemptWork): void {
    this.#succeeded.set(spec, (this.#succeeded.get(spec) ?? 0) + 1);
  }

  /** Null for the real home, which the user's own tasks get, and jobs about the machine itself if they have full rights. */
  homeFor({ submitter, spec }: AttemptWork, isConfined: boolean): TaskHome | null {
    const { self, workspaces } = this.#options;
    const isAboutMachine = spec.eachMachine === true || spec.realHome === true;
    if (submitter === self || (isAboutMachine && !isConfined)) return null;
    return new TaskHome({ workspaces, submitter, isConfined, owner: thisOwner() });
  }

  for(attempt: SupervisedAttempt, memory: AttemptMemory, isolation: Isolation): PhaseContexts {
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
    const port = this.#portOf(work, common.folder);
    return {
      prepare: this.#prepareContext(common, attempt, memory, isolation),
      resources: { ...this.#resourceContext(common, attempt, memory), port },
      execute: { ...this.#executeContext(common, attempt, isolation), port },
      finish: this.#finishContext(common, work, isolation.isConfined),
    };
  }

  #portOf({ spec: { port }, submitter }: AttemptWork, folder: AttemptFolder): PortTarget | null {
    return port === undefined ? null : this.#options.sandboxPolicy.portOf(submitter, folder, port);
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
    common.store.prepare();
    // The runner for package installers, which work in the folder `root`.
    const runnerIn = (root: string): Pick<ProcessRunner, 'start'> => {
      if (work.submitter === self) return gpus.wrapRunner(runner);
      const limited = this.#parts.admission.runnerForOthers(work, { root, progress: join(root, 'progress') });
      return gpus.wrapRunner({ start: (request) => limited.start({ ...request, yields: true }) });
    };
    const fetcher = new InputFetcher(this.#options, attempt, () => this.#parts.unstarted.isAwaited(attempt));
    const wait = new FileWait({ ...common, onWaiting: (isWaiting) => this.#parts.waiting.set(work, isWaiting) });
    const launcher = this.#launcher(attempt, common.folder, memory, wait);
    const launcherWith = (inner: HomeRunner): Launcher => ({ ...launcher, runner: home?.wrapRunner(inner) ?? inner });
    let pin: BlobPin | undefined;
    const viewFor = async (manifest: JobManifest): Promise<TaskView | null> => {
      if (!this.#parts.admission.mayMapRoots(work)) return null;
      const fetch = (hash: ContentHash, signal: AbortSignal): Promise<void> => {
        pin ??= views.use(common.store.hold('task-input'));
        pin.keep([hash]);
        return fetcher.whileRunning(hash, signal);
      };
      const view = await this.#parts.views.for({
        work,
        manifest,
        isConfined,
        folder: common.folder,
        signal: attempt.stop.signal,
        blobs: { store: common.store, fetch },
        onWaiting: (reason) => wait.set(reason),
      });
      return views.use(view);
    };
    return {
      ...common,
      workspaces,
      environments,
      programs,
      lockTurns: this.#options.lockTurns,
      locales: this.#options.locales,
      fetcher,
      mayMapRoots: () => this.#parts.admission.mayMapRoots(work),
      loginVariables: () => this.#options.jobVariables.ofLogin(work),
      variablesOf: async (manifest, signal) =>
        this.#parts.admission.allowedVariables(
          work,
          await this.#options.jobVariables.forAttempt(work, manifest, signal),
        ),
      folders: this.#parts.folders,
      diskSpace: this.#parts.diskSpace,
      isFromWindows: runsWindows(replica.state(), work.submitter),
      submitterPathsOf: async ({ roots }) =>
        isConfined && roots !== undefined && this.#parts.admission.mayMapRoots(work)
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

  #launcher({ work, stop }: SupervisedAttempt, folder: AttemptFolder, memory: AttemptMemory, wait: FileWait): Launcher {
    const { self, runner, gpus, progress, hasProgram, storedOutput, killGraceMs } = this.#options;
    const isOwn = work.submitter === self;
    return {
      hasProgram: async (program, path) =>
        (await hasProgram(program, path)) && !(await this.#options.sandboxPolicy.blocks(work.submitter, program, path)),
      storedOutput,
      killGraceMs,
      runner: withMeasuring(
        gpus.wrapRunner(isOwn ? runner : this.#parts.admission.runnerForOthers(work, folder)),
        memory,
      ),
      versionOf: (program) => this.#parts.admission.versionFor(work, program),
      trackProcess: (program, argv) => {
        const onWritten = isPoolWorker(work.spec) ? memory.callEnded : undefined;
        const endFollowing = progress.follow({ key: work.key, folder, argv, onWritten, waitsFor: () => wait.reason });
        if (isOwn) return endFollowing;
        const endLending = this.#parts.waiting.track(work, () =>
          stop.abort(new PlannedMove(msg('run.filesUnreachable'))),
        );
        const endWaiting = wait.track(program);
        const leave = (why: Text): void => stop.abort(traitsOf(work.spec).mayMove ? new PlannedMove(why) : why);
        const untrack = this.#parts.suspender.track(work, program, leave);
        const endEnforcing = this.#parts.admission.enforce(work, leave);
        return () => {
          endFollowing();
          endLending();
          endWaiting();
          untrack();
          endEnforcing();
        };
      },
    };
  }

  #resourceContext(
    common: AttemptContext,
    attempt: SupervisedAttempt,
    memory: AttemptMemory,
  ): Omit<ResourceContext, 'port'> {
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
      stopping: this.#parts.stopping,
      capacity: this.#parts.capacity,
      unstarted: this.#parts.unstarted,
      diskSpace: this.#parts.diskSpace,
      threadShare: () => this.#threadShare(attempt.work, memory),
    };
  }

  #executeContext(
    common: AttemptContext,
    { work: { key, spec }, isLeased }: SupervisedAttempt,
    { isConfined }: Isolation,
  ): Omit<ExecuteContext, 'port'> {
    const { self, replica, programs, stdinStreams: stdin, attachedTasks, taskFiles, runTool } = this.#options;
    const timeLimit = () => timeLimitOf({ id: key.job, spec }, self, (job) => replica.state().tasks.expected(job));
    return {
      ...common,
      admission: this.#parts.admission,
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
      diskSpace: this.#parts.diskSpace,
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
    return threadShare(spec, cores, this.#parts.supervisor.countOf(key.job, tasksMax));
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
