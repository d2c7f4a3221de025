<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';
  import AutostartSwitch from '../settings/AutostartSwitch.svelte';
  import { describeAcceptPolicy } from '../parts/state-labels.ts';
  import { t } from '../../../shared/language/words.ts';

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
      app.notices.good(`${describeAcceptPolicy(policy.accepts)}.`, t`You can change it in Settings.`);
  }
</script>

<section aria-labelledby="may-run">
  <div class="about">
    <h2 id="may-run">{t`May “${swarm}” run work on this machine?`}</h2>
    <p>
      {t`Then anybody in the swarm can start commands here, with your rights, while slots are free. Say yes among machines
      you trust.`}
    </p>
    <AutostartSwitch />
  </div>
  <div class="flex flex-wrap gap-2">
    <button type="button" class="button" disabled={busy} onclick={() => void answer('nobody')}
      >{t`No, only my own`}</button
    >
    <button type="button" class="button" onclick={() => app.router.go('settings')}>{t`From some machines…`}</button>
    <button type="button" class="button button-primary" disabled={busy} onclick={() => void answer('everyone')}
      >{t`Yes, from everyone`}</button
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
