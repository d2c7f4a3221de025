<script lang="ts">
  import RadioTower from '@lucide/svelte/icons/radio-tower';
  import { topicOrderLabels } from '../../../shared/domain/topic-order.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import MessageForm from '../parts/MessageForm.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import TopicPane from './TopicPane.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const example = 'skein topic pub builds "all green"';
  const topics = $derived(app.topics.view?.topics ?? null);
  const names = $derived(topics?.map(({ name }) => name) ?? []);
  const item = $derived(app.router.route.item);

  $effect(() => app.followHere(app.topics, (client, signal) => client.topics.watch(undefined, { signal })));

  async function send(topic: string, body: string): Promise<void> {
    await app.client.topics.publish({ topic, body });
    app.router.go('topics', topic);
  }
</script>

<div class="page">
  <PageHead title={t('common.topics')} about={t('topics.about')} source={app.topics} {names}>
    <MessageForm
      title={t('queues.newMessage')}
      action={t('topics.tell')}
      to={{ label: t('topics.topic'), example: 'builds', known: names, initial: item }}
      disabled={app.isObserver}
      {send}
    />
  </PageHead>
  {#if app.topics.failure}<FailureCard title={t('topics.loadFailed')} failure={app.topics.failure} />{/if}
  <ListWithDetail label={t('common.topics')} split={item !== null} detailPx={460}>
    {#if topics === null}{#if !app.topics.failure}<Skeleton rows={4} />{/if}
    {:else if topics.length === 0}
      <EmptyState icon={RadioTower} title={t('topics.emptyTitle')} command={example}>
        {t('topics.emptyHint')}
      </EmptyState>
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll" tabindex="0" role="region" aria-label={t('topics.tableOfTopics')}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t('topics.topic')}</th><th scope="col">{t('topics.order')}</th><th
                scope="col"
                class="number">{t('topics.aMinute')}</th
              ><th scope="col" class="number spare">{t('topics.kept')}</th><th scope="col" class="spare"
                >{t('topics.last')}</th
              ></tr
            ></thead
          >
          <tbody>
            {#each topics as topic (topic.name)}
              <tr data-row data-current={topic.name === item}>
                <td
                  ><button type="button" class="row-link" onclick={() => app.router.go('topics', topic.name)}
                    >{topic.name}</button
                  ></td
                >
                <td>{translated(topicOrderLabels[topic.order])}</td>
                <td class="number">{formatNumber(topic.perMinute)}</td>
                <td class="number spare">{formatNumber(topic.kept)}</td>
                <td class="nowrap spare"
                  >{formatAgo(topic.lastAt, app.clock.wallTime)}
                  <span class="hint">{t('common.byName', { name: topic.lastBy.name })}</span></td
                >
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#snippet detail()}
      {#if item !== null}{#key item}<TopicPane name={item} />{/key}{/if}
    {/snippet}
  </ListWithDetail>
</div>
