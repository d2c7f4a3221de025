<script lang="ts">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import ArrowUp from '@lucide/svelte/icons/arrow-up';
  import Crown from '@lucide/svelte/icons/crown';
  import Wrench from '@lucide/svelte/icons/wrench';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import Meter from '../../components/Meter.svelte';
  import { systemName } from '../../format/names.ts';
  import { formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { MachineLoads } from '../../state/machine-loads.svelte.ts';
  import type { RowSelection } from '../../state/row-selection.svelte.ts';
  import PeerState from '../parts/PeerState.svelte';
  import PinChip from '../parts/PinChip.svelte';
  import RowCheck from '../parts/RowCheck.svelte';
  import LoadSparkline from './LoadSparkline.svelte';
  import { formatShare, memoryShare, parseOrder, processorShare, type MachineColumn } from './machine-list.ts';
  import { updateFor, versionOf } from './versions.ts';
  import { takesTasks } from '../parts/machine-labels.ts';

  interface Props {
    peers: readonly Peer[];
    /** The machine whose panel is open. */
    openedId: string | undefined;
    selection: RowSelection<Peer>;
  }
  const { peers, openedId, selection }: Props = $props();
  const app = useApp();
  const hasMemory = $derived(peers.some((peer) => memoryShare(peer) !== null));
  const order = $derived(parseOrder(app.router.route.filters['sort']));

  const loads = new MachineLoads();
  const loadEveryMs = 60_000;
  $effect(() => {
    if (app.connection.state !== 'open') return;
    const leaving = new AbortController();
    void loads.follow(app.client, { minutes: 60, step: 2 }, loadEveryMs, leaving.signal);
    return () => leaving.abort();
  });

  function sortBy(column: MachineColumn): void {
    const descending = column === order.column ? !order.descending : column === 'processor' || column === 'memory';
    app.router.filter('sort', descending ? `-${column}` : column);
  }

  /** Most machines are workers, so only the other roles are named. */
  const noteOf = ({ role, facts }: Peer): string =>
    [...(role === 'worker' ? [] : [translatedTerm(role)]), ...(facts?.tags ?? [])].join(' · ');
</script>

{#snippet head(column: MachineColumn, label: string)}
  {const isSorted = $derived(order.column === column)}
  {const Arrow = $derived(order.descending ? ArrowDown : ArrowUp)}
  <th scope="col" class={column} aria-sort={isSorted ? (order.descending ? 'descending' : 'ascending') : undefined}>
    <button type="button" onclick={() => sortBy(column)}>
      {label}{#if isSorted}<Arrow size={13} />{/if}
    </button>
  </th>
{/snippet}

<div class="machines">
  <table class="table table-rows" aria-label={t('machines.tableOfMachines')}>
    <thead>
      <tr>
        <RowCheck {selection} />
        {@render head('name', t('common.machine'))}
        {@render head('status', t('app.status'))}
        {@render head('processor', t('machines.processor'))}
        {#if hasMemory}{@render head('memory', t('common.memory'))}{/if}
        {@render head('accepts', t('machines.runsForOthers'))}
        {@render head('system', t('machines.system'))}
        {@render head('version', t('common.version'))}
      </tr>
    </thead>
    <tbody>
      {#each peers as peer (peer.id)}
        {const memory = $derived(memoryShare(peer))}
        <tr data-row data-current={openedId === peer.id}>
          <RowCheck {selection} row={peer} name={peer.name} />
          <td class="name">
            <button
              type="button"
              class="row-link align-middle"
              title={peer.name}
              onclick={() => app.router.go('peers', peer.id, app.router.route.filters)}
            >
              <span class="line-clamp-2"><bdi>{peer.name}</bdi></span>
            </button>
            {#if peer.self}<span class="hint">{t('common.you')}</span>{/if}
            {#if peer.coordinator}<span
                class="mark crown"
                role="img"
                aria-label={t('common.coordinator')}
                title={t('common.coordinator')}
              >
                <Crown size={14} />
              </span>{/if}
            {#if peer.managed}<span
                class="mark"
                role="img"
                aria-label={t('machines.allowsManagement')}
                title={t('machines.allowsManagement')}
              >
                <Wrench size={13} />
              </span>{/if}<PinChip pin={peer.pin} small />
            <span class="hint note truncate">{noteOf(peer)}</span>
          </td>
          <td>
            <PeerState {peer} full />
            {#if peer.state !== 'online' && peer.lastSeen !== null}<span class="hint note ps-[22px]">
                {t('overview.lastSeen', { ago: formatAgo(peer.lastSeen, app.clock.wallTime) })}
              </span>{:else if peer.via}<span class="hint note ps-[22px]">
                {t('machines.via', { name: peer.via.name })}
              </span>{/if}
          </td>
          <td class="processor">
            <span class="share" title={t('machines.loadLastHour')}>
              <span>{formatShare(processorShare(peer))}</span><LoadSparkline told={loads.machines.get(peer.id)?.told} />
            </span>
          </td>
          {#if hasMemory}<td class="memory">
              <span class="share">
                <span>{formatShare(memory)}</span>{#if memory !== null}<Meter share={memory} widthPx={40} />{/if}
              </span>
            </td>{/if}
          <td class="accepts hint">{takesTasks(peer.status) ? peer.accepts : '—'}</td>
          <td class="system">{systemName(peer.os) || '—'}</td>
          <td class="version">
            {versionOf(peer) || '—'}
            {#if updateFor(peer, app.peers.view?.peers ?? []) !== null}<span class="note text-xs text-(--warn-ink)">
                {t('machines.outdated')}
              </span>{/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .machines {
    container-type: inline-size;
  }
  /* Columns keep their places while their contents change. With less room the last ones go, as the panel has them. */
  table {
    table-layout: fixed;
  }
  th,
  td {
    padding: 4px 8px;
    overflow-wrap: anywhere;
  }
  /* Room for a second line, whether or not a row has one. */
  td {
    height: calc(var(--row) + 10px);
  }
  th button {
    display: inline-flex;
    align-items: center;
    gap: 3px;
    min-height: 28px;
  }
  th[aria-sort],
  th button:hover {
    color: var(--text);
  }
  .status {
    width: 19%;
  }
  .processor {
    width: 132px;
  }
  .memory {
    width: 108px;
  }
  .accepts {
    width: 164px;
  }
  .system,
  .version {
    width: 80px;
  }
  .note {
    display: block;
    line-height: 1.25;
  }
  .mark {
    display: inline-grid;
    vertical-align: -2px;
    color: var(--text-faint);
  }
  .crown {
    color: var(--warn-ink);
  }
  .share {
    display: flex;
    align-items: center;
    gap: 8px;
    white-space: nowrap;
  }
  .share > span {
    flex: 0 0 40px;
    text-align: end;
  }
  @container (width < 960px) {
    .accepts {
      display: none;
    }
    .status {
      width: 23%;
    }
  }
  @container (width < 790px) {
    .system,
    .version {
      display: none;
    }
    .status {
      width: 26%;
    }
  }
  @container (width < 590px) {
    .processor,
    .memory {
      display: none;
    }
    .status {
      width: 45%;
    }
  }
</style>
