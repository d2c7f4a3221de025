<script lang="ts">
  import Activity from '@lucide/svelte/icons/activity';
  import House from '@lucide/svelte/icons/house';
  import Unplug from '@lucide/svelte/icons/unplug';
  import UserMinus from '@lucide/svelte/icons/user-minus';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import DetailPane from '../../components/DetailPane.svelte';
  import { formatBytes, formatNumber } from '../../format/bytes.ts';
  import { shortId, systemName } from '../../format/names.ts';
  import { formatAgo, formatClock, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LiveView } from '../../state/live-view.svelte.ts';
  import PeerState from '../parts/PeerState.svelte';
  import PinChip from '../parts/PinChip.svelte';
  import ProgramCheck from './ProgramCheck.svelte';
  import LoadChart from './LoadChart.svelte';
  import PinMachine from './PinMachine.svelte';
  import DrillReport from './DrillReport.svelte';
  import StartDrill from './StartDrill.svelte';
  import RemoveMember from './RemoveMember.svelte';
  import WakeMachine from './WakeMachine.svelte';
  import { t, translated, translatedTerm } from '../../../shared/language/i18n.ts';
  import MachineAdmin from './MachineAdmin.svelte';
  import { versionOf } from './versions.ts';

  const { peer }: { peer: Peer } = $props();
  const app = useApp();
  let pinging = $state(false);
  let answers = $state.raw<readonly string[]>([]);
  const answersMax = 5;
  let removing = $state(false);
  let pinning = $state(false);
  let pulling = $state(false);
  let pulled = $state(false);
  const outages = new LiveView<DrillsView>();
  $effect(() => app.followHere(outages, (client, signal) => client.outages.watch(undefined, { signal })));
  /** How long the report of the latest outage drill stays visible. */
  const outageShownMs = 3_600_000;
  const outage = $derived(
    outages.view?.outages.find(
      ({ machine, beganAt }) => machine.id === peer.id && app.clock.wallTime - beganAt < outageShownMs,
    ),
  );
  const isAdmin = $derived(app.isAdmin);
  const mayPull = $derived(isAdmin || peer.self);
  const whyNot = $derived(isAdmin ? '' : t('machines.removeNeedsAdmin'));

  async function ping(): Promise<void> {
    pinging = true;
    try {
      const { rttMs } = await app.client.peers.ping({ id: peer.id });
      answers = [t('machines.pingResult', { duration: formatDuration(rttMs) }), ...answers].slice(0, answersMax);
    } catch (error) {
      answers = [translated(failureOf(error).message), ...answers].slice(0, answersMax);
    }
    pinging = false;
  }

  const close = (): void => app.router.go('peers', null, app.router.route.filters);
</script>

<DetailPane
  title="{peer.name}{peer.self ? ` ${t('common.you')}` : ''}"
  label={t('common.detailsOf', { name: peer.name })}
  onclose={close}
>
  <PeerState {peer} />
  {#if outage}<DrillReport {outage} wanted={pulled} />{/if}
  <MachineAdmin {peer} />
  <LoadChart {peer} />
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
    <dt>{t('machines.system')}</dt>
    <dd>
      {peer.os === '' ? '—' : `${systemName(peer.os)}, ${peer.arch}`}
    </dd>
    <dt>{t('common.memory')}</dt>
    <dd>{peer.memoryBytes === null ? '—' : formatBytes(peer.memoryBytes)}</dd>
    {#if peer.facts}
      {@const { processor, cores, graphics, diskBytes, tags } = peer.facts}
      <dt>{t('machines.processor')}</dt>
      <dd>{processor === '' ? '' : `${processor}, `}{t('common.coreCount', { count: cores })}</dd>
      <dt>{t('machines.graphics')}</dt>
      <dd>{graphics.join(', ') || t('common.none')}</dd>
      <dt>{t('machines.freeDisk')}</dt>
      <dd>{t('machines.approximateSize', { size: formatBytes(diskBytes) })}</dd>
      <dt>{t('common.tags')}</dt>
      <dd>
        {tags.join(', ') || t('common.none')}{#if peer.self}&ensp;<button
            type="button"
            class="link"
            onclick={() => app.router.go('settings')}>{t('machines.change')}</button
          >{/if}
      </dd>
    {/if}
    <dt>{t('machines.runsForOthers')}</dt>
    <dd>{peer.accepts}</dd>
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
  {#if peer.wakeable}<WakeMachine {peer} wakeable={peer.wakeable} />{/if}
  <ProgramCheck {peer} />
  <div>
    <h3>{t('machines.addresses')}</h3>
    <ul class="addresses">
      {#each peer.addresses as address (address)}<li><code>{address}</code></li>{:else}<li class="hint">
          {t('machines.noneKnown')}
        </li>{/each}
    </ul>
  </div>
  <div class="pin">
    <button
      type="button"
      class="button"
      disabled={!isAdmin}
      aria-describedby={isAdmin ? undefined : 'why-not-pin'}
      onclick={() => (pinning = true)}><House size={15} />{t('machines.rankAction')}</button
    >
    {#if !isAdmin}<p class="hint" id="why-not-pin">{t('machines.rankNeedsAdmin')}</p>{/if}
  </div>
  {#if peer.state === 'online' && outage?.state !== 'out'}<div class="pin">
      <button
        type="button"
        class="button"
        disabled={!mayPull}
        aria-describedby={mayPull ? undefined : 'why-not-pull'}
        onclick={() => (pulling = true)}><Unplug size={15} />{t('machines.pullThePlug')}</button
      >
      <p class="hint" id="why-not-pull">
        {mayPull ? t('machines.drillTooltip') : t('machines.drillNeedsAdmin')}
      </p>
    </div>{/if}
  {#if !peer.self}
    <div class="grid gap-2">
      <div>
        <button type="button" class="button" disabled={pinging} onclick={() => void ping()}
          ><Activity size={15} />{pinging ? t('machines.pinging') : t('machines.ping')}</button
        >
      </div>
      <div role="status">
        {#each answers as answer, at (at)}<p class:hint={at > 0}>{answer}</p>{/each}
      </div>
    </div>
    <div class="remove">
      <button
        type="button"
        class="button button-danger"
        disabled={whyNot !== ''}
        aria-describedby={whyNot === '' ? undefined : 'why-not-remove'}
        onclick={() => (removing = true)}><UserMinus size={15} />{t('machines.removeAction')}</button
      >
      {#if whyNot !== ''}<p class="hint" id="why-not-remove">{whyNot}</p>{/if}
    </div>
  {/if}
</DetailPane>

{#if pinning}<PinMachine {peer} onclose={() => (pinning = false)} />{/if}
{#if pulling}<StartDrill {peer} onpulled={() => (pulled = true)} onclose={() => (pulling = false)} />{/if}
{#if removing}<RemoveMember {peer} onclose={() => (removing = false)} />{/if}

<style>
  .pin {
    display: grid;
    justify-items: start;
    gap: 6px;
  }
  .remove {
    display: grid;
    justify-items: start;
    gap: 6px;
    padding-top: 14px;
    border-top: 1px solid var(--line);
  }
  .addresses {
    display: grid;
    gap: 3px;
    margin-top: 4px;
    overflow-wrap: anywhere;
  }
</style>
