<script lang="ts">
  import { onMount } from 'svelte';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** The start-at-login switch. Renders nothing if neither the desktop app nor the node can be started at login. */
  const { asCard = false }: { asCard?: boolean } = $props();
  const app = useApp();
  let on = $state<boolean | null>(null);
  let busy = $state(false);
  /** A login item starts the desktop app with its node; a service starts only the node. Null means not available. */
  let loginItem: boolean | null = null;
  let service: boolean | null = null;
  const combined = (): boolean | null => (loginItem === true ? true : (service ?? loginItem));

  onMount(async () => {
    loginItem = (await window.skein?.loginItem()) ?? null;
    // Errors are ignored, because older nodes do not have this procedure.
    service = (await app.client.startup.get().catch(() => null))?.on ?? null;
    on = combined();
  });

  async function turn(wanted: boolean): Promise<void> {
    [on, busy] = [wanted, true];
    if (loginItem !== null) loginItem = (await window.skein?.loginItem(wanted)) ?? null;
    if (wanted ? loginItem === null : service === true)
      service = (await app.notices.attempt(() => app.client.startup.set({ on: wanted })))?.on ?? service;
    [on, busy] = [combined(), false];
  }
</script>

{#snippet choice()}
  <CheckBox
    checked={on === true}
    disabled={busy}
    text={t('settings.autostart')}
    onchange={(wanted) => void turn(wanted)}
  />
{/snippet}

{#if on !== null && asCard}
  <section class="card" aria-labelledby="start-title">
    <div class="card-head"><h2 id="start-title">{t('settings.start')}</h2></div>
    <div class="card-body">{@render choice()}</div>
  </section>
{:else if on !== null}{@render choice()}{/if}
