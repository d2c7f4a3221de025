<script lang="ts">
  import ArrowDownLeft from '@lucide/svelte/icons/arrow-down-left';
  import ArrowUpRight from '@lucide/svelte/icons/arrow-up-right';
  import { needsUserAttention } from '../../../shared/domain/user-transfer.ts';
  import ClampedText from '../../components/ClampedText.svelte';
  import Meter from '../../components/Meter.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import TransferActions from './TransferActions.svelte';
  import {
    formatOfferedNames,
    formatTransferContent,
    formatTransferState,
    listedTransfers,
  } from './format-transfer.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Lists recent and ongoing transfers, both sent and received. */
  const app = useApp();
  const parcels = $derived(listedTransfers(app.sending.view?.parcels ?? []));
  const unread = $derived(
    (app.sending.view?.parcels ?? []).filter((parcel) => parcel.text !== null && needsUserAttention(parcel)),
  );

  const markAllRead = (): Promise<unknown> =>
    app.notices.attempt(() => Promise.all(unread.map(({ id }) => app.client.sending.see({ id }))));
</script>

{#if parcels.length > 0}
  <section class="card" aria-labelledby="lately-title">
    <div class="card-head">
      <h2 id="lately-title">{t('send.lately')}</h2>
      {#if unread.length > 0}<button type="button" class="button button-small" onclick={() => void markAllRead()}>
          {t('send.markAllRead')}
        </button>{/if}
    </div>
    <ul class="divided">
      {#each parcels as parcel (parcel.id)}
        <li>
          {#if parcel.incoming}<ArrowDownLeft size={17} />{:else}<ArrowUpRight size={17} />{/if}
          <div class="about">
            {#if parcel.text !== null}<ClampedText text={parcel.text} />{/if}
            <p>
              {#if parcel.text === null}<strong>{formatTransferContent(parcel)}</strong>{/if}
              <span class="hint">
                {parcel.incoming ? t('send.from') : t('send.to')}
                {parcel.machine.name}{parcel.text === null ? `, ${formatBytes(parcel.bytes)}` : ''}, {formatAgo(
                  parcel.at,
                  app.clock.wallTime,
                )}
              </span>
            </p>
            <p class="empty:hidden">{formatOfferedNames(parcel)}</p>
            <p class={['state', { bad: parcel.state === 'failed' }]}>
              {#if parcel.state === 'coming'}<Meter
                  share={parcel.arrived / Math.max(1, parcel.bytes)}
                  widthPx={120}
                />{/if}
              {formatTransferState(parcel, app.peers.view?.peers ?? [])}
            </p>
            {#if parcel.note !== ''}<p class="hint">{parcel.note}</p>{/if}
          </div>
          <TransferActions {parcel} />
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 12px;
    padding: 10px 16px;
  }
  li > :global(svg) {
    flex: none;
    color: var(--text-faint);
  }
  .about {
    flex: 1 1 260px;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .state {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 10px;
    color: var(--text-soft);
  }
  .bad {
    color: var(--bad-ink);
  }
</style>
