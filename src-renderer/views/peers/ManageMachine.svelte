<script lang="ts">
  import HardDrive from '@lucide/svelte/icons/hard-drive';
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import { tick } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { managedClient } from '../../../shared/contract/managed-client.ts';
  import type { Peer, Policy } from '../../../shared/contract/peers.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import AllowMoreDialog from '../settings/AllowMoreDialog.svelte';
  import { newlyAccepted, type AccessQuestion } from '../settings/wider-access.ts';
  import MachineLog from './MachineLog.svelte';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import { freeDiskSpace, type MachineAction } from './machine-actions.ts';

  /** The settings and actions of another machine, whose owner has allowed management. */
  const { peer, onconfirm }: { peer: Peer; onconfirm: (action: MachineAction) => void } = $props();
  const app = useApp();
  const id = $derived(peer.id);
  const remote = (): SkeinClient => managedClient(app.client, id);
  // The state of a machine that does not answer is shown above.
  const stored = new PolledValue(() => remote().policy.get());
  const policy = $derived(stored.value);
  /** The owner's list, which stays on offer while nobody or everyone is accepted. */
  const members = $derived(policy?.lastListed ?? []);
  const listed = $derived(
    (app.peers.view?.peers ?? []).flatMap((each) => (members.includes(each.id) ? each.name : [])),
  );
  let status = $state('');
  const operation = new Operation();
  let showsLog = $state(false);
  /** The choice that waits for a confirmation. */
  let asked = $state.raw<(AccessQuestion & { accepts: Policy['accepts'] }) | null>(null);

  async function act(action: (client: SkeinClient) => Promise<unknown>): Promise<void> {
    const focused = document.activeElement;
    status = '';
    const succeeded = await operation.run(async () => {
      await action(remote());
      stored.refresh(await remote().policy.get());
    });
    if (!succeeded) status = '';
    // A control loses the focus while it is disabled.
    await tick();
    if (document.activeElement === document.body && focused instanceof HTMLElement) focused.focus();
  }

  function accept(from: Policy['accepts']['from']): void {
    const accepts = from === 'listed' ? { from, members } : { from };
    const added = newlyAccepted(policy?.accepts ?? { from: 'nobody' }, accepts);
    if (added !== 'everyone' && added.length === 0) return save(accepts);
    const title =
      added === 'everyone'
        ? t('settings.allowEveryoneTitle')
        : t('settings.allowMachinesTitle', { names: formatNameSummary(listed) });
    asked = { title, warning: t('settings.allowThereWarning', { name: peer.name }), accepts };
  }

  function answer(isAllowed: boolean): void {
    if (isAllowed && asked !== null) save(asked.accepts);
    asked = null;
  }

  const save = (accepts: Policy['accepts']): void => void act((client) => client.policy.set({ accepts }));

  async function free(client: SkeinClient): Promise<void> {
    status = await freeDiskSpace(client);
  }
</script>

{#if policy !== null}
  {const isPaused = $derived(policy.paused !== null)}
  {const { from } = $derived(asked?.accepts ?? policy.accepts)}
  <fieldset class="grid min-w-0 grid-cols-1 gap-2.5" disabled={operation.busy || peer.state !== 'online'}>
    <!-- After a failure, the fields show the machine's settings again. -->
    {#key operation.failure}
      <label class="flex items-center justify-between gap-3">
        <span class="flex-none">{t('settings.runWorkFrom')}</span>
        <select
          class="field w-auto min-w-0 truncate"
          value={from === 'listed' && listed.length === 0 ? 'nobody' : from}
          onchange={({ currentTarget }) => accept(currentTarget.value as Policy['accepts']['from'])}
        >
          <option value="nobody">{t('settings.nobodyElse')}</option>
          {#if listed.length > 0}<option value="listed">{formatNameSummary(listed)}</option>{/if}
          <option value="everyone">{t('settings.policyEveryone')}</option>
        </select>
      </label>
      <label class="flex items-center justify-between gap-3">
        {t('machines.tasksAtOnce')}
        <input
          class="field"
          style:width="5rem"
          type="number"
          min="0"
          max="1024"
          required
          value={policy.slots}
          onchange={({ currentTarget: input }) =>
            input.reportValidity() && void act((client) => client.policy.set({ slots: input.valueAsNumber }))}
        />
      </label>
    {/key}
    <div class="flex flex-wrap gap-2">
      <button
        type="button"
        class={['button grow', { 'button-primary': isPaused }]}
        onclick={() => void act((client) => (isPaused ? client.policy.resume() : client.policy.pause({ forMs: null })))}
      >
        {#if isPaused}<Play size={15} />{t('common.resume')}{:else}<Pause size={15} />{t('common.pause')}{/if}
      </button>
      <button type="button" class="button grow" onclick={() => onconfirm('drain')}>
        <Hourglass size={15} />{t('machines.drainAction')}
      </button>
    </div>
    <div class="action-list mt-1.5">
      <button type="button" onclick={() => void act(free)}><HardDrive size={15} />{t('app.freeUpSpace')}</button>
      <button type="button" onclick={() => (showsLog = true)}><ScrollText size={15} />{t('machines.showLog')}</button>
      <button type="button" onclick={() => onconfirm('restart')}>
        <RotateCw size={15} />{t('machines.restartAction')}
      </button>
    </div>
  </fieldset>
{/if}
<p role="status" class="empty:hidden">{status}</p>
{#if operation.failure}<FailureCard title={t('common.actionFailed')} failure={operation.failure} />{/if}

{#if asked !== null}<AllowMoreDialog question={asked} {answer} />{/if}
{#if showsLog}<MachineLog name={peer.name} read={() => remote().host.log()} onclose={() => (showsLog = false)} />{/if}
