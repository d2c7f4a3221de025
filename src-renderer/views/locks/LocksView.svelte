<script lang="ts">
  import type { Lock } from '../../../shared/contract/locks.ts';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import NothingMatches from '../parts/NothingMatches.svelte';
  import ListPage from '../parts/ListPage.svelte';
  import { holderNames } from '../parts/lock-labels.ts';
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

<ListPage
  title={t('common.locks')}
  about={t('locks.about')}
  source={app.locks}
  failureTitle={t('locks.loadFailed')}
  items={locks}
  {shown}
  empty={{
    icon: LockKeyhole,
    title: t('locks.nothingIsLocked'),
    hint: t('locks.emptyHint'),
    command: 'skein lock printer -- hostname',
  }}
  tableLabel={t('locks.tableOfLocks')}
  columns={[
    { title: t('common.lock') },
    { title: t('overview.heldBy') },
    { title: t('common.waiting'), class: 'number' },
    { title: t('locks.heldFor'), class: 'number spare' },
  ]}
  opened={opened?.name ?? null}
>
  {#snippet actions()}
    {#if (locks?.length ?? 0) > 0}
      <FilterField of="q" placeholder={t('locks.nameOrHolder')} label={t('locks.filterLocks')} />
    {/if}
    <button
      type="button"
      class="button button-primary"
      disabled={!app.canDecide}
      onclick={() => app.router.filter('take', 'new')}
    >
      <LockKeyhole size={15} />{t('locks.takeALock')}
    </button>
  {/snippet}
  {#snippet cells(lock)}
    <td>
      <span class="flex flex-wrap items-center gap-x-2">
        {#if lock.holders.length > 0}<bdi>{holderNames(lock.holders, app.overview.view?.self.id ?? '')}</bdi>{/if}
        {#if lock.status.kind !== 'held'}<LockState {lock} />{/if}
      </span>
      <span class="sr-only">{lock.status.text}</span>
    </td>
    <td class="number">{lock.waiters.length}</td>
    <td class="number whitespace-nowrap spare">
      {lock.holder ? formatAge(app.clock.wallTime - lock.holder.since) : '—'}
    </td>
  {/snippet}
  {#snippet noMatch()}
    <NothingMatches
      icon={LockKeyhole}
      title={t('locks.noLockMatches')}
      hidden={t('common.lockCount', { count: locks?.length ?? 0 })}
      onclear={() => app.router.filter('q', '')}
    />
  {/snippet}
  {#snippet pane()}
    {#if opened}<LockDetail lock={opened} onrelease={(holder) => (releasing = { lock: opened, holder })} />{/if}
  {/snippet}
</ListPage>

{#if taking}<TakeLock onclose={() => app.router.filter('take', '')} />{/if}
{#if releasing}<ForceRelease {...releasing} onclose={() => (releasing = null)} />{/if}
