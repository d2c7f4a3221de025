<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';

  interface Props {
    key: string;
    /** The revision that was on the screen. A later one is not deleted. */
    revision: number;
    ondeleted: () => void;
    onclose: () => void;
  }
  const { key, revision, ondeleted, onclose }: Props = $props();
  const app = useApp();

  async function remove(): Promise<void> {
    await app.client.kv.delete({ key, revision });
  }
</script>

<ConfirmDialog
  title={t('values.deleteTitle')}
  words={{ keep: t('common.leaveIt'), act: t('common.delete'), acting: t('common.working') }}
  failureTitle={({ code }) => (code === 'precondition-failed' ? t('values.somebodyWasFaster') : t('values.notDeleted'))}
  run={remove}
  ondone={ondeleted}
  {onclose}
>
  <p class="wrap-anywhere">{t('values.deleteWarning', { key })}</p>
</ConfirmDialog>
