<script lang="ts">
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { overview }: { overview: Overview } = $props();
  const tasks = $derived(overview.tasks);
  const free = $derived(Math.max(0, tasks.slotsTotal - tasks.slotsUsed));
  const unheard = $derived(overview.state === 'no-quorum');
  const cells = $derived([
    {
      label: t('overview.running'),
      value: formatNumber(tasks.running),
      note: unheard
        ? t('overview.onReachableMachines')
        : tasks.running === 0
          ? t('overview.nothingRunsNow')
          : t('overview.inWholeSwarm'),
    },
    {
      label: t('common.waiting'),
      value: formatNumber(tasks.waiting),
      note: unheard
        ? t('overview.lastKnown')
        : tasks.waiting === 0
          ? t('overview.nothingIsQueued')
          : t('overview.forFreeSlot'),
    },
    {
      label: t('common.failed'),
      value: formatNumber(tasks.failed),
      note:
        t('overview.succeededCount', { succeeded: formatNumber(tasks.succeeded) }) +
        (unheard ? t('overview.lastKnownLabel') : ''),
    },
    {
      label: t('overview.freeSlots'),
      value: formatNumber(free),
      note: t('common.slotsUsedOfTotal', {
        slotsUsed: formatNumber(tasks.slotsUsed),
        slotsTotal: formatNumber(tasks.slotsTotal),
      }),
    },
  ]);
</script>

<dl class="card strip">
  {#each cells as cell (cell.label)}
    <div>
      <dt>{cell.label}</dt>
      <dd class:bad={cell.label === 'Failed' && tasks.failed > 0}>{cell.value}</dd>
      <dd class="hint">{cell.note}</dd>
      {#if cell.label === 'Free slots' && !unheard}
        <dd class="meter" aria-hidden="true">
          <span style:inline-size="{tasks.slotsTotal === 0 ? 0 : (tasks.slotsUsed / tasks.slotsTotal) * 100}%"></span>
        </dd>
      {/if}
    </div>
  {/each}
</dl>

<style>
  .strip {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
  }
  .strip > div {
    position: relative;
    padding: 13px 18px 14px;
    border-inline-start: 1px solid var(--line);
  }
  .strip > div:first-child {
    border-inline-start: 0;
  }
  dt {
    color: var(--text-soft);
    font-size: 12.5px;
    font-weight: 540;
  }
  dd:not(.hint, .meter) {
    font-size: 27px;
    font-weight: 620;
    letter-spacing: -0.025em;
    line-height: 1.25;
    font-variant-numeric: tabular-nums;
  }
  .bad {
    color: var(--bad-ink);
  }
  .meter {
    position: absolute;
    inset-inline: 18px;
    inset-block-end: 7px;
    height: 3px;
    border-radius: 2px;
    background: var(--quiet-wash);
    overflow: hidden;
  }
  .meter span {
    display: block;
    height: 100%;
    border-radius: 2px;
    background: var(--accent-fill);
    transition: inline-size 300ms;
  }
  @media (max-width: 720px) {
    .strip {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
    .strip > div:nth-child(odd) {
      border-inline-start: 0;
    }
    .strip > div:nth-child(n + 3) {
      border-block-start: 1px solid var(--line);
    }
  }
</style>
