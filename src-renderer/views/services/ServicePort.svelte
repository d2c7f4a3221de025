<script lang="ts">
  import type { Service } from '../../../shared/contract/services.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  /** Shows the local port forwarded to a service, with buttons to open and close it. */
  const { service }: { service: Service } = $props();
  const app = useApp();
  const port = $derived(app.ports.of(service.name));
  const address = $derived(port?.port == null ? null : `127.0.0.1:${port.port}`);
  const isPage = $derived(service.instances.some(({ speaks }) => speaks === 'http'));
</script>

<div class="port">
  {#if port?.failure}<span class="text-bad" role="status">{translated(port.failure.message)}</span>{/if}
  {#if address !== null}
    {#if isPage}<a class="link" href="http://{address}/" target="_blank" rel="noreferrer">{address}</a>
    {:else}<code>{address}</code>{/if}
    <CopyButton text={address} label={t('services.copyTheAddress')} />
    <button type="button" class="button" onclick={() => app.ports.close(service.name)}>{t('services.closePort')}</button
    >
  {:else}
    {#if !app.isObserver}<button
        type="button"
        class="button"
        title={t('services.portTooltip', { name: service.name })}
        onclick={() => void app.ports.open(app.client, service.name)}>{t('services.openPort')}</button
      >{/if}
  {/if}
</div>

<style>
  .port {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    margin-inline-start: auto;
    gap: 8px;
  }
</style>
