<script lang="ts">
  import Mailbox from '@lucide/svelte/icons/mailbox';
  import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import BoxPane from './BoxPane.svelte';
  import Outbox from './Outbox.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const boxes = $derived(app.mail.view?.boxes ?? null);
  const outbox = $derived(app.mail.view?.outbox ?? []);
  const names = $derived(boxes?.map(({ name }) => name) ?? []);
  const peers = $derived(app.peers.view?.peers ?? []);
  const selfId = $derived(app.overview.view?.self.id ?? '');
  let to = $derived(selfId);
  const item = $derived(app.router.route.item);
  const opened = $derived(boxes?.find(({ name }) => name === item) ?? null);

  $effect(() => app.followHere(app.mail, (client, signal) => client.mail.watch(undefined, { signal })));

  async function send(box: string, body: string): Promise<void> {
    const { arrived } = await app.client.mail.send({ to, box, body });
    const name = peers.find(({ id }) => id === to)?.name ?? '';
    if (to === selfId) app.router.go('mail', box);
    else app.notices.good(arrived ? t('mail.arrived', { box, name }) : t('mail.sentLater', { name }));
  }
</script>

<div class="page">
  <PageHead title={t('common.mailboxes')} about={t('mail.about')} source={app.mail} {names}>
    <MessageForm
      title={t('queues.newMessage')}
      action={t('common.send')}
      to={{ label: t('mail.box'), example: 'orders', known: names, initial: item }}
      disabled={app.isObserver}
      {send}
    >
      <label
        ><span class="label">{t('mail.onMachine')}</span><select class="field" bind:value={to}
          >{#each peers as { id, name } (id)}<option value={id}>{name} {id === selfId ? t('common.you') : ''}</option
            >{/each}</select
        ></label
      >
    </MessageForm>
  </PageHead>
  {#if app.mail.failure}<FailureCard title={t('mail.loadFailed')} failure={app.mail.failure} />{/if}
  <ListWithDetail label={t('common.mailboxes')} split={item !== null} detailPx={440}>
    {#if boxes === null}{#if !app.mail.failure}<Skeleton rows={4} />{/if}
    {:else if boxes.length === 0}
      <EmptyState
        icon={Mailbox}
        title={t('mail.nothingWaitsHere')}
        command={`skein mail send ${quoteShellArgument(app.overview.view?.self.name ?? '')} orders "two coffees"`}
      >
        {t('mail.emptyHint')}
      </EmptyState>
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll" tabindex="0" role="region" aria-label={t('mail.tableOfMailboxes')}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t('mail.box')}</th><th scope="col" class="number">{t('common.waiting')}</th><th
                scope="col">{t('common.from')}</th
              ><th scope="col" class="spare">{t('mail.oldest')}</th><th scope="col" class="spare"
                >{t('mail.beingRead')}</th
              ></tr
            ></thead
          >
          <tbody>
            {#each boxes as box (box.name)}
              <tr data-row data-current={box.name === item}>
                <td
                  ><button type="button" class="row-link" onclick={() => app.router.go('mail', box.name)}
                    >{box.name}</button
                  ></td
                >
                <td class="number">{formatNumber(box.messages)}</td>
                <td>{box.from.map(({ machine }) => machine.name).join(', ')}</td>
                <td class="spare">{formatAgo(box.oldestAt, app.clock.wallTime)}</td>
                <td class="spare">{box.isRead ? t('common.now') : t('common.no')}</td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#snippet detail()}
      {#if item !== null}{#key item}<BoxPane name={item} box={opened} />{/key}{/if}
    {/snippet}
  </ListWithDetail>
  {#if outbox.length > 0}<Outbox messages={outbox} />{/if}
</div>
