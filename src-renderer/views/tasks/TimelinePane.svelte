<script lang="ts">
  import type { Snippet } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import type { SwarmTimeline } from '../../../shared/contract/job-views.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { formatClock, formatDuration, formatMinute } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import {
    axisHeight,
    readTimelineColours,
    drawTimeline,
    hitAt,
    rowHeight,
    type TimelineColours,
    type TimelineHit,
  } from './timeline-drawing.ts';
  import { busyShare, jobRunsOf } from './timeline-job-runs.ts';
  import {
    barAt,
    extentOf,
    isSameAttemptBar,
    isSameTask,
    leastStretchMs,
    buildTimelineRows,
    ticksOf,
    type TimelineBar,
    type TimelineRow,
    type TimelineRange,
  } from './timeline-rows.ts';
  import { describeRow } from './timeline-words.ts';
  import TimelineLegend from './TimelineLegend.svelte';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';

  interface Props {
    timeline: SwarmTimeline | null;
    failure: Failure | null;
    now: number;
    /** The time span to show for all jobs, in milliseconds back from now; null to fit the attempts of a single job. */
    lastMs?: number | null;
    /** The ids of the machines to show; null for all. */
    wanted?: ReadonlySet<string> | null;
    /** Rows have one line, and scroll if there are many. */
    isCompact?: boolean;
    /** Shown below the chart while nothing is pointed at. */
    about?: string;
    nameOf?: (bar: TimelineBar) => string | undefined;
    /** Why the attempt went to its machine. */
    reasonOf?: (bar: TimelineBar) => string | undefined;
    onopen: (bar: TimelineBar) => void;
    onmachine?: (id: string) => void;
    /** Extra controls shown beside the zoom buttons. */
    choice?: Snippet;
    /** Shown instead of the chart if nothing ran. */
    nothing: Snippet;
  }
  const {
    timeline,
    failure,
    now,
    lastMs = null,
    wanted = null,
    isCompact = false,
    about = '',
    ...more
  }: Props = $props();
  const { nameOf, reasonOf, onopen, onmachine, choice, nothing } = $derived(more);
  const app = useApp();
  const isDark = new MediaQuery('(prefers-color-scheme: dark)');
  const plainRows = $derived(timeline === null ? [] : buildTimelineRows(timeline, wanted));
  const bars = $derived(plainRows.flatMap((row) => row.lanes.flat()));
  /** More lines than these would hide the bars. */
  const moved = $derived(
    lastMs === null
      ? bars
          .filter(({ kind }) => kind === 'moved')
          .sort((one, other) => one.to - other.to)
          .slice(-20)
      : [],
  );
  const jobNames = $derived(new Map(timeline?.jobs.map(({ id, name }) => [id, name])));

  /** The distance between axis labels, and the distance by which the pointer may miss a bar, in pixels. */
  const tickPixels = 96;
  const reachPixels = 4;
  /** A pause in a job that is shorter than this share of the time span does not split the job's label line. */
  const pauseShare = 1 / 60;
  /** The largest canvas dimension that browsers render. */
  const canvasPixelsMax = 32_000;
  let width = $state(0);
  let canvas = $state<HTMLCanvasElement>();
  let names = $state<HTMLElement>();
  let probe = $state<HTMLElement>();
  let colours = $state.raw<TimelineColours | null>(null);
  /**
   * The zoomed range; null shows everything, including future attempts. With `isLatest` the range moves along with the
   * current time.
   */
  let zoomed = $derived.by((): (TimelineRange & { readonly isLatest: boolean }) | null => {
    // Changing the time span resets the zoom.
    void lastMs;
    return null;
  });
  let picked = $state.raw<TimelineBar | null>(null);
  let pointed = $state.raw<{ at: number; bar: TimelineBar | null } | null>(null);
  let dragged = false;

  const all = $derived(lastMs === null ? extentOf(bars, now) : { from: now - lastMs, to: now });
  const begin = $derived(all.from);
  const stretch = $derived.by((): TimelineRange => {
    if (zoomed === null) return all;
    return zoomed.isLatest ? { from: all.to - (zoomed.to - zoomed.from), to: all.to } : zoomed;
  });
  const rows = $derived(
    plainRows.map((row) => ({
      ...row,
      runs: lastMs === null ? [] : jobRunsOf(row, lastMs * pauseShare, now),
      height: isCompact ? Math.max(20, Math.min(48, Math.floor(160 / plainRows.length))) : undefined,
    })),
  );
  /** The selected bar, with its current data. */
  const chosen = $derived.by(() => {
    const bar = picked;
    return bar === null ? null : (bars.find((each) => isSameAttemptBar(each, bar)) ?? null);
  });
  const shown = $derived(chosen ?? pointed?.bar ?? null);
  const height = $derived(rows.reduce((sum, row) => sum + rowHeight(row), axisHeight));
  const ticks = $derived.by(() => {
    const most = Math.max(1, width / tickPixels);
    if (lastMs === null)
      return ticksOf(stretch, begin, most).map((after) => ({ at: begin + after, label: formatDuration(after) }));
    const midnight = new Date(stretch.from).setHours(0, 0, 0, 0);
    return ticksOf(stretch, midnight, most).map((after) => {
      const at = midnight + after;
      return { at, label: at % 60_000 === 0 ? formatMinute(at) : formatClock(at, at) };
    });
  });

  $effect(() => {
    // Read these values so that the colours are recomputed when the theme changes.
    void [isDark.current, app.appearance.theme];
    if (probe !== undefined) colours = readTimelineColours(probe);
  });

  $effect(() => {
    const context = canvas?.getContext('2d');
    if (canvas === undefined || !context || colours === null || width === 0) return;
    const scale = Math.min(window.devicePixelRatio, canvasPixelsMax / height);
    canvas.width = Math.round(width * scale);
    canvas.height = Math.round(height * scale);
    context.setTransform(scale, 0, 0, scale, 0, 0);
    const knownSince = timeline?.isWhole === false ? timeline.since : 0;
    const job = lastMs === null ? null : (chosen?.job ?? null);
    drawTimeline(
      context,
      { rows, jobNames, stretch, knownSince, ticks, now, width, chosen: shown, moved, job },
      colours,
    );
  });

  /** The zoom centre while no bar is selected. In the timeline of all jobs it is the current time. */
  const centre = $derived(lastMs !== null && zoomed?.isLatest !== false ? stretch.to : (stretch.from + stretch.to) / 2);

  /** Zooms so that the time `around` keeps its position on the screen. */
  function zoom(factor: number, around = centre): void {
    const span = Math.max(leastStretchMs, (stretch.to - stretch.from) * factor);
    if (span >= all.to - all.from) zoomed = null;
    else show(around - ((around - stretch.from) / (stretch.to - stretch.from)) * span, span);
  }

  function show(from: number, span: number): void {
    const first = Math.max(all.from, Math.min(from, all.to - span));
    zoomed = { from: first, to: first + span, isLatest: from >= all.to - span };
  }

  function choose(bar: TimelineBar | undefined): void {
    if (bar === undefined) return;
    picked = bar;
    const span = stretch.to - stretch.from;
    const isSeen = bar.from <= stretch.to && bar.to >= stretch.from;
    if (!isSeen) show(bar.from - span / 2, span);
    names?.children[bar.row]?.scrollIntoView({ block: 'nearest' });
  }

  /** Selects the previous or next attempt on the same machine, or the nearest one on the machine above or below. */
  function step(along: number, across: number): void {
    const busy = rows.filter(({ lanes }) => lanes.length > 0);
    if (chosen === null) return choose(busy[0]?.lanes[0]?.[0]);
    const from = chosen;
    const place = busy.findIndex(({ id }) => id === rows[from.row]?.id);
    const row = busy[place + across]?.lanes.flat().sort((left, right) => left.from - right.from) ?? [];
    if (across === 0) return choose(row[row.findIndex((bar) => isSameAttemptBar(bar, from)) + along]);
    choose(
      row.reduce<TimelineBar | undefined>((best, bar) => (best && away(best) <= away(bar) ? best : bar), undefined),
    );
    function away(bar: TimelineBar): number {
      return Math.abs(bar.from - from.from);
    }
  }

  const keys: Readonly<Record<string, () => void>> = {
    ArrowRight: () => step(1, 0),
    ArrowLeft: () => step(-1, 0),
    ArrowDown: () => step(0, 1),
    ArrowUp: () => step(0, -1),
    '+': () => zoom(0.5, chosen?.from),
    '-': () => zoom(2, chosen?.from),
    '0': () => (zoomed = null),
    Enter: () => chosen && onopen(chosen),
  };
  function press(event: KeyboardEvent): void {
    const act = event.ctrlKey || event.metaKey || event.altKey ? undefined : keys[event.key];
    if (act === undefined) return;
    event.preventDefault();
    pointed = null;
    act();
  }

  const momentAt = (x: number): number => stretch.from + (x / width) * (stretch.to - stretch.from);

  function point(event: PointerEvent): void {
    if (event.buttons === 1 && zoomed !== null) {
      dragged ||= Math.abs(event.movementX) > 1;
      const span = stretch.to - stretch.from;
      show(stretch.from - (event.movementX / width) * span, span);
    }
    const at = momentAt(event.offsetX);
    const hit = hitAt(rows, event.offsetY);
    const reach = (reachPixels / width) * (stretch.to - stretch.from);
    pointed = { at, bar: hit === null ? null : (barAt(hit.lane, at, reach) ?? namedAt(hit, at)) };
  }

  /** The nearest attempt of the job whose label is under the pointer. */
  function namedAt({ row, runs }: TimelineHit, at: number): TimelineBar | null {
    const run = runs.find(({ from, to }) => from <= at && to >= at);
    if (run === undefined) return null;
    return barAt(
      row.lanes.flat().filter(({ job }) => job === run.job),
      at,
      Infinity,
    );
  }

  function pick(): void {
    if (!dragged) picked = pointed?.bar ?? null;
    dragged = false;
  }

  function turn(event: WheelEvent): void {
    if (!event.ctrlKey && !event.metaKey && event.deltaX === 0) return;
    event.preventDefault();
    const span = stretch.to - stretch.from;
    if (event.ctrlKey || event.metaKey) zoom(Math.exp(event.deltaY / 200), momentAt(event.offsetX));
    else if (zoomed !== null) show(stretch.from + (event.deltaX / width) * span, span);
  }

  function wheel(node: HTMLElement): () => void {
    // Svelte's own listeners are passive, so the browser would zoom the page too.
    node.addEventListener('wheel', turn, { passive: false });
    return () => node.removeEventListener('wheel', turn);
  }

  function words(bar: TimelineBar): string {
    const tries = bar.number === 1 ? '' : t('jobs.attemptSuffix', { number: bar.number });
    const lasted = formatDuration(Math.min(bar.to, now) - (bar.ran ?? bar.from));
    const how =
      bar.kind === 'busy'
        ? t('jobs.stateFor', { state: translatedTerm(bar.state), duration: lasted })
        : t('jobs.stateAfter', { state: translatedTerm(bar.state), duration: lasted });
    const next = bars.find((each) => isSameTask(each, bar) && each.number === bar.number + 1);
    const what = t('jobs.attemptSummary', {
      task: nameOf?.(bar) ?? t('jobs.taskNumber', { number: bar.task + 1 }),
      attempt: tries,
      machine: rows[bar.row]?.machine ?? '—',
      outcome: how,
      time: formatClock(bar.from, now),
    });
    return next === undefined
      ? what
      : t('jobs.attemptMoved', { summary: what, machine: rows[next.row]?.machine ?? '—' });
  }

  function momentWords(at: number): string {
    const busy = bars.filter((bar) => bar.from <= at && Math.min(bar.to, now) >= at);
    const count = formatNumber(busy.length);
    if (lastMs === null)
      return t('jobs.cursorElapsed', { time: formatClock(at, now), duration: formatDuration(at - begin), count });
    if (timeline !== null && !timeline.isWhole && at < timeline.since)
      return t('jobs.cursorNotShown', { time: formatClock(at, now) });
    const idle = rows.filter((_, row) => !busy.some((bar) => bar.row === row)).map(({ machine }) => machine);
    return idle.length === 0
      ? t('jobs.cursorAllBusy', { time: formatClock(at, now), count })
      : t('jobs.cursorSomeIdle', { time: formatClock(at, now), count, names: formatNameSummary(idle) });
  }

  function countWords(row: TimelineRow): string {
    const isAway = app.peers.view?.peers.some(({ id, state }) => id === row.id && state !== 'online');
    return isAway && row.counts.busy > 0 ? t('jobs.awayWithTasks', { count: row.counts.busy }) : describeRow(row);
  }

  /** Describes for what share of the shown (and known) time a machine was busy, and how many attempts failed. */
  function shareWords(row: TimelineRow): string {
    const known = { from: Math.max(stretch.from, timeline?.since ?? 0), to: Math.min(stretch.to, now) };
    const share = busyShare(row, known);
    if (share === 0) return t('jobs.nothingRan');
    const failed = row.lanes
      .flat()
      .filter(({ kind, from, to }) => kind === 'bad' && from < known.to && to > known.from);
    const busy = t('jobs.busyPercent', { percent: Math.max(1, Math.round(share * 100)) });
    return failed.length === 0 ? busy : `${busy}${t('jobs.failedSuffix', { failed: failed.length })}`;
  }
</script>

<section class={['card', { compact: isCompact }]} aria-label={t('common.timeline')}>
  <span hidden bind:this={probe}></span>
  {#if failure && timeline === null}<FailureCard title={t('jobs.timelineLoadFailed')} {failure} />
  {:else if timeline === null}<Skeleton rows={isCompact ? 2 : 4} />
  {:else}
    {#if choice || bars.length > 0}<div class="head">
        {#if colours && bars.length > 0}<TimelineLegend
            {colours}
            bars={bars.filter(({ from, to }) => from <= stretch.to && to >= stretch.from)}
            explainsThin={!isCompact && lastMs === null}
          />{/if}
        <div class="acts">
          {@render choice?.()}
          {#if bars.length > 0}<div class="acts">
              <button type="button" class="button button-small" data-repeats onclick={() => zoom(0.5, chosen?.from)}>
                {t('common.zoomIn')}
              </button>
              <button
                type="button"
                class="button button-small"
                disabled={zoomed === null}
                data-repeats
                onclick={() => zoom(2, chosen?.from)}
              >
                {t('common.zoomOut')}
              </button>
              <button
                type="button"
                class="button button-small"
                disabled={zoomed === null}
                onclick={() => (zoomed = null)}
              >
                {t('common.all')}
              </button>
            </div>{/if}
        </div>
      </div>{/if}
    {#if bars.length === 0}{@render nothing()}{:else}
      <div class="picture">
        <ul bind:this={names} aria-label={t('common.machines')}>
          {#each rows as row (row.id)}<li style:height="{rowHeight(row)}px">
              {#if onmachine}<button
                  type="button"
                  class="row-link truncate"
                  title={row.machine}
                  onclick={() => onmachine(row.id)}
                >
                  {row.machine}
                </button>{:else}<strong class="truncate" title={row.machine}>{row.machine}</strong>{/if}
              <span class="hint" title={countWords(row)}>{lastMs === null ? countWords(row) : shareWords(row)}</span>
            </li>{/each}
        </ul>
        <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
        <div
          class="canvas"
          role="application"
          aria-label={t('jobs.timelineHelp')}
          aria-describedby="timeline-words"
          tabindex="0"
          bind:clientWidth={width}
          onkeydown={press}
          onpointerdown={point}
          onpointermove={point}
          onpointerleave={() => (pointed = null)}
          onclick={pick}
          ondblclick={() => shown && onopen(shown)}
          {@attach wheel}
        >
          <canvas bind:this={canvas} style:height="{height}px"></canvas>
          {#if pointed}<span
              class="moment"
              style:left="{((pointed.at - stretch.from) / (stretch.to - stretch.from)) * 100}%"
            ></span>{/if}
        </div>
      </div>
      <div class="words">
        <p id="timeline-words" aria-live="polite">
          {#if shown && lastMs !== null}<strong>{jobNames.get(shown.job)}</strong> {words(shown)}
          {:else if shown}{const reason = $derived(reasonOf?.(shown))}{words(shown)}{reason
              ? t('jobs.chosenBecause', { reason })
              : ''}
          {:else if pointed}{momentWords(pointed.at)}
          {:else}{t('jobs.timelineSummary', {
              attempts: bars.length,
              machines: rows.filter(({ lanes }) => lanes.length > 0).length,
              duration: formatDuration(all.to - all.from),
            })}{#if !timeline.isWhole}
              {t('jobs.timelineTruncated', { time: formatClock(timeline.since, now) })}{/if}{#if about !== ''}. {about}{/if}{/if}
        </p>
        {#if chosen}<button type="button" class="button button-small" onclick={() => chosen && onopen(chosen)}>
            {t('jobs.itsOutput')}
          </button>{/if}
      </div>
    {/if}
  {/if}
</section>

<style>
  .head,
  .words {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 8px 16px;
    min-height: 46px;
    padding: 8px 14px;
  }
  .acts {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  .picture {
    display: grid;
    grid-template-columns: minmax(104px, 22%) minmax(0, 1fr);
  }
  ul {
    padding-top: 22px;
  }
  li {
    display: grid;
    align-content: center;
    padding-inline: 14px 2px;
    overflow: hidden;
    border-top: 1px solid var(--line);
    line-height: 1.3;
  }
  li .hint {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .canvas {
    position: relative;
    overflow: hidden;
    touch-action: pan-y;
  }
  canvas {
    display: block;
    width: 100%;
  }
  .moment {
    position: absolute;
    inset-block: 0;
    width: 1px;
    background: var(--text-soft);
    pointer-events: none;
  }
  .words {
    border-top: 1px solid var(--line);
    font-variant-numeric: tabular-nums;
  }
  .compact :is(.head, .words) {
    min-height: 34px;
    padding-block: 4px;
  }
  .compact .picture {
    grid-template-columns: minmax(104px, 28%) minmax(0, 1fr);
    max-height: 36vh;
    overflow-y: auto;
  }
  .compact li {
    display: flex;
    align-items: center;
    gap: 8px;
    white-space: nowrap;
  }
</style>
