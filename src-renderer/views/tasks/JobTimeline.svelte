<script lang="ts">
  import ChartNoAxesGantt from '@lucide/svelte/icons/chart-no-axes-gantt';
  import type { JobDetail, Timeline } from '../../../shared/contract/tasks.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { TimelinePoller } from '../../state/timeline-poller.svelte.ts';
  import TimelinePane from './TimelinePane.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    detail: JobDetail;
    onopen: (index: number) => void;
  }
  const { detail, onopen }: Props = $props();
  const app = useApp();
  const source = new TimelinePoller<Timeline>();
  const { id, name } = $derived(detail.job);
  const ended = $derived(finalTaskStates.has(detail.job.state));
  const now = $derived(ended ? (detail.job.endedAt ?? app.clock.wallTime) : app.clock.wallTime);
  /** The job's timeline, converted to a swarm timeline with a single job. */
  const timeline = $derived.by(() => {
    const { timeline: told } = source;
    if (told === null) return null;
    const attempts = { ...told.attempts, job: told.attempts.task.map(() => id) };
    return { ...told, attempts, since: 0, isWhole: true, jobs: [{ id, name }] };
  });

  $effect(() => {
    const [client, isOver, selector, abort] = [app.connection.client, ended, String(id), new AbortController()];
    if (client === null) return;
    const ask = (signal: AbortSignal): Promise<Timeline> => client.tasks.timeline({ selector }, { signal });
    void source.follow({ ask, leastWaitMs: 1_500, isOver: () => isOver }, abort.signal);
    return () => abort.abort();
  });
</script>

<TimelinePane {timeline} failure={source.failure} {now} onopen={({ task }) => onopen(task)}>
  {#snippet nothing()}
    <EmptyState icon={ChartNoAxesGantt} title={t('jobs.timelineEmpty')}>{t('common.timelineEmptyHint')}</EmptyState>
  {/snippet}
</TimelinePane>
