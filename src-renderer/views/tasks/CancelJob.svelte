<script lang="ts">
  import type { Job } from '../../../shared/contract/tasks.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ReasonField from '../parts/ReasonField.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { job, onclose }: { job: Job; onclose: () => void } = $props();
  const app = useApp();
  let reason = $state('');
  const open = $derived(job.counts.waiting + job.counts.active);

  async function cancel(): Promise<void> {
    const { cancelled } = await app.client.tasks.cancel({ selector: String(job.id), reason: reason.trim() });
    app.notices.good(t('jobs.tasksCancelled', { tasks: cancelled, name: job.name }));
  }
</script>

<ConfirmDialog
  title={t('jobs.cancelTitle', { name: job.name })}
  words={{ keep: t('common.keepIt'), act: t('jobs.cancelTasks', { tasks: open }), acting: t('jobs.cancelling') }}
  failureTitle={t('jobs.nothingWasCancelled')}
  run={cancel}
  {onclose}
>
  <p>
    {t('jobs.cancelWarning', { tasks: open, active: job.counts.active })}
  </p>
  <ReasonField bind:value={reason} note={t('jobs.cancelReasonNote')} lengthMax={400} />
</ConfirmDialog>
