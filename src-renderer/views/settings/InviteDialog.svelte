<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { failureOf } from '../../../shared/contract/client.ts';
  import { invitationMachinesMax, type Invitation } from '../../../shared/contract/swarm.ts';
  import { roles, type Role } from '../../../shared/domain/member.ts';
  import Dialog from '../../components/Dialog.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import NearbyMachines from '../peers/NearbyMachines.svelte';
  import InvitationSheet from './InvitationSheet.svelte';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import { roleHints } from '../parts/state-labels.ts';

  const { onclose }: { onclose: () => void } = $props();
  const app = useApp();
  const everyMs = 2_000;
  const minuteMs = 60_000;
  const times = [
    { ms: 10 * minuteMs, words: t('settings.tenMinutes') },
    { ms: 60 * minuteMs, words: t('settings.anHour') },
    { ms: 24 * 60 * minuteMs, words: t('settings.aDay') },
  ];
  let role = $state<Role>('worker');
  let machines = $state(1);
  let machinesField = $state.raw<HTMLInputElement>();
  let ttlMs = $state(10 * minuteMs);
  /** The id of the invitation that is shown; empty while the options form is. */
  let shown = $state('');
  let invitations = $state.raw<readonly Invitation[]>([]);
  const operation = new Operation();
  const open = $derived(invitations.filter(({ used, machines: places }) => used < places));
  const invitation = $derived(open.find(({ id, expiresAt }) => id === shown && expiresAt > app.clock.wallTime) ?? null);
  const isSpent = $derived(invitations.some(({ id, used, machines: places }) => id === shown && used >= places));

  /** The value of `shown` when a machine was last let in. */
  let admittedAt = $state<string | null>(null);
  /** An invitation with places left is shown again. Otherwise the new machine is shown, in the Overview. */
  const isFinished = $derived(admittedAt === shown && (shown === '' || isSpent));
  const isVisible = $derived(!app.pairing.isShown && !isFinished);
  const memberCount = $derived(app.overview.view?.members.total);

  $effect(() => {
    if (app.pairing.step?.kind === 'joined') admittedAt = shown;
  });
  $effect(() => {
    if (isFinished && !app.pairing.isShown) untrack(() => app.router.go('overview'));
  });
  $effect(() => {
    void memberCount;
    untrack(() => void read());
  });
  $effect(() => {
    app.pairing.isInviting = shown !== '' || open.length > 0;
    return () => (app.pairing.isInviting = false);
  });

  async function read(): Promise<void> {
    const client = app.connection.client;
    if (client === null || document.hidden) return;
    try {
      invitations = await client.swarm.invitations();
    } catch (error) {
      operation.failure = failureOf(error);
    }
  }
  const timer = setInterval(() => void read(), everyMs);
  onDestroy(() => clearInterval(timer));

  const invite = (): Promise<boolean> =>
    operation.run(async () => {
      const made = await app.client.swarm.invite({ role, machines, ttlMs });
      invitations = [...invitations, made];
      shown = made.id;
    });

  const takeBack = (id: string): Promise<boolean> =>
    operation.run(async () => {
      await app.client.swarm.uninvite({ id });
      if (shown === id) shown = '';
      await read();
    });
</script>

{#if isVisible}
  <!-- Giving way to the pairing also closes the native dialog, but the invitation must stay. -->
  <Dialog title={t('settings.inviteMachines')} onclose={() => isVisible && onclose()} width="wide">
    {#if operation.failure}<FailureCard title={t('common.actionFailed')} failure={operation.failure} />{/if}
    {#if invitation === null}
      {#if (app.overview.view?.nearby.length ?? 0) > 0}
        <section aria-labelledby="near-title">
          <h3 class="label" id="near-title">{t('settings.nearbyNeedNoLink')}</h3>
          <NearbyMachines />
        </section>
      {/if}
      {#if shown !== ''}<p class="hint">
          {isSpent ? t('settings.invitationSpent') : t('settings.invitationExpired')}
        </p>{/if}
      <label>
        <span class="label">{t('settings.invitationRole')}</span>
        <select class="field" bind:value={role}>
          {#each roles as entry (entry)}<option value={entry}>
              {translatedTerm(entry)}: {roleHints[entry]}
            </option>{/each}
        </select>
      </label>
      <div class="choices">
        <label>
          <span class="label">{t('settings.howManyMachines')}</span>
          <input
            class="field"
            type="number"
            min="1"
            max={invitationMachinesMax}
            required
            bind:this={machinesField}
            bind:value={machines}
          />
        </label>
        <label>
          <span class="label">{t('settings.goodFor')}</span>
          <select class="field" bind:value={ttlMs}>
            {#each times as { ms, words } (ms)}<option value={ms}>{words}</option>{/each}
          </select>
        </label>
      </div>
      <p class="hint">{t('settings.invitationHint')}</p>
      <div>
        <button
          type="button"
          class="button button-primary"
          disabled={operation.busy}
          onclick={() => machinesField?.reportValidity() && void invite()}
        >
          {operation.busy ? t('settings.makingIt') : t('settings.makeAnInvitation')}
        </button>
      </div>
      {#if open.length > 0}
        <section class="grid gap-2" aria-label={t('settings.openInvitations')}>
          <h3 class="label">{t('settings.openInvitations')}</h3>
          {#each open as { id, role: granted, used, machines: places } (id)}
            <div class="flex items-center gap-2">
              <span class="grow">
                {t('settings.invitationSummary', { role: translatedTerm(granted), used, total: places })}
              </span>
              <button type="button" class="button" onclick={() => (shown = id)}>{t('common.show')}</button>
              <button type="button" class="button" disabled={operation.busy} onclick={() => void takeBack(id)}>
                {t('common.takeBack')}
              </button>
            </div>
          {/each}
        </section>
      {/if}
    {:else}
      <InvitationSheet {invitation} />
      <p class="hint">{t('pairing.awaitingRequest')}</p>
      <div class="flex gap-2">
        <button type="button" class="button" onclick={() => (shown = '')}>{t('settings.newInvitation')}</button>

        <button type="button" class="button" disabled={operation.busy} onclick={() => void takeBack(invitation.id)}>
          {t('common.takeItBack')}
        </button>
      </div>
    {/if}
  </Dialog>
{/if}

<style>
  .choices {
    display: grid;
    grid-template-columns: 1fr 1fr;
    gap: 12px;
  }
</style>
