import type { HostedTask } from '../../../../shared/contract/peers.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { AttemptOutcome } from '../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { forbidsRepeat, traitsOf } from '../../../core/tasks/job-kinds.ts';
import { machineCapacity, sharedCapacity } from '../../../core/tasks/task-resources.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { isDiskFailure } from '../../common/file-failure.ts';
import { attemptFolderOwner, AttemptFolderRetention } from '../../files/task-folders/attempt-folder-retention.ts';
import { attemptFolder, attemptFolderName } from '../../files/task-folders/attempt-folder.ts';
import { WorkFolders } from '../../files/task-folders/work-folders.ts';
import { Admission } from './admit/admission.ts';
import type { AttemptEnd } from './attempt/attempt-context.ts';
import { AttemptContexts } from './attempt-contexts.ts';
import type { TaskExecutorOptions } from './executor-options.ts';
import { TaskViews } from './prepare/view/task-views.ts';
import { MemoryGovernor } from './resources/memory-governor.ts';
import { capacityElsewhere } from './resources/other-workers-capacity.ts';
import { ResourceLimiter } from './resources/resource-limiter.ts';
import { TaskDiskSpace } from './resources/task-disk-space.ts';
import { TaskSuspender } from './resources/task-suspender.ts';
import { WaitingTasks } from './resources/waiting-tasks.ts';
import { runAttempt } from './run-attempt.ts';
import { AttemptSupervisor, type SupervisedAttempt } from './supervise/attempt-supervisor.ts';
import { UnstartedTasks } from './supervise/unstarted-tasks.ts';

/**
 * Runs the attempts that are assigned to this machine, as its owner's policy allows. This class owns the parts that all
 * attempts share, from which `AttemptContexts` builds each attempt's. `AttemptSupervisor` decides when an attempt starts and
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
  readonly #contexts: AttemptContexts;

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
    this.#contexts = new AttemptContexts(options, {
      supervisor: this.#supervisor,
      capacity: this.#capacity,
      suspender: this.#suspender,
      waiting: this.#waiting,
      unstarted: this.#unstarted,
      admission: this.#admission,
      folders: this.#folders,
      diskSpace: this.#diskSpace,
      views: this.#views,
      stopping: this.#stopping.signal,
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

  /** Other members' tasks whose command or set-up is running. */
  get hostedTasks(): HostedTask[] {
    const { self, sandboxPolicy, attemptsHome } = this.#options;
    return this.#supervisor.running
      .filter(({ work, state }) => work.submitter !== self && state === 'running')
      .flatMap(({ work }): HostedTask | [] => {
        const task = this.#admission.describe(work);
        if (task === null) return [];
        return sandboxPolicy.lacksNetwork(attemptFolder(attemptsHome, work.key)) ? { ...task, network: 'none' } : task;
      });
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
      const isConfined = this.#admission.grantRights(work).sandboxed;
      using home = this.#contexts.homeFor(work, isConfined);
      await using views = new AsyncDisposableStack();
      const end = await runAttempt(work, this.#contexts.for(attempt, memory, { isConfined, home, views }), stop.signal);
      const { outcome, failure } = end;
      if (outcome.type === 'exited') faultBreaker.clear();
      if (outcome.type === 'exited' && outcome.exitCode === 0) this.#contexts.countSuccess(work);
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
