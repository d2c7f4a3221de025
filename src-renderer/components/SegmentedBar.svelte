<script lang="ts">
  import { t } from '../../shared/language/i18n.ts';
  export interface Segment {
    readonly label: string;
    readonly count: number;
    readonly pattern: 'good' | 'bad';
  }
  interface Props {
    segments: readonly Segment[];
    total: number;
    /** How much of the unfinished items is done, counted in items. */
    partial?: number;
  }
  const { segments, total, partial = 0 }: Props = $props();
  const shown = $derived(segments.filter((segment) => segment.count > 0));
  const words = $derived(shown.map((segment) => `${segment.count} ${segment.label}`).join(', '));
</script>

<div
  class="bar"
  role="img"
  aria-label={t('common.partOfTotal', { part: words === '' ? t('app.noneFinished') : words, total })}
  title={words}
>
  {#each shown as segment (segment.label)}
    <span class={segment.pattern} style:flex-grow={segment.count}></span>
  {/each}
  {#if partial > 0}<span class="good opacity-50" style:flex-grow={partial}></span>{/if}
  <span style:flex-grow={Math.max(0, total - partial - shown.reduce((sum, segment) => sum + segment.count, 0))}></span>
</div>

<style>
  .bar {
    display: flex;
    gap: 1px;
    width: 100%;
    min-width: 72px;
    height: 8px;
    border-radius: 4px;
    overflow: hidden;
    background: var(--quiet-wash);
    box-shadow: inset 0 0 0 1px var(--line);
  }
  .bar > span {
    flex-basis: 0;
  }
  .bar > .good,
  .bar > .bad {
    min-width: 3px;
  }
  /* Each kind has a pattern of its own, so the bar reads without its colours. */
  .good {
    background: var(--good-fill);
  }
  .bad {
    background: repeating-linear-gradient(
      90deg,
      var(--bad-fill) 0 2px,
      color-mix(in oklab, var(--bad-fill), var(--surface) 55%) 2px 4px
    );
  }
</style>
