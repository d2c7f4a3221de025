<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import Network from '@lucide/svelte/icons/network';
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import { matchMachines } from '../../../shared/domain/machine-lookup.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import ListWithDetail from '../../components/ListWithDetail.svelte';
  import Meter from '../../components/Meter.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatAgo, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { MachineLoads } from '../../state/machine-loads.svelte.ts';
  import FilterField from '../parts/FilterField.svelte';
  import NothingMatches from '../parts/NothingMatches.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import PeerState from '../parts/PeerState.svelte';
  import PinChip from '../parts/PinChip.svelte';
  import ConnectPeer from './ConnectPeer.svelte';
  import Diagnosis from './Diagnosis.svelte';
  import LoadSparkline from './LoadSparkline.svelte';
  import NearbyMachines from './NearbyMachines.svelte';
  import PeerDrawer from './PeerDrawer.svelte';
  import PinMachine from './PinMachine.svelte';
  import SwarmTimeline from './SwarmTimeline.svelte';
  import { peerStateLabel } from '../parts/state-labels.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import StartOver from './StartOver.svelte';
  import { updateFor, versionOf } from './versions.ts';
  import { systemName } from '../../format/names.ts';

  const app = useApp();
  const peers = $derived(app.peers.view?.peers ?? null);
  const wanted = $derived(app.router.route.filters['q'] ?? '');
  const shown = $derived(
    (peers ?? []).filter((peer) =>
      `${peer.name} ${peer.os} ${peer.arch} ${peer.state} ${peerStateLabel(peer)} ${peer.role} ${peer.id}`
        .toLowerCase()
        .includes(wanted.toLowerCase()),
    ),
  );
  let pinning = $state(false);
  const self = $derived(peers?.find((peer) => peer.self));
  /** Whether to suggest a home base: only to admins, and only while the swarm has none. */
  const wantsHomeBase = $derived(
    self?.role === 'admin' && (peers ?? []).length > 1 && !(peers ?? []).some((peer) => peer.pin === 'home-base'),
  );
  const opened = $derived(matchMachines(peers ?? [], app.router.route.item ?? '')[0]);
  const shape = $derived(app.router.route.filters['as'] === 'timeline' && opened === undefined ? 'timeline' : 'table');

  const loads = new MachineLoads();
  const loadEveryMs = 60_000;
  /** The load column is shown only in the table, and only while no machine's details are open. */
  const showsLoads = $derived(app.connection.state === 'open' && opened === undefined && shape === 'table');
  $effect(() => {
    if (!showsLoads) return;
    const leaving = new AbortController();
    void loads.follow(app.client, { minutes: 60, step: 2 }, loadEveryMs, leaving.signal);
    return () => leaving.abort();
  });

  function showTimeline(): void {
    const { q = '' } = app.router.route.filters;
    if (opened !== undefined) app.router.go('peers', null, { ...(q === '' ? {} : { q }), as: 'timeline' });
    else app.router.filter('as', 'timeline');
  }
</script>

<div class="page">
  <PageHead title={t('common.peers')} about={t('machines.about')} source={app.peers}>
    <div class="segments" role="group" aria-label={t('common.showMachinesAs')}>
      <button type="button" aria-pressed={shape === 'table'} onclick={() => app.router.filter('as', '')}
        >{t('common.table')}</button
      >
      <button type="button" aria-pressed={shape === 'timeline'} onclick={showTimeline}>{t('common.timeline')}</button>
    </div>
    <FilterField of="q" placeholder={t('machines.nameSystemState')} label={t('machines.filterMachines')} />
    {#if app.isAdmin}<button
        type="button"
        class="button button-primary"
        onclick={() => app.router.go('settings', 'invite')}><UserPlus size={15} />{t('common.invite')}</button
      >{/if}
  </PageHead>
  {#if app.peers.failure}<FailureCard title={t('machines.loadFailed')} failure={app.peers.failure} />{/if}

  {#if shape === 'timeline' && (peers === null || shown.length > 0)}
    <SwarmTimeline wanted={wanted === '' ? null : new Set(shown.map(({ id }) => id))} />
  {:else}
    <ListWithDetail label={t('common.machines')} split={opened !== undefined} detailPx={360}>
      {#if peers === null}<Skeleton rows={6} />
      {:else if shown.length === 0}
        <NothingMatches
          icon={Network}
          title={t('machines.noMachineMatches')}
          hidden={t('common.machineCount', { count: peers.length })}
          onclear={() => app.router.filter('q', '')}
        />
      {:else}
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <div class="table-scroll table-stacks" tabindex="0" role="region" aria-label={t('machines.tableOfMachines')}>
          <table class="table table-rows">
            <thead>
              <tr
                ><th scope="col">{t('common.machine')}</th><th scope="col">{t('common.state')}</th><th scope="col"
                  >{t('machines.role')}</th
                ><th scope="col">{t('common.version')}</th><th scope="col">{t('machines.system')}</th><th scope="col"
                  >{t('common.slots')}</th
                ><th scope="col" class="spare">{t('machines.loadLastHour')}</th><th scope="col" class="spare"
                  >{t('machines.runsForOthers')}</th
                ><th scope="col" class="number spare">{t('common.distance')}</th></tr
              >
            </thead>
            <tbody>
              {#each shown as peer (peer.id)}
                <tr data-row data-current={opened?.id === peer.id}>
                  <td class="nowrap first">
                    <button
                      type="button"
                      class="row-link"
                      onclick={() => app.router.go('peers', peer.id, app.router.route.filters)}>{peer.name}</button
                    >
                    {#if peer.self}<span class="hint"> {t('common.you')}</span>{/if}<PinChip pin={peer.pin} small />
                  </td>
                  <td
                    ><PeerState {peer} />{#if peer.state !== 'online' && peer.lastSeen !== null}<span
                        class="hint nowrap block"
                        title={t('machines.lastHeard')}>{formatAgo(peer.lastSeen, app.clock.wallTime)}</span
                      >{:else if peer.via}<span class="hint nowrap block"
                        >{t('machines.via', { name: peer.via.name })}</span
                      >{/if}</td
                  >
                  <td class="nowrap">
                    {translatedTerm(peer.role)}
                    {#if peer.coordinator}<span
                        class="chip tone-warn"
                        role="img"
                        aria-label={t('common.coordinator')}
                        title={t('common.coordinator')}><Crown size={13} /></span
                      >{/if}
                  </td><td class="nowrap"
                    >{versionOf(peer) || '—'}{#if updateFor(peer, peers) !== null}<span
                        class="block text-xs text-(--warn-ink)">{t('machines.outdated')}</span
                      >{/if}
                  </td>
                  <td class:minor={opened !== undefined}>{peer.os === '' ? '—' : systemName(peer.os)}</td>
                  <td class="nowrap">
                    {#if peer.slots === null}<span title={t('machines.slotsNotReported')}>—</span>
                    {:else}<span class="slots"
                        ><Meter
                          share={peer.slots === 0 ? 0 : peer.running / peer.slots}
                          widthPx={48}
                        />{peer.running}/{peer.slots}</span
                      >{/if}
                  </td>
                  <td class="nowrap spare minor"
                    ><span class="load"
                      ><LoadSparkline told={loads.machines.get(peer.id)?.told} />{#if peer.load === null}<span
                          title={t('machines.loadUnknown')}>—</span
                        >{:else}{Math.round(peer.load * 100)} %{/if}</span
                    ></td
                  >
                  <td class="spare wide soft">{peer.state === 'online' ? peer.accepts : '—'}</td>
                  <td class="number nowrap spare minor"
                    >{peer.self ? t('common.here') : peer.rttMs === null ? '—' : formatDuration(peer.rttMs)}</td
                  >
                </tr>
              {/each}
            </tbody>
          </table>
        </div>
        {#if app.peers.view?.versions}<p class="hint foot">{app.peers.view.versions.words}</p>{/if}
        {#if wantsHomeBase && wanted === ''}<p class="hint foot">
            {t('machines.homeBaseSuggestion', { name: self?.name ?? '' })}
            <button type="button" class="link" onclick={() => (pinning = true)}>{t('machines.makeHomeBase')}</button>{t(
              'machines.homeBaseSuggestionEnd',
            )}
          </p>{/if}
        {#if wanted !== ''}<p class="hint foot">
            {t('machines.shownOfTotal', { shown: shown.length, total: peers.length })}
            <button type="button" class="link" onclick={() => app.router.filter('q', '')}
              >{t('common.clearTheFilter')}</button
            >
          </p>{/if}
      {/if}
      {#snippet detail()}
        {#if opened}{#key opened.id}<PeerDrawer peer={opened} />{/key}{/if}
      {/snippet}
    </ListWithDetail>
  {/if}
  {#if pinning && self}<PinMachine peer={self} wanted="home-base" onclose={() => (pinning = false)} />{/if}
  {#if (app.overview.view?.nearby.length ?? 0) > 0}
    <section class="card" aria-labelledby="near-title">
      <div class="card-head"><h2 id="near-title">{t('machines.nearbyTitle')}</h2></div>
      <div class="card-body"><NearbyMachines /></div>
    </section>
  {:else if peers !== null && peers.length === 1}
    <section class="card">
      <EmptyState icon={UserPlus} title={t('machines.aloneTitle')} command="skein invite">
        {t('machines.aloneHint')}
        {#snippet action()}<button
            type="button"
            class="button button-primary"
            onclick={() => app.router.go('settings', 'invite')}>{t('common.inviteAMachine')}</button
          >{/snippet}
      </EmptyState>
    </section>
  {/if}
  <StartOver />
  {#if peers !== null && peers.length > 1}<ConnectPeer />{/if}
  <Diagnosis />
</div>

<style>
  .nowrap {
    white-space: nowrap;
  }
  .soft {
    color: var(--text-soft);
  }
  .load,
  .slots {
    display: inline-flex;
    align-items: center;
    gap: 8px;
  }
  .foot {
    padding: 8px 12px;
    border-top: 1px solid var(--line);
  }
</style>
