<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { FolderChanges } from '../../state/folder-changes.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { jobTitle } from '../../../shared/contract/job-title.ts';

  const { job, onclose }: { job: Job; onclose: () => void } = $props();
  const app = useApp();
  const undelivered = $derived((job.delivery?.pending ?? 0) + (job.delivery?.deferred?.tasks ?? 0));
  let force = $state(false);
  const changes = new FolderChanges(() => (job.delivery === null ? null : { selector: String(job.id), version: '' }));
  /** Unless it is known that the job has changed nothing. */
  const losesUndo = $derived(
    job.delivery !== null && changes.failure?.code !== 'not-found' && changes.reports?.undo.fileCount !== 0,
  );

  async function remove(): Promise<void> {
    await app.client.tasks.remove({ selector: String(job.id), force });
  }
</script>

<ConfirmDialog
  title={t('common.removeQuoted', { name: jobTitle(job) })}
  ready={undelivered === 0 || force}
  words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
  failureTitle={t('common.actionFailed')}
  run={remove}
  ondone={() => app.router.go('tasks')}
  {onclose}
>
  <p>{t('jobs.removeEffect')}</p>
  {#if losesUndo}<p class={{ caution: changes.touchesExistingFiles }}>{t('jobs.removeLosesUndo')}</p>{/if}
  {#if undelivered > 0}<CheckBox bind:checked={force} text={t('jobs.giveUpResults', { count: undelivered })} />{/if}
</ConfirmDialog>
