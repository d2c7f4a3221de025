<script lang="ts">
  import type { Snippet } from 'svelte';
  import { elapsedMs, type JobDetail } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatAge, formatClock, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import DeliveredResults from './DeliveredResults.svelte';
  import ExplainPanel from './ExplainPanel.svelte';
  import FetchedFiles from './FetchedFiles.svelte';
  import { detailSections } from './job-tabs.ts';
  import JobCounts from './JobCounts.svelte';
  import JobDefinition from './JobDefinition.svelte';
  import JobPriority from './JobPriority.svelte';
  import { isAbridged } from './job-summary.ts';
  import JobTimeline from './JobTimeline.svelte';
  import TimeSaved from './TimeSaved.svelte';

  interface Props {
    detail: JobDetail;
    /** The task to explain. */
    taskIndex: number;
    tasks: Snippet;
    onopen: (index: number) => void;
  }
  /** One section is open at a time, and is named in the address. */
  const { detail, taskIndex, tasks, onopen }: Props = $props();
  const app = useApp();
  const { job } = $derived(detail);
  const maySetPriority = $derived(job.endedAt === null && app.mayControl(job));
  const titles = {
    tasks: t('jobs.tasksTitle'),
    timeline: t('common.timeline'),
    explain: t('jobs.explainTitle'),
    definition: t('jobs.definition'),
  };
</script>

<div class="grid grid-cols-1 gap-2">
  <div class="card card-body grid grid-cols-1 gap-2">
    <div class="flex flex-wrap items-center justify-between gap-3">
      <JobCounts {job} />
      {#if maySetPriority}<JobPriority {job} />{/if}
    </div>
    {#if job.endedAt !== null}<p class="hint">
        {t('jobs.tookAndEnded', {
          duration: formatDuration(elapsedMs(job, job.endedAt)),
          time: formatClock(job.endedAt, app.clock.wallTime),
        })}
      </p>{:else}<p class="hint">
        {isAbridged(job) ? `${job.status.text} · ` : ''}{t('jobs.soFar', {
          duration: formatAge(elapsedMs(job, app.clock.wallTime)),
        })}
      </p>{/if}
    <DeliveredResults {job} />
    <FetchedFiles {detail} />
    {#if detail.bottleneck !== undefined}<p class="hint">{detail.bottleneck} {detail.raceHint ?? ''}</p>{/if}
    <TimeSaved {detail} />
  </div>
  {#each detailSections as section (section)}
    {const isOpen = $derived(app.router.route.filters['tab'] === section)}
    <details open={isOpen}>
      <summary
        id="section-{section}"
        class="disclosure px-1 py-2 font-semibold"
        onclick={(event) => {
          event.preventDefault();
          app.router.filter('tab', isOpen ? 'details' : section);
        }}
      >
        {titles[section]}
      </summary>
      {#if isOpen}
        {#if section === 'tasks'}{@render tasks()}
        {:else if section === 'timeline'}<JobTimeline {detail} {onopen} />
        {:else if section === 'explain'}<ExplainPanel
            selector={job.taskCount === 1 ? `${job.id}` : `${job.id}.${taskIndex}`}
          />
        {:else}<JobDefinition {detail} namesPriority={!maySetPriority} />{/if}
      {/if}
    </details>
  {/each}
</div>
