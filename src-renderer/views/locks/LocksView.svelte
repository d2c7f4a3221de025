<script lang="ts">
  import type { Lock } from '../../../shared/contract/locks.ts';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatCount } from '../../format/bytes.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import NothingMatches from '../parts/NothingMatches.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import ForceRelease from './ForceRelease.svelte';
  import { formatLockUsage, type LockHolderView } from './format-lock.ts';
  import LeaseLeft from './LeaseLeft.svelte';
  import LockDetail from './LockDetail.svelte';
  import LockState from './LockState.svelte';
  import TakeLock from './TakeLock.svelte';
  import { t } from '../../../shared/language/words.ts';

  const app = useApp();
  const locks = $derived(app.locks.view?.locks ?? null);
  const wanted = $derived(app.router.route.filters['q'] ?? '');
  const shown = $derived(
    (locks ?? []).filter((lock) =>
      `${lock.name} ${lock.holder?.node.name ?? ''} ${lock.holder?.label ?? ''}`
        .toLowerCase()
        .includes(wanted.toLowerCase()),
    ),
  );
  const opened = $derived(locks?.find((lock) => lock.name === app.router.route.item));
  let taking = $state(false);
  /** The holder at the time the force-release dialog opened. If the holder changes, its token makes the release fail. */
  let releasing = $state.raw<{ lock: Lock; holder: LockHolderView } | null>(null);
</script>

<div class="page">
  <PageHead
    title={t`Locks`}
    about={t`Who may do what now, across all machines. Every grant has a higher token.`}
    source={app.locks}
  >
    {#if (locks?.length ?? 0) > 0}
      <FilterField of="q" placeholder={t`Name or holder…`} label={t`Filter locks`} />
    {/if}
    <button type="button" class="button" disabled={!app.canDecide} onclick={() => (taking = true)}
      ><LockKeyhole size={15} />{t`Take a lock`}</button
    >
  </PageHead>
  {#if app.locks.failure}<FailureCard title={t`The locks could not be read`} failure={app.locks.failure} />{/if}

  <ListWithDetail label={t`Locks`} split={opened !== undefined} detailPx={380}>
    {#if locks === null}<Skeleton rows={4} />
    {:else if locks.length === 0}
      <EmptyState icon={LockKeyhole} title={t`Nothing is locked`} command="skein lock nightly-backup -- ./backup.sh">
        {t`A lock lets only one machine do a thing at a time: a backup, a publish, a folder that two jobs must not share.
        It is held while a command runs, and given up when its machine is gone.`}
      </EmptyState>
    {:else if shown.length === 0}
      <NothingMatches
        icon={LockKeyhole}
        title={t`No lock matches`}
        hidden={formatCount(locks.length, 'lock')}
        onclear={() => app.router.filter('q', '')}
      />
    {:else}
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <div class="table-scroll table-stacks" tabindex="0" role="region" aria-label={t`Table of locks`}>
        <table class="table table-rows">
          <thead
            ><tr
              ><th scope="col">{t`Lock`}</th><th scope="col">{t`State`}</th><th scope="col" class="spare"
                >{t`In use`}</th
              ><th scope="col">{t`Holder`}</th><th scope="col" class="number">{t`Token`}</th><th
                scope="col"
                class="spare">{t`Held`}</th
              ><th scope="col">{t`Lease left`}</th><th scope="col" class="number spare">{t`Waiters`}</th></tr
            ></thead
          >
          <tbody>
            {#each shown as lock (lock.name)}
              <tr data-row data-current={opened?.name === lock.name}>
                <td class="nowrap first"
                  ><button
                    type="button"
                    class="row-link"
                    onclick={() => app.router.go('locks', lock.name, app.router.route.filters)}>{lock.name}</button
                  ></td
                >
                <td><LockState {lock} /></td>
                <td class="nowrap spare minor">{lock.state === 'free' ? '—' : formatLockUsage(lock)}</td>
                <td class="wide"
                  >{#if lock.holder}<span class="nowrap"
                      >{lock.holder.node.name}{lock.holders.length > 1
                        ? t` and ${lock.holders.length - 1} more`
                        : ''}</span
                    >
                    <span class="hint block label-text">{lock.holder.label}</span>{:else}<span class="hint"
                      >{t`nobody`}</span
                    >{/if}</td
                >
                <td class="number minor">{lock.holder?.token ?? '—'}</td>
                <td class="nowrap spare minor"
                  >{lock.holder ? formatAgo(lock.holder.since, app.clock.wallTime) : '—'}</td
                >
                <td class:minor={lock.holder === null}><LeaseLeft {lock} /></td>
                <td class="number spare minor">{lock.waiters.length}</td>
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

{#if taking}<TakeLock onclose={() => (taking = false)} />{/if}
{#if releasing}<ForceRelease {...releasing} onclose={() => (releasing = null)} />{/if}

<style>
  .nowrap {
    white-space: nowrap;
  }
  .label-text {
    max-width: 190px;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
