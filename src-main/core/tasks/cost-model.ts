import type { JobEnvironment } from '../../../shared/domain/environment.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Attempt } from '../../../shared/domain/task.ts';
import type { JobInputLocality } from './input-locality.ts';
import { pendingEnvironment } from './job-requirements.ts';
import { findAttemptByKey, type Job, type LiveAttempt } from './job.ts';
import type { Measurements } from './measurements.ts';
import type { ExpectedRunTime } from './run-times.ts';
import { sizesOf } from './task-sizes.ts';
import type { TaskTable } from './task-table.ts';
import type { Worker } from './worker-choosers.ts';

/** What estimates are made from: the logs, and what the machines have measured. */
export interface RunningWork {
  readonly tasks: Pick<TaskTable, 'job' | 'task' | 'runningOn' | 'expected' | 'filesOf'>;
  readonly workers: readonly Worker[];
  readonly measured: Measurements;
  /**
   * The current time, on the clock that the job's attempts are stamped with. If null, running attempts are assumed to
   * have just started.
   */
  timeFor(job: Job): WallTime | null;
}

/** The rates assumed for a link before its first transfer: those of a good and of a poor wireless network. */
const assumedBytesPerMs = { good: 30_000, poor: 6_000 };
/** A link that was slow this long ago is tried again, because the laptop may have been plugged in since. */
export const rateFreshMs = 600_000;
/** The time around a process: preparing its folder, starting it and reporting its end. */
const overheadMs = 20;
/** Unpacking, linking and testing packages. FFmpeg's 160 MB take 10 to 20 s. */
const install = { leastMs: 500, bytesPerMs: 10_000 };
/** Probes that differ by less count as equal. Those of one processor model vary more, with the load at the time. */
const speedTolerance = { sameModel: 2.5, otherwise: 1.1 };

/**
 * What to assume about a job of which no task has ended. `brief` tasks are about as quick as compressing their files,
 * so that transfers matter. Beside `lengthy` tasks they do not.
 */
export type RunTimeGuess = 'brief' | 'lengthy';
const guessedMs: Readonly<Record<RunTimeGuess, (inputBytes: number) => number>> = {
  brief: (inputBytes) => 2_000 + inputBytes / 50_000,
  lengthy: () => 86_400_000,
};

/** What the tasks of one job cost on each machine: the time to run, and the bytes to send each way. */
export class CostModel {
  readonly job: Job;
  /** Whether run times were measured. Otherwise only their ratios mean something. */
  readonly isCertain: boolean;
  /** How many times as long as expected a task may well take. */
  readonly longTaskFactor: number;
  /** The job's attempts on reachable machines. */
  readonly attempts: readonly LiveAttempt[];
  readonly meanInputBytes: number;
  readonly #work: RunningWork;
  readonly #expected: ExpectedRunTime;
  readonly #files: JobInputLocality | null;
  readonly #meanResultBytes: number;
  readonly #speeds: ReadonlyMap<NodeId, number>;
  /** The run time of an average task on each machine. */
  readonly #meanMs = new Map<NodeId, number>();

  constructor(work: RunningWork, job: Job, guess: RunTimeGuess = 'brief') {
    this.job = job;
    this.#work = work;
    this.#expected = work.tasks.expected(job);
    this.#files = work.tasks.filesOf(job);
    this.isCertain = this.#expected.isCertain;
    this.longTaskFactor = this.#expected.longTaskFactor;
    this.attempts = [...job.where]
      .flatMap((node) => work.tasks.runningOn(node))
      .filter(({ key }) => key.job === job.id);
    this.meanInputBytes = job.spec.files?.ownBytes ?? 0;
    this.#meanResultBytes = this.#expected.resultBytes(this.meanInputBytes) ?? mean(this.#uploadSizes()) ?? 0;
    this.#speeds = relativeSpeeds(work, job.submitter);
    this.#estimateRunTimes(guess);
    this.#allowForRunningTasks();
  }

  /** In this and the following methods, an `index` of null stands for an ordinary task of the job. */
  runMs(node: NodeId, index: number | null): number {
    return overheadMs + (this.#meanMs.get(node) ?? Infinity) * this.#weight(index);
  }

  /** The bytes of a task's own inputs that the machine lacks. */
  inputBytes(node: NodeId, index: number | null): number {
    const { submitter, copies, taskCount } = this.job;
    const isCopied = (copies.get(node)?.tasks ?? 0) > (index ?? taskCount - 1);
    return node === submitter || isCopied ? 0 : this.#bytesOf(index);
  }

  /** The bytes of the shared inputs that the machine lacks. */
  sharedBytes(node: NodeId): number {
    if ((this.job.copies.get(node)?.tasks ?? 0) > 0) return 0;
    const packageBytes = node === this.job.submitter ? 0 : (this.#toInstall(node)?.bytes ?? 0);
    return packageBytes + (this.#files?.missingSharedBytes(node) ?? 0);
  }

  /** The time to install the job's environment, once its packages have arrived. */
  installMs(node: NodeId): number {
    const environment = this.#toInstall(node);
    return environment === undefined
      ? 0
      : (install.leastMs + environment.bytes / install.bytesPerMs) / this.speedOf(node);
  }

  resultBytes(node: NodeId, index: number | null): number {
    const staysThere = node === this.job.submitter || this.job.spec.handOn === 'only';
    return staysThere ? 0 : this.#meanResultBytes * this.#weight(index);
  }

  /** Bytes per millisecond from the submitter to the machine. A link is assumed to be symmetric until both ways are measured. */
  inputRate(node: NodeId): number {
    return Math.min(this.#rate(this.job.submitter, node, node), this.sharedInputRate());
  }

  resultRate(node: NodeId): number {
    return this.#rate(node, this.job.submitter, node);
  }

  /** The rate of the submitter's own link, which all inputs share. */
  sharedInputRate(): number {
    const known = this.#work.measured.rateOf(this.job.submitter);
    return known === null || known.ageMs > rateFreshMs ? Infinity : known.bytesPerMs;
  }

  /** The time to send a task's files both ways and to install its programs, if nothing else uses the links. */
  transferMs(node: NodeId, index: number | null): number {
    const inputBytes = this.sharedBytes(node) + this.inputBytes(node, index);
    return (
      this.installMs(node) + inputBytes / this.inputRate(node) + this.resultBytes(node, index) / this.resultRate(node)
    );
  }

  /** Whether the machine has completed a task of this job, so that its run time is more than a forecast. */
  isProven(node: NodeId): boolean {
    return (this.job.tallies.get(node)?.done ?? 0) > 0;
  }

  /** The speed of one of the machine's slots, relative to the other machines. */
  speedOf(node: NodeId): number {
    return this.#speeds.get(node) ?? 1;
  }

  /** The time since an attempt was assigned or started. */
  elapsedMs({ key }: LiveAttempt, since: keyof Pick<Attempt, 'assignedAt' | 'startedAt'>): number {
    const from = findAttemptByKey(this.#work.tasks.task(key.job, key.index), key)?.[since] ?? null;
    return from === null ? 0 : Math.max(0, (this.#work.timeFor(this.job) ?? from) - from);
  }

  /** How much longer an attempt needs its slot. One that is overdue is assumed to need as long again as it is late. */
  runLeftMs(attempt: LiveAttempt): number {
    return Math.abs(
      this.runMs(attempt.node, attempt.key.index) -
        this.elapsedMs(attempt, attempt.state === 'running' ? 'startedAt' : 'assignedAt'),
    );
  }

  #toInstall(node: NodeId): JobEnvironment | undefined {
    const environment = pendingEnvironment(this.job, node);
    if (environment === undefined) return undefined;
    return this.attempts.some((attempt) => attempt.node === node && attempt.state === 'running')
      ? undefined
      : environment;
  }

  #rate(from: NodeId, to: NodeId, worker: NodeId): number {
    const { measured } = this.#work;
    const known = measured.rateOf(from, to) ?? measured.rateOf(to, from) ?? measured.rateOf(this.job.submitter);
    if (known === null) return assumedBytesPerMs[this.isCertain && !this.#isFirstUpload(worker) ? 'good' : 'poor'];
    const isDueForRetry = known.ageMs > rateFreshMs && !this.job.where.has(worker);
    return isDueForRetry ? Math.max(known.bytesPerMs, assumedBytesPerMs.good) : known.bytesPerMs;
  }

  /** A first upload is about to show the link's rate, and a task that starts meanwhile cannot move any more. */
  #isFirstUpload(worker: NodeId): boolean {
    return !this.isProven(worker) && this.attempts.some(({ node, state }) => node === worker && state === 'uploading');
  }

  #bytesOf(index: number | null): number {
    return index === null ? sizesOf(this.job).usualBytes : sizesOf(this.job).bytesOf(index);
  }

  /** How many times as long as an average task this one takes. */
  #weight(index: number | null): number {
    return this.#expected.sizeFactor(this.#bytesOf(index), this.meanInputBytes);
  }

  /** Uploads show the size of results before any task has ended. */
  #uploadSizes(): readonly number[] {
    return this.attempts.flatMap(({ key, state }) => {
      const upload = state === 'uploading' ? this.#work.measured.transferTo(this.job.submitter, key) : null;
      return upload === null ? [] : upload.total / this.#weight(key.index);
    });
  }

  /** A machine is as fast as its probe says, until its run times differ from that by more than chance explains. */
  #estimateRunTimes(guess: RunTimeGuess): void {
    const { ownBytes = 0, sharedBytes = 0 } = this.job.spec.files ?? {};
    const expected = this.#expected;
    const machines = [...this.#speeds].map(([node, speed]) => ({
      node,
      speed,
      ms: expected.trustedMsOn(node, ownBytes),
    }));
    const logarithms = machines.flatMap(({ ms, speed }) => (ms ? Math.log(ms * speed) : []));
    const atUnitSpeed = Math.exp(mean(logarithms) ?? Math.log(expected.typicalMs));
    const scale = this.isCertain ? 1 : guessedMs[guess](ownBytes + sharedBytes) / atUnitSpeed;
    for (const { node, speed, ms } of machines) {
      const probedMs = atUnitSpeed / speed;
      const differs = ms !== null && Math.abs(Math.log(ms / probedMs)) > expected.errorOn(node);
      this.#meanMs.set(node, scale * (differs ? ms : probedMs));
    }
  }

  /** Running tasks show how long tasks take at least: everywhere if none has ended, or on a new machine where all are late. */
  #allowForRunningTasks(): void {
    const running = this.attempts.filter(({ state }) => state === 'running');
    const progressOf = (attempt: LiveAttempt): number =>
      this.elapsedMs(attempt, 'startedAt') / this.runMs(attempt.node, attempt.key.index);
    const everywhere = this.isCertain ? 1 : Math.max(1, ...running.map((attempt) => 2 * progressOf(attempt)));
    const byNode = Map.groupBy(running, ({ node }) => node);
    for (const { node, slots } of this.#work.workers) {
      const own = byNode.get(node) ?? [];
      const isSuspect =
        this.isCertain && !this.isProven(node) && own.length * this.job.spec.slots >= Math.max(1, slots);
      const factor = isSuspect ? Math.max(1, 2 * Math.min(...own.map(progressOf)) - 1) : everywhere;
      this.#meanMs.set(node, factor * (this.#meanMs.get(node) ?? Infinity));
    }
  }
}

/** The speed of one slot of each machine, where the submitter's is 1. A machine without a probe counts as equal. */
export function relativeSpeeds(
  { workers, measured }: Pick<RunningWork, 'workers' | 'measured'>,
  submitter: NodeId,
): ReadonlyMap<NodeId, number> {
  const probed = workers.flatMap((worker) => {
    const speed = worker.slots === 0 ? null : measured.speedOf(worker.node);
    return speed === null ? [] : { worker, ...speed, share: Math.min(1, (speed.quota ?? Infinity) / worker.slots) };
  });
  const speeds = new Map(workers.map(({ node }) => [node, 1]));
  const reference = probed.find(({ worker }) => worker.node === submitter) ?? probed[0];
  if (reference === undefined) return speeds;
  for (const { worker, core, share } of probed) {
    const isSameModel = Boolean(worker.facts) && worker.facts?.processor === reference.worker.facts?.processor;
    const ratio = core / reference.core;
    const isEqual = Math.max(ratio, 1 / ratio) < speedTolerance[isSameModel ? 'sameModel' : 'otherwise'];
    speeds.set(worker.node, ((isEqual ? 1 : ratio) * share) / reference.share);
  }
  return speeds;
}

const mean = (values: readonly number[]): number | null =>
  values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length;
