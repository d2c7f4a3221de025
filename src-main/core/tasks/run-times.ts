import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { digestOf } from '../machine/digest.ts';
import type { Job, Task } from './job.ts';
import { runTimeStartOf } from './input-locality.ts';

/** Size of the moving average, because machines get busier and quieter over time. */
const tasksCounted = 64;
/** Number of commands, and of executables, with statistics; the oldest are evicted. */
const kindsMax = 1_000;

/**
 * Assumed run time without measurements: long enough to be worth a machine of its own, and short compared with
 * transferring very large files.
 */
const defaultRunMs = 60_000;

/** Statistics of the recent tasks on one machine. */
interface RunTimeStats {
  readonly count: number;
  readonly ms: number;
  /** Mean of the squares. */
  readonly squares: number;
}

type RunTimesByNode = Map<NodeId, RunTimeStats>;

/**
 * The expected run time of a job's task on each machine. Includes the file transfer if the job's file sizes are
 * unknown.
 */
export class ExpectedRunTime {
  /** Whether the estimate is based on tasks of the same command. Otherwise it only ranks the machines. */
  readonly isCertain: boolean;
  readonly #known: RunTimesByNode | undefined;
  readonly #others: readonly RunTimesByNode[];
  readonly #scales = new Map<RunTimesByNode, number>();

  /** `others` are the run times of different tasks, which may take longer or shorter. */
  constructor(known?: RunTimesByNode, others: readonly RunTimesByNode[] = []) {
    this.isCertain = known !== undefined;
    this.#known = known ?? others[0];
    this.#others = others;
  }

  /** Returns null if there is no basis for an estimate. */
  msOn(node: NodeId): number | null {
    const own = this.#known?.get(node);
    if (own !== undefined) return own.ms;
    for (const times of this.#others) {
      const other = times.get(node);
      const scale = other === undefined ? 0 : this.#scaleOf(times);
      if (other !== undefined && scale > 0) return scale * other.ms;
    }
    return null;
  }

  /** The factor by which a machine's estimate may be too high: after a single task, it may just have had a long one. */
  marginOn(node: NodeId): number {
    const counts = [this.#known, ...this.#others].map((times) => times?.get(node)?.count ?? 1);
    return 1 + 1 / Math.max(...counts);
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

  /** Ratio of a long task (two standard deviations above the mean) to a typical one; 1 if all take equally long. */
  get longTaskFactor(): number {
    let [deviations, tasks] = [0, 0];
    for (const { count, ms, squares } of this.#known?.values() ?? []) {
      deviations += count * Math.sqrt(Math.max(0, squares / ms ** 2 - 1));
      tasks += count;
    }
    return tasks === 0 ? 1 : 1 + (2 * deviations) / tasks;
  }

  /** Ratio of these tasks' run time to that of `others`, on machines that ran both; 0 if none did. */
  #scaleOf(others: RunTimesByNode): number {
    const known = this.#scales.get(others);
    if (known !== undefined) return known;
    let [ours, theirs] = [0, 0];
    for (const [node, { ms }] of this.#known ?? []) {
      const other = others.get(node);
      if (other === undefined) continue;
      ours += ms;
      theirs += other.ms;
    }
    const scale = theirs === 0 ? 0 : ours / theirs;
    this.#scales.set(others, scale);
    return scale;
  }
}

interface CommandKey {
  /** Digest of the executable and its arguments, with placeholders unexpanded. */
  readonly command: string;
  readonly program: string;
  /** Whether the command has placeholders. */
  readonly varies: boolean;
}

/**
 * Run-time statistics from successful attempts only, because a failing one ends quickly on any machine. They are
 * derived from the jobs, so every machine has them, and they are recomputed after restoring a snapshot.
 */
export class RunTimes {
  readonly #jobs = new Map<JobId, RunTimesByNode>();
  readonly #commands = new Map<string, RunTimesByNode>();
  /**
   * Per executable, the latest job that ran it on several machines. Tasks of one job are comparable; those of different
   * jobs are not.
   */
  readonly #programs = new Map<string, RunTimesByNode>();
  readonly #kinds = new WeakMap<JobSpec, CommandKey>();

  recordSuccess({ id, spec }: Pick<Job, 'id' | 'spec'>, { attempts }: Pick<Task, 'attempts'>): void {
    const latest = attempts.at(-1);
    // Two coordinators may have different clocks.
    const from = latest === undefined ? 0 : runTimeStartOf(spec, latest);
    if (latest === undefined || latest.endedAt === null || latest.endedAt < from) return;
    // A machine that went silent may have slept, so the duration does not reflect its speed.
    if (latest.silentSince !== undefined) return;
    const { node } = latest;
    const ranMs = Math.max(1, latest.endedAt - from);
    const { command, program, varies } = this.#kindOf(spec);
    const own: RunTimesByNode = this.#jobs.get(id) ?? new Map();
    // With placeholders the same command does different work in each job, so machines are only compared within one.
    const ofCommand: RunTimesByNode = varies ? own : (this.#commands.get(command) ?? new Map());
    for (const times of new Set([own, ofCommand])) times.set(node, addSample(times.get(node), ranMs));
    this.#jobs.set(id, own);
    setBounded(this.#commands, command, ofCommand);
    if (own.size > 1) setBounded(this.#programs, program, own);
  }

  forget(job: JobId): void {
    this.#jobs.delete(job);
  }

  /**
   * Estimates from the job's own tasks, falling back to other jobs with the same command, then with the same
   * executable.
   */
  of({ id, spec }: Pick<Job, 'id' | 'spec'>): ExpectedRunTime {
    const { command, program } = this.#kindOf(spec);
    const ofCommand = this.#commands.get(command);
    const others = [ofCommand ?? [], this.#programs.get(program) ?? []].flat();
    return new ExpectedRunTime(this.#jobs.get(id) ?? ofCommand, others);
  }

  #kindOf(spec: JobSpec): CommandKey {
    const known = this.#kinds.get(spec);
    if (known !== undefined) return known;
    const { slots, argv } = spec;
    const kind = {
      command: digestOf([slots, argv]),
      program: digestOf([slots, argv[0]]),
      varies: argv.some((word) => /\{\w+\}/.test(word)),
    };
    this.#kinds.set(spec, kind);
    return kind;
  }
}

function setBounded(kinds: Map<string, RunTimesByNode>, kind: string, times: RunTimesByNode): void {
  kinds.set(kind, times);
  const [oldest] = kinds.size > kindsMax ? kinds.keys() : [];
  if (oldest !== undefined) kinds.delete(oldest);
}

function addSample({ count, ms, squares }: RunTimeStats = { count: 0, ms: 0, squares: 0 }, next: number): RunTimeStats {
  const counted = Math.min(count + 1, tasksCounted);
  return { count: counted, ms: ms + (next - ms) / counted, squares: squares + (next ** 2 - squares) / counted };
}
