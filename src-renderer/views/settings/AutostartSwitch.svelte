<script lang="ts">
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  /** The start-at-login switch. Renders nothing if neither the desktop app nor the node can be started at login. */
  const { asCard = false }: { asCard?: boolean } = $props();
  const app = useApp();
  /** A login item starts the desktop app with its node; a service starts only the node. Null means not available. */
  const stored = new PolledValue(
    async (client) => ({
      loginItem: (await window.skein?.loginItem()) ?? null,
      service: (await client.startup.get()).on,
    }),
    15_000,
  );
  const { loginItem, service } = $derived(stored.value ?? { loginItem: null, service: null });
  let pending = $state<boolean | null>(null);
  const on = $derived(pending ?? (loginItem === true ? true : (service ?? loginItem)));

  async function turn(wanted: boolean): Promise<void> {
    pending = wanted;
    const next = { loginItem, service };
    if (loginItem !== null) next.loginItem = (await window.skein?.loginItem(wanted)) ?? null;
    if (wanted ? next.loginItem === null : service === true)
      next.service = (await app.notices.attempt(() => app.client.startup.set({ on: wanted })))?.on ?? service;
    stored.refresh(next);
    pending = null;
  }
</script>

<svelte:window onfocus={() => stored.refresh()} />

{#snippet choice()}
  <CheckBox
    checked={on === true}
    disabled={pending !== null}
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
