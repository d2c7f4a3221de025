<script lang="ts">
  import { tick, untrack } from 'svelte';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { isOutage } from '../../../shared/domain/failure.ts';
  import { topicOrders, topicOrderLabels, type TopicOrder } from '../../../shared/domain/topic-order.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import { StoredValue } from '../../state/stored-value.svelte.ts';
  import { TopicFeed } from '../../state/topic-feed.svelte.ts';
  import MessageItem from '../parts/MessageItem.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const { name }: { name: string } = $props();
  const app = useApp();
  const feed = new TopicFeed();
  // svelte-ignore state_referenced_locally
  const draft = new StoredValue<{ body: string; order: TopicOrder }>(
    'sessionStorage',
    'topic-post',
    app.overview.view?.swarm?.id ?? '',
    name,
  );
  const { body, order } = $derived(draft.value ?? { body: '', order: 'sender' as const });
  const isPossible = (wanted: TopicOrder): boolean => wanted !== 'total' || app.canDecide;
  const operation = new Operation();
  let list = $state<HTMLElement | null>(null);

  $effect(() => {
    const open = app.connection.state === 'open';
    untrack(() => {
      if (open) void feed.follow(app.client, name);
    });
    return () => feed.stop();
  });

  // A failure that says that the majority is missing is untrue once it is back. The text stays in the form.
  const canDecide = $derived(app.canDecide);
  $effect(() => {
    const failure = untrack(() => operation.failure);
    if (canDecide && failure !== null && isOutage(failure.code)) operation.failure = null;
  });

  // Keeps the latest message in view unless the user has scrolled up.
  $effect.pre(() => {
    if (feed.items.length === 0 || list === null) return;
    const isAtEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 40;
    if (isAtEnd) void tick().then(() => list?.scrollTo({ top: list.scrollHeight }));
  });

  /** How often the topic's subscribers are polled. */
  const lookMs = 10_000;
  let heardOn = $state.raw<Awaited<ReturnType<SkeinClient['topics']['listeners']>>['machines']>([]);

  $effect(() => {
    if (app.connection.state !== 'open') return;
    // A poll fails if the connection is lost, which the window shows already.
    const look = (): void =>
      void app.client.topics.listeners({ topic: name }).then(
        ({ machines }) => (heardOn = machines),
        () => (heardOn = []),
      );
    const timer = setInterval(look, lookMs);
    // The first poll is delayed so that it includes this window's own subscription.
    const first = setTimeout(look, 300);
    return () => {
      clearInterval(timer);
      clearTimeout(first);
    };
  });
  const listeners = $derived(heardOn.map(({ name, count }) => (count === 1 ? name : `${name} (${count})`)).join(', '));

  async function publish(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    await operation.run(async () => {
      const sent = body;
      await app.client.topics.publish({ topic: name, body: sent, order });
      if (draft.value?.body === sent) draft.value = { ...draft.value, body: '' };
    });
  }
</script>

<DetailPane title={name} label={t('topics.paneLabel', { name })} onclose={() => app.router.go('topics')}>
  {#if heardOn.length > 0}<p class="hint">{t('topics.listeners', { listeners })}</p>{/if}
  {#if feed.failure}<FailureCard title={t('topics.subscribeFailed')} failure={feed.failure} />{/if}
  {#if feed.earlier.count > 0}<p class="hint">
      {feed.earlier.isUpperBound
        ? t('topics.earlierAtMost', { count: feed.earlier.count })
        : t('topics.earlier', { count: feed.earlier.count })}
    </p>{/if}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol bind:this={list} tabindex="0" aria-label={t('topics.messagesOf', { name })} aria-live="polite">
    {#each feed.items as { id, news } (id)}
      {#if news.type === 'post'}
        <MessageItem body={news.body}>{news.sender.name}, {formatClock(news.at, app.clock.wallTime)}</MessageItem>
      {:else}<li class="hint py-2">
          {news.sender
            ? t('topics.missedFrom', { count: news.count, name: news.sender.name })
            : t('topics.missed', { count: news.count })}
        </li>{/if}
    {:else}<li class="hint">{t('topics.noMessages')}</li>{/each}
  </ol>
  <form class="grid gap-3" onsubmit={(event) => void publish(event)}>
    <label>
      <span class="label">{t('topics.publishPlaceholder')}</span><textarea
        class="field"
        rows="2"
        bind:value={() => body, (text) => (draft.value = { body: text, order })}></textarea>
    </label>
    {#if operation.failure}<FailureCard title={t('topics.publishFailed')} failure={operation.failure} />{/if}
    <div class="flex flex-wrap items-end gap-2">
      <label class="grow">
        <span class="label">{t('topics.order')}</span><select
          class="field"
          bind:value={() => order, (chosen) => (draft.value = { body, order: chosen })}
        >
          {#each topicOrders as one (one)}<option value={one} disabled={!isPossible(one)}>
              {translated(topicOrderLabels[one])}
            </option>{/each}
        </select>
      </label>
      <button
        type="submit"
        class="button button-primary"
        disabled={app.isObserver || operation.busy || !isPossible(order) || body.trim() === ''}
      >
        {operation.busy ? t('common.working') : t('topics.tell')}
      </button>
    </div>
    {#if operation.busy && order === 'total'}<p class="hint" role="status">{t('topics.waitingForMajority')}</p>
    {:else if !app.isObserver && !isPossible(order)}<p class="caution" role="status">
        {t('topics.totalNeedsMajority', { order: translated(topicOrderLabels.sender) })}
      </p>{/if}
  </form>
</DetailPane>

<style>
  ol {
    max-height: 46vh;
    overflow-y: auto;
  }
  /* Earlier posts are laid out when they come into sight. The latest have their real height, so that the list finds its end. */
  ol > :global(li:nth-last-child(n + 30):not(:focus-within)) {
    content-visibility: auto;
    contain-intrinsic-block-size: auto 44px;
  }
</style>
