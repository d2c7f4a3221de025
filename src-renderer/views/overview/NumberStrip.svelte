<script lang="ts">
  import { taskTotalsOf } from '../../../shared/contract/task-status.ts';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { overview }: { overview: Overview } = $props();
  const tasks = $derived({ ...overview.tasks, ...taskTotalsOf(overview.tasks) });
  const free = $derived(tasks.slotsFree ?? Math.max(0, tasks.slotsTotal - tasks.slotsUsed));
  const unheard = $derived(overview.state === 'no-quorum');
  const cells = $derived([
    {
      label: t('overview.running'),
      value: formatNumber(tasks.running),
      note: tasks.unreachable
        ? t('overview.unconfirmed', { count: tasks.unreachable })
        : unheard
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
      isBad: tasks.failed > 0,
      note:
        t('overview.succeededCount', { succeeded: formatNumber(tasks.succeeded) }) +
        (unheard ? t('overview.lastKnownLabel') : ''),
    },
    {
      label: t('overview.freeSlots'),
      value: formatNumber(free),
      note: t('overview.forYourJobs'),
    },
  ]);
</script>

<dl class="card strip">
  {#each cells as cell (cell.label)}
    <div>
      <dt>{cell.label}</dt>
      <dd class:text-bad={cell.isBad}>{cell.value}</dd>
      <dd class="hint">{cell.note}</dd>
    </div>
  {/each}
</dl>

<style>
  .strip {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
  .strip > div {
    padding: 8px 16px;
  }
  .strip > div:nth-child(even) {
    border-inline-start: 1px solid var(--line);
  }
  .strip > div:nth-child(n + 3) {
    border-block-start: 1px solid var(--line);
  }
  dd:not(.hint) {
    font-size: 21px;
    font-weight: 650;
    line-height: 1.25;
    font-variant-numeric: tabular-nums;
  }
  dt {
    color: var(--text-soft);
    font-size: 12.5px;
    font-weight: 540;
  }
</style>
