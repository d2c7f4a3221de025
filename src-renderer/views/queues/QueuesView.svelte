<script lang="ts">
  import Mails from '@lucide/svelte/icons/mails';
  import { formatNumber } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import ListPage from '../parts/ListPage.svelte';
  import QueuePane from './QueuePane.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const queues = $derived(app.queues.view?.queues ?? null);
  const names = $derived(queues?.map(({ name }) => name) ?? []);
  const item = $derived(app.router.route.item);

  $effect(() => app.followHere(app.queues, (client, signal) => client.queues.watch(undefined, { signal })));

  async function send({ name: queue, text: body, key }: MessageDraft): Promise<void> {
    await app.client.queues.put({ queue, messages: [{ body, key, isLine: true }] });
  }
</script>

<ListPage
  title={t('common.queues')}
  about={t('queues.about')}
  source={app.queues}
  failureTitle={t('queues.loadFailed')}
  items={queues}
  empty={{
    icon: Mails,
    title: t('queues.noQueuesYet'),
    hint: t('queues.emptyHint'),
    command: 'skein queue put photos holiday.jpg',
  }}
  tableLabel={t('queues.tableOfQueues')}
  columns={[
    { title: t('common.queue') },
    { title: t('common.waiting'), class: 'number' },
    { title: t('queues.inWork'), class: 'number' },
    { title: t('common.failed'), class: 'number' },
    { title: t('common.done'), class: 'number spare' },
    { title: t('queues.programsThatWait'), class: 'number spare' },
  ]}
  opened={item}
>
  {#snippet actions()}
    <MessageForm
      keptAs="queue"
      title={t('queues.newMessage')}
      action={t('common.add')}
      to={{ label: t('common.queue'), example: 'photos', known: names, initial: item }}
      disabled={!app.canDecide}
      {send}
      onsent={({ name }) => app.router.go('queues', name)}
    />
  {/snippet}
  {#snippet cells(queue)}
    <td class="number">
      {formatNumber(queue.ready + queue.resting)}{#if queue.resting > 0}<span class="hint">
          {` ${t('queues.delayedCount', { count: formatNumber(queue.resting) })}`}
        </span>{/if}
    </td>
    <td class="number">{formatNumber(queue.taken)}</td>
    <td class={['number', { bad: queue.failed > 0 }]}>{formatNumber(queue.failed)}</td>
    <td class="number spare">{formatNumber(queue.done)}</td>
    <td class="number spare">{formatNumber(queue.waiting)}</td>
  {/snippet}
  {#snippet pane(name)}
    <QueuePane {name} />
  {/snippet}
</ListPage>

<style>
  .bad {
    color: var(--bad-ink);
    font-weight: 600;
  }
</style>
