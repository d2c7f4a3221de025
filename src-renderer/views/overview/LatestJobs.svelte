<script lang="ts">
  import type { Job } from '../../../shared/contract/job-views.ts';
  import SegmentedBar from '../../components/SegmentedBar.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatAgo } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import { jobSegments } from '../tasks/job-filters.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { jobTitle } from '../../../shared/contract/job-title.ts';

  const { jobs }: { jobs: readonly Job[] } = $props();
  const app = useApp();
  const shownMax = 4;
  const now = $derived(app.clock.wallTime);

  /** Where a job's results are, or else its status. */
  function newsOf(job: Job): string {
    const { delivery } = job;
    const { kind, text } = job.status;
    return kind === 'succeeded' && delivery !== null && delivery.delivered > 0 && delivery.deferred === undefined
      ? t('overview.resultsIn', { folder: delivery.folder })
      : text;
  }

  const ageOf = ({ submittedAt, retriedAt = submittedAt, endedAt }: Job): string =>
    endedAt === null ? t('common.forDuration', { age: formatAge(now - retriedAt) }) : formatAgo(endedAt, now);
</script>

<ul aria-label={t('overview.latestJobs')}>
  {#each jobs.slice(0, shownMax) as job (job.id)}
    {const { kind } = $derived(job.status)}
    {const isLastKnown = $derived(kind === 'unreachable' && app.overview.view?.state === 'no-quorum')}
    <li>
      <a
        class="line-row"
        href={formatRoute({ place: 'tasks', item: String(job.id), filters: {} })}
        title="{newsOf(job)} · {ageOf(job)}"
      >
        <span class="flex-1 truncate"><bdi>{jobTitle(job)}</bdi></span>
        {#if (kind === 'running' || isLastKnown) && job.taskCount > 1}
          <span class="hint tabular-nums">{formatNumber(job.counts.succeeded)}/{formatNumber(job.taskCount)}</span>
          <span class="w-18 flex-none"><SegmentedBar segments={jobSegments(job)} total={job.taskCount} /></span>
        {:else if !isLastKnown}
          <TaskStateBadge {kind} />
        {/if}
      </a>
    </li>
  {/each}
</ul>
