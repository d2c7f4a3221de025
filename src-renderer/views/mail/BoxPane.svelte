<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Mailbox, MailMessage } from '../../../shared/contract/mail.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ClearMessages from '../parts/ClearMessages.svelte';
  import MessageItem from '../parts/MessageItem.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    name: string;
    /** Null while the mailbox is empty. */
    box: Mailbox | null;
  }
  const { name, box }: Props = $props();
  const app = useApp();
  const shownMax = 50;

  let messages = $state.raw<readonly MailMessage[]>([]);
  let failure = $state.raw<Failure | null>(null);
  /** Changes whenever a message is added or removed, which triggers a reload. */
  const mark = $derived(box === null ? '' : `${box.messages} ${box.bytes} ${box.oldestAt}`);

  $effect(() => {
    if (mark === '') messages = [];
    else void load();
  });

  async function load(): Promise<void> {
    try {
      messages = (await app.client.mail.show({ box: name, limit: shownMax, newestFirst: true })).messages;
      failure = null;
    } catch (error) {
      failure = failureOf(error);
    }
  }
</script>

<DetailPane title={name} label={t('mail.messagesIn', { name })} onclose={() => app.router.go('mail')}>
  {#if failure}<FailureCard title={t('mail.messagesLoadFailed')} {failure} />{/if}
  {#if box === null}<p class="hint">{t('mail.mailboxEmpty')}</p>
  {:else}
    <div class="flex items-center justify-between gap-2">
      <p class="hint">
        {box.messages > shownMax
          ? t('mail.newestShown', { shown: shownMax, messages: box.messages })
          : t('mail.theNewestFirst')}
      </p>
      <ClearMessages
        {name}
        warning={t('mail.clearWarning', { messages: box.messages })}
        clear={() => app.client.mail.clear({ box: name })}
      />
    </div>
    <ul>
      {#each messages as { id, from, at, body } (id)}
        <MessageItem {body} charsMax={2_000}>{from.name}, {formatAgo(at, app.clock.wallTime)}</MessageItem>
      {/each}
    </ul>
  {/if}
</DetailPane>
