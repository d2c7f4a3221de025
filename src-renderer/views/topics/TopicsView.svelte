<script lang="ts">
  import RadioTower from '@lucide/svelte/icons/radio-tower';
  import { topicOrderLabels } from '../../../shared/domain/topic-order.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { MessageDraft } from '../../state/message-drafts.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import ListPage from '../parts/ListPage.svelte';
  import TopicPane from './TopicPane.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const example = 'skein topic pub builds "all green"';
  const topics = $derived(app.topics.view?.topics ?? null);
  const names = $derived(topics?.map(({ name }) => name) ?? []);
  const item = $derived(app.router.route.item);

  $effect(() => app.followHere(app.topics, (client, signal) => client.topics.watch(undefined, { signal })));

  async function send({ name: topic, text: body }: MessageDraft): Promise<void> {
    await app.client.topics.publish({ topic, body });
  }
</script>

<ListPage
  title={t('common.topics')}
  about={t('topics.about')}
  source={app.topics}
  failureTitle={t('topics.loadFailed')}
  items={topics}
  empty={{ icon: RadioTower, title: t('topics.emptyTitle'), hint: t('topics.emptyHint'), command: example }}
  tableLabel={t('topics.tableOfTopics')}
  columns={[
    { title: t('topics.topic') },
    { title: t('topics.order') },
    { title: t('topics.aMinute'), class: 'number' },
    { title: t('topics.kept'), class: 'number spare' },
    { title: t('topics.last'), class: 'spare' },
  ]}
  opened={item}
>
  {#snippet actions()}
    <MessageForm
      keptAs="topic"
      title={t('queues.newMessage')}
      action={t('topics.tell')}
      to={{ label: t('topics.topic'), example: 'builds', known: names, initial: item }}
      disabled={app.isObserver}
      {send}
      onsent={({ name }) => app.router.go('topics', name)}
    />
  {/snippet}
  {#snippet cells(topic)}
    <td>{translated(topicOrderLabels[topic.order])}</td>
    <td class="number">{formatNumber(topic.perMinute)}</td>
    <td class="number spare">{formatNumber(topic.kept)}</td>
    <td class="whitespace-nowrap spare">
      {formatAgo(topic.lastAt, app.clock.wallTime)}
      <span class="hint short-name" title={topic.lastBy.name}>{t('common.byName', { name: topic.lastBy.name })}</span>
    </td>
  {/snippet}
  {#snippet pane(name)}
    <TopicPane {name} />
  {/snippet}
</ListPage>
