<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { taskTotalsOf } from '../../../shared/contract/task-status.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import Popover from './Popover.svelte';
  import { swarmStateLabels } from './state-labels.ts';
  import { swarmConcern } from './swarm-health.ts';

  /** The status bar's item for the swarm. It opens into what may fail, and who coordinates. */
  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const id = $props.id();
  const { coordinator, members, quorum } = $derived(overview);
  const totals = $derived(taskTotalsOf(overview.tasks));
  const health = $derived.by(() => {
    if (overview.state === 'electing' && quorum.voters.length === 0) return { word: t('app.joining'), tone: 'busy' };
    const isCalm =
      overview.routine === true && ['away', 'none'].includes(swarmConcern(overview, app.router.route.place));
    return isCalm ? { word: t('app.readyForJobs'), tone: 'quiet' } : swarmStateLabels[overview.state];
  });
  const isWrong = $derived(['busy', 'warn', 'bad'].includes(health.tone));
  /** With fewer than three machines there is never a spare voter, so it is not mentioned. */
  const tolerance = $derived.by(() => {
    const { voters, mayFail } = quorum;
    if (members.total < 3 || coordinator === null || voters[0] === undefined) return null;
    return voters.length === 1
      ? t('app.statusNeeds', { name: voters[0].node.name })
      : t('app.statusMayFail', { count: mayFail });
  });
  const isFragile = $derived(tolerance !== null && overview.state === 'degraded' && quorum.mayFail === 0);
</script>

<button type="button" class="status-item" popovertarget={id}>
  {#if isWrong}
    <span class="chip tone-{health.tone}">{health.word}</span>
  {:else}
    <span class="size-2 flex-none rounded-full" style:background="var(--{health.tone}-fill)"></span>
  {/if}
  <span>{t('app.statusMachines', { reachable: members.reachable, count: members.total })}</span>
  {#if isFragile}<span class="truncate">· {tolerance}</span>{/if}
</button>
<Popover {id} label={t('overview.swarm')}>
  {#snippet children(close)}
    <p class="flex flex-wrap items-center gap-2">
      <span class="chip tone-{health.tone}">{health.word}</span>{tolerance}
    </p>
    {#if overview.message !== ''}<p class="text-soft">{overview.message}</p>{/if}
    <p>{t('app.statusTasks', { running: formatNumber(totals.running), waiting: formatNumber(totals.waiting) })}</p>
    <div class="border-t border-line pt-2.5">
      {#if coordinator}
        <p class="flex flex-wrap items-center gap-x-1.5">
          <Crown size={14} class="text-warn" /><strong class="font-semibold">{coordinator.node.name}</strong>
          {t('overview.coordinates')}
          {t('overview.coordinatorSince', { time: formatClock(coordinator.since, app.clock.wallTime) })}
        </p>
        <p class="hint">{t('overview.coordinatorHint')}</p>
      {:else if overview.state === 'electing'}
        <strong>{t('overview.choosingACoordinator')}</strong>
        <p class="hint">{t('overview.electingHint')}</p>
      {:else}
        <strong>{t('overview.noCoordinator')}</strong>
        <p class="hint">{t('overview.noCoordinatorHint')}</p>
      {/if}
    </div>
    <p class="flex items-center justify-between gap-2">
      <a class="button button-small" href="#/consensus" onclick={close}>{t('overview.consensusLink')}</a>
      <span class="hint">Skein {overview.version}</span>
    </p>
  {/snippet}
</Popover>
