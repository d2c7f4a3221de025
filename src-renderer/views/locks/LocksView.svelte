<script lang="ts">
  import type { Lock } from '../../../shared/contract/locks.ts';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import NothingMatches from '../parts/NothingMatches.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import ForceRelease from './ForceRelease.svelte';
  import type { LockHolderView } from './format-lock.ts';
  import LockDetail from './LockDetail.svelte';
  import LockState from './LockState.svelte';
  import TakeLock from './TakeLock.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const locks = $derived(app.locks.view?.locks ?? null);
  const wanted = $derived(app.router.route.filters['q'] ?? '');
  const shown = $derived(
    (locks ?? []).filter((lock) =>
      [lock.name, ...[...lock.holders, ...lock.waiters].flatMap(({ node, label }) => [node.name, label])]
        .join(' ')
        .toLowerCase()
        .includes(wanted.toLowerCase()),
    ),
  );
  const opened = $derived(locks?.find((lock) => lock.name === app.router.route.item));
  const taking = $derived('take' in app.router.route.filters);
  /** The holder at the time the force-release dialog opened. If the holder changes, its token makes the release fail. */
  let releasing = $state.raw<{ lock: Lock; holder: LockHolderView } | null>(null);
</script>

<div class="page">
  <PageHead
    title={t('common.locks')}
    about={t('locks.about')}
    source={app.locks}
    names={locks?.map(({ name }) => name) ?? []}
  >
    {#if (locks?.length ?? 0) > 0}
      <FilterField of="q" placeholder={t('locks.nameOrHolder')} label={t('locks.filterLocks')} />
    {/if}
    <button type="button" class="button" disabled={!app.canDecide} onclick={() => app.router.filter('take', 'new')}
      ><LockKeyhole size={15} />{t('locks.takeALock')}</button
    >
  </PageHead>
  {#if app.locks.failure}<FailureCard title={t('locks.loadFailed')} failure={app.locks.failure} />{/if}

  <ListWithDetail label={t('common.locks')} split={opened !== undefined} detailPx={380}>
    {#if locks === null}<Skeleton rows={4} />
    {:else if locks.length === 0}
      <EmptyState icon={LockKeyhole} title={t('locks.nothingIsLocked')} command="skein lock printer -- hostname">
        {t('locks.emptyHint')}
      </EmptyState>
    {:else if shown.length === 0}
      <NothingMatches
        icon={LockKeyhole}
        title={t('locks.noLockMatches')}
        hidden={t('common.lockCount', { count: locks.length })}
        onclear={() => app.router.filter('q', '')}
      />
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll table-stacks" tabindex="0" role="region" aria-label={t('locks.tableOfLocks')}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t('common.lock')}</th><th scope="col">{t('common.state')}</th><th scope="col"
                >{t('locks.whoHasIt')}</th
              ><th scope="col" class="number spare">{t('locks.heldFor')}</th></tr
            ></thead
          >
          <tbody>
            {#each shown as lock (lock.name)}
              <tr data-row data-current={opened?.name === lock.name}>
                <td class="whitespace-nowrap first"
                  ><button
                    type="button"
                    class="row-link"
                    onclick={() => app.router.go('locks', lock.name, app.router.route.filters)}>{lock.name}</button
                  ></td
                >
                <td><LockState {lock} /></td>
                <td class="wide"><p class="sentence">{lock.status.text}</p></td>
                <td class="number whitespace-nowrap spare minor"
                  >{lock.holder ? formatAge(app.clock.wallTime - lock.holder.since) : '—'}</td
                >
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#snippet detail()}
      {#if opened}{#key opened.name}<LockDetail
            lock={opened}
            onrelease={(holder) => (releasing = { lock: opened, holder })}
          />{/key}{/if}
    {/snippet}
  </ListWithDetail>
</div>

{#if taking}<TakeLock onclose={() => app.router.filter('take', '')} />{/if}
{#if releasing}<ForceRelease {...releasing} onclose={() => (releasing = null)} />{/if}

<style>
  .sentence {
    padding-block: 6px;
    overflow-wrap: anywhere;
    white-space: normal;
  }
</style>
