<script lang="ts">
  import type { OutgoingMessage } from '../../../shared/contract/mail.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { messages }: { messages: readonly OutgoingMessage[] } = $props();
  const app = useApp();
  const shownMax = 100;

  const takeBack = (id: number): Promise<unknown> => app.notices.attempt(() => app.client.mail.withdraw({ id }));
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
            {t('mail.sent')}
          </th><th scope="col">{t('mail.outboxReason')}</th><td></td>
        </tr>
      </thead>
      <tbody>
        {#each messages.slice(0, shownMax) as { id, to, box, at, reason, isGivenUp } (id)}
          <tr>
            <td><bdi>{to.name}</bdi></td>
            <td><bdi>{box}</bdi></td>
            <td>{formatAgo(at, app.clock.wallTime)}</td>
            <td class={{ 'text-bad': isGivenUp }}>{reason === '' ? t('mail.onItsWay') : reason}</td>
            <td class="number">
              <button
                type="button"
                class="button button-quiet button-small"
                aria-label={t('mail.withdrawMessage', { id })}
                onclick={() => void takeBack(id)}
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
