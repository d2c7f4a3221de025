<script lang="ts">
  import { untrack } from 'svelte';
  import Database from '@lucide/svelte/icons/database';
  import Plus from '@lucide/svelte/icons/plus';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatAgo, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { KeyValues } from '../../state/key-values.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import ValueDrawer from './ValueDrawer.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const values = new KeyValues();
  const prefix = $derived(app.router.route.filters['prefix'] ?? '');
  const item = $derived(app.router.route.item);
  const names = $derived(values.entries.map(({ key }) => key));
  const opened = $derived(values.entries.find((entry) => entry.key === item));
  const stale = $derived(values.provenance?.consistency === 'stale' || app.overview.view?.state === 'no-quorum');

  $effect(() => {
    const wanted = prefix;
    const open = app.connection.state === 'open';
    untrack(() => {
      if (open) void values.follow(app.client, wanted);
    });
    return () => values.stop();
  });

  const short = (text: string): string => (text.length <= 120 ? text : `${text.slice(0, 119)}…`);
</script>

<div class="page">
  <PageHead title={t('common.values')} about={t('values.about')} {names}>
    <FilterField of="prefix" placeholder={t('values.prefixPlaceholder')} label={t('values.prefixLabel')} />
    {#if !app.isObserver}<button
        type="button"
        class="button button-primary"
        onclick={() => app.router.go('values', '+', app.router.route.filters)}
        ><Plus size={15} />{t('values.newKey')}</button
      >{/if}
  </PageHead>
  {#if values.failure}<FailureCard title={t('values.loadFailed')} failure={values.failure} />{/if}
  {#if stale}<p class="stale" role="status">
      {t('common.lastKnown')}{(values.provenance?.ageMs ?? 0) > 1_000
        ? t('values.ageSuffix', { age: formatAge(values.provenance?.ageMs ?? 0) })
        : ''}:
      {t('values.readOnlyInline')}
    </p>{/if}

  <ListWithDetail label={t('values.keys')} split={item !== null} detailPx={400}>
    {#if !values.loaded}{#if !values.failure}<Skeleton rows={5} />{/if}
    {:else if values.entries.length === 0}
      <EmptyState
        icon={Database}
        title={prefix === '' ? t('values.noValuesYet') : t('values.noMatchTitle')}
        command="skein kv put config/colour green"
      >
        {prefix === '' ? t('values.emptyHint') : t('values.noMatchHint')}
      </EmptyState>
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll" tabindex="0" role="region" aria-label={t('values.tableOfKeys')}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t('common.key')}</th><th scope="col">{t('values.value')}</th><th
                scope="col"
                class="number spare">{t('common.version')}</th
              ><th scope="col" class="spare">{t('values.changed')}</th></tr
            ></thead
          >
          <tbody>
            {#each values.entries as entry (entry.key)}
              <tr data-row data-current={entry.key === item}>
                <td
                  ><button
                    type="button"
                    class="row-link key"
                    onclick={() => app.router.go('values', entry.key, app.router.route.filters)}>{entry.key}</button
                  >{#if entry.endsWith}<span class="chip" title={t('values.ephemeralTooltip')}
                      >{t('values.ephemeralUntil', { name: entry.endsWith.name })}</span
                    >{/if}</td
                >
                <td class="value">{entry.value === '' ? t('common.empty') : short(entry.value)}</td>
                <td class="number spare">{formatNumber(entry.version)}</td>
                <td class="whitespace-nowrap spare"
                  >{formatAgo(entry.at, app.clock.wallTime)}
                  <span class="hint">{t('common.byName', { name: entry.by.name })}</span></td
                >
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
      {#if values.next !== null}<p class="hint foot">
          {t('values.firstShown', { count: formatNumber(values.entries.length), keys: values.total })}
        </p>{/if}
    {/if}
    {#snippet detail()}
      {#if item !== null}{#key item}<ValueDrawer
            name={item}
            {names}
            entry={opened ?? null}
            disabled={!app.canDecide}
          />{/key}{/if}
    {/snippet}
  </ListWithDetail>

  {#if values.changes.length > 0}
    <section class="card" aria-labelledby="changes-title">
      <div class="card-head"><h2 id="changes-title">{t('values.liveChanges')}</h2></div>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <ol class="changes" tabindex="0" aria-labelledby="changes-title">
        {#each values.changes as change (`${change.type === 'put' ? change.entry.revision : change.revision} ${change.type === 'put' ? change.entry.key : change.key}`)}
          <li>
            <span class="place"
              >{formatClock(change.type === 'put' ? change.entry.at : change.at, app.clock.wallTime)}</span
            >
            {#if change.type === 'put'}<span class="grow"
                ><code>{change.entry.key}</code> = {short(change.entry.value)}
                <span class="hint">{t('common.byName', { name: change.entry.by.name })}</span></span
              >
            {:else}<span class="grow"
                ><code>{change.key}</code>
                <span class="hint"
                  >{change.cause === 'deleted'
                    ? t('values.deletedBy', { name: change.by.name })
                    : t('values.deletedWithSession')}</span
                ></span
              >{/if}
          </li>
        {/each}
      </ol>
    </section>
  {/if}
</div>

<style>
  .key {
    font-family: var(--font-mono);
    font-size: 12.5px;
    overflow-wrap: anywhere;
    text-align: start;
  }
  .value {
    max-width: 420px;
    overflow-wrap: anywhere;
    font-family: var(--font-mono);
    font-size: 12.5px;
  }
  .stale {
    padding: 8px 13px;
    border-radius: 9px;
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  .foot {
    padding: 8px 12px;
    border-top: 1px solid var(--line);
  }
  .changes {
    display: grid;
    max-height: 260px;
    overflow-y: auto;
    padding: 2px 16px 8px;
  }
  .changes li {
    display: flex;
    gap: 10px;
    align-items: baseline;
    padding: 6px 0;
    border-bottom: 1px solid color-mix(in oklab, var(--line), transparent 45%);
    overflow-wrap: anywhere;
  }
  .changes li:last-child {
    border: 0;
  }
  .place {
    flex: none;
    min-width: 44px;
    text-align: end;
    color: var(--text-soft);
    font-variant-numeric: tabular-nums;
  }
</style>
