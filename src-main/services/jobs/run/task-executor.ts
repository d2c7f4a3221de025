import { join } from 'node:path';
import {
  mayProbeVersion,
  restrictsCommands,
  setsNoEnv,
  whyLimited,
  type AcceptLimits,
  type TaskInputSummary,
} from '../../../../shared/domain/accept-limits.ts';
import { specOn } from '../../../../shared/domain/environment.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId, SwarmId } from '../../../../shared/domain/ids.ts';
import type { AcceptPolicy, Role } from '../../../../shared/domain/member.ts';
import type { Unavailability } from '../../../../shared/domain/sharing-conditions.ts';
import type { AttemptOutcome, JobSpec, StagedFile } from '../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { taskRulesOf } from '../../../core/state-machine/legacy-task-rules.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { isPoolWorker } from '../../../core/tasks/fairness/shares.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { attemptOwner } from '../../../core/tasks/job.ts';
import { machineCapacity, resourcesPerTask, sharedCapacity } from '../../../core/tasks/task-resources.ts';
import { filesOf, totalFileBytes } from '../../../formats/staged-entries.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { ExecutableCheck, ExecutableResolver } from '../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../ports/executable-version.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { MemoryMeter } from '../../../ports/memory-meter.ts';
import type { ProcessRunner, SharedResourceLimits } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { asLocalDiskFailure, isDiskFailure } from '../../common/file-failure.ts';
import { unavailableMessage } from '../../common/unavailability.ts';
import type { Environments } from '../../environments/environments.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';
import type { ManifestParts } from '../../files/manifests/manifest-parts.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import { runsWindows } from '../../files/manifests/windows-modes.ts';
import type { ResultUploader } from '../../files/results/result-uploader.ts';
import type { TailSender } from '../../files/results/tail-sender.ts';
import { attemptFolderOwner, AttemptFolderRetention } from '../../files/task-folders/attempt-folder-retention.ts';
import { attemptFolder, attemptFolderName, type AttemptFolder } from '../../files/task-folders/attempt-folder.ts';
import { WorkFolders } from '../../files/task-folders/work-folders.ts';
import type { BlobExchange, BlobFetchOptions } from '../../files/transfer/blob-exchange.ts';
import type { TransferProgressTracker } from '../../files/transfer/transfer-progress.ts';
import type { Workspaces } from '../../files/workspaces/workspaces.ts';
import { acquireLock } from '../../locks/acquire-lock.ts';
import type { LockDelayReleaser } from '../../locks/lock-delay-releaser.ts';
import type { ProgramRegistry } from '../../programs/program-registry.ts';
import type { Replica } from '../../replica/replica.ts';
import type { MemoryReports } from '../assign/memory-reports.ts';
import type { SchedulingView } from '../assign/scheduling-view.ts';
import type { AttachedTasks } from '../attach/attached-tasks.ts';
import { inputSources } from '../input-copies.ts';
import { JobSignatures } from '../job-signature.ts';
import type { JobStores } from '../log/job-store.ts';
import type { TaskActivities } from '../output/task-activities.ts';
import type { TaskProgress } from '../output/task-progress.ts';
import type { StdinStreams } from '../stdin-streams.ts';
import type { AttemptContext, AttemptEnd } from './attempt-context.ts';
import { AttemptSupervisor, type SupervisedAttempt } from './attempt-supervisor.ts';
import { enforcePolicy } from './enforce-policy.ts';
import type { LocalFaultBreaker } from './fault-breaker.ts';
import type { GpuAllocator } from './gpu-allocator.ts';
import { installedOnlyRunner } from './installed-only-runner.ts';
import { MemoryGovernor, type AttemptMemory } from './memory-governor.ts';
import { capacityElsewhere } from './other-workers-capacity.ts';
import { PlannedMove } from './planned-move.ts';
import { ResourceLimiter } from './resource-limiter.ts';
import { runAttempt } from './run-attempt.ts';
import type { SandboxPolicy } from './sandbox-policy.ts';
import { TaskDiskSpace } from './task-disk-space.ts';
import { taskParameters } from './task-parameters.ts';
import type { TaskServices } from './task-services.ts';
import { TaskSuspender } from './task-suspender.ts';
import { threadShare } from './thread-share.ts';
import { timeLimitOf } from './time-limit.ts';
import { UnstartedTasks } from './unstarted-tasks.ts';

export interface TaskExecutorOptions {
  readonly programs: ProgramRegistry;
  readonly self: NodeId;
  readonly swarm: SwarmId;
  readonly attemptsHome: string;
  readonly replica: Replica;
  readonly stores: JobStores;
  readonly view: SchedulingView;
  readonly faults: LocalFaultBreaker;
  readonly lostLocks: LockDelayReleaser;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly manifests: ManifestStore;
  readonly parts: ManifestParts;
  /** Whether the disk has space for `bytes`. */
  readonly takes: (bytes: number) => Promise<boolean>;
  readonly disk: AttemptContext['disk'];
  readonly transfers: TransferProgressTracker;
  readonly progress: Pick<TaskProgress, 'follow'>;
  readonly taskActivities: Pick<TaskActivities, 'refresh' | 'set'>;
  readonly runner: ProcessRunner;
  readonly meter: MemoryMeter;
  readonly memoryReports: Pick<MemoryReports, 'offer'>;
  readonly confinement: Pick<SandboxPolicy, 'isOn' | 'strictness' | 'refusal' | 'wrapRunner'>;
  readonly hasProgram: ExecutableCheck;
  readonly programPath: ExecutableResolver;
  readonly versionOf: ExecutableVersionProbe;
  readonly held: Pick<TaskFiles, 'put' | 'latestCheckpoint'>;
  readonly workspaces: Workspaces;
  readonly environments: Pick<Environments, 'preinstall' | 'use' | 'stop'>;
  readonly attached: AttachedTasks;
  readonly gpus: GpuAllocator;
  readonly services: TaskServices;
  readonly uploader: ResultUploader;
  readonly tailSender: Pick<TailSender, 'send' | 'flush'>;
  readonly inputs: Pick<StdinStreams, 'of'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long a process gets to exit after it is asked to, before it is killed. */
  readonly killGraceMs: number;
  /** The machine owner's current policy. */
  readonly policy: () => { readonly accepts: AcceptPolicy; readonly limits: AcceptLimits; readonly slots: number };
  /** Why this machine is unavailable for other members' tasks: the last known value. The next function checks afresh. */
  readonly rest: () => Unavailability | null;
  readonly checkAvailability: () => Promise<Unavailability | null>;
  /** The submitter's current role; null if it is no longer a member. */
  readonly roleOf: (node: NodeId) => Role | null;

  /** The connected members, which can supply files when the submitter cannot. */
  readonly connected: () => readonly NodeId[];
}

/** How long a download may fail without progress before its task is returned for another machine. */
const fetchStallTimeoutMs = 4_000;

/** Runs the attempts that are assigned to this machine, as its owner's policy allows. */
export class TaskExecutor {
  readonly #options: TaskExecutorOptions;
  readonly #supervisor: AttemptSupervisor;
  readonly #capacity: ResourceLimiter;
  readonly #memory: MemoryGovernor;
  readonly #suspender: TaskSuspender;
  readonly #unstarted: UnstartedTasks;
  readonly #signatures: JobSignatures;
  readonly #ended: AttemptFolderRetention;
  readonly #folders: WorkFolders;
  readonly #diskSpace: TaskDiskSpace;
  readonly #jobsWithProgram = new WeakSet<JobSpec>();
  /** How many tasks of each job have succeeded here. The log's count lags behind. */
  readonly #succeeded = new WeakMap<JobSpec, number>();

  constructor(options: TaskExecutorOptions) {
    const { replica, clock } = options;
    this.#options = options;
    this.#folders = new WorkFolders(options);
    this.#diskSpace = new TaskDiskSpace(options);
    this.#capacity = new ResourceLimiter(() => {
      const { slots, limits } = options.policy();
      const all = machineCapacity(slots, replica.state().inventory.attributesOf(options.self));
      return { all, shared: sharedCapacity(all, limits) };
    });
    this.#memory = new MemoryGovernor({
      ...options,
      isSuspended: ({ submitter }) => submitter !== options.self && options.rest() !== null,
      sharedBytes: () => options.policy().limits?.memoryBytes,
      changed: () => this.#capacity.admit(),
    });
    this.#suspender = new TaskSuspender({
      ...{ clock, limiter: this.#capacity, rest: options.rest },
      mayGoElsewhere: ({ key }) => this.#capacityElsewhere()(key),
    });
    this.#unstarted = new UnstartedTasks({
      ...options,
      freeSlots: () => options.policy().slots - this.#capacity.used.slots,
    });
    this.#signatures = new JobSignatures(options.swarm, () => replica.state().tasks.jobs());
    this.#ended = new AttemptFolderRetention(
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

  /** The number of slots held by suspended processes. */
  get suspendedSlots(): number {
    return this.#suspender.suspendedSlots;
  }

  /** Suspends or resumes other members' processes according to the machine's availability. */
  updateSuspension(): void {
    this.#suspender.update();
  }

  /** Starts to move the tasks that can continue elsewhere. */
  moveTasks(why: Text): readonly AttemptWork[] {
    return this.#supervisor.moveTasks(why);
  }

  start(): void {
    this.#options.taskActivities.refresh();
    this.#supervisor.start();
  }

  /** Stops every attempt and kills its process tree before it resolves. */
  async stop(): Promise<void> {
    await this.#supervisor.stop();
    this.#options.tailSender.flush();
    this.#options.faults.stop();
    this.#memory.stop();
    this.#suspender.stop();
    this.#unstarted.stop();
    await this.#folders.stop();
    await this.#options.environments.stop();
    await this.#options.workspaces.unload();
  }

  async #run(attempt: SupervisedAttempt): Promise<AttemptEnd> {
    const { work, stop, isLegacy } = attempt;
    const { logger, faults, rest, disk } = this.#options;
    const endWith = (outcome: AttemptOutcome): AttemptEnd => ({ outcome, outputs: null });
    const fault = async (reason: Text): Promise<void> => {
      logger.error('unexpected error while running a task', { attempt: attemptFolderName(work.key), reason });
      faults.record(reason);
      await disk.reportNoSpace();
    };
    const refusal = this.#rejectionReason(work);
    if (refusal !== null) return endWith({ type: 'rejected', reason: english(refusal) });
    const unavailable = this.#unavailableReason(work, rest());
    if (unavailable !== null) return endWith({ type: 'broken', reason: english(unavailable), retryable: true });
    this.#unstarted.add(attempt);
    try {
      const memory = this.#memory.forAttempt(attempt);
      const end = await runAttempt(work, this.#attemptContext(attempt, memory), stop.signal);
      const { outcome, failure } = end;
      if (outcome.type === 'exited') faults.clear();
      if (outcome.type === 'exited' && outcome.exitCode === 0)
        this.#succeeded.set(work.spec, (this.#succeeded.get(work.spec) ?? 0) + 1);
      if (failure !== undefined && isDiskFailure(failure)) await fault(failure.message);
      else if (failure !== undefined && !isLegacy && traitsOf(work.spec).mayRepeat && this.#isSubmitterAway(work))
        return endWith({ type: 'returned', reason: english(msg('run.filesUnreachable')) });
      return { ...end, outcome: memory.outcome(outcome) };
    } catch (error) {
      await fault(String(error));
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

  async #cleanUp(work: AttemptWork, { outcome, isQuiet }: AttemptEnd): Promise<void> {
    const { logger, tailSender, attemptsHome } = this.#options;
    const folder = attemptFolder(attemptsHome, work.key);
    const moreFollow = this.#capacity.waiting > 0 || this.#hasWaiting(work.key.job);
    tailSender.send(work, isQuiet === true ? null : folder, moreFollow);
    if (!(await this.#folders.release(folder, outcome.type === 'exited', moreFollow))) return;
    await this.#ended
      .ended(attemptFolderName(work.key))
      .catch((error: unknown) =>
        logger.warn('could not delete the folders of old attempts', { reason: String(error) }),
      );
  }

  /** Reports may wait while these keep the slots busy. Tasks with large inputs need their successors assigned at once. */
  #queuedShortTasks(): number {
    const { slots } = this.#options.policy();
    const queued = Math.max(this.#capacity.waiting, this.#supervisor.count - slots);
    return queued <= 2 * slots && this.#supervisor.running.some(({ work }) => traitsOf(work.spec).mayPrefetch)
      ? 0
      : queued;
  }

  /** Whether tasks of the job are waiting for a machine. */
  #hasWaiting(job: JobId): boolean {
    return (this.#options.replica.state().tasks.job(job)?.counts.waiting ?? 0) > 0;
  }

  /** Why this machine rejects a task under the current policy and membership; null if it accepts it. */
  #rejectionReason(work: AttemptWork, given?: TaskInputSummary, policy = this.#options.policy()): Text | null {
    const { roleOf, self, confinement } = this.#options;
    const submitter = { id: work.submitter, role: roleOf(work.submitter) };
    // A port could lead to any program of the owner, which is more than a restricted machine allows.
    const opensPort = work.spec.port !== undefined && work.submitter !== self;
    return (
      this.#signatures.refusalOf(work, work.key.job) ??
      policyRejectionReason(policy, submitter, self) ??
      (opensPort && (confinement.isOn || restrictsCommands(policy.limits)) ? msg('run.portNotAllowed') : null) ??
      (work.submitter === self
        ? null
        : (whyLimited(policy.limits, { ...work, spec: specOn(work.spec, self), given }) ?? confinement.refusal()))
    );
  }

  /** The runner for other members' processes, with the owner's limits and the sandbox applied. */
  #runnerForOthers(
    { spec }: AttemptWork,
    folder: Pick<AttemptFolder, 'root' | 'progress'>,
  ): Pick<ProcessRunner, 'start'> {
    const { policy, runner, confinement, programPath } = this.#options;
    const { limits } = policy();
    const shared = withSharingLimits(confinement.isOn ? confinement.wrapRunner(runner, folder) : runner, limits);
    // A job that sets its own variables only gets here if the owner approved everything it does.
    return restrictsCommands(limits) && setsNoEnv({ spec }) ? installedOnlyRunner(shared, programPath) : shared;
  }

  /**
   * Why the machine is unavailable for a task. Owners can reserve their machine at times, but their own tasks always
   * run.
   */
  #unavailableReason({ submitter }: AttemptWork, rest: Unavailability | null): Text | null {
    const { self, clock } = this.#options;
    return rest === null || submitter === self ? null : unavailableMessage(rest, clock.wall());
  }

  #attemptContext(attempt: SupervisedAttempt, memory: AttemptMemory): AttemptContext {
    const { work, stop, progressed, isLeased } = attempt;
    const {
      self,
      store,
      runner,
      confinement,
      hasProgram,
      versionOf,
      uploader,
      replica,
      lostLocks,
      attemptsHome,
      killGraceMs,
      logger,
      manifests,
      exchange,
      progress,
      held,
      gpus,
      services,
      clock,
    } = this.#options;
    const folder = attemptFolder(attemptsHome, work.key);
    const isOwn = work.submitter === self;
    const job = { ...work, id: work.key.job };
    const setActivity: AttemptContext['setActivity'] = (activity) =>
      this.#options.taskActivities.set(work.key, activity);
    return {
      self,
      isLeased,
      programs: this.#options.programs,
      folder,
      workspaces: this.#options.workspaces,
      attached: this.#options.attached,
      refusal: (manifest, item) =>
        this.#rejectionReason(
          work,
          isOwn ? undefined : taskParameters(work.spec, manifest, item, this.#options.programs.placeholders),
        ),
      rest: async () =>
        work.submitter === self ? null : this.#unavailableReason(work, await this.#options.checkAvailability()),
      trackProcess: (program, argv) => {
        const isPrivate = work.spec.private === true;
        const onWritten = isPoolWorker(work.spec) ? memory.callEnded : undefined;
        const endFollowing = progress.follow({ key: work.key, folder, argv, isPrivate, onWritten });
        if (isOwn) return endFollowing;
        const leave = (why: Text): void => stop.abort(traitsOf(work.spec).mayMove ? new PlannedMove(why) : why);
        const untrack = this.#suspender.track(work, program, leave);
        // A paused machine has no slots, but lets its tasks go on.
        const refusal = () => this.#rejectionReason(work, undefined, { ...this.#options.policy(), slots: 1 });
        const endEnforcing = enforcePolicy(work.spec, this.#options, refusal, leave);
        return () => {
          endFollowing();
          untrack();
          endEnforcing();
        };
      },
      timeLimit: ({ key, spec }) =>
        timeLimitOf({ id: key.job, spec }, self, (job) => replica.state().tasks.expected(job)),
      succeeded: () =>
        Math.max(replica.state().tasks.job(work.key.job)?.counts.succeeded ?? 0, this.#succeeded.get(work.spec) ?? 0),
      level: () => replica.state().levels.level,
      killGraceMs,
      store,
      held,
      clock,
      runner: withMeasuring(gpus.wrapRunner(isOwn ? runner : this.#runnerForOthers(work, folder)), memory),
      runnerIn: (root) => {
        if (isOwn) return gpus.wrapRunner(runner);
        const limited = this.#runnerForOthers(work, { root, progress: join(root, 'progress') });
        return gpus.wrapRunner({ start: (request) => limited.start({ ...request, yields: true }) });
      },
      environments: this.#options.environments,
      isConfined: confinement.isOn && !isOwn,
      isFromWindows: runsWindows(replica.state(), work.submitter),
      hasProgram,
      jobsWithProgram: this.#jobsWithProgram,
      // Reading a version starts the executable, so the owner's limits apply.
      versionOf: async (program) =>
        isOwn || mayProbeVersion(this.#options.policy().limits, work.submitter, program) ? versionOf(program) : null,
      logger,
      fetchManifest: async ({ manifest }, signal) => {
        const here = await manifests.read(manifest);
        if (here !== null) return here;
        progressed('fetching');
        return manifests.fetch(manifest, exchange, this.#fetchOptions(attempt, signal));
      },
      fetchInputList: (manifest, signal) => {
        progressed('fetching');
        return this.#options.parts.inputsOf(job, manifest, work.key.index, this.#fetchOptions(attempt, signal));
      },
      checkSources: (manifest, signal) =>
        this.#options.parts.checkSources(job, manifest, work.key.index, this.#fetchOptions(attempt, signal)),
      prepareShared: (manifest, signal) =>
        this.#options.parts.prepareShared(job, manifest, this.#fetchOptions(attempt, signal)),
      diskSpace: this.#diskSpace,
      disk: this.#options.disk,
      timesBrokenBy: (reason) => {
        const { attempts = [], broken = 0 } = replica.state().tasks.task(job.id, work.key.index) ?? {};
        const same = attempts.filter(({ outcome }) => outcome?.type === 'broken' && outcome.reason === english(reason));
        return Math.min(broken, same.length);
      },
      fetchFiles: (_work, files, signal) => this.#fetchFiles(attempt, filesOf(files), signal),
      prepareFolder: (inputs) =>
        this.#folders.prepare(folder, inputs).catch((error: unknown) => {
          throw error instanceof FailureError
            ? new FailureError(asLocalDiskFailure(error.failure), { cause: error })
            : error;
        }),
      underLock: async ({ key, session, spec }, name, signal, program) => {
        const owner = attemptOwner(key.job, key.index, key.attempt);
        // A task that has missed its job's turn must not wait in a slot, which the lock's holder may need.
        const wait = !taskRulesOf(replica.state()).queuesForLocks;
        const request = { name, session, owner, label: spec.name, wait };
        const held = await acquireLock(replica, request, signal, () => undefined).catch((error: unknown) => {
          if (!wait && error instanceof FailureError && error.failure.code === 'precondition-failed')
            attempt.stop.abort(new PlannedMove(msg('run.missedLockTurn', { lock: name })));
          throw error;
        });
        const endUse = lostLocks.use([name], session);
        return program(held).finally(endUse);
      },
      withCapacity: (of, signal, program) => {
        const begin = (): ReturnType<typeof program> => {
          this.#unstarted.beforeStart(attempt);
          signal.throwIfAborted();
          const isOffered = replica.state().tasks.job(of.key.job)?.attended !== true;
          return gpus.use(of.spec, signal, (variables) =>
            services.use(of, isOffered, () => program({ ...this.#threadShare(of, memory), ...variables })),
          );
        };
        const enter = (): boolean => {
          const fits = memory.enter();
          setActivity(fits ? 'starting' : 'awaiting-memory');
          return fits;
        };
        setActivity('queued');
        return this.#capacity.use(resourcesPerTask(of.spec), !isOwn, signal, begin, { ...memory, enter });
      },
      deliver: (of, files, hold, signal) => uploader.deliver(of, files, hold, signal),
      streamedStdin: (of, signal) => this.#options.inputs.of(of, signal),
      progressed,
      setActivity,
    };
  }

  #threadShare({ spec, key }: AttemptWork, memory: AttemptMemory): Record<string, string> {
    const { self, replica, policy } = this.#options;
    const { cores = 1, vram = [] } = replica.state().inventory.attributesOf(self) ?? {};
    const byGpus = spec.gpus === undefined ? Infinity : vram.length / spec.gpus;
    const most = Math.floor(Math.min(policy().slots / spec.slots, byGpus, memory.tasksAllowed()));
    return threadShare(spec, cores, this.#supervisor.countOf(key.job, most));
  }

  async #fetchFiles(attempt: SupervisedAttempt, files: readonly StagedFile[], signal: AbortSignal): Promise<void> {
    const { store, exchange, transfers } = this.#options;
    const { work } = attempt;
    const missing = await store.missing(files.map((file) => file.hash));
    if (missing.size === 0) return;
    attempt.progressed('fetching');
    const transfer = transfers.track(work.key, totalFileBytes(files.filter((file) => missing.has(file.hash))));
    const { arrived } = transfer;
    const isPublic = work.spec.private !== true;
    const priority = () => (this.#unstarted.isAwaited(attempt) ? 'awaited' : 'prefetch');
    const fetched = await exchange
      .fetch([...missing], { ...this.#fetchOptions(attempt, signal), arrived, isPublic, priority })
      .finally(() => transfer.end());
    if (!fetched.ok) throw new FailureError(fetched.failure);
  }

  #capacityElsewhere(): (key: AttemptKey) => boolean {
    const { replica, view, self } = this.#options;
    return capacityElsewhere(
      replica.state().tasks,
      view.workers().filter(({ node }) => node !== self),
    );
  }

  #fetchOptions({ work, isLegacy }: SupervisedAttempt, signal: AbortSignal): BlobFetchOptions {
    const { replica, connected } = this.#options;
    return {
      signal,
      sources: () => inputSources(replica.state().tasks.job(work.key.job), connected()),
      givesUp: (failure, stalledMs) => isDiskFailure(failure) || (!isLegacy && stalledMs >= fetchStallTimeoutMs),
    };
  }

  #isSubmitterAway({ key, submitter }: AttemptWork): boolean {
    return !this.#options.view.isSubmitterPresent({ id: key.job, submitter });
  }
}

/** Limits other members' processes to the shared part of this machine, whatever their jobs declare. */
const withSharingLimits = (
  runner: Pick<ProcessRunner, 'start'>,
  { cores, memoryBytes }: SharedResourceLimits,
): Pick<ProcessRunner, 'start'> => ({
  start: (request) => runner.start({ ...request, part: { cores, memoryBytes } }),
});

const withMeasuring = (runner: Pick<ProcessRunner, 'start'>, memory: AttemptMemory): Pick<ProcessRunner, 'start'> => ({
  start: async (request) => {
    if (request.measured !== undefined) return runner.start(request);
    const started = await runner.start({ ...request, measured: memory.measured });
    if (started.ok) void started.value.exit.then((exit) => memory.exited(exit));
    return started;
  },
});

/** Why a machine's policy rejects a submitter's tasks; null if it accepts them. */
export function policyRejectionReason(
  policy: { readonly accepts: AcceptPolicy; readonly slots: number },
  submitter: { readonly id: NodeId; readonly role: Role | null },
  self: NodeId,
): Text | null {
  if (policy.slots === 0) return msg('run.ownerRunsNothing');
  if (submitter.role === null) return msg('run.submitterNoMember');
  if (submitter.role === 'observer') return msg('run.submitterIsObserver');
  if (submitter.id === self || policy.accepts.from === 'everyone') return null;
  if (policy.accepts.from === 'listed' && policy.accepts.members.includes(submitter.id)) return null;
  return msg('run.submitterNotAccepted');
}
