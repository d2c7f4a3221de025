<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from './ConfirmDialog.svelte';

  /** A button that gives a cloned machine a key of its own, after a confirmation. */
  const { isSmall = false, onrenewed }: { isSmall?: boolean; onrenewed?: () => void } = $props();
  const app = useApp();
  let asking = $state(false);

  async function renew(): Promise<void> {
    const renewal = await app.client.swarm.renew();
    onrenewed?.();
    app.notices.good(t('machines.newKeyCreated'), renewal.notice);
  }
</script>

<button type="button" class={['button', isSmall && 'button-small']} onclick={() => (asking = true)}>
  {t('machines.cloneAction')}
</button>

{#if asking}
  <ConfirmDialog
    title={t('machines.cloneTitle')}
    tone="primary"
    words={{ keep: t('common.cancel'), act: t('machines.createNewKey'), acting: t('common.working') }}
    failureTitle={t('common.actionFailed')}
    run={renew}
    onclose={() => (asking = false)}
  >
    <p>{t('machines.cloneHint')}</p>
  </ConfirmDialog>
{/if}
