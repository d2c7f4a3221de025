<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { useApp } from '../../state/app.svelte.ts';

  /** A button that gives a cloned machine a key of its own, after a confirmation. */
  const { isSmall = false, onrenewed }: { isSmall?: boolean; onrenewed?: () => void } = $props();
  const app = useApp();
  let asking = $state(false);

  async function renew(): Promise<void> {
    const renewal = await app.notices.attempt(() => app.client.swarm.renew());
    if (renewal === null) return;
    asking = false;
    onrenewed?.();
    app.notices.good(t('machines.newKeyCreated'), renewal.notice);
  }
</script>

<button type="button" class={['button', isSmall && 'button-small']} onclick={() => (asking = true)}>
  {t('machines.cloneAction')}
</button>

{#if asking}
  <Dialog title={t('machines.cloneTitle')} onclose={() => (asking = false)}>
    <div class="grid gap-4">
      <p>
        {t('machines.cloneHint')}
      </p>
      <div class="flex justify-end gap-2">
        <button type="button" class="button" onclick={() => (asking = false)}>{t('common.cancel')}</button>
        <button type="button" class="button button-primary" onclick={() => void renew()}>
          {t('machines.createNewKey')}
        </button>
      </div>
    </div>
  </Dialog>
{/if}
