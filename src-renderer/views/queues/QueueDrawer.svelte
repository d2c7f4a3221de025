<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Queue, QueueMessage } from '../../../shared/contract/queues.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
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
  let isClearing = $state(false);
  let failure = $state.raw<Failure | null>(null);
  let busy = $state(false);
  const groups = $derived(
    order
      .map((state) => ({ state, members: messages.filter((message) => message.state === state) }))
      .filter(({ members }) => members.length > 0),
  );
  /** Changes whenever the queue does, which triggers a reload. */
  const mark = $derived(queue === null ? '' : JSON.stringify(queue));

  $effect(() => {
    if (mark === '') messages = [];
    else
      void run(
        async () => void (messages = (await app.client.queues.show({ queue: name, limit: shownOfEach })).messages),
      );
  });

  async function run(action: () => Promise<unknown>): Promise<void> {
    failure = null;
    try {
      await action();
    } catch (error) {
      failure = failureOf(error);
    }
  }

  async function act(action: () => Promise<unknown>): Promise<void> {
    busy = true;
    await run(action);
    busy = false;
  }

  const retry = (ids?: number[]): Promise<void> =>
    act(() => app.client.queues.retry({ queue: name, ...(ids === undefined ? {} : { ids }) }));
</script>

<DetailPane title={name} label={t('queues.messagesOf', { name })} onclose={() => app.router.go('queues')}>
  {#if failure}<FailureCard title={t('common.actionFailed')} {failure} />{/if}
  {#if queue === null}<p class="hint">{t('queues.queueGone')}</p>{/if}
  {#each groups as { state, members } (state)}
    <section aria-labelledby="queue-{state}">
      <div class="head">
        <h3 id="queue-{state}">{words[state]}</h3>
        {#if state === 'failed'}
          <button type="button" class="button" disabled={busy || !app.canDecide} onclick={() => void retry()}
            >{t('queues.tryAllAgain')}</button
          >
          <button
            type="button"
            class="button"
            disabled={busy || !app.canDecide}
            onclick={() => void act(() => app.client.queues.purge({ queue: name, failedOnly: true }))}
            >{t('queues.takeAway')}</button
          >
        {/if}
      </div>
      <ul>
        {#each members as message (message.id)}
          <li>
            <pre class="verbatim">{message.body === ''
                ? message.bytes === undefined
                  ? t('common.empty')
                  : t('queues.noText')
                : message.body.slice(0, 400)}</pre>
            <p class="hint">
              {#if message.bytes !== undefined}{formatBytes(message.bytes)}.{/if}
              {#if message.reason !== ''}{message.reason}.{/if}
              {#if message.taker !== null}{t('queues.claimedBy', { name: message.taker.name })}{/if}
              {#if message.tries > 0}{t('queues.attemptOfMax', {
                  tries: message.tries,
                  triesMax: message.triesMax,
                })}{/if}
              {t('queues.messageOrigin', { name: message.by.name, ago: formatAgo(message.at, app.clock.wallTime) })}
            </p>
            {#if state === 'failed'}<button
                type="button"
                class="button button-quiet"
                disabled={busy || !app.canDecide}
                aria-label={t('queues.retryMessage', { id: message.id })}
                onclick={() => void retry([message.id])}>{t('common.tryAgain')}</button
              >{/if}
          </li>
        {/each}
      </ul>
      {#if members.length === shownOfEach}<p class="hint">
          {t('queues.oldestShown', { messages: shownOfEach })}
        </p>{/if}
    </section>
  {/each}
  {#if queue !== null}<button
      type="button"
      class="button justify-self-start"
      disabled={!app.canDecide}
      onclick={() => (isClearing = true)}>{t('mail.clear')}</button
    >{/if}
</DetailPane>

{#if isClearing}
  <ConfirmDialog
    title={t('mail.clearTitle', { name })}
    words={{ keep: t('mail.keepThem'), act: t('mail.clearLabel'), acting: t('mail.clearing') }}
    failureTitle={t('mail.clearFailed')}
    run={async () => void (await app.client.queues.purge({ queue: name }))}
    onclose={() => (isClearing = false)}><p>{t('queues.clearWarning')}</p></ConfirmDialog
  >
{/if}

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
  ul {
    display: grid;
    gap: 10px;
  }
  li {
    display: grid;
    grid-template-columns: 1fr auto;
    align-items: center;
    column-gap: 8px;
    border-block-start: 1px solid var(--line);
    padding-block-start: 8px;
  }
  li > p {
    grid-row: 2;
  }
  li > button {
    grid-area: 1 / 2 / 3;
  }
</style>
