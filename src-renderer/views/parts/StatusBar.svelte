<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import OwnMachineStatus from './OwnMachineStatus.svelte';
  import SwarmStatus from './SwarmStatus.svelte';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const held = $derived(app.overview.heldBack + app.jobs.heldBack + app.locks.heldBack + app.peers.heldBack);
</script>

<footer class="status" aria-label={t('app.status')}>
  <OwnMachineStatus {overview} />
  <SwarmStatus {overview} />
  <button
    type="button"
    class="status-item pause"
    aria-pressed={app.paused}
    onclick={() => app.togglePaused()}
    title={t('app.liveUpdatesTooltip')}
  >
    {#if app.paused}
      <Play size={13} />{t('overview.updatesPaused')}
      {held > 0 ? t('common.newCount', { count: held }) : ''}
    {:else}
      <Pause size={13} /><span class="sr-only">{t('app.live')}</span>
    {/if}
  </button>
</footer>

<style>
  .status {
    grid-area: status;
    position: relative;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 8px;
    min-height: 32px;
    padding: 3px 12px;
    border-block-start: 1px solid var(--line);
    background: var(--rail);
    color: var(--text-soft);
    font-size: 12.5px;
    font-variant-numeric: tabular-nums;
  }
  .pause {
    margin-inline-start: auto;
  }
  .pause[aria-pressed='true'] {
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
</style>
