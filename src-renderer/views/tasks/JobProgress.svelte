<script lang="ts">
  import { elapsedMs, type JobDetail } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import SegmentedBar from '../../components/SegmentedBar.svelte';
  import { formatNameSummary } from '../../format/names.ts';
  import { formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import { jobSegments } from './job-filters.ts';
  import { formatRoughAge, jobHeadline } from './job-summary.ts';

  /** One line: a job's state, how far it is, and where it runs. */
  const { detail, namesMachines }: { detail: JobDetail; namesMachines: boolean } = $props();
  const app = useApp();
  const job = $derived(detail.job);
  const now = $derived(app.clock.wallTime);
  const headline = $derived(jobHeadline(job, now));
  const running = $derived(detail.tasks.filter(({ state }) => state === 'running'));
  const partial = $derived(running.reduce((sum, { progress }) => sum + (progress?.percent ?? 0) / 100, 0));
  const places = $derived.by(() => {
    const names = job.where.map(({ name }) => name);
    const isOwn = job.submitter.id === app.overview.view?.self.id;
    const isSaid = !namesMachines || names.every((name) => headline.includes(name));
    return [
      isOwn ? '' : t('jobs.forMachine', { name: job.submitter.name }),
      isSaid || names.length === 0 ? '' : t('jobs.onMachines', { names: formatNameSummary(names, 4) }),
    ]
      .filter((part) => part !== '')
      .join(', ');
  });
</script>

<div class="flex min-w-0 grow basis-80 flex-wrap items-center gap-x-3 gap-y-1">
  <TaskStateBadge kind={job.status.kind} />
  {#if job.endedAt === null && (job.taskCount > 1 || partial > 0)}<div class="w-32">
      <SegmentedBar segments={jobSegments(job)} total={job.taskCount} {partial} />
    </div>{/if}
  {#if headline !== ''}<p class="font-medium wrap-anywhere tabular-nums">{headline}</p>{/if}
  {#if places !== ''}<span class="hint">{places}</span>{/if}
  {#if job.endedAt !== null}{const duration = $derived(formatDuration(elapsedMs(job, now)))}<span class="hint">
      {job.retriedAt === undefined ? t('jobs.took', { duration }) : t('jobs.retryTook', { duration })}
    </span>
  {:else if job.endsAt === undefined}<span class="hint tabular-nums">
      {t('jobs.soFar', { duration: formatRoughAge(elapsedMs(job, now)) })}
    </span>{/if}
</div>
