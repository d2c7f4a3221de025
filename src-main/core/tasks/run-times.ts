import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { digestOf } from '../machine/digest.ts';
import type { Job, Task } from './job.ts';
import { beganAt } from './known-files.ts';

/** So many of the latest tasks count: machines get busier, and quieter again. */
const tasksCounted = 64;
/** Commands, and programs, that are remembered; those that came first go. */
const kindsMax = 1_000;

/** Long enough for a program to be worth a machine of its own, and short beside the way of very large files. */
const guessMs = 60_000;

/** Of the latest tasks on one machine. */
interface Mean {
  readonly count: number;
  readonly ms: number;
  /** Mean of the squares. */
  readonly squares: number;
}

type Times = Map<NodeId, Mean>;

/** How long a task of a job takes its machine; with its files, where nobody knows how large they are. */
export class Expected {
  /** By tasks of the same command. Otherwise it only says how machines compare. */
  readonly isCertain: boolean;
  readonly #known: Times | undefined;
  readonly #others: readonly Times[];
  readonly #scales = new Map<Times, number>();

  /** `others`: of tasks that may take longer or shorter. */
  constructor(known?: Times, others: readonly Times[] = []) {
    this.isCertain = known !== undefined;
    this.#known = known ?? others[0];
    this.#others = others;
  }

  /** Null where nobody can say. */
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

  /** By what factor the estimate for a machine may be too high: after a single task, it may just have had a long one. */
  marginOn(node: NodeId): number {
    const counts = [this.#known, ...this.#others].map((times) => times?.get(node)?.count ?? 1);
    return 1 + 1 / Math.max(...counts);
  }

  /** Tasks that it rests on. */
  get count(): number {
    let sum = 0;
    for (const { count } of this.#known?.values() ?? []) sum += count;
    return sum;
  }

  /** On an average machine; a guess where nothing is known. */
  get usualMs(): number {
    let sum = 0;
    for (const { ms } of this.#known?.values() ?? []) sum += ms;
    return sum === 0 ? guessMs : sum / (this.#known?.size ?? 1);
  }

  /** How many times as long as usual a long one takes, two standard deviations above the mean: 1 where all are alike. */
  get long(): number {
    let [deviations, tasks] = [0, 0];
    for (const { count, ms, squares } of this.#known?.values() ?? []) {
      deviations += count * Math.sqrt(Math.max(0, squares / ms ** 2 - 1));
      tasks += count;
    }
    return tasks === 0 ? 1 : 1 + (2 * deviations) / tasks;
  }

  /** How much longer than others these tasks take, as seen where both ran; 0 where none did. */
  #scaleOf(others: Times): number {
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

interface Kind {
  /** The same program with the same arguments, placeholders as they were typed. */
  readonly command: string;
  readonly program: string;
  /** Whether the command has placeholders. */
  readonly varies: boolean;
}

/**
 * How long tasks took, by the attempts that succeeded: one that fails is over soon wherever it is. It follows from the list of
 * jobs, so every machine knows it, and whoever begins with a snapshot counts it again.
 */
export class RunTimes {
  readonly #jobs = new Map<JobId, Times>();
  readonly #commands = new Map<string, Times>();
  /** Of the latest job that ran a program on several machines: its tasks can be compared, those of different jobs cannot. */
  readonly #programs = new Map<string, Times>();
  readonly #kinds = new WeakMap<JobSpec, Kind>();

  /** A task has succeeded. */
  note({ id, spec }: Pick<Job, 'id' | 'spec'>, { attempts }: Pick<Task, 'attempts'>): void {
    const latest = attempts.at(-1);
    // Two coordinators may have different clocks.
    const from = latest === undefined ? 0 : beganAt(spec, latest);
    if (latest === undefined || latest.endedAt === null || latest.endedAt < from) return;
    // Its machine may have slept, which says nothing about its speed.
    if (latest.silentSince !== undefined) return;
    const { node } = latest;
    const ranMs = Math.max(1, latest.endedAt - from);
    const { command, program, varies } = this.#kindOf(spec);
    const own: Times = this.#jobs.get(id) ?? new Map();
    // With placeholders the same command does different work in each job, so machines are only compared within one.
    const ofCommand: Times = varies ? own : (this.#commands.get(command) ?? new Map());
    for (const times of new Set([own, ofCommand])) times.set(node, withOne(times.get(node), ranMs));
    this.#jobs.set(id, own);
    keep(this.#commands, command, ofCommand);
    if (own.size > 1) keep(this.#programs, program, own);
  }

  forget(job: JobId): void {
    this.#jobs.delete(job);
  }

  /** By the job's own tasks; where these say nothing yet, by others of the same command, and then of the same program. */
  of({ id, spec }: Pick<Job, 'id' | 'spec'>): Expected {
    const { command, program } = this.#kindOf(spec);
    const ofCommand = this.#commands.get(command);
    const others = [ofCommand ?? [], this.#programs.get(program) ?? []].flat();
    return new Expected(this.#jobs.get(id) ?? ofCommand, others);
  }

  #kindOf(spec: JobSpec): Kind {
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

function keep(kinds: Map<string, Times>, kind: string, times: Times): void {
  kinds.set(kind, times);
  const [oldest] = kinds.size > kindsMax ? kinds.keys() : [];
  if (oldest !== undefined) kinds.delete(oldest);
}

function withOne({ count, ms, squares }: Mean = { count: 0, ms: 0, squares: 0 }, next: number): Mean {
  const counted = Math.min(count + 1, tasksCounted);
  return { count: counted, ms: ms + (next - ms) / counted, squares: squares + (next ** 2 - squares) / counted };
}
