import type { FencingToken, JobId, NodeId, SessionId, WallTime } from '../../../shared/domain/ids.ts';
import { tasksPerBlock, type MutableTask, type Task } from './job.ts';

/** A value for each task, or a single one that all of them have. */
type Column<Value> = readonly Value[];

/** Tasks of one block, by index, as columns of small numbers. */
export type PackedBlock = readonly [
  block: number,
  count: number,
  /** Place in the block, less the place in this list. */
  places: Column<number>,
  /** Machines with their sessions. Why each was chosen is forgotten. */
  machines: readonly (readonly [NodeId, SessionId])[],
  machine: Column<number>,
  firstToken: number,
  /** Each less the one before. */
  tokens: Column<number>,
  firstAssignedAt: number,
  assigned: Column<number>,
  /** Since it was assigned. */
  started: Column<number | null>,
  ended: Column<number>,
  peakBytes: Column<number | null>,
];

interface Kept {
  readonly count: number;
  /** When the last of its attempts ended. */
  readonly endedAt: number;
  /** A `PackedBlock` as JSON: a tenth of the memory of its tasks, and ready for a snapshot. */
  readonly text: string;
}

/** Some tasks of a job. */
export interface TaskPortion {
  /** When the last of their attempts ended; Infinity where one may go on. */
  readonly endedAt: number;
  readonly tasks: () => Iterable<Task>;
}

/** Whether there is nothing to tell of a task but where it succeeded, and when. */
export function isPlain({ state, reason, attempts, attemptCount, outputs, ...task }: Task): boolean {
  const [only] = attempts;
  if (state !== 'succeeded' || reason !== '' || outputs !== null || attemptCount !== 1 || only === undefined)
    return false;
  if (task.failures + task.broken + task.lost + task.avoided.length > 0) return false;
  const { outcome, assignedAt, startedAt, endedAt } = only;
  const isWhole = [assignedAt, startedAt ?? 0, endedAt].every(Number.isSafeInteger);
  return isWhole && only.state === 'succeeded' && outcome?.type === 'exited' && outcome.exitCode === 0;
}

/** The plain tasks of a long job, in blocks all of whose tasks have ended. */
export class PackedTasks {
  readonly #blocks = new Map<number, Kept>();
  #count = 0;
  /** The one that was read last. */
  #open: { readonly block: number; readonly tasks: ReadonlyMap<number, Task> } | null = null;

  get count(): number {
    return this.#count;
  }

  /** Whether the block of this task is here: then something has happened to all of its tasks. */
  covers(index: number): boolean {
    return this.#blocks.has(blockOf(index));
  }

  /** Not to be changed. */
  get(job: JobId, index: number): Task | undefined {
    const block = blockOf(index);
    const kept = this.#blocks.get(block);
    if (kept === undefined) return undefined;
    if (this.#open?.block !== block)
      this.#open = { block, tasks: new Map(unpacked(job, kept.text).map((task) => [task.index, task])) };
    return this.#open.tasks.get(index);
  }

  /** Tasks of one block, by index; the block is not here. */
  put(tasks: readonly Task[]): void {
    if (tasks.length > 0) this.#set(packed(tasks));
  }

  /** Takes the tasks of a block out, to be changed. */
  take(job: JobId, index: number): MutableTask[] {
    const kept = this.#blocks.get(blockOf(index));
    if (kept === undefined) return [];
    this.#blocks.delete(blockOf(index));
    this.#count -= kept.count;
    this.#open = null;
    return unpacked(job, kept.text);
  }

  /** Those of the block with the highest numbers. */
  latest(job: JobId): readonly MutableTask[] {
    const text = this.textOf([...this.#blocks.keys()].reduce((most, block) => Math.max(most, block), -1));
    return text === '' ? [] : unpacked(job, text);
  }

  /** The tasks of each block, those that ended last first; a block is unpacked when its tasks are asked for. */
  portions(job: JobId): readonly TaskPortion[] {
    return [...this.#blocks.values()]
      .sort((left, right) => right.endedAt - left.endedAt)
      .map(({ endedAt, text }) => ({ endedAt, tasks: () => unpacked(job, text) }));
  }

  /** One of its blocks as JSON, by number; empty where it is not here. */
  textOf(block: number): string {
    return this.#blocks.get(block)?.text ?? '';
  }

  /** The indices of the tasks that are packed here, except in blocks that are the same in `other`. */
  *indicesBeyond(other: PackedTasks): Generator<number, undefined> {
    for (const [block, { text }] of this.#blocks)
      if (text !== other.textOf(block)) yield* indicesOf(JSON.parse(text) as PackedBlock);
  }

  clone(): PackedTasks {
    const clone = new PackedTasks();
    for (const [block, kept] of this.#blocks) clone.#blocks.set(block, kept);
    clone.#count = this.#count;
    return clone;
  }

  /** JSON of all blocks, in order. */
  text(): string {
    const blocks = [...this.#blocks].sort(([left], [right]) => left - right);
    return `[${blocks.map(([, { text }]) => text).join(',')}]`;
  }

  static restore(blocks: readonly PackedBlock[]): PackedTasks {
    const tasks = new PackedTasks();
    for (const block of blocks) tasks.#set(block);
    return tasks;
  }

  #set(packedBlock: PackedBlock): void {
    const [block, count] = packedBlock;
    this.#blocks.set(block, { count, endedAt: lastEndOf(packedBlock), text: JSON.stringify(packedBlock) });
    this.#count += count;
    this.#open = null;
  }
}

const blockOf = (index: number): number => Math.floor(index / tasksPerBlock);

function packed(tasks: readonly Task[]): PackedBlock {
  const block = blockOf(tasks[0]?.index ?? 0);
  const attempts = tasks.flatMap((task) => task.attempts);
  const machines = new Map(attempts.map(({ node, session }) => [session, node]));
  const sessions = [...machines.keys()];
  return [
    block,
    tasks.length,
    column(tasks.map(({ index }, at) => index - block * tasksPerBlock - at)),
    sessions.map((session) => [machines.get(session) ?? ('' as NodeId), session]),
    column(attempts.map(({ session }) => sessions.indexOf(session))),
    attempts[0]?.token ?? 0,
    column(steps(attempts.map(({ token }) => token))),
    attempts[0]?.assignedAt ?? 0,
    column(steps(attempts.map(({ assignedAt }) => assignedAt))),
    column(attempts.map(({ startedAt, assignedAt }) => (startedAt === null ? null : startedAt - assignedAt))),
    column(attempts.map(({ endedAt, assignedAt }) => (endedAt ?? 0) - assignedAt)),
    column(
      attempts.map(({ outcome }) => (outcome !== null && 'peakBytes' in outcome ? (outcome.peakBytes ?? null) : null)),
    ),
  ];
}

function unpacked(job: JobId, text: string): MutableTask[] {
  const [
    block,
    count,
    places,
    machines,
    machine,
    firstToken,
    tokens,
    firstAssignedAt,
    assigned,
    started,
    ended,
    peaks,
  ] = JSON.parse(text) as PackedBlock;
  let [token, assignedAt] = [firstToken, firstAssignedAt];
  return indicesOf([block, count, places]).map((index, at): MutableTask => {
    const [node, session] = machines[valueAt(machine, at) ?? 0] ?? ['' as NodeId, '' as SessionId];
    const peakBytes = valueAt(peaks, at) ?? null;
    const startedAfter = valueAt(started, at) ?? null;
    token += valueAt(tokens, at) ?? 0;
    assignedAt += valueAt(assigned, at) ?? 0;
    return {
      job,
      index,
      state: 'succeeded',
      reason: '',
      attempts: [
        {
          ...{ number: 1, node, session, token: token as FencingToken, state: 'succeeded', reason: '' },
          assignedAt: assignedAt as WallTime,
          startedAt: startedAfter === null ? null : ((assignedAt + startedAfter) as WallTime),
          endedAt: (assignedAt + (valueAt(ended, at) ?? 0)) as WallTime,
          outcome: { type: 'exited', exitCode: 0, ...(peakBytes === null ? {} : { peakBytes }) },
        },
      ],
      ...{ attemptCount: 1, failures: 0, broken: 0, lost: 0, avoided: [], outputs: null },
    };
  });
}

function lastEndOf(block: PackedBlock): number {
  const [, count, , , , , , firstAssignedAt, assigned, , ended] = block;
  let [assignedAt, last] = [firstAssignedAt, 0];
  for (let at = 0; at < count; at++) {
    assignedAt += valueAt(assigned, at) ?? 0;
    last = Math.max(last, assignedAt + (valueAt(ended, at) ?? 0));
  }
  return last;
}

/** Which tasks are in a block. */
export const indicesOf = ([block, count, places]:
  readonly [...PackedBlock] | readonly [number, number, Column<number>]): readonly number[] =>
  Array.from({ length: count }, (_, at) => block * tasksPerBlock + at + (valueAt(places, at) ?? 0));

const column = <Value>(values: readonly Value[]): Column<Value> =>
  values.every((value) => value === values[0]) ? values.slice(0, 1) : values;

const valueAt = <Value>(values: Column<Value>, at: number): Value | undefined =>
  values.length === 1 ? values[0] : values[at];

/** Each number less the one before; the first is 0. */
const steps = (values: readonly number[]): readonly number[] =>
  values.map((value, at) => value - (values[at - 1] ?? value));
