import type { TimelineBar, TimelineRow, TimelineRange } from './timeline-rows.ts';

/** A period in which a machine worked on one job, including short pauses. */
export interface JobRun {
  readonly job: number;
  readonly from: number;
  to: number;
}

const linesMax = 2;

const barsByStart = ({ lanes }: TimelineRow): readonly TimelineBar[] =>
  lanes.flat().sort((left, right) => left.from - right.from);

/**
 * The periods in which each job ran on a machine, packed into a few lines. The longest are placed first, and those that
 * do not fit are left out.
 */
export function jobRunsOf(row: TimelineRow, pauseMs: number, now: number): readonly (readonly JobRun[])[] {
  const runs: JobRun[] = [];
  const latest = new Map<number, JobRun>();
  for (const { job, from, to: end } of barsByStart(row)) {
    const to = Math.max(from, Math.min(end, now));
    const known = latest.get(job);
    if (known !== undefined && from - known.to <= pauseMs) {
      known.to = Math.max(known.to, to);
      continue;
    }
    const run = { job, from, to };
    latest.set(job, run);
    runs.push(run);
  }
  // The last task of one job and the first of the next may overlap a little.
  const overlapMs = pauseMs / 2;
  const lines: JobRun[][] = [];
  for (const run of runs.sort(
    (left, right) => right.to - right.from - (left.to - left.from) || left.from - right.from,
  )) {
    const free = lines.find((line) =>
      line.every((other) => other.to - run.from <= overlapMs || run.to - other.from <= overlapMs),
    );
    if (free !== undefined) free.push(run);
    else if (lines.length < linesMax) lines.push([run]);
  }
  return lines;
}

/** The share of a time range in which a machine had at least one task. */
export function busyShare(row: TimelineRow, { from, to }: TimelineRange): number {
  let busy = 0;
  let until = from;
  for (const bar of barsByStart(row)) {
    const end = Math.min(bar.to, to);
    busy += Math.max(0, end - Math.max(bar.from, until));
    until = Math.max(until, end);
  }
  return to > from ? busy / (to - from) : 0;
}
