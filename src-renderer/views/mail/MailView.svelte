<script lang="ts">
  import Mailbox from '@lucide/svelte/icons/mailbox';
  import type { OutgoingMessage } from '../../../shared/contract/mail.ts';
  import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import ListPage from '../parts/ListPage.svelte';
  import BoxPane from './BoxPane.svelte';
  import Outbox from './Outbox.svelte';
  import TakeBack from './TakeBack.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const boxes = $derived(app.mail.view?.boxes ?? null);
  const outbox = $derived(app.mail.view?.outbox ?? []);
  const names = $derived(boxes?.map(({ name }) => name) ?? []);
  const peers = $derived(app.peers.view?.peers ?? []);
  const selfId = $derived(app.overview.view?.self.id ?? '');
  const machines = $derived({
    label: t('mail.onMachine'),
    initial: selfId,
    choices: peers.map(({ id, name }) => ({ id, name: id === selfId ? `${name} ${t('common.you')}` : name })),
  });
  const item = $derived(app.router.route.item);
  const opened = $derived(boxes?.find(({ name }) => name === item) ?? null);
  let takingBack = $state.raw<OutgoingMessage | null>(null);

  $effect(() => app.followHere(app.mail, (client, signal) => client.mail.watch(undefined, { signal })));

  async function send({ machine: to, name: box, text: body, key }: MessageDraft): Promise<void> {
    const { arrived } = await app.client.mail.send({ to, box, body, key, isLine: true });
    const name = peers.find(({ id }) => id === to)?.name ?? '';
    if (to !== selfId) app.notices.good(arrived ? t('mail.arrived', { box, name }) : t('mail.sentLater', { name }));
  }
</script>

<ListPage
  title={t('common.mailboxes')}
  about={t('mail.about')}
  source={app.mail}
  failureTitle={t('mail.loadFailed')}
  items={boxes}
  empty={{
    icon: Mailbox,
    title: t('mail.nothingWaitsHere'),
    hint: t('mail.emptyHint'),
    command: `skein mail send ${quoteShellArgument(app.overview.view?.self.name ?? '')} orders "two coffees"`,
  }}
  tableLabel={t('mail.tableOfMailboxes')}
  columns={[
    { title: t('mail.box') },
    { title: t('common.waiting'), class: 'number' },
    { title: t('common.from') },
    { title: t('mail.oldest'), class: 'spare' },
    { title: t('mail.beingRead'), class: 'spare' },
  ]}
  opened={item}
>
  {#snippet actions()}
    <MessageForm
      keptAs="mail"
      title={t('queues.newMessage')}
      action={t('common.send')}
      to={{ label: t('mail.box'), example: 'orders', known: names, initial: item }}
      disabled={app.isObserver}
      {machines}
      {send}
      onsent={({ name, machine }) => machine === selfId && app.router.go('mail', name)}
    />
  {/snippet}
  {#snippet cells(box)}
    <td class="number">{formatNumber(box.messages)}</td>
    <td><bdi>{box.from.map(({ machine }) => machine.name).join(', ')}</bdi></td>
    <td class="spare">{formatAgo(box.oldestAt, app.clock.wallTime)}</td>
    <td class="spare">{box.isRead ? t('common.now') : t('common.no')}</td>
  {/snippet}
  {#snippet pane(name)}
    <BoxPane {name} box={opened} />
  {/snippet}
  {#if outbox.length > 0}<Outbox messages={outbox} ontakeback={(message) => (takingBack = message)} />{/if}
</ListPage>

{#if takingBack !== null}<TakeBack message={takingBack} onclose={() => (takingBack = null)} />{/if}
