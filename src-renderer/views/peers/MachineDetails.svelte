<script lang="ts">
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { formatBytes, formatNumber } from '../../format/bytes.ts';
  import { shortId, systemName } from '../../format/names.ts';
  import { formatAgo, formatClock, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PinChip from '../parts/PinChip.svelte';
  import { versionOf } from './versions.ts';

  /** A machine's hardware, its part in the consensus and its addresses. */
  const { peer }: { peer: Peer } = $props();
  const app = useApp();

  function whyNoView(): string {
    const { filesOnDemand, versions = null } = app.overview.view ?? {};
    if (peer.self && filesOnDemand?.reason !== undefined)
      return `${filesOnDemand.reason} ${filesOnDemand.remedy ?? ''}`;
    if (peer.os !== 'linux') return t('machines.filesNeedLinux');
    if (versions !== null) return t('machines.filesNeedUpdate');
    return peer.self ? '' : t('machines.filesSeeThere');
  }
</script>

<dl class="facts">
  <dt>{t('machines.role')}</dt>
  <dd>
    {translatedTerm(peer.role)}{peer.coordinator
      ? t('machines.coordinatorSuffix')
      : peer.voter
        ? t('machines.voterSuffix')
        : ''}{peer.rank === null ? '' : t('machines.rankSuffix', { rank: peer.rank })}
    <PinChip pin={peer.pin} />
  </dd>
  {#if peer.via}
    <dt>{t('machines.connection')}</dt>
    <dd>{t('machines.relayedThrough', { name: peer.via.name })}</dd>
  {/if}
  {#if peer.rttMs !== null}<dt>{t('common.distance')}</dt>
    <dd>{formatDuration(peer.rttMs)}</dd>{/if}
  <dt>{t('machines.system')}</dt>
  <dd>
    {peer.os === '' ? '—' : `${systemName(peer.os)}, ${peer.arch}`}
  </dd>
  <dt>{t('common.memory')}</dt>
  <dd>{peer.memoryBytes === null ? '—' : formatBytes(peer.memoryBytes)}</dd>
  {#if peer.facts}
    {const { processor, cores, graphics, diskBytes, tags } = $derived(peer.facts)}
    <dt>{t('machines.processor')}</dt>
    <dd>{processor === '' ? '' : `${processor}, `}{t('common.coreCount', { count: cores })}</dd>
    <dt>{t('machines.graphics')}</dt>
    <dd>{graphics.join(', ') || t('common.none')}</dd>
    <dt>{t('machines.freeDisk')}</dt>
    <dd>{t('machines.approximateSize', { size: formatBytes(diskBytes) })}</dd>
    <dt>{t('machines.filesOnDemand')}</dt>
    <dd>
      {peer.facts.hasView === true ? t('machines.fetchesFiles') : `${t('machines.fetchesNoFiles')} ${whyNoView()}`}
    </dd>
    <dt>{t('common.tags')}</dt>
    <dd>
      {tags.join(', ') || t('common.none')}{#if peer.self}&ensp;<button
          type="button"
          class="link"
          onclick={() => app.router.go('settings')}
        >
          {t('machines.change')}
        </button>{/if}
    </dd>
  {/if}
  <dt>{t('common.slots')}</dt>
  <dd>
    {peer.slots === null
      ? t('machines.notSaidYet')
      : t('common.slotsUsedOfTotal', { slotsUsed: peer.running, slotsTotal: peer.slots })}
  </dd>
  <dt>{t('common.log')}</dt>
  <dd>{peer.committed === null ? '—' : t('common.upToSlot', { committed: formatNumber(peer.committed) })}</dd>
  <dt>{t('common.version')}</dt>
  <dd>{peer.version === '' ? t('machines.notSaidYet') : `Skein ${versionOf(peer)}`}</dd>
  <dt>{t('machines.joined')}</dt>
  <dd>{formatClock(peer.joinedAt, app.clock.wallTime)}</dd>
  <dt>{t('machines.lastHeard')}</dt>
  <dd>
    {peer.self
      ? t('common.now')
      : peer.lastSeen === null
        ? t('machines.never')
        : formatAgo(peer.lastSeen, app.clock.wallTime)}
  </dd>
  <dt>{t('common.identity')}</dt>
  <dd class="flex items-center gap-2">
    <code title={peer.id}>{shortId(peer.id)}</code><CopyButton
      text={peer.id}
      label={t('machines.copyIdentity', { name: peer.name })}
    />
  </dd>
</dl>
<div>
  <h3>{t('machines.addresses')}</h3>
  <ul class="mt-1 grid gap-1 wrap-anywhere">
    {#each peer.addresses as address (address)}<li><code>{address}</code></li>{:else}<li class="hint">
        {t('machines.noneKnown')}
      </li>{/each}
  </ul>
</div>
