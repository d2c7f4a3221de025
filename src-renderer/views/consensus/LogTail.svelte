<script lang="ts">
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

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
  <label class="check"><input type="checkbox" bind:checked={renewals} />{t('consensus.showHeartbeats')}</label>
  {#if tail}<span class="hint">
      {t('consensus.entriesShown', {
        shown: formatNumber(shown.length),
        total: formatNumber(tail.entries.length),
      })}
    </span>{/if}
</div>
{#if app.logTail.failure}<FailureCard title={t('consensus.logLoadFailed')} failure={app.logTail.failure} />{/if}
{#if tail === null}{#if !app.logTail.failure}<Skeleton rows={4} />{/if}
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll entries" tabindex="0" role="region" aria-label={t('consensus.logEntries')}>
    <table class="table">
      <thead>
        <tr>
          <th scope="col" class="number">{t('consensus.slot')}</th><th scope="col">{t('common.whatHappened')}</th><th
            scope="col"
          >
            {t('consensus.subject')}
          </th><th scope="col">{t('consensus.askedBy')}</th><th scope="col">{t('consensus.answer')}</th><th scope="col">
            {t('common.when')}
          </th>
        </tr>
      </thead>
      <tbody>
        {#each shown as entry (entry.slot)}
          <tr>
            <td class="number hint">{formatNumber(entry.slot)}</td>
            <td class="font-medium whitespace-nowrap">{entry.title}</td>
            <td class="max-w-95"><bdi>{entry.text}</bdi></td>
            <td><span class="short-name" title={entry.node?.name}>{entry.node?.name ?? '—'}</span></td>
            <td class={{ 'text-bad': entry.refused }}>
              <bdi>{entry.outcome === '' ? t('consensus.done') : entry.outcome}</bdi>
            </td>
            <td class="whitespace-nowrap hint">{formatAgo(entry.at, app.clock.wallTime)}</td>
          </tr>
        {:else}<tr><td colspan="6" class="hint">{t('consensus.noMatchingEntries')}</td></tr>{/each}
      </tbody>
    </table>
  </div>
{/if}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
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
</style>
