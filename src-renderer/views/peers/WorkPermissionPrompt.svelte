<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';
  import AutostartSwitch from '../settings/AutostartSwitch.svelte';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /**
   * Asks once, when other members first appear, whether they may run tasks here. Until the owner answers, none of their
   * tasks run.
   */
  const { swarm }: { swarm: string } = $props();
  const app = useApp();
  let busy = $state(false);

  async function answer(from: 'nobody' | 'everyone'): Promise<void> {
    busy = true;
    const policy = await app.notices.attempt(() => app.client.policy.set({ accepts: { from } }));
    busy = false;
    if (policy !== null)
      app.notices.good(`${describeAcceptPolicy(policy.accepts)}.`, t('machines.permissionChangeHint'));
  }
</script>

<section aria-labelledby="may-run">
  <div class="about">
    <h2 id="may-run">{t('machines.permissionQuestion', { swarm })}</h2>
    <p>
      {t('machines.permissionWarning')}
    </p>
    <AutostartSwitch />
  </div>
  <div class="flex flex-wrap gap-2">
    <button type="button" class="button" disabled={busy} onclick={() => void answer('nobody')}
      >{t('machines.permissionOwnOnly')}</button
    >
    <button type="button" class="button" onclick={() => app.router.go('settings')}
      >{t('machines.fromSomeMachines')}</button
    >
    <button type="button" class="button button-primary" disabled={busy} onclick={() => void answer('everyone')}
      >{t('machines.yesFromEveryone')}</button
    >
  </div>
</section>

<style>
  section {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 10px 20px;
    padding: 14px 28px;
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  .about {
    display: grid;
    gap: 6px;
    flex: 1 1 340px;
    min-width: 0;
  }
  h2 {
    font-size: 15px;
  }
  p {
    color: var(--text-soft);
  }
</style>
