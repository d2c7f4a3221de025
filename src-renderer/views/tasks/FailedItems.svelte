<script lang="ts">
  import CircleX from '@lucide/svelte/icons/circle-x';
  import { t } from '../../../shared/language/i18n.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LastErrors } from '../../state/last-errors.svelte.ts';
  import { describeFileFailure, failureCause, isExplainedBy } from '../../../shared/contract/job-title.ts';
  import { failedTasksOf, groupFailures, type FailureGroup } from '../../../shared/contract/failure-groups.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { taskName } from '../../state/task-text.ts';

  /** Names the first items that failed, by cause. A page of tasks starts with the failed ones. */
  const { detail, onopen }: { detail: JobDetail; onopen: (index: number) => void } = $props();
  const app = useApp();
  const errors = new LastErrors();
  const failed = $derived(failedTasksOf(detail.tasks));
  const groups = $derived(groupFailures(failed, (task) => failureCause(task, errors.of(task))));

  const headingOf = ({ first, names }: FailureGroup): string =>
    detail.job.source !== undefined && names.length === 1
      ? describeFileFailure(names.join(), errors.isUnreadable(first))
      : t('jobs.itemsFailed', {
          names: formatNameSummary(
            names.map((label) => taskName({ index: 0, label })),
            5,
          ),
        });

  $effect(() => {
    // Without its error line, a file is still named.
    if (app.connection.client !== null)
      errors.find(app.connection.client, detail.job.id, failed).catch(() => undefined);
  });
</script>

{#each groups as group (group.first.index)}
  <p class="flex flex-wrap items-center gap-x-2">
    <CircleX size={17} class="shrink-0 text-(--bad-ink)" />
    <span class="wrap-anywhere">{headingOf(group)}</span>
    <span class="hint wrap-anywhere">
      {#if isExplainedBy(group.first, errors.of(group.first))}<code>{group.cause}</code>{:else}{group.cause}{/if}
    </span>
    <button type="button" class="link" onclick={() => onopen(group.first.index)}>{t('jobs.showOutput')}</button>
  </p>
{/each}
