<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { formatAge, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  const quorum = $derived(overview.quorum);
  const lead = $derived(overview.coordinator);
  const verdict = $derived(
    quorum.reachable < quorum.needed
      ? t('overview.noMajority')
      : quorum.mayFail === 0
        ? quorum.voters.length === 1
          ? t('overview.singleVoter')
          : t('overview.allVotersNeeded')
        : t('overview.votersMayFail', { mayFail: quorum.mayFail }),
  );
</script>

<section class="card" aria-labelledby="coordinator-title">
  <div class="card-head"><h2 id="coordinator-title">{t('overview.whoDecides')}</h2></div>
  <div class="card-body grid gap-3">
    {#if lead}
      <div class="lead">
        <span class="crown" aria-hidden="true"><Crown size={18} /></span>
        <div class="min-w-0">
          <strong>{lead.node.name}</strong>
          {t('overview.coordinates')}
          <span class="hint"
            >{t('overview.coordinatingSince', {
              age: formatAge(app.clock.wallTime - lead.since),
              time: formatClock(lead.since, app.clock.wallTime),
            })}</span
          >
          {#if lead.reason !== ''}<p class="soft">{translated(lead.reason)}</p>{/if}
        </div>
      </div>
    {:else}
      <div class="lead">
        <span class="crown none" aria-hidden="true"><Crown size={18} /></span>
        <div>
          <strong
            >{overview.state === 'electing' ? t('overview.choosingACoordinator') : t('overview.noCoordinator')}</strong
          >
          <p class="soft">
            {overview.state === 'electing' ? t('overview.electingHint') : t('overview.noCoordinatorHint')}
          </p>
        </div>
      </div>
    {/if}
    <ul class="voters" aria-label={t('overview.voters')}>
      {#each quorum.voters as voter (voter.node.id)}
        <li class:away={!voter.reachable}>
          <svg width="12" height="12" viewBox="0 0 12 12" aria-hidden="true"
            >{#if voter.reachable}<circle cx="6" cy="6" r="5" />{:else}<circle
                class="hollow"
                cx="6"
                cy="6"
                r="4.2"
              /><path class="hollow" d="M3.4 8.6 8.6 3.4" />{/if}</svg
          >
          {voter.node.name}{#if !voter.reachable}<span class="hint">{t('overview.notHeard')}</span>{/if}
        </li>
      {/each}
    </ul>
    <p class:bad={quorum.reachable < quorum.needed} class="soft">
      {t('overview.quorumSummary', {
        reachable: quorum.reachable,
        count: quorum.voters.length,
        needed: quorum.needed,
        verdict,
      })}
    </p>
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
  .soft {
    color: var(--text-soft);
  }
  .bad {
    color: var(--bad-ink);
    font-weight: 560;
  }
  .voters {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
  .voters li {
    display: inline-flex;
    align-items: center;
    gap: 7px;
    padding: 3px 10px;
    border: 1px solid var(--line);
    border-radius: 8px;
    background: var(--surface-sunken);
  }
  .voters .away {
    border-style: dashed;
    border-color: var(--warn-fill);
  }
  circle {
    fill: var(--good-fill);
  }
  .hollow {
    fill: none;
    stroke: var(--warn-fill);
    stroke-width: 1.6;
  }
</style>
