<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';

  /** The answers to whether other members may run tasks here. */
  const app = useApp();
  let busy = $state(false);

  async function answer(from: 'nobody' | 'everyone'): Promise<void> {
    busy = true;
    // Accepting nobody would withdraw management, which has its own switch.
    const unchanged = { management: app.overview.view?.self.managed === true };
    const policy = await app.notices.attempt(() =>
      app.client.policy.set({ accepts: { from }, ...unchanged, base: unchanged }),
    );
    busy = false;
    if (policy !== null)
      app.notices.good(`${describeAcceptPolicy(policy.accepts)}.`, t('machines.permissionChangeHint'));
  }

  function chooseMachines(): void {
    app.pairing.close();
    app.router.go('settings');
  }
</script>

<div class="flex flex-wrap gap-2" {@attach ignoreEarlyInput}>
  <button type="button" class="button button-primary" disabled={busy} onclick={() => void answer('everyone')}
    >{t('machines.yesFromEveryone')}</button
  >
  <button type="button" class="button" onclick={chooseMachines}>{t('machines.fromSomeMachines')}</button>
  <button type="button" class="button" disabled={busy} onclick={() => void answer('nobody')}
    >{t('machines.permissionOwnOnly')}</button
  >
</div>
