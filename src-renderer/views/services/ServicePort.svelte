<script lang="ts">
  import CopyButton from '../../components/CopyButton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  /** Shows the local port forwarded to a service, with buttons to open and close it. A page's address is a link. */
  const { name, on, isPage, disabled }: { name: string; on: string | undefined; isPage: boolean; disabled: boolean } =
    $props();
  const app = useApp();
  const port = $derived(app.ports.of(name));
  const address = $derived(port?.port == null ? null : `127.0.0.1:${port.port}`);
</script>

{#if address !== null}
  <button type="button" class="button" onclick={() => app.ports.close(name)}>{t('services.closePort')}</button>
  <div class="flex w-full items-center gap-2">
    {#if isPage}<a class="link" href="http://{address}/" target="_blank" rel="noreferrer">{address}</a>
    {:else}<code>{address}</code>{/if}
    <CopyButton text={address} label={t('services.copyTheAddress')} />
  </div>
{:else if !app.isObserver}
  <button
    type="button"
    class="button"
    title={t('services.portTooltip', { name })}
    onclick={() => void app.ports.open(app.client, name, on)}
    {disabled}
  >
    {t('services.openPort')}
  </button>
{/if}
{#if port?.failure}<p class="w-full text-bad" role="status">{translated(port.failure.message)}</p>{/if}
