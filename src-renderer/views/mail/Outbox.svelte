<script lang="ts">
  import type { OutgoingMessage } from '../../../shared/contract/mail.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const {
    messages,
    ontakeback,
  }: { messages: readonly OutgoingMessage[]; ontakeback: (message: OutgoingMessage) => void } = $props();
  const app = useApp();
  const shownMax = 100;
</script>

<section class="card min-w-0" aria-labelledby="outbox-title">
  <div class="card-head">
    <h2 id="outbox-title">{t('mail.forOtherMachines')}</h2>
    <p class="hint">{t('mail.outboxHint')}</p>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll" tabindex="0" role="region" aria-label={t('mail.outboxTable')}>
    <table class="table">
      <thead>
        <tr>
          <th scope="col">{t('mail.to')}</th><th scope="col">{t('mail.box')}</th><th scope="col">
            {t('send.text')}
          </th><th scope="col">
            {t('mail.sent')}
          </th><th scope="col">{t('mail.outboxReason')}</th><td></td>
        </tr>
      </thead>
      <tbody>
        {#each messages.slice(0, shownMax) as message (message.id)}
          {const { id, to, box, preview, at, reason, isGivenUp } = $derived(message)}
          <tr>
            <td><bdi>{to.name}</bdi></td>
            <td><bdi>{box}</bdi></td>
            <td class="w-1/3 max-w-0 truncate">{preview}</td>
            <td>{formatAgo(at, app.clock.wallTime)}</td>
            <td class={{ 'text-bad': isGivenUp }}>{reason === '' ? t('mail.onItsWay') : reason}</td>
            <td class="number">
              <button
                type="button"
                class="button button-quiet button-small"
                aria-label={t('mail.withdrawMessage', { id })}
                onclick={() => ontakeback(message)}
              >
                {t('common.takeBack')}
              </button>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
  {#if messages.length > shownMax}<p class="hint card-body">
      {t('common.moreItems', { count: messages.length - shownMax })}
    </p>{/if}
</section>
