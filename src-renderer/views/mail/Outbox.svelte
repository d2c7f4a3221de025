<script lang="ts">
  import type { OutgoingMessage } from '../../../shared/contract/mail.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/words.ts';

  const { messages }: { messages: readonly OutgoingMessage[] } = $props();
  const app = useApp();
  const shownMax = 100;

  const takeBack = (id: number): Promise<unknown> => app.notices.attempt(() => app.client.mail.withdraw({ id }));
</script>

<section class="card min-w-0" aria-labelledby="outbox-title">
  <div class="card-head">
    <h2 id="outbox-title">{t`For other machines`}</h2>
    <p class="hint">{t`They wait here, for up to a week, and go by themselves.`}</p>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll" tabindex="0" role="region" aria-label={t`Messages for other machines`}>
    <table class="table">
      <thead
        ><tr
          ><th scope="col">{t`To`}</th><th scope="col">{t`MailboxState`}</th><th scope="col">{t`ServiceHttpRequest`}</th
          ><th scope="col">{t`Why it is here`}</th><td></td></tr
        ></thead
      >
      <tbody>
        {#each messages.slice(0, shownMax) as { id, to, box, at, reason, isGivenUp } (id)}
          <tr>
            <td>{to.name}</td>
            <td>{box}</td>
            <td>{formatAgo(at, app.clock.wallTime)}</td>
            <td class:bad={isGivenUp}>{reason === '' ? t`On its way.` : translated(reason)}</td>
            <td class="number"
              ><button
                type="button"
                class="button button-quiet button-small"
                aria-label={isGivenUp ? t`Forget message ${id}` : t`Take back message ${id}`}
                onclick={() => void takeBack(id)}>{isGivenUp ? t`Forget` : t`Take back`}</button
              ></td
            >
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
  {#if messages.length > shownMax}<p class="hint card-body">{t`And ${messages.length - shownMax} more.`}</p>{/if}
</section>

<style>
  .bad {
    color: var(--bad-ink);
  }
</style>
