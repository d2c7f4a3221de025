import { describe, expect, it } from 'vitest';
import type { SwarmTimeline } from '../../../shared/contract/job-views.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { busyShare, jobRunsOf } from '../../../src-renderer/views/tasks/timeline-job-runs.ts';
import {
  barAt,
  buildTimelineRows,
  moveBetween,
  spansOf,
  ticksOf,
} from '../../../src-renderer/views/tasks/timeline-rows.ts';

type Attempt = readonly [task: number, machine: number, state: TaskState, from: number, to: number | null];

const timelineOf = (attempts: readonly Attempt[], jobs: readonly number[] = []): SwarmTimeline => ({
  since: 0,
  isWhole: true,
  jobs: [],
  machines: ['attic', 'studio'].map((name) => ({ id: name, name })),
  attempts: {
    job: attempts.map((_, place) => jobs[place] ?? 1),
    task: attempts.map(([task]) => task),
    number: attempts.map(() => 1),
    machine: attempts.map(([, machine]) => machine),
    state: attempts.map(([, , state]) => state),
    assignedAt: attempts.map(([, , , from]) => from),
    startedAt: attempts.map(([, , , from]) => from),
    endedAt: attempts.map(([, , , , to]) => to),
  },
});

describe('a timeline', () => {
  it('has a row for each machine, and separate lanes for overlapping attempts', () => {
    const [attic, studio] = buildTimelineRows(
      timelineOf([
        [2, 0, 'running', 15, null],
        [0, 0, 'succeeded', 0, 10],
        [1, 0, 'lost', 5, 20],
        [3, 1, 'failed', 30, 40],
        [4, 0, 'running', 25, null],
      ]),
      null,
    );
    expect(attic?.lanes.map((lane) => lane.map(({ task }) => task))).toEqual([
      [0, 2],
      [1, 4],
    ]);
    expect(attic?.counts).toEqual({ good: 1, busy: 2, moved: 1, bad: 0, stopped: 0, repeated: 0 });
    expect(studio?.counts.bad).toBe(1);
    expect(barAt(attic?.lanes[0] ?? [], 12, 3)?.task).toBe(0);
    expect(barAt(attic?.lanes[0] ?? [], 12, 1)).toBeNull();
  });

  it('counts a task as failed once, and not at all if it has succeeded since', () => {
    const timeline = timelineOf([
      [0, 0, 'failed', 0, 10],
      [0, 1, 'failed', 10, 20],
      [1, 0, 'failed', 20, 30],
      [1, 1, 'succeeded', 30, 40],
    ]);
    expect(buildTimelineRows(timeline, null).map(({ counts }) => counts)).toMatchObject([
      { bad: 0, repeated: 2 },
      { bad: 1, good: 1, repeated: 0 },
    ]);
  });

  it.each([
    { lostAt: 10, move: { from: 10, to: 20 } },
    { lostAt: 30, move: { from: 20, to: 20 } },
    { lostAt: null, move: { from: 20, to: 20 } },
  ])('draws a move forwards if the first attempt ends at $lostAt', ({ lostAt, move }) => {
    const timeline = timelineOf([
      [0, 0, 'lost', 0, lostAt],
      [0, 1, 'succeeded', 20, 40],
    ]);
    const [left, next] = buildTimelineRows(timeline, null).flatMap(({ lanes }) => lanes.flat());
    expect(left && next && moveBetween(left, next)).toEqual(move);
  });

  it('lists the jobs that ran on a machine, longest first, and gives its share of busy time', () => {
    const timeline = timelineOf(
      [
        [0, 1, 'succeeded', 0, 30],
        [1, 1, 'succeeded', 33, 60],
        [0, 1, 'succeeded', 10, 20],
        [1, 1, 'running', 50, null],
        [0, 1, 'succeeded', 12, 14],
        [0, 0, 'succeeded', 0, 100],
      ],
      [7, 7, 8, 8, 9, 7],
    );
    const [studio, ...others] = buildTimelineRows(timeline, new Set(['studio']));
    if (studio === undefined) throw new Error('no row');
    expect(others).toEqual([]);
    expect(jobRunsOf(studio, 5, 70)).toEqual([
      [{ job: 7, from: 0, to: 60 }],
      [
        { job: 8, from: 50, to: 70 },
        { job: 8, from: 10, to: 20 },
      ],
    ]);
    expect(busyShare(studio, { from: 20, to: 70 })).toBeCloseTo(47 / 50);
    expect(busyShare(studio, { from: 30, to: 33 })).toBe(0);
  });

  it('merges bars narrower than a pixel, and never hides a failure', () => {
    const tasks = Array.from({ length: 10_000 }, (_, index): Attempt => {
      return [index, 0, index === 5_000 ? 'failed' : 'succeeded', index * 10, index * 10 + 10];
    });
    const [lane = []] = buildTimelineRows(timelineOf(tasks), null)[0]?.lanes ?? [];
    const spans = spansOf(lane, { from: 0, to: 100_000 }, 500, 100_000);
    expect(spans).toHaveLength(500);
    expect(spans.flatMap(({ x, bar }) => (bar.kind === 'bad' ? [[x, bar.task]] : []))).toEqual([[250, 5_000]]);
    expect(spansOf(lane, { from: 50_000, to: 50_100 }, 500, 100_000).map(({ bar }) => bar.task)).toContain(5_000);
  });

  it('has ticks at round times, whatever its length', () => {
    expect(ticksOf({ from: 1_000, to: 1_450 }, 1_000, 5)).toEqual([0, 100, 200, 300, 400]);
    expect(ticksOf({ from: 1_000, to: 601_000 }, 1_000, 6)).toEqual([0, 120_000, 240_000, 360_000, 480_000, 600_000]);
    expect(ticksOf({ from: 0, to: 40 * 86_400_000 }, 0, 8)).toHaveLength(9);
  });
});
