<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { isStuck, listedPlans } from './plan-rows.ts';
  import PlanRow from './PlanRow.svelte';

  const app = useApp();
  /** Few enough to leave the jobs below them on the screen. */
  const shownMax = 3;
  let showsAll = $state(false);
  const plans = $derived(listedPlans(app.plans.view?.plans ?? []));
  const stuckCount = $derived(plans.filter(isStuck).length);
  const shownCount = $derived(showsAll ? plans.length : shownMax + stuckCount);

  $effect(() => app.followHere(app.plans, (client, signal) => client.plans.watch(undefined, { signal })));
</script>

{#if app.plans.failure}<FailureCard title={t('jobs.plansLoadFailed')} failure={app.plans.failure} />{/if}
{#if plans.length > 0}
  <section class="card" aria-labelledby="plans-title">
    <div class="flex flex-wrap items-center justify-between gap-2 px-3.5 py-2">
      <h2 id="plans-title" class="hint font-semibold">{t('jobs.plansTitle')}</h2>
      {#if showsAll || plans.length > shownCount}<button
          type="button"
          class="button button-small"
          aria-expanded={showsAll}
          onclick={() => (showsAll = !showsAll)}
        >
          {showsAll ? t('jobs.showFewerPlans') : t('jobs.showAllPlans', { count: plans.length })}
        </button>{/if}
    </div>
    <ul>
      {#each plans.slice(0, shownCount) as plan (plan.id)}<PlanRow {plan} />{/each}
    </ul>
  </section>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr) fit-content(20%) auto;
  }
  @media (max-width: 900px) {
    ul {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
