import type { FencingToken, JobId, NodeId, SessionId, WallTime } from '../../../shared/domain/ids.ts';
import { tasksPerBlock, type MutableTask, type Task } from './job.ts';

/** One value per task, or a single value shared by all tasks. */
type Column<Value> = readonly Value[];

/** Tasks of one block, by index, as columns of small numbers. */
export type PackedBlock = readonly [
  block: number,
  count: number,
  /** Each task's offset in the block minus its position in this list. */
  places: Column<number>,
  /** Machines with their sessions. The reason for each assignment is dropped. */
  machines: readonly (readonly [NodeId, SessionId])[],
  machine: Column<number>,
  firstToken: number,
  /** Delta-encoded. */
  tokens: Column<number>,
  firstAssignedAt: number,
  assigned: Column<number>,
  /** Milliseconds since assignment. */
  started: Column<number | null>,
  ended: Column<number>,
  peakBytes: Column<number | null>,
];

interface StoredBlock {
  readonly count: number;
  /** When the block's last attempt ended. */
  readonly endedAt: number;
  /** A `PackedBlock` as JSON: a tenth of the memory of its tasks, and ready for a snapshot. */
  readonly text: string;
}

/** A group of a job's tasks that is loaded on demand. */
export interface TaskPortion {
  /** When the group's last attempt ended; Infinity if one may still be running. */
  readonly endedAt: number;
  readonly tasks: () => Iterable<Task>;
}

/** Whether a task can be packed: it succeeded on its first attempt, and only the machine and times need recording. */
export function isPackable({ state, reason, attempts, attemptCount, outputs, ...task }: Task): boolean {
  const [only] = attempts;
  if (state !== 'succeeded' || reason !== '' || outputs !== null || attemptCount !== 1 || only === undefined)
    return false;
  if (task.failures + task.broken + task.lost + task.avoided.length > 0) return false;
  const { outcome, assignedAt, startedAt, endedAt } = only;
  const isWhole = [assignedAt, startedAt ?? 0, endedAt].every(Number.isSafeInteger);
  return isWhole && only.state === 'succeeded' && outcome?.type === 'exited' && outcome.exitCode === 0;
}

/** Compact storage for the simply successful tasks of a long job, in blocks whose tasks have all ended. */
export class PackedTasks {
  readonly #blocks = new Map<number, StoredBlock>();
  #count = 0;
  /** Cache of the most recently read block. */
  #lastUnpacked: { readonly block: number; readonly tasks: ReadonlyMap<number, Task> } | null = null;

  get count(): number {
    return this.#count;
  }

  /** Whether this task's block is packed, which implies that all its tasks have been touched. */
  covers(index: number): boolean {
    return this.#blocks.has(blockOf(index));
  }

  /** The returned task must not be modified. */
  get(job: JobId, index: number): Task | undefined {
    const block = blockOf(index);
    const stored = this.#blocks.get(block);
    if (stored === undefined) return undefined;
    if (this.#lastUnpacked?.block !== block)
      this.#lastUnpacked = { block, tasks: new Map(unpack(job, stored.text).map((task) => [task.index, task])) };
    return this.#lastUnpacked.tasks.get(index);
  }

  /** Packs tasks of one block, sorted by index. The block must not be packed already. */
  put(tasks: readonly Task[]): void {
    if (tasks.length > 0) this.#set(pack(tasks));
  }

  /** Removes and returns the tasks of a block, so that they can be modified. */
  take(job: JobId, index: number): MutableTask[] {
    const stored = this.#blocks.get(blockOf(index));
    if (stored === undefined) return [];
    this.#blocks.delete(blockOf(index));
    this.#count -= stored.count;
    this.#lastUnpacked = null;
    return unpack(job, stored.text);
  }

  /** Returns the tasks of the highest-numbered block. */
  latest(job: JobId): readonly MutableTask[] {
    const text = this.textOf([...this.#blocks.keys()].reduce((most, block) => Math.max(most, block), -1));
    return text === '' ? [] : unpack(job, text);
  }

  /** Returns one portion per block, most recently ended first. A block is unpacked only when its tasks are read. */
  portions(job: JobId): readonly TaskPortion[] {
    return [...this.#blocks.values()]
      .sort((left, right) => right.endedAt - left.endedAt)
      .map(({ endedAt, text }) => ({ endedAt, tasks: () => unpack(job, text) }));
  }

  /** Returns a block as JSON; empty if it is not packed. */
  textOf(block: number): string {
    return this.#blocks.get(block)?.text ?? '';
  }

  /** The indices of the tasks that are packed here, except in blocks that are the same in `other`. */
  *indicesDifferingFrom(other: PackedTasks): Generator<number, undefined> {
    for (const [block, { text }] of this.#blocks)
      if (text !== other.textOf(block)) yield* packedIndicesOf(JSON.parse(text) as PackedBlock);
  }

  clone(): PackedTasks {
    const clone = new PackedTasks();
    for (const [block, stored] of this.#blocks) clone.#blocks.set(block, stored);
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
    this.#lastUnpacked = null;
  }
}

const blockOf = (index: number): number => Math.floor(index / tasksPerBlock);

function pack(tasks: readonly Task[]): PackedBlock {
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
    column(deltas(attempts.map(({ token }) => token))),
    attempts[0]?.assignedAt ?? 0,
    column(deltas(attempts.map(({ assignedAt }) => assignedAt))),
    column(attempts.map(({ startedAt, assignedAt }) => (startedAt === null ? null : startedAt - assignedAt))),
    column(attempts.map(({ endedAt, assignedAt }) => (endedAt ?? 0) - assignedAt)),
    column(
      attempts.map(({ outcome }) => (outcome !== null && 'peakBytes' in outcome ? (outcome.peakBytes ?? null) : null)),
    ),
  ];
}

function unpack(job: JobId, text: string): MutableTask[] {
  const [
    block,
    count,
    offsets,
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
  let token = firstToken;
  let assignedAt = firstAssignedAt;
  return packedIndicesOf([block, count, offsets]).map((index, at): MutableTask => {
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
          number: 1,
          node,
          session,
          token: token as FencingToken,
          state: 'succeeded',
          reason: '',
          assignedAt: assignedAt as WallTime,
          startedAt: startedAfter === null ? null : ((assignedAt + startedAfter) as WallTime),
          endedAt: (assignedAt + (valueAt(ended, at) ?? 0)) as WallTime,
          outcome: { type: 'exited', exitCode: 0, ...(peakBytes === null ? {} : { peakBytes }) },
        },
      ],
      attemptCount: 1,
      failures: 0,
      broken: 0,
      lost: 0,
      avoided: [],
      outputs: null,
    };
  });
}

function lastEndOf(block: PackedBlock): number {
  const [, count, , , , , , firstAssignedAt, assigned, , ended] = block;
  let assignedAt = firstAssignedAt;
  let last = 0;
  for (let at = 0; at < count; at++) {
    assignedAt += valueAt(assigned, at) ?? 0;
    last = Math.max(last, assignedAt + (valueAt(ended, at) ?? 0));
  }
  return last;
}

/** Returns the indices of the tasks in a packed block. */
export const packedIndicesOf = ([block, count, offsets]:
  readonly [...PackedBlock] | readonly [number, number, Column<number>]): readonly number[] =>
  Array.from({ length: count }, (_, at) => block * tasksPerBlock + at + (valueAt(offsets, at) ?? 0));

const column = <Value>(values: readonly Value[]): Column<Value> =>
  values.every((value) => value === values[0]) ? values.slice(0, 1) : values;

const valueAt = <Value>(values: Column<Value>, at: number): Value | undefined =>
  values.length === 1 ? values[0] : values[at];

/** Delta-encodes the values; the first delta is 0. */
const deltas = (values: readonly number[]): readonly number[] =>
  values.map((value, at) => value - (values[at - 1] ?? value));
