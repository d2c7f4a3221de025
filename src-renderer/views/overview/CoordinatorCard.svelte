<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const lead = $derived(overview.coordinator);
</script>

<section class="card" aria-labelledby="coordinator-title">
  <div class="card-head"><h2 id="coordinator-title">{t('overview.coordinator')}</h2></div>
  <div class="card-body grid gap-3" aria-live="polite">
    {#if lead}
      <div class="lead">
        <span class="crown" aria-hidden="true"><Crown size={18} /></span>
        <div class="min-w-0">
          <strong>{lead.node.name}</strong>
          <span class="hint"
            >{t('overview.coordinatorSince', { time: formatClock(lead.since, app.clock.wallTime) })}</span
          >
          <p class="text-soft">{t('overview.coordinatorHint')}</p>
        </div>
      </div>
    {:else}
      <div class="lead">
        <span class="crown none" aria-hidden="true"><Crown size={18} /></span>
        <div>
          <strong
            >{overview.state === 'electing' ? t('overview.choosingACoordinator') : t('overview.noCoordinator')}</strong
          >
          <p class="text-soft">
            {overview.state === 'electing' ? t('overview.electingHint') : t('overview.noCoordinatorHint')}
          </p>
        </div>
      </div>
    {/if}
    <p>
      <a class="button button-small" href={formatRoute({ place: 'consensus', item: null, filters: {} })}
        >{t('overview.consensusLink')}</a
      >
    </p>
  </div>
</section>

<style>
  .lead {
    display: flex;
    gap: 12px;
  }
  .crown {
    flex: none;
    display: grid;
    place-items: center;
    width: 36px;
    height: 36px;
    border-radius: 10px;
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  .crown.none {
    background: var(--quiet-wash);
    color: var(--text-faint);
  }
</style>
