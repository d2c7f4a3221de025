import { evictOldest } from '../../../shared/domain/collections.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { commandKindOf } from './command-kinds.ts';
import type { Job, Task } from './job.ts';
import type { AttemptResult } from './commands.ts';
import { addSample, isSlow, isTrusted, type RunTimesByNode } from './run-time-stats.ts';
import { sizesOf } from './task-sizes.ts';

/** Number of commands, and of executables, with statistics; the oldest are evicted. */
const kindsMax = 1_000;

/** The run time of a typical task when nothing was measured. */
const defaultRunMs = 60_000;
/** The share of the run time that is assumed to grow with the input's size, and the weight of that against samples. */
const sizePrior = { share: 0.9, weight: 0.05 };
/** The relative variance of run times that is assumed until a machine has run two tasks. */
const variancePrior = 0.1;

/** Tells whether a machine's entry in these run times is too old, or rests on too little, to keep tasks from it. */
type IsStale = (times: RunTimesByNode, node: NodeId) => boolean;

export type EstimatedJob = Pick<Job, 'id' | 'spec'> & Partial<Pick<Job, 'submittedAt'>>;

/** The run times and result sizes seen so far for a job's tasks. */
export class ExpectedRunTime {
  /** Whether the estimate is based on tasks of the same command. Otherwise it only ranks the machines. */
  readonly isCertain: boolean;
  /** Ratio of a long task (two standard deviations up) to a typical one of the same size; 1 if all take equally long. */
  readonly longTaskFactor: number;
  /** The share of the run time that grows with the input's size, by linear regression within each machine. */
  readonly #sizeShare: number;
  /** The relative variance of run times that neither the machine nor the size explains. */
  readonly #variance: number;
  readonly #known: RunTimesByNode | undefined;
  readonly #others: readonly RunTimesByNode[];
  readonly #isStale: IsStale;
  readonly #scales = new Map<RunTimesByNode, number>();

  /** `others` are the run times of different tasks, which may take longer or shorter. */
  constructor(known?: RunTimesByNode, others: readonly RunTimesByNode[] = [], isStale: IsStale = () => false) {
    this.#isStale = isStale;
    this.isCertain = known !== undefined;
    this.#known = known ?? others[0];
    this.#others = others;
    // Variances and the covariance are relative to each machine's means, so that machines can be pooled.
    let ofMs = 0;
    let ofBytes = 0;
    let ofBoth = 0;
    let tasks = 0;
    for (const { count, ms, bytes, msSquared, bytesSquared, msTimesBytes } of known?.values() ?? []) {
      tasks += count;
      ofMs += count * (msSquared / ms ** 2 - 1);
      if (bytes === 0) continue;
      ofBytes += count * (bytesSquared / bytes ** 2 - 1);
      ofBoth += count * (msTimesBytes / (ms * bytes) - 1);
    }
    const slope = (ofBoth + sizePrior.weight * sizePrior.share) / (ofBytes + sizePrior.weight);
    this.#sizeShare = Math.max(0, Math.min(1, slope));
    const unexplained = ofMs - 2 * this.#sizeShare * ofBoth + this.#sizeShare ** 2 * ofBytes;
    this.longTaskFactor = 1 + 2 * Math.sqrt(Math.max(0, unexplained) / Math.max(1, tasks));
    this.#variance = (Math.max(0, unexplained) + variancePrior) / (tasks - (known?.size ?? 0) + 1);
  }

  /** Two standard errors of the machine's run time, relative to it: after a few tasks, it may just have had long ones. */
  errorOn(node: NodeId): number {
    return 2 * Math.sqrt(this.#variance / (this.#known?.get(node)?.count ?? 1));
  }

  /** How many times as long a task with `bytes` of input takes as one with `otherBytes`. */
  sizeFactor(bytes: number, otherBytes: number): number {
    return otherBytes === 0 ? 1 : 1 + this.#sizeShare * (bytes / otherBytes - 1);
  }

  /** The run time for `bytes` of input, by default as much as so far. Null if there is no basis for an estimate. */
  msOn(node: NodeId, bytes?: number): number | null {
    const own = this.#known?.get(node);
    if (own !== undefined) return own.ms * this.sizeFactor(bytes ?? own.bytes, own.bytes);
    for (const times of this.#others) {
      const other = times.get(node);
      const scale = other === undefined ? 0 : this.#scaleOf(times);
      if (other !== undefined && scale > 0) return scale * other.ms;
    }
    return null;
  }

  /** Like `msOn`, but null for a machine that deserves another try. */
  trustedMsOn(node: NodeId, bytes: number): number | null {
    const source = [this.#known, ...this.#others].find((times) => times?.has(node));
    return source === undefined || this.#isStale(source, node) ? null : this.msOn(node, bytes);
  }

  /** The size of the results of a task with `bytes` of input; null if no such task has ended. */
  resultBytes(bytes: number): number | null {
    if (!this.isCertain) return null;
    let sum = 0;
    for (const stats of this.#known?.values() ?? [])
      sum += stats.count * stats.resultBytes * this.sizeFactor(bytes, stats.bytes);
    return sum / this.count;
  }

  /** Number of tasks that the estimate is based on. */
  get count(): number {
    let sum = 0;
    for (const { count } of this.#known?.values() ?? []) sum += count;
    return sum;
  }

  /** The run time on an average machine; a default if nothing was measured. */
  get typicalMs(): number {
    let sum = 0;
    for (const { ms } of this.#known?.values() ?? []) sum += ms;
    return sum === 0 ? defaultRunMs : sum / (this.#known?.size ?? 1);
  }

  /** Ratio of these tasks' run time to that of `others`, on machines that ran both; 0 if none did. */
  #scaleOf(others: RunTimesByNode): number {
    const known = this.#scales.get(others);
    if (known !== undefined) return known;
    let ours = 0;
    let theirs = 0;
    for (const [node, { ms }] of this.#known ?? []) {
      const other = others.get(node);
      if (other === undefined || this.#isStale(others, node)) continue;
      ours += ms;
      theirs += other.ms;
    }
    const scale = theirs === 0 ? 0 : ours / theirs;
    this.#scales.set(others, scale);
    return scale;
  }
}

/**
 * Run-time statistics from successful attempts only, because a failing one ends quickly on any machine. They are
 * derived from the jobs, so every machine has them, and they are recomputed after restoring a snapshot.
 */
export class RunTimes {
  readonly #jobs = new Map<JobId, RunTimesByNode>();
  readonly #commands = new Map<string, RunTimesByNode>();
  /**
   * Per program and machine, the latest job that ran there and elsewhere, oldest first. Tasks of one job are comparable;
   * those of different jobs are not.
   */
  readonly #programs = new Map<string, Map<NodeId, RunTimesByNode>>();

  /** Without the worker's `result`, as after a snapshot, the run time is taken from the attempt's timestamps. */
  recordSuccess(
    job: Pick<Job, 'id' | 'spec' | 'taskCount'>,
    task: Pick<Task, 'index' | 'attempts' | 'outputs'>,
    result?: AttemptResult,
  ): void {
    const { id, spec } = job;
    const latest = task.attempts.at(-1);
    // A machine that went silent may have slept, so the duration does not reflect its speed.
    if (latest === undefined || latest.endedAt === null || latest.silentSince !== undefined) return;
    const { node, assignedAt, startedAt, endedAt } = latest;
    const ranMs = result?.ranMs ?? endedAt - (startedAt ?? assignedAt);
    // Two coordinators may have different clocks.
    if (ranMs < 0) return;
    const { command, program, varies } = commandKindOf(spec);
    const compared = this.#programs.get(program) ?? new Map<NodeId, RunTimesByNode>();
    const sample = {
      ms: Math.max(1, ranMs),
      bytes: sizesOf(job).bytesOf(task.index),
      resultBytes: (result ?? task).outputs?.bytes ?? 0,
      at: endedAt,
      rounds: 1 + slowRounds(compared.get(node), node),
    };
    const own: RunTimesByNode = this.#jobs.get(id) ?? new Map();
    // With placeholders the same command does different work in each job, so machines are only compared within one.
    const ofCommand: RunTimesByNode = varies ? own : (this.#commands.get(command) ?? new Map());
    const isNewMachine = !own.has(node);
    for (const times of new Set([own, ofCommand])) addSample(times, node, sample);
    this.#jobs.set(id, own);
    evictOldest(this.#commands.set(command, ofCommand), kindsMax);
    if (own.size === 1 || !isNewMachine) return;
    for (const each of own.keys()) {
      compared.delete(each);
      compared.set(each, own);
    }
    evictOldest(this.#programs.set(program, compared), kindsMax);
  }

  forget(job: JobId): void {
    this.#jobs.delete(job);
  }

  /**
   * Estimates from the job's own tasks, falling back to other jobs with the same command, then with the same
   * program. Those have aged until `submittedAt`.
   */
  of({ id, spec, submittedAt }: EstimatedJob): ExpectedRunTime {
    const { command, program } = commandKindOf(spec);
    const ofCommand = this.#commands.get(command);
    const own = this.#jobs.get(id);
    const ofProgram = [...new Set(this.#programs.get(program)?.values())].reverse();
    const others = [...(ofCommand === undefined ? [] : [ofCommand]), ...ofProgram];
    return new ExpectedRunTime(own ?? ofCommand, others, (times, node) => {
      const stats = times.get(node);
      return times !== own && stats !== undefined && !isTrusted(times, stats, submittedAt ?? stats.at);
    });
  }
}

/** A machine that is slow again continues the count of an earlier job. */
function slowRounds(times: RunTimesByNode | undefined, node: NodeId): number {
  const stats = times?.get(node);
  return times !== undefined && stats !== undefined && isSlow(times, stats) ? stats.rounds : 0;
}
