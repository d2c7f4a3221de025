<script lang="ts">
  import Gauge from '@lucide/svelte/icons/gauge';
  import TriangleAlert from '@lucide/svelte/icons/triangle-alert';
  import { jobStatusOf } from '../../../shared/contract/task-status.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import Meter from '../../components/Meter.svelte';
  import SegmentedBar from '../../components/SegmentedBar.svelte';
  import { formatAge, formatClock, formatDuration } from '../../format/time.ts';
  import { besideBadge } from '../../state/task-text.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import ReachMachine from '../peers/ReachMachine.svelte';
  import { jobSegments } from './job-filters.ts';
  import OwnerSwitch from './OwnerSwitch.svelte';
  import TimeSaved from './TimeSaved.svelte';
  import { unbrokenPercents } from '../../format/bytes.ts';

  /** How far a job is, and what would make it go on. */
  const { detail, hasBar }: { detail: JobDetail; hasBar: boolean } = $props();
  const app = useApp();
  const job = $derived(detail.job);
  const selector = $derived(String(job.id));
  const ended = $derived(finalTaskStates.has(job.state));
  const running = $derived(detail.tasks.filter(({ state }) => state === 'running'));
  const partial = $derived(running.reduce((sum, { progress }) => sum + (progress?.percent ?? 0) / 100, 0));
  /** The estimate of the time saved loads every attempt. */
  const estimatedTasksMax = 20_000;
  /** Its user has chosen where it runs, and did not mean to save time. */
  const isOneCommand = $derived(detail.eachMachine === true || (job.taskCount === 1 && job.source === undefined));
  /** An unreachable machine that the job is waiting for. */
  const absent = $derived.by(() => {
    if (job.hint === undefined && job.unconfirmed === undefined) return undefined;
    const involved = [job.submitter, ...job.where, ...(detail.on ?? [])].map(({ id }) => id);
    return app.peers.view?.peers.find(({ id, state }) => state !== 'online' && involved.includes(id));
  });
</script>

<div class="flex flex-wrap items-center gap-x-4 gap-y-2">
  <TaskStateBadge kind={jobStatusOf(job).kind} />
  <p class="reason">{unbrokenPercents(besideBadge(jobStatusOf(job)))}</p>
  {#if job.transfer && !ended}<Meter share={job.transfer.bytes / job.transfer.total} widthPx={140} glides />{/if}
  <span class="hint"
    >{job.endedAt === null
      ? t('common.forDuration', { age: formatAge(app.clock.wallTime - job.submittedAt) })
      : t('jobs.tookAndEnded', {
          duration: formatDuration(job.endedAt - job.submittedAt),
          time: formatClock(job.endedAt, app.clock.wallTime),
        })}</span
  >
</div>
{#if detail.owner !== undefined}<OwnerSwitch {detail} owner={detail.owner} />
{:else if job.hint !== undefined}<p class="hint">{job.hint}</p>{/if}
{#if absent !== undefined && (absent.wakeable !== undefined || absent.away === undefined)}<div>
    <ReachMachine peer={absent} />
  </div>{/if}
{#if hasBar}<SegmentedBar segments={jobSegments(job)} total={job.taskCount} {partial} />{/if}
{#if jobStatusOf(job).kind === 'succeeded' && job.endedAt !== null && job.delivery !== null && job.taskCount <= estimatedTasksMax && !isOneCommand}<TimeSaved
    {selector}
    tookMs={job.endedAt - job.submittedAt}
  />{/if}
{#each detail.notices ?? [] as notice (notice)}
  <p class="flex items-start gap-2"><TriangleAlert size={17} class="mt-0.5 shrink-0" />{notice}</p>
{/each}
{#if detail.bottleneck !== undefined}
  <p class="flex items-start gap-2">
    <Gauge size={17} class="mt-0.5 shrink-0" /><span>{detail.bottleneck} {detail.raceHint ?? ''}</span>
  </p>
{/if}

<style>
  .reason {
    flex: 1;
    min-width: 200px;
    font-weight: 540;
  }
</style>
