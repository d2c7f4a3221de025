<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import { managedClient, restartMsMax, restartNode } from '../../../shared/contract/managed-client.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { waitFor } from '../../state/live-view.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import MachineLog from './MachineLog.svelte';
  import { PolledValue } from '../../state/polled-value.svelte.ts';

  /** The settings and actions of another machine, whose owner has allowed management. */
  const { peer }: { peer: Peer } = $props();
  const app = useApp();
  const id = $derived(peer.id);
  const remote = (): SkeinClient => managedClient(app.client, id);
  // The state of a machine that does not answer is shown above.
  const stored = new PolledValue(() => remote().policy.get());
  const policy = $derived(stored.value);
  let busy = $state(false);
  let status = $state('');
  let failure = $state.raw<Failure | null>(null);
  let dialog = $state<'restart' | 'log' | null>(null);
  const leaving = new AbortController();

  $effect(() => () => leaving.abort());

  async function act(action: (client: SkeinClient) => Promise<unknown>): Promise<void> {
    [busy, status, failure] = [true, '', null];
    try {
      await action(remote());
      stored.refresh(await remote().policy.get());
    } catch (error) {
      [status, failure] = ['', failureOf(error)];
    }
    busy = false;
  }

  async function drain(client: SkeinClient): Promise<void> {
    const { signal } = leaving;
    await client.policy.drain();
    for await (const { view } of await client.peers.watch(undefined, { signal })) {
      const now = view.peers.find((other) => other.id === id);
      if (now?.state !== 'online' || !now.assigned?.count) break;
      status = t('machines.draining', { count: now.assigned.count });
    }
    const { neededFor } = await client.swarm.handOver(undefined, { signal });
    status = neededFor.join(' ') || t('machines.drained', { name: peer.name });
  }

  async function free(client: SkeinClient): Promise<void> {
    const { freedBytes, bytes } = await client.disk.free();
    status = t('machines.freed', { freed: formatBytes(freedBytes), left: formatBytes(bytes) });
  }

  async function restart(): Promise<void> {
    const signal = AbortSignal.any([leaving.signal, AbortSignal.timeout(restartMsMax)]);
    const { name } = peer;
    const isBack = await restartNode(
      async () => remote(),
      () => waitFor(500, signal).then(() => !signal.aborted),
    );
    status = isBack ? t('machines.restarted', { name }) : t('machines.notBack', { name });
  }
</script>

{#if policy !== null}
  {@const isPaused = policy.paused !== null}
  <fieldset class="grid min-w-0 gap-3" disabled={busy || peer.state !== 'online'}>
    <!-- After a failure, the fields show the machine's settings again. -->
    {#key failure}
      <CheckBox
        checked={policy.accepts.from === 'everyone'}
        text={t('machines.runsForEveryone')}
        onchange={(on) => void act((client) => client.policy.set({ accepts: { from: on ? 'everyone' : 'nobody' } }))}
      />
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
        class="button button-small"
        class:button-primary={isPaused}
        onclick={() => void act((client) => (isPaused ? client.policy.resume() : client.policy.pause({ forMs: null })))}
        >{isPaused ? t('common.resume') : t('common.pause')}</button
      >
      <button type="button" class="button button-small" title={t('machines.drainHint')} onclick={() => void act(drain)}
        >{t('machines.drain')}</button
      >
      <button type="button" class="button button-small" onclick={() => void act(free)}>{t('app.freeUpSpace')}</button>
      <button type="button" class="button button-small" onclick={() => (dialog = 'restart')}
        >{t('machines.restartAction')}</button
      >
      <button type="button" class="button button-small" onclick={() => (dialog = 'log')}>{t('machines.showLog')}</button
      >
    </div>
  </fieldset>
{/if}
<p role="status" class="empty:hidden">{status}</p>
{#if failure}<FailureCard title={t('common.actionFailed')} {failure} />{/if}

{#if dialog === 'restart'}
  <ConfirmDialog
    title={t('machines.restartTitle', { name: peer.name })}
    words={{ keep: t('machines.notNow'), act: t('machines.restart'), acting: t('machines.restarting') }}
    tone="primary"
    failureTitle={t('common.actionFailed')}
    run={restart}
    onclose={() => (dialog = null)}
  >
    <p>{t('machines.restartEffect', { count: peer.running })}</p>
  </ConfirmDialog>
{:else if dialog === 'log'}<MachineLog
    name={peer.name}
    read={() => remote().host.log()}
    onclose={() => (dialog = null)}
  />{/if}
