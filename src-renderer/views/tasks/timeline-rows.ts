import type { SwarmTimeline } from '../../../shared/contract/job-views.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { naturalOrder } from '../../format/names.ts';

/** The ways of drawing an attempt, in ascending order of importance. */
export const barKinds = ['stopped', 'good', 'busy', 'moved', 'bad'] as const;
export type BarKind = (typeof barKinds)[number];

const kindOf: Readonly<Record<TaskState, BarKind>> = {
  waiting: 'busy',
  assigned: 'busy',
  fetching: 'busy',
  running: 'busy',
  uploading: 'busy',
  succeeded: 'good',
  failed: 'bad',
  'timed-out': 'bad',
  cancelled: 'stopped',
  lost: 'moved',
  rejected: 'moved',
  unknown: 'busy',
};

export interface TimelineBar {
  readonly job: number;
  readonly task: number;
  readonly number: number;
  readonly state: TaskState;
  readonly kind: BarKind;
  readonly row: number;
  readonly lane: number;
  readonly from: number;
  /** When the process started. Before that, the inputs were being fetched. */
  readonly ran: number | null;
  /** When the attempt ended; Infinity while it runs. */
  readonly to: number;
}

type TaskName = Pick<TimelineBar, 'job' | 'task'>;
export const isSameTask = (left: TaskName, right: TaskName): boolean =>
  left.task === right.task && left.job === right.job;

type BarName = TaskName & Pick<TimelineBar, 'number'>;
export const isSameAttemptBar = (left: BarName, right: BarName): boolean =>
  isSameTask(left, right) && left.number === right.number;

/** One machine's row. Attempts that overlap in time are in different lanes, and each lane is in time order. */
export interface TimelineRow {
  readonly id: string;
  readonly machine: string;
  readonly lanes: readonly (readonly TimelineBar[])[];
  /** `bad` counts tasks, as the job's header does. A failed attempt that was not its task's last word is `repeated`. */
  readonly counts: Readonly<Record<BarKind | 'repeated', number>>;
}

/** `wanted` holds the ids of the machines to include; null for all. */
export function buildTimelineRows(
  { machines, attempts }: SwarmTimeline,
  wanted: ReadonlySet<string> | null,
): readonly TimelineRow[] {
  const rows = machines
    .filter(({ id }) => wanted?.has(id) !== false)
    .sort((one, other) => naturalOrder(one.name, other.name))
    .map(({ id, name }) => ({
      id,
      machine: name,
      lanes: [] as TimelineBar[][],
      counts: { stopped: 0, good: 0, busy: 0, moved: 0, bad: 0, repeated: 0 },
    }));
  const rowAt = machines.map(({ id }) => rows.findIndex((row) => row.id === id));
  const inOrder = attempts.assignedAt.map((at, index) => [at, index] as const).sort(([left], [right]) => left - right);
  const taskAt = (index: number): string => `${attempts.job[index]}.${attempts.task[index]}`;
  const deciding = new Map<string, number>();
  for (const [, index] of inOrder)
    if (attempts.state[deciding.get(taskAt(index)) ?? -1] !== 'succeeded') deciding.set(taskAt(index), index);

  for (const [from, index] of inOrder) {
    const at = rowAt[attempts.machine[index] ?? -1] ?? -1;
    const row = rows[at];
    const state = attempts.state[index];
    if (row === undefined || state === undefined) continue;
    const kind = kindOf[state];
    row.counts[kind === 'bad' && deciding.get(taskAt(index)) !== index ? 'repeated' : kind] += 1;
    const free = row.lanes.findIndex((lane) => (lane.at(-1)?.to ?? 0) <= from);
    const lane = free === -1 ? row.lanes.length : free;
    (row.lanes[lane] ??= []).push({
      job: attempts.job[index] ?? 0,
      task: attempts.task[index] ?? 0,
      number: attempts.number[index] ?? 0,
      state,
      kind,
      row: at,
      lane,
      from,
      ran: attempts.startedAt[index] ?? null,
      to: attempts.endedAt[index] ?? Infinity,
    });
  }
  return rows;
}

export interface PixelSpan {
  readonly x: number;
  readonly width: number;
  /** The most important of the bars that share a pixel. */
  bar: TimelineBar;
}

export interface TimelineRange {
  readonly from: number;
  readonly to: number;
}

export const leastStretchMs = 20;

/** From the first of the attempts to the end of the last. */
export function extentOf(bars: readonly TimelineBar[], now: number): TimelineRange {
  const from = bars.reduce((least, bar) => Math.min(least, bar.from), Infinity);
  const to = bars.reduce((most, bar) => Math.max(most, bar.to === Infinity ? now : bar.to), from + leastStretchMs);
  return { from, to };
}

/**
 * When a task left one attempt, and when it reached the next. The next may start before the first is known to have
 * ended, so the move starts no later than it ends.
 */
export const moveBetween = (left: TimelineBar, next: TimelineBar): TimelineRange => ({
  from: Math.min(left.to, Math.max(left.from, next.from)),
  to: Math.max(left.from, next.from),
});

/** The spans to draw for a lane. Bars narrower than a pixel are merged, so there are never more spans than pixels. */
export function spansOf(
  lane: readonly TimelineBar[],
  { from, to }: TimelineRange,
  pixels: number,
  now: number,
): readonly PixelSpan[] {
  const spans: PixelSpan[] = [];
  const scale = pixels / (to - from);
  for (const bar of lane) {
    const end = Math.min(bar.to, Math.max(now, bar.from));
    if (end < from || bar.from > to) continue;
    const x = Math.max(0, (bar.from - from) * scale);
    const width = Math.min(pixels, (end - from) * scale) - x;
    if (width >= 1) {
      spans.push({ x, width, bar });
      continue;
    }
    const last = spans.at(-1);
    const column = Math.floor(x);
    if (last?.x !== column || last.width !== 1) spans.push({ x: column, width: 1, bar });
    else if (barKinds.indexOf(bar.kind) > barKinds.indexOf(last.bar.kind)) last.bar = bar;
  }
  return spans;
}

/** The attempt in a lane at a given time, or the nearest within `reach`. */
export function barAt(lane: readonly TimelineBar[], at: number, reach: number): TimelineBar | null {
  let nearest: TimelineBar | null = null;
  let distance: number = reach;
  for (const bar of lane) {
    const away = Math.max(0, bar.from - at, at - bar.to);
    if (away > distance) continue;
    nearest = bar;
    distance = away;
  }
  return nearest;
}

const tickStepsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 15_000, 30_000].concat(
  [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * 60_000),
);
const dayMs = 24 * 3_600_000;

/** Axis ticks as round offsets from `zero`, no more than `most`. */
export function ticksOf({ from, to }: TimelineRange, zero: number, most: number): readonly number[] {
  const least = (to - from) / most;
  const step = tickStepsMs.find((each) => each >= least) ?? Math.ceil(least / dayMs) * dayMs;
  const first = Math.ceil((from - zero) / step) * step;
  return Array.from({ length: Math.floor((to - zero - first) / step) + 1 }, (_, index) => first + index * step);
}
