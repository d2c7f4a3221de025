import type { JobRun } from './timeline-job-runs.ts';
import {
  isSameAttemptBar,
  isSameTask,
  moveBetween,
  spansOf,
  type TimelineBar,
  type BarKind,
  type TimelineRow,
  type TimelineRange,
} from './timeline-rows.ts';

export interface TimelineColours extends Readonly<Record<BarKind, string>> {
  readonly line: string;
  readonly text: string;
  readonly surface: string;
  readonly sunken: string;
}

/** Resolves the current theme's colours from the style sheet, because a canvas cannot use CSS variables. */
export function readTimelineColours(probe: HTMLElement): TimelineColours {
  const colour = (name: string): string => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  return {
    good: colour('good-fill'),
    busy: colour('accent-fill'),
    bad: colour('bad-fill'),
    moved: colour('warn-fill'),
    stopped: colour('quiet-fill'),
    line: colour('line'),
    text: colour('text-soft'),
    surface: colour('surface'),
    sunken: colour('surface-sunken'),
  };
}

/** A row with label lines above its lanes, which name the jobs that the machine ran. */
export interface LabelledRow extends TimelineRow {
  readonly runs: readonly (readonly JobRun[])[];
  /** A height that all lanes share, however many there are. */
  readonly height?: number | undefined;
}

export interface TimelineScene {
  readonly rows: readonly LabelledRow[];
  readonly jobNames: ReadonlyMap<number, string>;
  readonly stretch: TimelineRange;
  /** Attempts that ended before this time are not included. */
  readonly knownSince: number;
  readonly ticks: readonly { readonly at: number; readonly label: string }[];
  readonly now: number;
  readonly width: number;
  /** The selected bar. All attempts of its task are highlighted. */
  readonly chosen: TimelineBar | null;
  /** Attempts of one job whose tasks are followed to their next machine while no bar is selected. */
  readonly moved: readonly TimelineBar[];
  /** The highlighted job, with all others dimmed; null for none. */
  readonly job: number | null;
}

export const axisHeight = 22;
const rowPadding = 8;
const runHeight = 16;
/** The opacity of jobs other than the highlighted one. */
const othersAlpha = 0.28;
/** Tall enough for the two lines of text beside a row. */
const leastRowHeight = 44;

const laneHeight = ({ lanes: { length }, height }: LabelledRow): number =>
  height !== undefined
    ? Math.min(16, (height - rowPadding) / Math.max(1, length))
    : length > 24
      ? 4
      : length > 6
        ? 8
        : 16;
const contentHeight = (row: LabelledRow): number =>
  row.runs.length * runHeight + row.lanes.length * laneHeight(row) + rowPadding;
export const rowHeight = (row: LabelledRow): number => row.height ?? Math.max(leastRowHeight, contentHeight(row));

/** The y coordinates at which a row's job labels and its lanes start. */
function topsOf(row: LabelledRow, top: number): { readonly runs: number; readonly lanes: number } {
  const runs = top + (rowHeight(row) - contentHeight(row) + rowPadding) / 2;
  return { runs, lanes: runs + row.runs.length * runHeight };
}

export interface TimelineHit {
  readonly row: LabelledRow;
  readonly lane: readonly TimelineBar[];
  /** The job labels in the line under the pointer. */
  readonly runs: readonly JobRun[];
}

/** Hit-tests a y coordinate; null below all rows. */
export function hitAt(rows: readonly LabelledRow[], y: number): TimelineHit | null {
  let top = axisHeight;
  for (const row of rows) {
    if (y < top + rowHeight(row)) {
      const tops = topsOf(row, top);
      const lane = row.lanes[Math.floor((y - tops.lanes) / laneHeight(row))];
      return { row, lane: lane ?? [], runs: row.runs[Math.floor((y - tops.runs) / runHeight)] ?? [] };
    }
    top += rowHeight(row);
  }
  return null;
}

export function drawTimeline(context: CanvasRenderingContext2D, scene: TimelineScene, colours: TimelineColours): void {
  const { rows, stretch, width, ticks, knownSince } = scene;
  const xOf = timeToX(scene);
  const height = rows.reduce((sum, row) => sum + rowHeight(row), axisHeight);
  context.clearRect(0, 0, width, height);
  context.font = '11px system-ui, sans-serif';
  if (knownSince > stretch.from) {
    context.fillStyle = colours.sunken;
    context.fillRect(0, axisHeight, Math.min(width, xOf(knownSince)), height);
  }
  for (const { at, label } of ticks) {
    const x = Math.round(xOf(at));
    context.fillStyle = colours.line;
    context.fillRect(x, axisHeight - 4, 1, height);
    context.fillStyle = colours.text;
    if (x + 4 + context.measureText(label).width < width) context.fillText(label, x + 4, axisHeight - 8);
  }
  let top = axisHeight;
  const chain: { readonly bar: TimelineBar; readonly y: number }[] = [];
  const followed = scene.chosen === null ? scene.moved : [scene.chosen];
  for (const row of rows) {
    context.fillStyle = colours.line;
    context.fillRect(0, top, width, 1);
    const tops = topsOf(row, top);
    for (const [line, runs] of row.runs.entries())
      drawRuns(context, runs, { ...scene, top: tops.runs + line * runHeight }, colours);
    drawLanes(context, row, { ...scene, top: tops.lanes }, colours);
    for (const [lane, bars] of row.lanes.entries())
      for (const bar of bars)
        if (followed.some((each) => isSameTask(bar, each)))
          chain.push({ bar, y: tops.lanes + (lane + 0.5) * laneHeight(row) });
    top += rowHeight(row);
  }
  for (const attempts of Map.groupBy(chain, ({ bar }) => bar.task).values())
    drawHandOvers(context, attempts, scene, colours);
}

const timeToX =
  ({ stretch, width }: TimelineScene) =>
  (at: number): number =>
    ((at - stretch.from) / (stretch.to - stretch.from)) * width;

/** Draws a line from the end of each attempt to the start of the same task's next attempt. */
function drawHandOvers(
  context: CanvasRenderingContext2D,
  chain: readonly { readonly bar: TimelineBar; readonly y: number }[],
  scene: TimelineScene,
  colours: TimelineColours,
): void {
  const xOf = timeToX(scene);
  const inOrder = [...chain].sort((left, right) => left.bar.number - right.bar.number);
  context.strokeStyle = colours.text;
  context.lineWidth = 1.5;
  for (const [at, { bar, y }] of inOrder.entries()) {
    const next = inOrder[at + 1];
    if (next === undefined) continue;
    const { from, to } = moveBetween(bar, next.bar);
    path(context, [xOf(from), y, xOf(to), next.y], true);
  }
}

/** Draws job names over the periods in which they ran on a machine. Each name may extend up to the next one. */
function drawRuns(
  context: CanvasRenderingContext2D,
  runs: readonly JobRun[],
  scene: TimelineScene & { readonly top: number },
  colours: TimelineColours,
): void {
  const { top, width, job, jobNames } = scene;
  const xOf = timeToX(scene);
  for (const run of runs) {
    const from = Math.max(0, xOf(run.from));
    const to = Math.min(width, xOf(run.to));
    if (to <= 0 || from >= width) continue;
    const next = runs.reduce((least, other) => (other.from > run.from ? Math.min(least, other.from) : least), Infinity);
    const line = top + runHeight - 4;
    context.globalAlpha = job === null || job === run.job ? 1 : othersAlpha;
    context.fillStyle = colours.text;
    context.fillRect(from, line, Math.max(1, to - from - 2), 1);
    context.fillRect(from, line, 1, 3);
    const maxWidth = Math.min(width, xOf(next)) - from - 10;
    context.fillText(truncateToWidth(context, jobNames.get(run.job) ?? '', maxWidth), from, line - 3);
    context.globalAlpha = 1;
  }
}

/** Truncates a text to fit a width; empty if only a few letters would remain. */
function truncateToWidth(context: CanvasRenderingContext2D, text: string, maxWidth: number): string {
  const wide = context.measureText(text).width;
  if (wide <= maxWidth) return text;
  const letters = Math.floor((text.length * maxWidth) / wide) - 1;
  return letters < 4 ? '' : `${text.slice(0, letters).trimEnd()}…`;
}

function drawLanes(
  context: CanvasRenderingContext2D,
  row: LabelledRow,
  scene: TimelineScene & { readonly top: number },
  colours: TimelineColours,
): void {
  const { stretch, width, now, top, chosen, job } = scene;
  const height = laneHeight(row);
  const inner = Math.max(1, height - (height > 8 ? 3 : 1));
  const xOf = timeToX(scene);
  for (const [lane, bars] of row.lanes.entries()) {
    const y = top + lane * height;
    const spans = spansOf(bars, stretch, width, now);
    // Failed and moved attempts are drawn last, on top, and with a minimum width so that they stay visible.
    for (const isBad of [false, true])
      for (const { x, width: wide, bar } of spans) {
        if ((bar.kind === 'bad' || bar.kind === 'moved') !== isBad) continue;
        const shown = Math.max(isBad ? 3 : 1, wide > 4 ? wide - 1 : wide);
        context.globalAlpha = job === null || job === bar.job ? 1 : othersAlpha;
        drawBarShape(context, bar.kind, { x, y, width: shown, height: inner }, colours);
        const began = xOf(bar.ran ?? Math.min(bar.to, now)) - x;
        // The bar is drawn thinner for the time in which inputs were fetched and the process had not started.
        if (began >= 2 && wide >= 4 && inner >= 3 && bar.kind !== 'moved') {
          context.fillStyle = colours.surface;
          context.fillRect(x, y, Math.min(began, shown), inner / 3);
          context.fillRect(x, y + (2 * inner) / 3, Math.min(began, shown), inner / 3 + 1);
        }
        context.globalAlpha = 1;
        if (chosen === null || !isSameTask(chosen, bar)) continue;
        context.strokeStyle = colours.text;
        context.lineWidth = isSameAttemptBar(bar, chosen) ? 2.5 : 1;
        context.strokeRect(x, y, shown, inner);
      }
  }
}

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Each kind of bar has its own shape, so that it can be told apart without colour. */
export function drawBarShape(
  context: CanvasRenderingContext2D,
  kind: BarKind,
  box: Box,
  colours: TimelineColours,
): void {
  const { x, y, width, height } = box;
  context.fillStyle = colours[kind];
  context.strokeStyle = colours[kind];
  if (kind === 'stopped') {
    context.fillRect(x, y + height / 3, width, Math.max(1, height / 3));
    return;
  }
  if (kind === 'moved' && width > 6) {
    context.lineWidth = 1.5;
    context.strokeRect(x + 0.75, y + 0.75, width - 1.5, height - 1.5);
    const tip = x + width - 2;
    path(context, [tip - 5, y + 2, tip, y + height / 2, tip - 5, y + height - 2]);
    context.fill();
    return;
  }
  context.fillRect(x, y, width, height);
  context.strokeStyle = colours.surface;
  // Clipping is slow, and a hairline has no room for stripes.
  if (kind === 'busy' && width > 6 && height >= 3) {
    context.save();
    context.beginPath();
    context.rect(x, y, width, height);
    context.clip();
    context.lineWidth = 1.5;
    // Diagonal stripes, drawn only across the visible part of the bar.
    for (let at = x - (x % 7); at < x + width + height; at += 7)
      path(context, [at, y + height, at + height / 2, y], true);
    context.restore();
  }
  if (kind !== 'bad' || width < 10 || height < 6) return;
  const middle = x + width / 2;
  const arm = Math.min(4, height / 2 - 1.5);
  context.lineWidth = 2;
  path(context, [middle - arm, y + height / 2 - arm, middle + arm, y + height / 2 + arm], true);
  path(context, [middle - arm, y + height / 2 + arm, middle + arm, y + height / 2 - arm], true);
}

function path(context: CanvasRenderingContext2D, points: readonly number[], isLine = false): void {
  context.beginPath();
  for (let at = 0; at < points.length; at += 2) context.lineTo(points[at] ?? 0, points[at + 1] ?? 0);
  if (isLine) context.stroke();
}
