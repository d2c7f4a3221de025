<script lang="ts">
  import type { SwarmTimeline } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { barKinds, buildTimelineRows, extentOf, spansOf, type BarKind, type TimelineRow } from './timeline-rows.ts';
  import { describeRow } from './timeline-words.ts';

  /** A job's lanes at a glance: one thin row for each machine that has run a task. */
  const { timeline, now }: { timeline: SwarmTimeline; now: number } = $props();
  const rowsMax = 12;
  /** The width of a row in the units of its drawing, which is then stretched. */
  const units = 600;
  const tickUnits = 2;
  const rows = $derived(buildTimelineRows(timeline, null).filter(({ lanes }) => lanes.length > 0));
  const extent = $derived(
    extentOf(
      rows.flatMap(({ lanes }) => lanes.flat()),
      now,
    ),
  );

  /** All lanes of a machine lie on top of each other, so a failure is a tick at its end: it would hide the rest. */
  const outlineOf = ({ lanes }: TimelineRow, kind: BarKind): string =>
    lanes
      .flatMap((lane) => spansOf(lane, extent, units, now))
      .filter(({ bar }) => bar.kind === kind)
      .map(({ x, width }) =>
        kind === 'bad' ? { x: Math.max(0, x + width - tickUnits), width: tickUnits } : { x, width },
      )
      .map(({ x, width }) => `M${x} 0h${width > 3 ? width - 1 : width}v1H${x}z`)
      .join('');
</script>

<ul class:many={rows.length > rowsMax / 2} aria-label={t('common.machines')}>
  {#each rows.slice(0, rowsMax) as row (row.id)}
    <li>
      <span class="hint truncate">{row.machine}</span>
      <span class="visually-hidden">{describeRow(row)}</span>
      <svg viewBox="0 0 {units} 1" preserveAspectRatio="none" aria-hidden="true">
        {#each barKinds as kind (kind)}<path class={kind} d={outlineOf(row, kind)} />{/each}
      </svg>
    </li>
  {/each}
  {#if rows.length > rowsMax}<li class="hint">{t('common.moreItems', { count: rows.length - rowsMax })}</li>{/if}
</ul>

<style>
  ul {
    display: grid;
    column-gap: 24px;
  }
  @media (min-width: 721px) {
    .many {
      grid-template-columns: 1fr 1fr;
    }
  }
  li {
    display: grid;
    grid-template-columns: 104px minmax(0, 1fr);
    align-items: center;
    gap: 8px;
  }
  svg {
    width: 100%;
    height: 6px;
    border-radius: 3px;
    background: var(--quiet-wash);
  }
  .good {
    fill: var(--good-fill);
  }
  .busy {
    fill: var(--accent-fill);
  }
  .bad {
    fill: var(--bad-fill);
  }
  .moved {
    fill: var(--warn-fill);
  }
  .stopped {
    fill: var(--quiet-fill);
  }
</style>
