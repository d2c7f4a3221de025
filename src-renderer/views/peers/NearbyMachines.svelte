<script lang="ts">
  import Monitor from '@lucide/svelte/icons/monitor';
  import type { NearbyMachine } from '../../../shared/contract/swarm.ts';
  import { systemName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /**
   * Lists machines on the same network that could join, or admit this one. A click starts pairing, and both screens
   * show verification words.
   */
  const { newSwarm = t('common.home') }: { newSwarm?: string } = $props();
  const app = useApp();
  const nearby = $derived(app.overview.view?.nearby ?? []);
  const isMember = $derived(app.overview.view?.swarm !== null);
  const mayJoin = $derived((app.overview.view?.members.total ?? 0) <= 1);

  function about({ swarm, alone }: NearbyMachine): string {
    if (swarm === null) return isMember ? '' : t('machines.nearbyNoSwarm');
    return isMember && alone ? t('pairing.aloneIn', { swarm }) : t('machines.nearbyCanAdmit', { swarm });
  }

  const meet = ({ id, name, swarm }: NearbyMachine, join: boolean): Promise<void> =>
    app.pairing.start(app.client, name, async () => {
      // A second attempt finds the swarm that the first has created, and this list is gone by then.
      if (!app.overview.view?.swarm && swarm === null)
        await app.client.swarm.create({ name: newSwarm.trim() || t('common.home') });
      return app.client.swarm.meet({ id, join });
    });
</script>

<ul class="divided" aria-label={t('common.machinesNearby')}>
  {#each nearby as machine (machine.id)}
    {const { name, swarm, alone } = $derived(machine)}
    {const mayAdd = $derived(swarm === null || (isMember && alone))}
    <li>
      <Monitor size={18} />
      <p class="grow"><strong>{name}</strong>, {systemName(machine.os)}{about(machine)}</p>
      {#if mayJoin && swarm !== null}<button
          type="button"
          class={['button', !mayAdd && 'button-primary']}
          aria-label={t('machines.joinMachine', { name })}
          onclick={() => void meet(machine, true)}
        >
          {t('common.join')}
        </button>{/if}
      {#if mayAdd}<button
          type="button"
          class="button button-primary"
          aria-label={isMember ? t('machines.addMachine', { name }) : t('machines.startSwarmWith', { name })}
          onclick={() => void meet(machine, false)}
        >
          {isMember ? t('common.add') : t('machines.startSwarmTogether')}
        </button>{/if}
    </li>
  {/each}
</ul>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 12px;
    min-height: 48px;
    padding: 10px 0;
  }
  p + button {
    margin-inline-start: 30px;
  }
  li > :global(svg) {
    flex: none;
    color: var(--text-faint);
  }
  p {
    flex: 1 1 200px;
    overflow-wrap: anywhere;
    min-width: 0;
  }
</style>
