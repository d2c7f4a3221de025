<script lang="ts">
  import Database from '@lucide/svelte/icons/database';
  import Plus from '@lucide/svelte/icons/plus';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAgo, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { pageView } from '../../state/page-view.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import ValueDrawer from './ValueDrawer.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const prefix = $derived(app.router.route.filters['prefix'] ?? '');
  const item = $derived(app.router.route.item);
  const isAdding = $derived(item === null && 'new' in app.router.route.filters);
  const filters = $derived<Record<string, string>>(prefix === '' ? {} : { prefix });
  const keys = pageView(
    () => prefix,
    (client, wanted, signal) => client.kv.watchKeys({ prefix: wanted }, { signal }),
  );
  const values = $derived(keys.view);
  const names = $derived(values?.entries.map(({ key }) => key) ?? []);
</script>

<div class="page">
  <PageHead title={t('common.values')} about={t('values.about')} source={keys} {names}>
    <FilterField of="prefix" placeholder={t('values.prefixPlaceholder')} label={t('values.prefixLabel')} />
    {#if !app.isObserver}<button
        type="button"
        class="button button-primary"
        onclick={() => app.router.go('values', null, { ...filters, new: 'key' })}
      >
        <Plus size={15} />{t('values.newKey')}
      </button>{/if}
  </PageHead>
  {#if keys.failure}<FailureCard title={t('values.loadFailed')} failure={keys.failure} />{/if}

  <ListWithDetail label={t('values.keys')} split={item !== null || isAdding} detailPx={400}>
    {#if values === null}{#if !keys.failure}<Skeleton rows={5} />{/if}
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
          <thead>
            <tr>
              <th scope="col">{t('common.key')}</th><th scope="col">{t('values.value')}</th><th
                scope="col"
                class="number spare"
              >
                {t('common.version')}
              </th><th scope="col" class="spare">{t('values.changed')}</th>
            </tr>
          </thead>
          <tbody>
            {#each values.entries as entry (entry.key)}
              <tr data-row data-current={entry.key === item}>
                <td>
                  <button
                    type="button"
                    class="row-link key"
                    onclick={() => app.router.go('values', entry.key, filters)}
                  >
                    <bdi>{entry.key}</bdi>
                  </button>{#if entry.endsWith}<span
                      class="chip rounded-xl whitespace-normal wrap-anywhere"
                      title={t('values.ephemeralTooltip')}
                    >
                      {t('values.ephemeralUntil', { name: entry.endsWith.name })}
                    </span>{/if}
                </td>
                <td class="value w-2/5">{entry.value === '' ? t('common.empty') : entry.value}</td>
                <td class="number spare">{formatNumber(entry.version)}</td>
                <td class="whitespace-nowrap spare">
                  {formatAgo(entry.at, app.clock.wallTime)}
                  <span class="hint short-name" title={entry.by.name}>
                    {t('common.byName', { name: entry.by.name })}
                  </span>
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
      {#if values.total > values.entries.length}<p class="hint foot">
          {t('values.firstShown', { count: formatNumber(values.entries.length), keys: values.total })}
        </p>{/if}
    {/if}
    {#snippet detail()}
      {#if item !== null || isAdding}{#key item}<ValueDrawer name={item} {names} {filters} />{/key}{/if}
    {/snippet}
  </ListWithDetail>

  {#if values !== null && values.changes.length > 0}
    <section class="card" aria-labelledby="changes-title">
      <div class="card-head"><h2 id="changes-title">{t('values.liveChanges')}</h2></div>
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <ol class="changes" tabindex="0" aria-labelledby="changes-title">
        {#each values.changes as change (`${change.type === 'put' ? change.entry.revision : change.revision} ${change.type === 'put' ? change.entry.key : change.key}`)}
          <li>
            <span class="place">
              {formatClock(change.type === 'put' ? change.entry.at : change.at, app.clock.wallTime)}
            </span>
            {#if change.type === 'put'}<span class="grow">
                <code>{change.entry.key}</code> = {change.entry.value}
                <span class="hint">{t('common.byName', { name: change.entry.by.name })}</span>
              </span>
            {:else}<span class="grow">
                <code>{change.key}</code>
                <span class="hint">
                  {change.cause === 'deleted'
                    ? t('values.deletedBy', { name: change.by.name })
                    : t('values.deletedWithSession')}
                </span>
              </span>{/if}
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
  }
  .value {
    max-width: 420px;
    overflow-wrap: anywhere;
    font-family: var(--font-mono);
    font-size: 12.5px;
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
