<script lang="ts">
  import Activity from '@lucide/svelte/icons/activity';
  import Crown from '@lucide/svelte/icons/crown';
  import House from '@lucide/svelte/icons/house';
  import Terminal from '@lucide/svelte/icons/terminal';
  import Unplug from '@lucide/svelte/icons/unplug';
  import UserMinus from '@lucide/svelte/icons/user-minus';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { DrillsView } from '../../../shared/contract/outage-drills.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import DetailPane from '../../components/DetailPane.svelte';
  import { formatAgo, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LiveView } from '../../state/live-view.svelte.ts';
  import PeerState from '../parts/PeerState.svelte';
  import ProgramCheck from './ProgramCheck.svelte';
  import LoadChart from './LoadChart.svelte';
  import PinMachine from './PinMachine.svelte';
  import DrillReport from './DrillReport.svelte';
  import StartDrill from './StartDrill.svelte';
  import RemoveMember from './RemoveMember.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import MachineAdmin from './MachineAdmin.svelte';
  import MachineDetails from './MachineDetails.svelte';
  import MachineUsage from './MachineUsage.svelte';
  import MachineWork from './MachineWork.svelte';
  import ReachMachine from './ReachMachine.svelte';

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
  <div
    class="grid gap-2"
    {@attach (top) => top.closest('aside')?.firstElementChild?.scrollIntoView({ block: 'nearest' })}
  >
    <p class="font-medium"><PeerState {peer} full /></p>
    {#if peer.state !== 'online' && peer.lastSeen !== null}<p class="hint">
        {t('overview.lastSeen', { ago: formatAgo(peer.lastSeen, app.clock.wallTime) })}
      </p>{/if}
    {#if peer.coordinator}<p class="hint flex items-center gap-2">
        <Crown size={14} class="text-(--warn-ink)" />{t('machines.isCoordinator')}
      </p>{/if}
  </div>
  {#if !app.isObserver && peer.role !== 'observer'}<div>
      <button type="button" class="button" onclick={() => app.openCommandLine(peer.name)}
        ><Terminal size={15} />{t('newJob.runCommandOn', { name: peer.name })}</button
      >
    </div>{/if}
  <MachineWork {peer} detailed />
  {#if peer.state === 'online'}<MachineUsage {peer} />{:else if outage?.state !== 'out'}<div>
      <ReachMachine {peer} />
    </div>{/if}
  {#if outage}<DrillReport {outage} wanted={pulled} />{/if}
  <MachineAdmin {peer} />
  <LoadChart {peer} />
  <ProgramCheck {peer} />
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
  {/if}
  <details>
    <summary>{t('machines.details')}</summary>
    <div class="mt-3 grid gap-4"><MachineDetails {peer} /></div>
  </details>
  {#if !peer.self}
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
</style>
