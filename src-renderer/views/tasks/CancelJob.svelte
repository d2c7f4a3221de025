<script lang="ts">
  import type { Job } from '../../../shared/contract/tasks.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ReasonField from '../parts/ReasonField.svelte';
  import { formatCount } from '../../format/bytes.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/words.ts';

  const { job, onclose }: { job: Job; onclose: () => void } = $props();
  const app = useApp();
  let reason = $state('');
  const open = $derived(job.counts.waiting + job.counts.active);

  async function cancel(): Promise<void> {
    const { cancelled } = await app.client.tasks.cancel({ selector: String(job.id), reason: reason.trim() });
    app.notices.good(t`${formatCount(cancelled, 'task')} of “${job.name}” cancelled.`);
  }
</script>

<ConfirmDialog
  title={t`Cancel “${job.name}”`}
  words={{ keep: t`Keep it`, act: t`Cancel ${formatCount(open, 'task')}`, acting: t`Cancelling…` }}
  failureTitle={t`Nothing was cancelled`}
  run={cancel}
  {onclose}
>
  <p>
    {t`${formatCount(open, 'task')} will not run to the end: ${job.counts.active} under way are stopped with everything they
    started. What is done stays done.`}
  </p>
  <ReasonField bind:value={reason} note={t`kept with the job`} lengthMax={400} />
</ConfirmDialog>
