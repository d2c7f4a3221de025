<script lang="ts">
  import CircleX from '@lucide/svelte/icons/circle-x';
  import { t } from '../../../shared/language/i18n.ts';
  import type { JobDetail } from '../../../shared/contract/tasks.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LastErrors } from '../../state/last-errors.svelte.ts';
  import { describeFileFailure, failureCause } from '../../../shared/contract/job-title.ts';

  /** Names the first files that failed. A page of tasks starts with the failed ones. */
  const { detail, onopen }: { detail: JobDetail; onopen: (index: number) => void } = $props();
  const app = useApp();
  const shownMax = 5;
  const errors = new LastErrors();
  const failed = $derived(
    detail.tasks
      .filter(({ state }) => state === 'failed' || state === 'timed-out')
      .filter((task, at, all) => all.findIndex(({ label }) => label === task.label) === at)
      .slice(0, shownMax),
  );

  $effect(() => {
    // Without its error line, a file is still named.
    if (app.connection.client !== null)
      errors.find(app.connection.client, detail.job.id, failed).catch(() => undefined);
  });
</script>

{#each failed as task (task.index)}
  <p class="flex flex-wrap items-center gap-x-2">
    <CircleX size={17} class="shrink-0 text-(--bad-ink)" />
    <span class="wrap-anywhere"
      >{describeFileFailure(task.label ?? `${t('jobs.task')} ${detail.job.id}.${task.index}`, errors.of(task))}</span
    >
    <span class="hint wrap-anywhere">{failureCause(task, errors.of(task))}</span>
    <button type="button" class="link" onclick={() => onopen(task.index)}>{t('jobs.showOutput')}</button>
  </p>
{/each}
