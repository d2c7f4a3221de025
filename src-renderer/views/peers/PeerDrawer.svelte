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
  import { formatBytes, formatCount, formatNumber } from '../../format/bytes.ts';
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
  import { t, translated } from '../../../shared/language/words.ts';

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
  const isAdmin = $derived(app.peers.view?.peers.some((other) => other.self && other.role === 'admin') ?? false);
  const mayPull = $derived(isAdmin || peer.self);
  const whyNot = $derived(isAdmin ? '' : t`Only a machine with the admin role can remove others.`);

  async function ping(): Promise<void> {
    pinging = true;
    try {
      const { rttMs } = await app.client.peers.ping({ id: peer.id });
      answers = [t`answered in ${formatDuration(rttMs)}`, ...answers].slice(0, answersMax);
    } catch (error) {
      answers = [failureOf(error).message, ...answers].slice(0, answersMax);
    }
    pinging = false;
  }

  const close = (): void => app.router.go('peers', null, app.router.route.filters);
</script>

<DetailPane title="{peer.name}{peer.self ? t` (you)` : ''}" label={t`Details of ${peer.name}`} onclose={close}>
  <PeerState {peer} />
  {#if outage}<DrillReport {outage} wanted={pulled} />{/if}
  <LoadChart {peer} />
  <dl class="facts">
    <dt>{t`Role`}</dt>
    <dd>
      {translated(peer.role)}{peer.coordinator ? t`, coordinator` : peer.voter ? t`, voter` : ''}{peer.rank === null
        ? ''
        : t`, rank ${peer.rank}`}
      <PinChip pin={peer.pin} />
    </dd>
    {#if peer.via}
      <dt>{t`WindowConnection`}</dt>
      <dd>{t`relayed through ${peer.via.name}`}</dd>
    {/if}
    <dt>{t`System`}</dt>
    <dd>
      {peer.os === '' ? '—' : `${systemName(peer.os)}, ${peer.arch}`}
    </dd>
    <dt>{t`Memory`}</dt>
    <dd>{peer.memoryBytes === null ? '—' : formatBytes(peer.memoryBytes)}</dd>
    {#if peer.facts}
      {@const { processor, cores, graphics, diskBytes, tags } = peer.facts}
      <dt>{t`Processor`}</dt>
      <dd>{processor === '' ? '' : `${processor}, `}{formatCount(cores, 'core')}</dd>
      <dt>{t`Graphics`}</dt>
      <dd>{graphics.join(', ') || t`none`}</dd>
      <dt>{t`Free disk`}</dt>
      <dd>{t`about ${formatBytes(diskBytes)}`}</dd>
      <dt>{t`Tags`}</dt>
      <dd>
        {tags.join(', ') || t`none`}{#if peer.self}&ensp;<button
            type="button"
            class="link"
            onclick={() => app.router.go('settings')}>{t`Change`}</button
          >{/if}
      </dd>
    {/if}
    <dt>{t`Runs for others`}</dt>
    <dd>{translated(peer.accepts)}</dd>
    <dt>{t`Slots`}</dt>
    <dd>{peer.slots === null ? t`not said yet` : t`${peer.running} of ${peer.slots} in use`}</dd>
    <dt>{t`Log`}</dt>
    <dd>{peer.committed === null ? '—' : t`up to slot ${formatNumber(peer.committed)}`}</dd>
    <dt>{t`Version`}</dt>
    <dd>{peer.version === '' ? t`not said yet` : `Skein ${peer.version}`}</dd>
    <dt>{t`Joined`}</dt>
    <dd>{formatClock(peer.joinedAt, app.clock.wallTime)}</dd>
    <dt>{t`Last heard`}</dt>
    <dd>{peer.self ? t`now` : peer.lastSeen === null ? t`never` : formatAgo(peer.lastSeen, app.clock.wallTime)}</dd>
    <dt>{t`Identity`}</dt>
    <dd class="flex items-center gap-2">
      <code title={peer.id}>{shortId(peer.id)}</code><CopyButton
        text={peer.id}
        label={t`Copy the identity of ${peer.name}`}
      />
    </dd>
  </dl>
  {#if peer.wakeable}<WakeMachine {peer} wakeable={peer.wakeable} />{/if}
  <ProgramCheck {peer} />
  <div>
    <h3>{t`Addresses`}</h3>
    <ul class="addresses">
      {#each peer.addresses as address (address)}<li><code>{address}</code></li>{:else}<li class="hint">
          {t`None known.`}
        </li>{/each}
    </ul>
  </div>
  <div class="pin">
    <button
      type="button"
      class="button"
      disabled={!isAdmin}
      aria-describedby={isAdmin ? undefined : 'why-not-pin'}
      onclick={() => (pinning = true)}><House size={15} />{t`How much it decides…`}</button
    >
    {#if !isAdmin}<p class="hint" id="why-not-pin">{t`Only a machine with the admin role can say this.`}</p>{/if}
  </div>
  {#if peer.state === 'online' && outage?.state !== 'out'}<div class="pin">
      <button
        type="button"
        class="button"
        disabled={!mayPull}
        aria-describedby={mayPull ? undefined : 'why-not-pull'}
        onclick={() => (pulling = true)}><Unplug size={15} />{t`Pull the plug…`}</button
      >
      <p class="hint" id="why-not-pull">
        {mayPull
          ? t`Try out what happens when this machine is lost.`
          : t`Only a machine with the admin role can do this, or the machine itself.`}
      </p>
    </div>{/if}
  {#if !peer.self}
    <div class="grid gap-2">
      <div>
        <button type="button" class="button" disabled={pinging} onclick={() => void ping()}
          ><Activity size={15} />{pinging ? t`Waiting for an answer…` : t`Ping`}</button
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
        onclick={() => (removing = true)}><UserMinus size={15} />{t`Remove from the swarm…`}</button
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
