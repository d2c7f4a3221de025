<script lang="ts">
  import type { Policy } from '../../../shared/contract/peers.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';

  /** The answers to whether other members may run tasks here. */
  const app = useApp();
  let busy = $state(false);
  let isChoosing = $state(false);
  const ticked = $state<Record<string, boolean>>({});
  const others = $derived(app.peers.view?.peers.filter(({ self }) => !self) ?? []);
  const members = $derived(others.flatMap(({ id }) => (ticked[id] ? id : [])));

  async function answer(accepts: Policy['accepts']): Promise<void> {
    busy = true;
    // Accepting nobody would withdraw management, which has its own switch.
    const unchanged = { management: app.overview.view?.self.managed === true };
    const policy = await app.notices.attempt(() => app.client.policy.set({ accepts, ...unchanged, base: unchanged }));
    busy = false;
    if (policy !== null)
      app.notices.good(`${describeAcceptPolicy(policy.accepts)}.`, t('machines.permissionChangeHint'));
  }
</script>

{#if isChoosing}
  <div class="grid gap-2">
    {#each others as { id, name } (id)}<CheckBox bind:checked={ticked[id]} text={name} />{/each}
    <div class="flex justify-end gap-2">
      <button type="button" class="button" onclick={() => (isChoosing = false)}>{t('common.cancel')}</button>
      <button
        type="button"
        class="button button-primary"
        disabled={busy || members.length === 0}
        onclick={() => void answer({ from: 'listed', members })}
      >
        {t('pairing.stepAllow')}
      </button>
    </div>
  </div>
{:else}
  <!-- The yes comes first, away from the corner where the previous step of pairing was confirmed. -->
  <div class="flex flex-wrap justify-end gap-2" {@attach ignoreEarlyInput}>
    <button
      type="button"
      class="button button-primary"
      disabled={busy}
      onclick={() => void answer({ from: 'everyone' })}
    >
      {t('machines.yesFromEveryone')}
    </button>
    <button type="button" class="button" onclick={() => (isChoosing = true)}>{t('machines.fromSomeMachines')}</button>
    <button type="button" class="button" disabled={busy} onclick={() => void answer({ from: 'nobody' })}>
      {t('machines.permissionOwnOnly')}
    </button>
  </div>
{/if}
