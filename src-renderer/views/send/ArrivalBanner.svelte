<script lang="ts">
  import Inbox from '@lucide/svelte/icons/inbox';
  import ClampedText from '../../components/ClampedText.svelte';
  import Meter from '../../components/Meter.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import TransferActions from './TransferActions.svelte';
  import {
    bannerTransfers,
    formatArrival,
    formatOfferedNames,
    formatTransferContent,
    formatTransferState,
  } from './format-transfer.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Shows incoming transfers on every page until the user has seen them. */
  const app = useApp();
  const { shown, more } = $derived(bannerTransfers(app.sending.view?.parcels ?? []));
</script>

<div class="asks" aria-live="polite">
  {#each shown as parcel (parcel.id)}
    <section
      class="ask"
      aria-label={t('send.receivedFrom', { content: formatTransferContent(parcel), name: parcel.machine.name })}
    >
      <Inbox size={17} />
      <div class="ask-about wrap-anywhere">
        <p>
          <strong><bdi>{parcel.machine.name}</bdi></strong>
          {formatArrival(parcel)}
        </p>
        {#if parcel.text !== null}<ClampedText text={parcel.text} />
        {:else if parcel.state !== 'asked'}<p class="far">
            {#if parcel.state === 'coming'}<Meter
                share={parcel.arrived / Math.max(1, parcel.bytes)}
                widthPx={120}
              />{/if}
            {formatTransferState(parcel, app.peers.view?.peers ?? [])}
          </p>{/if}
        <p class="empty:hidden">{formatOfferedNames(parcel)}</p>
        {#if parcel.note !== ''}<p>{parcel.note}</p>{/if}
      </div>
      <TransferActions {parcel} closes />
    </section>
  {/each}
  {#if more > 0}<a class="ask" href="#/send">{t('send.moreArrivals', { count: more })}</a>{/if}
</div>

<style>
  .far {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 10px;
  }
</style>
