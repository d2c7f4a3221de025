<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ReasonField from '../parts/ReasonField.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CurrentStatus from '../parts/CurrentStatus.svelte';

  const { peer, onclose }: { peer: Peer; onclose: () => void } = $props();
  const app = useApp();
  let reason = $state('');
  /** Set once the node has said that the swarm would lose its majority, or files. */
  let force = $state(false);
  const voters = $derived(app.overview.view?.quorum.voters.length ?? 0);

  async function remove(): Promise<void> {
    await app.client.swarm.revoke({ member: peer.id, reason: reason.trim(), force }).catch((error: unknown) => {
      force = failureOf(error).code === 'precondition-failed';
      throw error;
    });
    app.notices.good(t('machines.removed', { name: peer.name }), t('machines.removedHint'));
  }
</script>

<ConfirmDialog
  title={t('machines.removeTitle', { name: peer.name })}
  proof={{ what: t('machines.theMachinesName'), text: peer.name }}
  words={{
    keep: t('common.keepIt'),
    act: force ? t('machines.removeAnyway') : t('common.remove'),
    acting: t('common.removing'),
  }}
  failureTitle={t('machines.removeFailed', { name: peer.name })}
  run={remove}
  ondone={() => app.router.go('peers')}
  {onclose}
>
  <CurrentStatus {peer} />
  <ul class="effects">
    <li>{t('machines.removeWarning')}</li>
    <li>
      {t('machines.removeTasks')}
      {t('machines.removeLocks')}
    </li>
    {#if peer.voter}<li>
        {t('machines.removeVoter', { voters })}
      </li>{/if}
    <li>{t('machines.removeCopies')}</li>
    <li>{t('machines.removeFiles')}</li>
  </ul>
  <ReasonField bind:value={reason} note={t('machines.removeReasonNote')} lengthMax={200} />
</ConfirmDialog>
