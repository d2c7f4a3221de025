<script lang="ts">
  import { jobStatusOf } from '../../../shared/contract/task-status.ts';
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
  const now = $derived(app.clock.wallTime);

  /** Where a job's results are, or else its status. */
  function newsOf(job: Job): string {
    const { delivery } = job;
    const { kind, text } = jobStatusOf(job);
    return kind === 'succeeded' && delivery !== null && delivery.delivered > 0 && delivery.deferred === undefined
      ? t('overview.resultsIn', { folder: delivery.folder })
      : text;
  }
</script>

<section class="card" aria-labelledby="jobs-title">
  <div class="card-head justify-between">
    <h2 id="jobs-title">{t('overview.latestJobs')}</h2>
    <a class="button button-small" href={formatRoute({ place: 'tasks', item: null, filters: {} })}
      >{t('common.allJobs')}</a
    >
  </div>
  <ul>
    {#each jobs as job (job.id)}
      <li>
        <a href={formatRoute({ place: 'tasks', item: String(job.id), filters: {} })}>
          <span class="name">{jobTitle(job)}</span>
          <TaskStateBadge kind={jobStatusOf(job).kind} />
          <span class="when"
            >{job.endedAt === null
              ? t('common.forDuration', { age: formatAge(now - job.submittedAt) })
              : formatAgo(job.endedAt, now)}</span
          >
          <span class="news">{newsOf(job)}</span>
          {#if job.endedAt === null && job.taskCount > 1}
            <span class="bar"><SegmentedBar segments={jobSegments(job)} total={job.taskCount} /></span>
            <span class="when"
              >{t('common.partOfTotal', {
                part: formatNumber(job.counts.succeeded),
                total: formatNumber(job.taskCount),
              })}</span
            >
          {/if}
        </a>
      </li>
    {/each}
  </ul>
</section>

<style>
  li + li {
    border-top: 1px solid var(--line);
  }
  li a {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto 108px;
    align-items: center;
    gap: 3px 12px;
    padding: 10px 16px;
    color: inherit;
  }
  li a > :global(.chip) {
    justify-self: end;
  }
  li a:hover {
    background: var(--surface-hover);
  }
  .name {
    overflow: hidden;
    font-weight: 560;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .when {
    color: var(--text-faint);
    font-size: 12.5px;
    font-variant-numeric: tabular-nums;
    text-align: end;
    white-space: nowrap;
  }
  .news {
    grid-column: 1 / -1;
    overflow: hidden;
    color: var(--text-soft);
    font-size: 13px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .bar {
    grid-column: 1 / 3;
  }
  /* A name needs the width more than an age does: that stands with the news. */
  @media (max-width: 480px) {
    li a {
      grid-template-columns: minmax(0, 1fr) auto;
    }
    .news,
    .bar {
      grid-column: 1;
    }
    .news {
      grid-row: 2;
    }
  }
</style>
