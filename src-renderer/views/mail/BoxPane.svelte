<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Mailbox, MailMessage } from '../../../shared/contract/mail.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatCount } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { t } from '../../../shared/language/words.ts';

  interface Props {
    name: string;
    /** Null while the mailbox is empty. */
    box: Mailbox | null;
  }
  const { name, box }: Props = $props();
  const app = useApp();
  const shownMax = 50;
  const charsMax = 2_000;

  let messages = $state.raw<readonly MailMessage[]>([]);
  let failure = $state.raw<Failure | null>(null);
  let isClearing = $state(false);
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

<DetailPane title={name} label={t`Messages in ${name}`} onclose={() => app.router.go('mail')}>
  {#if failure}<FailureCard title={t`The messages could not be read`} {failure} />{/if}
  {#if box === null}<p class="hint">{t`Nothing waits in this box.`}</p>
  {:else}
    <div class="flex items-center justify-between gap-2">
      <p class="hint">
        {box.messages > shownMax
          ? t`The newest ${shownMax} of ${formatCount(box.messages, 'message')}.`
          : t`The newest first.`}
      </p>
      <button type="button" class="button" onclick={() => (isClearing = true)}>{t`Clear…`}</button>
    </div>
    <ul>
      {#each messages as { id, from, at, body } (id)}
        <li>
          <p class="hint">{from.name}, {formatAgo(at, app.clock.wallTime)}</p>
          <pre>{body === '' ? t`(empty)` : body.length > charsMax ? `${body.slice(0, charsMax)}…` : body}</pre>
        </li>
      {/each}
    </ul>
  {/if}
</DetailPane>

{#if isClearing && box !== null}
  <ConfirmDialog
    title={t`Clear ${name}`}
    words={{ keep: t`Keep them`, act: t`Clear`, acting: t`Clearing…` }}
    failureTitle={t`The messages are still there`}
    run={async () => void (await app.client.mail.clear({ box: name }))}
    onclose={() => (isClearing = false)}
  >
    <p>
      {t`${formatCount(box.messages, 'message')} that no program has dealt with will be gone. Their senders are not told.`}
    </p>
  </ConfirmDialog>
{/if}

<style>
  ul {
    display: grid;
    gap: 10px;
  }
  li {
    border-block-start: 1px solid var(--line);
    padding-block-start: 8px;
  }
  pre {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
