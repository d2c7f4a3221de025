<script lang="ts">
  import Unplug from '@lucide/svelte/icons/unplug';
  import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LiveView } from '../../state/live-view.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Tells the user that this machine is disconnected for an outage drill, which somebody else may have started. */
  const app = useApp();
  const outages = new LiveView<DrillsView>();
  $effect(() => app.followHere(outages, (client, signal) => client.outages.watch(undefined, { signal })));
  let busy = $state(false);
  const own = $derived(outages.view?.own ?? null);
  const leftMs = $derived((own?.leftMs ?? 0) - Math.max(0, app.clock.elapsedMs - outages.receivedAtMs));
  const selfId = $derived(app.overview.view?.self.id);
  const isAskedHere = $derived(own?.by.id === selfId);

  async function plugIn(): Promise<void> {
    busy = true;
    await app.notices.attempt(() => app.client.outages.end());
    busy = false;
  }
</script>

{#if own}
  <section class="ask" aria-label={t('machines.localDrillLabel')}>
    <Unplug size={17} />
    <div class="ask-about">
      <p role="status">
        <strong>{t('machines.localDrillActive')}</strong>
        {isAskedHere ? '' : t('machines.localDrillRequestedBy', { name: own.by.name })}
      </p>
      <p>{t('machines.localDrillHint', { age: formatAge(leftMs) })}</p>
    </div>
    <button type="button" class="button" disabled={busy} onclick={() => void plugIn()}>{t('machines.endDrill')}</button>
  </section>
{/if}
