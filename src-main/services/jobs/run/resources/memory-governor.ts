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
const gpuPollMs = 3_000;
/** An older sample is replaced by a reading of the machine alone. */
const freshMs = 1_000;
/** By then a light job has shown itself. Only afterwards is a job's estimate reported, and its surplus handed back. */
const settleMs = 1_500;
/** An estimate is forgotten when no task of its job has been here for this long. */
const forgetMs = 600_000;

interface MemoryGovernorOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly stores: JobStores;
  readonly view: Pick<SchedulingView, 'workers' | 'tasks'>;
  readonly meter: MemoryMeter;
  readonly gpus?: Pick<GpuAllocator, 'memory' | 'refresh'>;
  readonly memoryReports: Pick<MemoryReports, 'offer'>;
  readonly isSuspended: (work: AttemptWork) => boolean;
  /** The owner's limit for other members' tasks. */
  readonly sharedBytes?: () => number | undefined;
  /** Called when a waiting task may have come to fit. */
  readonly changed: () => void;
}

type Attempt = Pick<SupervisedAttempt, 'work' | 'stop'>;

/** The memory of one attempt, from its wait for a slot to its outcome. */
export interface AttemptMemory extends AdmissionGate {
  readonly measured: (bytes: number) => void;
  /** Called when a Python worker has completed a call. */
  readonly callEnded: () => void;
  /** Called for each of the attempt's processes. Stops the attempt if the system killed the process for lack of memory. */
  exited(exit: ProcessExit): void;
  /** How many tasks like this one the memory is known to allow at a time. */
  tasksAllowed(): number;
  /** Replaces the outcome of an attempt that was stopped for memory. */
  outcome(of: AttemptOutcome): AttemptOutcome;
}

interface LocalJob {
  readonly peak: JobPeak;
  readonly since: number;
  lastAt: number;
  readonly fit: JobFit;
}

interface Claim extends TaskClaim, Attempt {
  readonly local: LocalJob;
  hasSucceeded: boolean;
  verdict: AttemptOutcome | null;
}

/** Keeps this machine's tasks within its memory: holds back those that do not fit, and requeues some when it runs short. */
export class MemoryGovernor {
  readonly #options: MemoryGovernorOptions;
  readonly #budget = new MemoryBudget();
  readonly #jobs = new Map<JobId, LocalJob>();
  readonly #running = new Set<Claim>();
  /** The tasks that have a slot but no memory, first come first. */
  readonly #waiting = new Set<Claim>();
  readonly #timer: EarliestTimer;
  readonly #subscriptions: readonly (() => void)[];
  #shortAt = -Infinity;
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
    let made: Claim | undefined;
    const claim = (): Claim => (made ??= this.#claimFor(attempt));
    return {
      enter: () => this.#enter(claim()),
      leave: () => made && this.#leave(made),
      measured: (bytes) => {
        claim().bytes = bytes;
        claim().peakBytes = Math.max(claim().peakBytes, bytes);
      },
      callEnded: () => claim().job.callEnded(),
      exited: (exit) => this.#onExit(claim(), exit),
      tasksAllowed: () =>
        Math.floor(this.#budget.bytes / claim().job.likelyBytes) || (this.#budget.isLight(claim()) ? Infinity : 1),
      outcome: (of) =>
        of.type === 'exited' && of.exitCode === 0 && made?.hasSucceeded === true ? of : (made?.verdict ?? of),
    };
  }

  #claimFor({ work, stop }: Attempt): Claim {
    const { self, stores, clock, isSuspended } = this.#options;
    const { key, spec } = work;
    const now = clock.now();
    const local = this.#jobs.get(key.job) ?? {
      peak: new JobPeak(spec, this.#options.view.tasks().pastPeak(spec)),
      since: now,
      lastAt: now,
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
    const how = this.#budget.isLight(claim) ? 'fits' : this.#admission(claim, now);
    if (how === 'waits') {
      this.#waiting.add(claim);
      this.#timer.onTick(tickMs);
      return false;
    }
    this.#waiting.delete(claim);
    this.#running.add(claim);
    this.#budget.start(claim, now, how === 'probes');
    claim.since = now;
    claim.budgetAtStart = this.#budget.bytes;
    return true;
  }

  #admission(claim: Claim, now: number): 'fits' | 'probes' | 'alone' | 'waits' {
    const budget = this.#freshBudget();
    if (claim.job.isUnknown) this.#learnFromSameCommand(claim.job);
    const isOverLimit = (each: Claim): boolean => budget.exceedsShared(each, this.#options.sharedBytes?.());
    if (isOverLimit(claim)) return budget.mayProbe(claim) ? 'probes' : 'waits';
    // Memory that becomes free is kept for the first in line, unless that one only waits for the owner's programs.
    const first =
      [...this.#waiting].find(
        (other) => other === claim || !(isOverLimit(other) || other.local.fit.isPatient(other, now)),
      ) ?? claim;
    if (first === claim && budget.fits(claim, now)) return 'fits';
    if (budget.mayProbe(claim)) return 'probes';
    const isLastResort = first === claim && budget.isAlone(claim) && likelyBytes(claim) > budget.bytes;
    return isLastResort && !claim.local.fit.isPatient(claim, now) && this.#isPlaceFor(claim, claim.neededBytes)
      ? 'alone'
      : 'waits';
  }

  /** People also submit one job for each file. */
  #learnFromSameCommand(unknown: JobPeak): void {
    const command = commandKeyOf(unknown.spec);
    for (const { job } of this.#running)
      if (job !== unknown && !job.isGrowing && commandKeyOf(job.spec) === command) unknown.resemble(job);
  }

  #leave(claim: Claim): void {
    const now = this.#options.clock.now();
    this.#waiting.delete(claim);
    if (!this.#running.delete(claim)) return;
    const { local, hasSucceeded, verdict } = claim;
    local.fit.end(claim, hasSucceeded ? 'succeeded' : verdict === null ? 'failed' : 'stopped', now);
    // The others have not been measured since the last sample.
    this.#measure(local, claim.job.isGrowing && !claim.job.isUnknown ? this.#budget.sampledAt : now);
  }

  #measure(local: LocalJob, now: number): void {
    const peaks = [...this.#running].flatMap((claim) => (claim.local === local ? claim.peakBytes : []));
    local.peak.measured(now, peaks);
    local.lastAt = now;
  }

  #onSample(machine: MachineMemory): void {
    const now = this.#options.clock.now();
    const measured = [...this.#running].flatMap(({ local, peakBytes }) => (peakBytes > 0 ? local : []));
    for (const local of new Set(measured)) this.#measure(local, now);
    this.#budget.sample(now, machine);
    if (this.#budget.isShort) this.#shortAt = now;
    const victims = new Set(this.#budget.relieve(now));
    for (const claim of [...this.#running]) if (victims.has(claim)) this.#evict(claim);
    if (this.#waiting.size > 0) this.#options.changed();
  }

  #onExit(claim: Claim, exit: ProcessExit): void {
    claim.bytes = 0;
    const lostChild = exit.lostProcess === true && exit.type === 'exited' && claim.work.spec.interactive === undefined;
    claim.hasSucceeded = exit.type === 'exited' && exit.exitCode === 0 && !lostChild;
    if (lostChild && exit.exitCode !== 137) return this.#evict(claim);
    if (exit.type === 'over-memory' && this.#isAllowedElsewhere(claim, exit.tookBytes))
      claim.verdict = broken(sharedMemoryLimitMessage(exit.tookBytes), true).outcome;
    // A shell reports the signal as an exit code.
    const isKilled =
      exit.type === 'signalled' ? exit.signal === 'SIGKILL' : exit.type === 'exited' && exit.exitCode === 137;
    if (!isKilled) return;
    const { clock, meter } = this.#options;
    const { availableBytes } = meter.readMemory();
    const wasShort = clock.now() - this.#shortAt < freshMs || availableBytes < this.#budget.reserveBytes;
    // A small task that is killed again was killed for something else.
    const isUnlikely = claim.peakBytes < lightTaskBytes && claim.neededBytes > 0;
    if (exit.followsOomKill !== true && (!wasShort || isUnlikely)) return;
    // It may have grown faster than it was measured.
    if (this.#budget.isAlone(claim)) claim.peakBytes = Math.max(claim.peakBytes, this.#freshBudget().bytes);
    this.#evict(claim);
  }

  /** Whether the limit that a task has exceeded is only this owner's. */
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
    const fails = !traitsOf(work.spec).mayPreempt || (isHopeless && this.#isPlaceFor(claim, neededBytes));
    const reason = fails ? msg('run.outOfMemory', figures) : msg('run.requeuedForMemory', { used: figures.used });
    claim.verdict = fails
      ? {
          type: 'broken',
          reason: english(reason),
          // An older scheduler has not looked for the largest machine, but moves on to another after each failure.
          retryable:
            traitsOf(work.spec).mayPreempt &&
            !this.#isUnderstood(work) &&
            work.key.attempt < 2 * this.#options.view.workers().length,
          ...(traitsOf(work.spec).mayPreempt && this.#isUnderstood(work) && { fitsNowhere: true }),
        }
      : { type: 'returned', reason: english(reason), ...(this.#isUnderstood(work) && { neededBytes }) };
    if (traitsOf(work.spec).mayPreempt) claim.stop.abort(new PlannedMove(reason, { isUrgent: true }));
  }

  #tick(): void {
    const { clock, view, changed } = this.#options;
    const tasks = view.tasks();
    const present = new Set([...this.#running, ...this.#waiting].map(({ local }) => local));
    for (const [id, local] of this.#jobs)
      if (!present.has(local) && (tasks.job(id)?.endedAt !== null || clock.now() - local.lastAt > forgetMs))
        this.#jobs.delete(id);
    const unfinished = tasks
      .unfinishedJobs()
      .filter(({ counts, spec }) => counts.waiting > 0 || !traitsOf(spec).isResident);
    if (unfinished.length + this.#waiting.size === 0) return;
    const memory = this.#asScheduled();
    const isHeavy = (job: Job): boolean => (this.#reportedPeak(job.id) ?? 0) + (memory?.peakOf(job) ?? 0) > 0;
    const needsGpus = unfinished.some(({ spec, counts }) => spec.gpus !== undefined && counts.waiting > 0);
    if (needsGpus && clock.now() - this.#gpusReadAt >= gpuPollMs) {
      this.#gpusReadAt = clock.now();
      void this.#options.gpus?.refresh();
    }
    if (needsGpus || unfinished.some(isHeavy)) this.#report();
    this.#timer.onTick(present.size > 0 ? tickMs : 4 * tickMs);
    if (this.#waiting.size === 0) return;
    changed();
    this.#handBackSurplus();
  }

  #reportedPeak(id: JobId): number | null {
    const local = this.#jobs.get(id);
    if (local === undefined || this.#options.clock.now() - local.since < settleMs) return null;
    const running = [...this.#running].filter((claim) => claim.local === local);
    const isLast =
      this.#options.view.tasks().job(id)?.counts.waiting === 0 &&
      ![...this.#waiting].some((claim) => claim.local === local);
    if (isLast && running.length > 0 && this.#budget.areNegligible(running)) return 0;
    const bytes = running.length > 0 ? this.#budget.expectedBytes(local.peak) : local.peak.likelyBytes;
    return bytes < lightTaskBytes ? 0 : Math.floor(bytes);
  }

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
    this.#options.memoryReports.offer({ budgetBytes, totalBytes, swapBytes, peaks, gpus: this.#options.gpus?.memory });
  }

  /** The scheduler charges every task its job's peak, but nobody is to wait for one that is suspended or has given memory back. */
  #overcharge(claim: Claim, peakBytes: number): number {
    if (claim.isSuspended()) return peakBytes;
    const settled = traitsOf(claim.work.spec).isResident ? null : this.#budget.settledBytes(claim);
    return Math.max(0, Math.floor(peakBytes - (settled ?? peakBytes)));
  }

  /** Returns the waiting tasks that the scheduler would not have assigned, had it known what it knows now. */
  #handBackSurplus(): void {
    const { clock, view } = this.#options;
    const memory = this.#asScheduled();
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
      const isSurplus = shareOf(claim) > 0 && taken + shareOf(claim) > (traitsOf(work.spec).mayPrefetch ? 2 : 1);
      const mayGo = clock.now() - since >= settleMs && this.#isUnderstood(work);
      if (mayGo && (isSurplus || !this.#isPlaceFor(claim, neededBytes))) {
        claim.verdict = { type: 'returned', reason: english(msg('run.noMemoryYet')) };
        stop.abort(new PlannedMove(msg('run.noMemoryYet')));
      } else taken += shareOf(claim);
    }
  }

  /** Older schedulers know nothing of memory, and would only assign the task here again. */
  #isUnderstood({ key }: AttemptWork): boolean {
    return this.#options.stores.of(key.job)?.state.levels.can.memoryEstimates === true;
  }

  #isPlaceFor({ work }: Claim, neededBytes: number): boolean {
    const job = this.#isUnderstood(work) ? this.#options.view.tasks().job(work.key.job) : null;
    return job === null || this.#asScheduled(job)?.isPlaceFor(job, neededBytes) !== false;
  }

  #asScheduled(job?: Job): WorkerMemory | undefined {
    return this.#options.view.workers(job).find(({ node }) => node === this.#options.self)?.memory;
  }

  #freshBudget(): MemoryBudget {
    const { clock, meter } = this.#options;
    if (clock.now() - this.#budget.sampledAt > freshMs) this.#budget.sample(clock.now(), meter.readMemory());
    return this.#budget;
  }
}

const likelyBytes = ({ job, neededBytes }: Claim): number => Math.max(job.likelyBytes, neededBytes);
