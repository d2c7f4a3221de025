import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import type { JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import type { MachineMemory } from '../../../../../shared/domain/machine-memory.ts';
import type { AttemptOutcome } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { JobFit, type TaskClaim } from '../../../../core/tasks/memory/job-fit.ts';
import { JobPeak } from '../../../../core/tasks/memory/job-peak.ts';
import { MemoryBudget } from '../../../../core/tasks/memory/memory-budget.ts';
import { commandKeyOf, lightTaskBytes, neededBytesOf } from '../../../../core/tasks/memory/peak-history.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { WorkerMemory } from '../../../../core/tasks/worker-choosers.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { MemoryMeter } from '../../../../ports/memory-meter.ts';
import type { ProcessExit } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { EarliestTimer } from '../../../common/earliest-timer.ts';
import type { MemoryReports } from '../../assign/memory-reports.ts';
import type { SchedulingView } from '../../assign/scheduling-view.ts';
import type { JobStores } from '../../log/job-store.ts';
import { broken } from '../attempt/attempt-outcomes.ts';
import type { SupervisedAttempt } from '../supervise/attempt-supervisor.ts';
import type { GpuAllocator } from './gpu-allocator.ts';
import { sharedMemoryLimitMessage } from '../attempt/memory-limit-messages.ts';
import { PlannedMove } from '../attempt/planned-move.ts';
import type { AdmissionGate } from './resource-limiter.ts';

const tickMs = 500;
/** The tick interval while jobs are unfinished, but none of their tasks is here. */
const idleTickMs = 4 * tickMs;
const gpuPollMs = 3_000;
/** How long a memory sample stays fresh. After that the machine's memory is read again, without measuring the tasks. */
const freshMs = 1_000;
/**
 * How long it takes to see whether a job needs little memory. Only afterwards is the job's estimate reported to the
 * scheduler, and are its surplus tasks handed back.
 */
const settleMs = 1_500;
/** An estimate is forgotten when no task of its job has been here for this long. */
const forgetMs = 600_000;
/** How a shell reports that its child was killed by SIGKILL. */
const sigkillExitCode = 137;

interface MemoryGovernorOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly stores: JobStores;
  readonly view: Pick<SchedulingView, 'workers' | 'tasks'>;
  readonly meter: MemoryMeter;
  readonly gpus?: Pick<GpuAllocator, 'memory' | 'refresh'>;
  readonly memoryReports: Pick<MemoryReports, 'publishIfDue'>;
  readonly isSuspended: (work: AttemptWork) => boolean;
  /** The owner's limit for other members' tasks. */
  readonly sharedBytes?: () => number | undefined;
  /** Called when a waiting task may now fit. */
  readonly changed: () => void;
}

type Attempt = Pick<SupervisedAttempt, 'work' | 'stop'>;

/** The memory of one attempt, from its wait for a slot to its outcome. */
export interface AttemptMemory extends AdmissionGate {
  readonly measured: (bytes: number) => void;
  /** Called when a Python worker has completed a call. */
  readonly callEnded: () => void;
  /**
   * Called for each of the attempt's processes. Stops the attempt if the system killed the process for lack of memory.
   */
  exited(exit: ProcessExit): void;
  /** How many tasks like this one the memory is known to allow at a time. */
  tasksAllowed(): number;
  /** Replaces the outcome of an attempt that was stopped for memory. */
  outcome(original: AttemptOutcome): AttemptOutcome;
}

/** What this machine has learnt about the memory use of one job. */
interface LocalJob {
  readonly peak: JobPeak;
  readonly firstSeenAt: number;
  measuredAt: number;
  readonly fit: JobFit;
}

/** One attempt's claim on memory. */
interface Claim extends TaskClaim, Attempt {
  readonly local: LocalJob;
  hasSucceeded: boolean;
  /** The outcome to report instead of the process's own, if the attempt was stopped for memory. */
  verdict: AttemptOutcome | null;
}

/**
 * Whether a task may start: it `fits` the budget, `probes` how much an unknown job needs, runs `alone` although it
 * seems too large for the budget, or `waits`.
 */
type AdmissionDecision = 'fits' | 'probes' | 'alone' | 'waits';

/**
 * Keeps this machine's tasks within its memory: holds back those that do not fit, and requeues some when it runs short.
 */
export class MemoryGovernor {
  readonly #options: MemoryGovernorOptions;
  readonly #budget = new MemoryBudget();
  readonly #jobs = new Map<JobId, LocalJob>();
  readonly #running = new Set<Claim>();
  /** The tasks that have a slot but no memory, in the order of their arrival. */
  readonly #waiting = new Set<Claim>();
  readonly #timer: EarliestTimer;
  readonly #subscriptions: readonly (() => void)[];
  #lastShortageAt = -Infinity;
  #gpusReadAt = -Infinity;

  constructor(options: MemoryGovernorOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#tick());
    this.#subscriptions = [
      options.meter.onMemorySample((machine) => this.#onSample(machine)),
      options.stores.onEvent(() => this.#timer.onTick(tickMs)),
    ];
  }

  stop(): void {
    this.#timer.stop();
    for (const end of this.#subscriptions) end();
  }

  forAttempt(attempt: Attempt): AttemptMemory {
    // Downloads may take long, so the estimate is only made when the attempt asks to start.
    let existingClaim: Claim | undefined;
    const claim = (): Claim => {
      existingClaim ??= this.#claimFor(attempt);
      return existingClaim;
    };
    return {
      enter: () => this.#enter(claim()),
      leave: () => {
        if (existingClaim !== undefined) this.#leave(existingClaim);
      },
      measured: (bytes) => {
        claim().bytes = bytes;
        claim().peakBytes = Math.max(claim().peakBytes, bytes);
      },
      callEnded: () => claim().job.callEnded(),
      exited: (exit) => this.#onExit(claim(), exit),
      tasksAllowed: () => {
        const fitting = Math.floor(this.#budget.bytes / claim().job.likelyBytes);
        if (fitting !== 0 && !Number.isNaN(fitting)) return fitting;
        return this.#budget.isLight(claim()) ? Infinity : 1;
      },
      outcome: (original) => {
        const hasSucceeded =
          original.type === 'exited' && original.exitCode === 0 && existingClaim?.hasSucceeded === true;
        return hasSucceeded ? original : (existingClaim?.verdict ?? original);
      },
    };
  }

  #claimFor({ work, stop }: Attempt): Claim {
    const { self, stores, clock, isSuspended } = this.#options;
    const { key, spec } = work;
    const now = clock.now();
    const local = this.#jobs.get(key.job) ?? {
      peak: new JobPeak(spec, this.#options.view.tasks().pastPeak(spec)),
      firstSeenAt: now,
      measuredAt: now,
      fit: new JobFit(this.#budget),
    };
    this.#jobs.set(key.job, local);
    const task = key.attempt === 1 ? null : stores.of(key.job)?.state.tasks.task(key.job, key.index);
    return {
      work,
      stop,
      local,
      job: local.peak,
      index: key.index,
      neededBytes: task ? neededBytesOf(task) : 0,
      isOwn: work.submitter === self,
      isSuspended: () => isSuspended(work),
      bytes: 0,
      peakBytes: 0,
      since: now,
      budgetAtStart: 0,
      hasSucceeded: false,
      verdict: null,
    };
  }

  #enter(claim: Claim): boolean {
    const now = this.#options.clock.now();
    const decision = this.#budget.isLight(claim) ? 'fits' : this.#admission(claim, now);
    if (decision === 'waits') {
      this.#waiting.add(claim);
      this.#timer.onTick(tickMs);
      return false;
    }
    this.#waiting.delete(claim);
    this.#running.add(claim);
    this.#budget.start(claim, now, decision === 'probes');
    claim.since = now;
    claim.budgetAtStart = this.#budget.bytes;
    return true;
  }

  #admission(claim: Claim, now: number): AdmissionDecision {
    const budget = this.#freshBudget();
    if (claim.job.isUnknown) this.#learnFromSameCommand(claim.job);
    const isOverLimit = (candidate: Claim): boolean => budget.exceedsShared(candidate, this.#options.sharedBytes?.());
    if (isOverLimit(claim)) return budget.mayProbe(claim) ? 'probes' : 'waits';

    // Memory that becomes free is kept for the first waiting task. A task is skipped if it is over the owner's limit,
    // or only waits for the owner's programs to free memory.
    const keepsItsPlace = (other: Claim): boolean => !isOverLimit(other) && !other.local.fit.isPatient(other, now);
    const first = [...this.#waiting].find((other) => other === claim || keepsItsPlace(other)) ?? claim;
    if (first === claim && budget.fits(claim, now)) return 'fits';
    if (budget.mayProbe(claim)) return 'probes';

    const isLastResort = first === claim && budget.isAlone(claim) && likelyBytes(claim) > budget.bytes;
    if (!isLastResort || claim.local.fit.isPatient(claim, now)) return 'waits';
    return this.#isPlaceFor(claim, claim.neededBytes) ? 'alone' : 'waits';
  }

  /**
   * Takes a new job's estimate from running jobs with the same command, because users often submit one job for each
   * file.
   */
  #learnFromSameCommand(unknown: JobPeak): void {
    const command = commandKeyOf(unknown.spec);
    for (const { job } of this.#running)
      if (job !== unknown && !job.isGrowing && commandKeyOf(job.spec) === command) unknown.resemble(job);
  }

  #leave(claim: Claim): void {
    const now = this.#options.clock.now();
    this.#waiting.delete(claim);
    if (!this.#running.delete(claim)) return;
    const { local } = claim;
    local.fit.end(claim, endingOf(claim), now);
    // The job's other tasks have not been measured since the last sample.
    this.#measure(local, claim.job.isGrowing && !claim.job.isUnknown ? this.#budget.sampledAt : now);
  }

  /** Updates a job's estimate from the peaks of its running tasks. */
  #measure(local: LocalJob, now: number): void {
    const peaks = [...this.#running].flatMap((claim) => (claim.local === local ? claim.peakBytes : []));
    local.peak.measured(now, peaks);
    local.measuredAt = now;
  }

  #onSample(machine: MachineMemory): void {
    const now = this.#options.clock.now();
    const measured = [...this.#running].flatMap(({ local, peakBytes }) => (peakBytes > 0 ? local : []));
    for (const local of new Set(measured)) this.#measure(local, now);
    this.#budget.sample(now, machine);
    if (this.#budget.isShort) this.#lastShortageAt = now;
    const victims = new Set(this.#budget.relieve(now));
    for (const claim of [...this.#running]) if (victims.has(claim)) this.#evict(claim);
    if (this.#waiting.size > 0) this.#options.changed();
  }

  /** Decides whether a process ended for lack of memory, and if so sets the attempt's verdict. */
  #onExit(claim: Claim, exit: ProcessExit): void {
    claim.bytes = 0;
    const lostChild = exit.lostProcess === true && exit.type === 'exited' && claim.work.spec.interactive === undefined;
    claim.hasSucceeded = exit.type === 'exited' && exit.exitCode === 0 && !lostChild;
    if (lostChild && exit.exitCode !== sigkillExitCode) return this.#evict(claim);
    if (exit.type === 'over-memory' && this.#isAllowedElsewhere(claim, exit.tookBytes))
      claim.verdict = broken(sharedMemoryLimitMessage(exit.tookBytes), true).outcome;

    const isKilled =
      (exit.type === 'signalled' && exit.signal === 'SIGKILL') ||
      (exit.type === 'exited' && exit.exitCode === sigkillExitCode);
    if (!isKilled) return;
    const { clock, meter } = this.#options;
    const { availableBytes } = meter.readMemory();
    const wasShort = clock.now() - this.#lastShortageAt < freshMs || availableBytes < this.#budget.reserveBytes;
    // If a task that was already requeued for memory is killed again while it is small, the cause is something else.
    const hasOtherCause = claim.peakBytes < lightTaskBytes && claim.neededBytes > 0;
    if (exit.followsOomKill !== true && (!wasShort || hasOtherCause)) return;
    // The task may have grown faster than it was measured. If it ran alone, it must have used the whole budget.
    if (this.#budget.isAlone(claim)) claim.peakBytes = Math.max(claim.peakBytes, this.#freshBudget().bytes);
    this.#evict(claim);
  }

  /** Whether the task only exceeded this owner's limit, and some eligible machine would allow it `bytes`. */
  #isAllowedElsewhere({ work }: Claim, bytes: number): boolean {
    const { view } = this.#options;
    const job = view.tasks().job(work.key.job);
    if (job === null || job.spec.eachMachine === true || bytes > (job.spec.memoryBytes ?? Infinity)) return false;
    return view
      .workers(job)
      .some(
        (other) =>
          whyIneligible(job, other) === null &&
          (other.node === job.submitter || bytes < (other.limits?.memoryBytes ?? Infinity)),
      );
  }

  /**
   * Ends an attempt for which memory has run out. Its task is requeued if it can be, and might fit later or elsewhere.
   */
  #evict(claim: Claim): void {
    if (claim.stop.signal.aborted) return;
    const { local, work, peakBytes } = claim;
    const { totalBytes } = this.#budget.machine;
    const { neededBytes, isHopeless } = local.fit.ranOut(claim, this.#options.clock.now());
    const figures = {
      used: byteAmount(peakBytes),
      total: byteAmount(totalBytes),
      others: byteAmount(Math.max(0, totalBytes - peakBytes - this.#budget.machine.availableBytes)),
    };
    this.#report();

    const { mayPreempt } = traitsOf(work.spec);
    const fails = !mayPreempt || (isHopeless && this.#isPlaceFor(claim, neededBytes));
    const reason = fails ? msg('run.outOfMemory', figures) : msg('run.requeuedForMemory', { used: figures.used });
    if (fails) {
      claim.verdict = {
        type: 'broken',
        reason: english(reason),
        retryable: false,
        ...(mayPreempt && { fitsNowhere: true }),
      };
    } else {
      claim.verdict = { type: 'returned', reason: english(reason), neededBytes };
    }
    if (mayPreempt) claim.stop.abort(new PlannedMove(reason, { isUrgent: true }));
  }

  /** Forgets old jobs, reports this machine's memory to the scheduler when it matters, and reviews the waiting tasks. */
  #tick(): void {
    const { clock, view, changed } = this.#options;
    const tasks = view.tasks();
    const present = new Set([...this.#running, ...this.#waiting].map(({ local }) => local));
    for (const [id, local] of this.#jobs) {
      if (present.has(local)) continue;
      const isEndedOrRemoved = tasks.job(id)?.endedAt !== null;
      if (isEndedOrRemoved || clock.now() - local.measuredAt > forgetMs) this.#jobs.delete(id);
    }

    const unfinished = tasks
      .unfinishedJobs()
      .filter(({ counts, spec }) => counts.waiting > 0 || !traitsOf(spec).isResident);
    if (unfinished.length + this.#waiting.size === 0) return;
    const memory = this.#memoryAsScheduled();
    const isHeavy = (job: Job): boolean => (this.#reportedPeak(job.id) ?? 0) + (memory?.peakOf(job) ?? 0) > 0;
    const needsGpus = unfinished.some(({ spec, counts }) => spec.gpus !== undefined && counts.waiting > 0);
    if (needsGpus && clock.now() - this.#gpusReadAt >= gpuPollMs) {
      this.#gpusReadAt = clock.now();
      void this.#options.gpus?.refresh();
    }
    if (needsGpus || unfinished.some(isHeavy)) this.#report();

    this.#timer.onTick(present.size > 0 ? tickMs : idleTickMs);
    if (this.#waiting.size === 0) return;
    changed();
    this.#handBackSurplus();
  }

  /** The memory per task to report for a job: 0 if it is negligible, and null if it is not known yet. */
  #reportedPeak(id: JobId): number | null {
    const local = this.#jobs.get(id);
    if (local === undefined || this.#options.clock.now() - local.firstSeenAt < settleMs) return null;
    const running = [...this.#running].filter((claim) => claim.local === local);
    const hasNoMoreTasks =
      this.#options.view.tasks().job(id)?.counts.waiting === 0 &&
      ![...this.#waiting].some((claim) => claim.local === local);
    if (hasNoMoreTasks && running.length > 0 && this.#budget.areNegligible(running)) return 0;
    const bytes = running.length > 0 ? this.#budget.expectedBytes(local.peak) : local.peak.likelyBytes;
    return bytes < lightTaskBytes ? 0 : Math.floor(bytes);
  }

  /** Sends the scheduler this machine's memory budget and its estimates for each job. */
  #report(): void {
    const budget = this.#freshBudget();
    const peaks = new Map<JobId, number>();
    for (const id of this.#jobs.keys()) {
      const bytes = this.#reportedPeak(id);
      if (bytes !== null) peaks.set(id, bytes);
    }
    const budgetBytes = [...this.#running].reduce(
      (sum, claim) => sum + this.#overcharge(claim, peaks.get(claim.work.key.job) ?? 0),
      Math.ceil(budget.bytes),
    );
    const { totalBytes, swapBytes } = budget.machine;
    this.#options.memoryReports.publishIfDue({
      budgetBytes,
      totalBytes,
      swapBytes,
      peaks,
      gpus: this.#options.gpus?.memory,
    });
  }

  /**
   * How much too much the scheduler counts for a running task. It charges every task its job's peak, even one that is
   * suspended or uses far less. The reported budget is raised by this amount, so that no task waits needlessly.
   */
  #overcharge(claim: Claim, peakBytes: number): number {
    if (claim.isSuspended()) return peakBytes;
    const settled = traitsOf(claim.work.spec).isResident ? null : this.#budget.settledBytes(claim);
    return Math.max(0, Math.floor(peakBytes - (settled ?? peakBytes)));
  }

  /** Hands back the waiting tasks that the scheduler would not have assigned, had it known what it knows now. */
  #handBackSurplus(): void {
    const { clock, view } = this.#options;
    const memory = this.#memoryAsScheduled();
    const tasks = view.tasks();
    if (memory === undefined) return;
    const shareOf = ({ work }: Claim): number => {
      const job = tasks.job(work.key.job);
      return job === null ? 0 : Math.min(1, memory.peakOf(job) / memory.budgetBytes);
    };
    let taken = [...this.#running].reduce(
      (sum, claim) => sum + (traitsOf(claim.work.spec).isResident ? 0 : shareOf(claim)),
      0,
    );
    for (const claim of [...this.#waiting]) {
      const { work, stop, since, neededBytes } = claim;
      // Shares are fractions of the budget. A job that prefetches may have a second round of tasks waiting.
      const sharesMax = traitsOf(work.spec).mayPrefetch ? 2 : 1;
      const isSurplus = shareOf(claim) > 0 && taken + shareOf(claim) > sharesMax;
      const mayHandBack = clock.now() - since >= settleMs;
      if (mayHandBack && (isSurplus || !this.#isPlaceFor(claim, neededBytes))) {
        claim.verdict = { type: 'returned', reason: english(msg('run.noMemoryYet')) };
        stop.abort(new PlannedMove(msg('run.noMemoryYet')));
      } else taken += shareOf(claim);
    }
  }

  /** Whether the task fits on this machine, or has no better chance on any other. */
  #isPlaceFor({ work }: Claim, neededBytes: number): boolean {
    const job = this.#options.view.tasks().job(work.key.job);
    return job === null || this.#memoryAsScheduled(job)?.isPlaceFor(job, neededBytes) !== false;
  }

  /** This machine's memory as the scheduler sees it. */
  #memoryAsScheduled(job?: Job): WorkerMemory | undefined {
    return this.#options.view.workers(job).find(({ node }) => node === this.#options.self)?.memory;
  }

  #freshBudget(): MemoryBudget {
    const { clock, meter } = this.#options;
    if (clock.now() - this.#budget.sampledAt > freshMs) this.#budget.sample(clock.now(), meter.readMemory());
    return this.#budget;
  }
}

function endingOf({ hasSucceeded, verdict }: Claim): 'succeeded' | 'failed' | 'stopped' {
  if (hasSucceeded) return 'succeeded';
  return verdict === null ? 'failed' : 'stopped';
}

const likelyBytes = ({ job, neededBytes }: Claim): number => Math.max(job.likelyBytes, neededBytes);
