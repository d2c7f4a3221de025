<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { taskTotalsOf } from '../../../shared/contract/task-status.ts';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { swarmStateLabels } from './state-labels.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import { swarmConcern } from './swarm-health.ts';
  import PeerState from './PeerState.svelte';
  import { takesTasks } from './machine-labels.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const state = $derived.by(() => {
    if (overview.state === 'electing' && overview.quorum.voters.length === 0)
      return { word: t('app.joining'), tone: 'busy' };
    const isCalm =
      overview.routine === true && ['away', 'none'].includes(swarmConcern(overview, app.router.route.place));
    return isCalm ? { word: t('app.readyForJobs'), tone: 'quiet' } : swarmStateLabels[overview.state];
  });
  const self = $derived(app.peers.view?.peers.find((peer) => peer.self));
  /** With fewer than three machines there is never a spare voter, so the bar does not dwell on it. */
  const tolerance = $derived.by(() => {
    const { voters, mayFail } = overview.quorum;
    if (overview.members.total < 3 || overview.coordinator === null || voters[0] === undefined) return null;
    return voters.length === 1
      ? t('app.statusNeeds', { name: voters[0].node.name })
      : t('app.statusMayFail', { count: mayFail });
  });
  const held = $derived(app.overview.heldBack + app.jobs.heldBack + app.locks.heldBack + app.peers.heldBack);
</script>

<footer class="status" aria-label={t('app.status')}>
  <span class="strong">{overview.self.name}</span>
  {#if overview.self.role === 'coordinator'}<span>{translatedTerm(overview.self.role)}</span>{/if}
  {#if self}<span class="wide"><PeerState peer={self} full /></span><span class="narrow"><PeerState peer={self} /></span
    >{/if}
  {#if overview.self.paused}<button
      type="button"
      class="link"
      onclick={() => void app.notices.attempt(() => app.client.policy.resume())}>{t('common.resume')}</button
    >{/if}
  {#if self && takesTasks(self.status)}<span class="wide truncate"
      >{t('app.statusPolicy', { policy: self.accepts })}</span
    >{/if}
  <span class="strong roomy ms-4">{t('overview.swarm')}</span>
  <span class="chip tone-{state.tone}"><span class="dot" aria-hidden="true"></span>{state.word}</span>
  <span class="roomy"
    >{t('app.statusMachines', { reachable: overview.members.reachable, count: overview.members.total })}</span
  >
  {#if tolerance !== null}<span class="wide" title={overview.message}>{tolerance}</span>{/if}
  <span class="wide"
    >{t('app.statusTasks', {
      running: formatNumber(taskTotalsOf(overview.tasks).running),
      waiting: formatNumber(taskTotalsOf(overview.tasks).waiting),
    })}</span
  >
  <span class="end">
    <button
      type="button"
      class="pause"
      aria-pressed={app.paused}
      onclick={() => app.togglePaused()}
      title={t('app.liveUpdatesTooltip')}
    >
      {#if app.paused}<Play size={12} />{t('overview.updatesPaused')}{held > 0
          ? ` ${t('common.newCount', { count: held })}`
          : ''}{:else}<Pause size={12} />{t('app.live')}{/if}
    </button>
    <span class="wide">{overview.version}</span>
  </span>
</footer>

<style>
  .status {
    grid-area: status;
    display: flex;
    align-items: center;
    gap: 6px 16px;
    min-height: 32px;
    padding: 3px 16px;
    border-block-start: 1px solid var(--line);
    background: var(--rail);
    color: var(--text-soft);
    font-size: 12.5px;
    font-variant-numeric: tabular-nums;
    overflow: hidden;
    white-space: nowrap;
  }
  .strong {
    color: var(--text);
    font-weight: 600;
  }
  .dot {
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: currentColor;
  }
  .end {
    display: flex;
    align-items: center;
    gap: 14px;
    margin-inline-start: auto;
  }
  .pause {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    min-height: 24px;
    padding: 0 8px;
    border-radius: 6px;
  }
  .pause:hover {
    background: var(--surface-hover);
  }
  .pause[aria-pressed='true'] {
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  @media (width > 960px) {
    .narrow {
      display: none;
    }
  }
  @media (max-width: 960px) {
    .wide {
      display: none;
    }
  }
  @media (max-width: 480px) {
    .roomy {
      display: none;
    }
    .status {
      flex-wrap: wrap;
      column-gap: 8px;
      padding-inline: 10px 4px;
    }
  }
</style>
