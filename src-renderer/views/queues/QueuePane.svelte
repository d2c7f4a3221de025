<script lang="ts">
  import type { Queue, QueueMessage } from '../../../shared/contract/queues.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import ClearMessages from '../parts/ClearMessages.svelte';
  import MessageItem from '../parts/MessageItem.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    name: string;
    /** Null while the queue does not exist. */
    queue: Queue | null;
  }
  const { name, queue }: Props = $props();
  const app = useApp();
  const shownOfEach = 50;
  const order: readonly QueueMessage['state'][] = ['failed', 'taken', 'ready', 'resting'];
  const words = {
    failed: t('common.failed'),
    taken: t('queues.inWork'),
    ready: t('common.waiting'),
    resting: t('common.later'),
  } as const;

  let messages = $state.raw<readonly QueueMessage[]>([]);
  const loading = new Operation();
  const acting = new Operation();
  const failure = $derived(acting.failure ?? loading.failure);
  const groups = $derived(
    order
      .map((state) => ({ state, members: messages.filter((message) => message.state === state) }))
      .filter(({ members }) => members.length > 0),
  );
  /** Changes whenever the queue does, which triggers a reload. */
  const mark = $derived(queue === null ? '' : JSON.stringify(queue));

  $effect(() => {
    if (mark === '') messages = [];
    else void loading.run(load);
  });

  async function load(): Promise<void> {
    messages = (await app.client.queues.show({ queue: name, limit: shownOfEach })).messages;
  }

  const retry = (ids?: number[]): Promise<boolean> =>
    acting.run(() => app.client.queues.retry({ queue: name, ...(ids === undefined ? {} : { ids }) }));
</script>

<DetailPane title={name} label={t('queues.messagesOf', { name })} onclose={() => app.router.go('queues')}>
  {#if failure}<FailureCard title={t('common.actionFailed')} {failure} />{/if}
  {#if queue === null}<p class="hint">{t('queues.queueGone')}</p>{/if}
  {#each groups as { state, members } (state)}
    <section aria-labelledby="queue-{state}">
      <div class="head">
        <h3 id="queue-{state}">{words[state]}</h3>
        {#if state === 'failed'}
          <button type="button" class="button" disabled={acting.busy || !app.canDecide} onclick={() => void retry()}
            >{t('queues.tryAllAgain')}</button
          >
          <button
            type="button"
            class="button"
            disabled={acting.busy || !app.canDecide}
            onclick={() => void acting.run(() => app.client.queues.purge({ queue: name, failedOnly: true }))}
            >{t('queues.takeAway')}</button
          >
        {/if}
      </div>
      <ul>
        {#each members as message (message.id)}
          <MessageItem
            body={message.body === '' && message.bytes !== undefined ? t('queues.noText') : message.body}
            charsMax={400}
          >
            {#if message.bytes !== undefined}{formatBytes(message.bytes)}.{/if}
            {#if message.reason !== ''}{message.reason}.{/if}
            {#if message.taker !== null}{t('queues.claimedBy', { name: message.taker.name })}{/if}
            {#if message.tries > 0}{t('queues.attemptOfMax', {
                tries: message.tries,
                triesMax: message.triesMax,
              })}{/if}
            {t('queues.messageOrigin', { name: message.by.name, ago: formatAgo(message.at, app.clock.wallTime) })}
            {#snippet action()}
              {#if state === 'failed'}<button
                  type="button"
                  class="button button-quiet"
                  disabled={acting.busy || !app.canDecide}
                  aria-label={t('queues.retryMessage', { id: message.id })}
                  onclick={() => void retry([message.id])}>{t('common.tryAgain')}</button
                >{/if}
            {/snippet}
          </MessageItem>
        {/each}
      </ul>
      {#if members.length === shownOfEach}<p class="hint">
          {t('queues.oldestShown', { messages: shownOfEach })}
        </p>{/if}
    </section>
  {/each}
  {#if queue !== null}
    <ClearMessages
      {name}
      warning={t('queues.clearWarning')}
      disabled={!app.canDecide}
      clear={() => app.client.queues.purge({ queue: name })}
    />
  {/if}
</DetailPane>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    margin-block-end: 6px;
  }
  h3 {
    flex: 1;
    font-size: 13px;
    font-weight: 600;
  }
</style>
