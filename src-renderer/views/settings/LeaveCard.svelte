<script lang="ts">
  import LogOut from '@lucide/svelte/icons/log-out';
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  let asking = $state(false);
  let typed = $state('');
  const name = $derived(app.overview.view?.swarm?.name ?? '');

  async function leave(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (typed !== name) return;
    const answer = await app.notices.attempt(() => app.client.swarm.leave());
    if (answer === null) return;
    asking = false;
    app.notices.good(t('settings.left', { name }));
    app.router.go('overview');
  }
</script>

<section class="card" aria-labelledby="leave-title">
  <div class="card-head"><h2 id="leave-title">{t('settings.leaveTheSwarm')}</h2></div>
  <div class="card-body flex flex-wrap items-center justify-between gap-3">
    <p class="hint">{t('settings.leaveHint')}</p>
    <button type="button" class="button button-danger" onclick={() => (asking = true)}
      ><LogOut size={15} />{t('settings.leave')}</button
    >
  </div>
</section>

{#if asking}
  <Dialog title={t('settings.leaveTitle', { name })} onclose={() => (asking = false)}>
    <form class="grid gap-4" onsubmit={(event) => void leave(event)}>
      <p>
        {t('settings.leaveWarning')}
      </p>
      <label
        ><span class="label">{t('settings.leaveConfirm')} <code>{name}</code></span><input
          class="field"
          bind:value={typed}
          autocomplete="off"
          spellcheck="false"
        /></label
      >
      <div class="flex justify-end gap-2">
        <button type="button" class="button" onclick={() => (asking = false)}>{t('settings.stay')}</button>
        <button type="submit" class="button button-danger" disabled={typed !== name}>{t('settings.leaveLabel')}</button>
      </div>
    </form>
  </Dialog>
{/if}
