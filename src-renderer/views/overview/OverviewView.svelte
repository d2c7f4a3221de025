<script lang="ts">
  import Lightbulb from '@lucide/svelte/icons/lightbulb';
  import Plus from '@lucide/svelte/icons/plus';
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import ActivityList from './ActivityList.svelte';
  import CoordinatorCard from './CoordinatorCard.svelte';
  import LatestJobs from './LatestJobs.svelte';
  import NumberStrip from './NumberStrip.svelte';
  import PeersTable from './PeersTable.svelte';
  import SwarmPicture from './SwarmPicture.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import MachineCard from './MachineCard.svelte';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { naturalOrder } from '../../format/names.ts';

  const app = useApp();
  const overview = $derived(app.overview.view);
  const shape = $derived(app.router.route.filters['as'] ?? 'picture');
  const shapes = { picture: t('overview.picture'), work: t('overview.work'), table: t('common.table') };
  const ownFirst = (a: Peer, b: Peer): number => Number(b.self) - Number(a.self) || naturalOrder(a.name, b.name);
  const peers = $derived(app.peers.view?.peers.toSorted(ownFirst) ?? null);
  const fullCardsMax = 9;
  const compact = $derived((peers?.length ?? 0) > fullCardsMax);
  const open = (id: string): void => app.router.go('peers', id);
</script>

{#if overview}
  <div class="page">
    <PageHead title={t('common.overview')} source={app.overview}>
      {#if app.isAdmin}<button type="button" class="button" onclick={() => app.router.go('settings', 'invite')}
          ><UserPlus size={15} />{t('common.invite')}</button
        >{/if}
      {#if !app.isObserver}<button
          type="button"
          class="button button-primary"
          onclick={() => app.router.go('tasks', 'start')}><Plus size={16} />{t('common.newJob')}</button
        >{/if}
    </PageHead>

    {#if overview.insight !== ''}
      <p class="insight"><Lightbulb size={16} />{overview.insight}</p>
    {/if}

    <div class="columns">
      <div class="column">
        <section class="card" aria-labelledby="machines-title">
          <div class="card-head flex-wrap justify-between">
            <h2 id="machines-title">
              {t('common.machines')}
              <span class="hint"
                >{t('overview.reachableOfTotal', {
                  reachable: overview.members.reachable,
                  total: overview.members.total,
                })}</span
              >
            </h2>
            <div class="segments" role="group" aria-label={t('common.showMachinesAs')}>
              {#each Object.entries(shapes) as [id, name] (id)}
                <button type="button" aria-pressed={shape === id} onclick={() => app.router.filter('as', id)}
                  >{name}</button
                >
              {/each}
            </div>
          </div>
          <div class="card-body">
            {#if peers === null}<Skeleton rows={6} />
            {:else if shape === 'picture'}<SwarmPicture {peers} />
            {:else if shape === 'table'}<PeersTable {peers} onopen={open} />
            {:else}<ul class="machines" class:compact>
                {#each peers as peer (peer.id)}<MachineCard {peer} {compact} />{/each}
              </ul>{/if}
          </div>
        </section>

        {#if overview.latest && overview.latest.length > 0}<LatestJobs jobs={overview.latest} />
        {:else}<p class="first-job">{t('overview.noJobsYet')}</p>{/if}
      </div>
      <div class="column">
        <NumberStrip {overview} />
        <ActivityList activity={overview.activity} />
        <CoordinatorCard {overview} />
      </div>
    </div>
  </div>
{/if}

<style>
  .machines {
    display: grid;
    gap: 12px;
    grid-template-columns: repeat(auto-fit, minmax(min(290px, 100%), 1fr));
  }
  .compact {
    gap: 8px;
    grid-template-columns: repeat(auto-fit, minmax(min(215px, 100%), 1fr));
  }
  .first-job {
    padding: 28px 24px;
    border: 1px dashed var(--line-strong);
    border-radius: var(--radius);
    color: var(--text-soft);
    text-align: center;
  }
  .columns {
    display: grid;
    gap: var(--gap);
    grid-template-columns: minmax(0, 2fr) minmax(300px, 1fr);
    align-items: start;
  }
  .column {
    display: grid;
    gap: var(--gap);
    min-width: 0;
  }
  .insight {
    display: flex;
    align-items: center;
    gap: 10px;
    padding: 9px 14px;
    border-radius: var(--radius);
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  .insight :global(svg) {
    flex: none;
  }
  @media (max-width: 1020px) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
