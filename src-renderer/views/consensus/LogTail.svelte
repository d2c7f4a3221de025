<script lang="ts">
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/words.ts';

  const app = useApp();
  let renewals = $state(false);
  const tail = $derived(app.logTail.view);
  /** Session renewals and barriers are hidden by default: they make up most of a quiet log and are rarely of interest. */
  const shown = $derived(
    (tail?.entries ?? []).filter(
      (entry) => renewals || !['session-renewed', 'sessions-renewed', 'barrier'].includes(entry.type),
    ),
  );

  $effect(() => app.followHere(app.logTail, (client, signal) => client.consensus.watchLog({ limit: 200 }, { signal })));
</script>

<div class="head">
  <label class="check"><input type="checkbox" bind:checked={renewals} />{t`Signs of life and barriers too`}</label>
  {#if tail}<span class="hint"
      >{t`${formatNumber(shown.length)} of the last ${formatNumber(tail.entries.length)} entries, newest first`}</span
    >{/if}
</div>
{#if app.logTail.failure}<FailureCard
    title={t`The end of the log could not be read`}
    failure={app.logTail.failure}
  />{/if}
{#if tail === null}{#if !app.logTail.failure}<Skeleton rows={4} />{/if}
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll entries" tabindex="0" role="region" aria-label={t`Entries of the log`}>
    <table class="table">
      <thead
        ><tr
          ><th scope="col" class="number">{t`Slot`}</th><th scope="col">{t`Command`}</th><th scope="col">{t`About`}</th
          ><th scope="col">{t`Asked by`}</th><th scope="col">{t`Answer`}</th><th scope="col">{t`When`}</th></tr
        ></thead
      >
      <tbody>
        {#each shown as entry (entry.slot)}
          <tr>
            <td class="number">{formatNumber(entry.slot)}</td>
            <td class="nowrap"><code>{entry.type}</code></td>
            <td class="about">{translated(entry.text)}</td>
            <td class="nowrap">{entry.node?.name ?? '—'}</td>
            <td class:refused={entry.refused}>{entry.outcome === '' ? t`done` : translated(entry.outcome)}</td>
            <td class="nowrap hint">{formatAgo(entry.at, app.clock.wallTime)}</td>
          </tr>
        {:else}<tr><td colspan="6" class="hint">{t`No entry of this kind since this machine started.`}</td></tr>{/each}
      </tbody>
    </table>
  </div>
{/if}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: 6px 16px;
    padding: 10px 16px;
  }
  .check {
    display: flex;
    align-items: center;
    gap: 8px;
    min-height: 26px;
  }
  input {
    width: 16px;
    height: 16px;
    accent-color: var(--accent-fill);
  }
  .entries {
    max-height: 420px;
    overflow-y: auto;
  }
  .nowrap {
    white-space: nowrap;
  }
  .about {
    max-width: 380px;
    overflow-wrap: anywhere;
  }
  .refused {
    color: var(--bad-ink);
  }
</style>
