<script lang="ts">
  import ChartNoAxesGantt from '@lucide/svelte/icons/chart-no-axes-gantt';
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import { untrack } from 'svelte';
  import type { JobDetail, Timeline } from '../../../shared/contract/job-views.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { TimelinePoller } from '../../state/timeline-poller.svelte.ts';
  import { describeStrategy } from './strategy-labels.ts';
  import { taskNameIn } from '../../state/task-text.ts';
  import TimelinePane from './TimelinePane.svelte';
  import TimelineStrip from './TimelineStrip.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    detail: JobDetail;
    /** For the top of a job's page: a strip that opens into the chart. */
    isCompact?: boolean;
    onopen: (index: number) => void;
  }
  const { detail, isCompact = false, onopen }: Props = $props();
  const app = useApp();
  let isOpen = $state(false);
  const source = new TimelinePoller<Timeline>();
  const { id, name } = $derived(detail.job);
  const ended = $derived(finalTaskStates.has(detail.job.state));
  const now = $derived(ended ? (detail.job.endedAt ?? app.clock.wallTime) : app.clock.wallTime);
  /** A machine that gets nothing has a lane too, since that shows the strategy as well. */
  const candidates = $derived(
    ended || detail.job.taskCount === 1
      ? []
      : (detail.on ??
          app.peers.view?.peers.filter(({ state, role }) => state === 'online' && role !== 'observer') ??
          []),
  );
  /** The job's timeline, converted to a swarm timeline with a single job. */
  const timeline = $derived.by(() => {
    const { timeline: told } = source;
    if (told === null) return null;
    const attempts = { ...told.attempts, job: told.attempts.task.map(() => id) };
    const idle = untrack(() => candidates).filter((node) => !told.machines.some((machine) => machine.id === node.id));
    return { ...told, machines: [...told.machines, ...idle], attempts, since: 0, isWhole: true, jobs: [{ id, name }] };
  });

  $effect(() => {
    const client = app.connection.client;
    const isOver = ended;
    const selector = String(id);
    const abort = new AbortController();
    if (client === null) return;
    const ask = (signal: AbortSignal): Promise<Timeline> => client.tasks.timeline({ selector }, { signal });
    void source.follow({ ask, leastWaitMs: 1_500, isOver: () => isOver }, abort.signal);
    return () => abort.abort();
  });
</script>

{#snippet chart()}<TimelinePane
    {timeline}
    failure={source.failure}
    {now}
    {isCompact}
    about={!isCompact && detail.job.taskCount > 1 && !detail.eachMachine ? describeStrategy(detail.job) : ''}
    nameOf={({ task }) =>
      detail.tasks.filter(({ index }) => index === task).map((each) => taskNameIn(detail.job, each))[0]}
    reasonOf={({ task, number }) =>
      detail.tasks.find(({ index }) => index === task)?.attempts.find((each) => each.number === number)?.reason}
    onopen={({ task }) => onopen(task)}
  >
    {#snippet nothing()}
      {#if isCompact}<p class="hint px-4.5 py-3">{t('common.timelineEmptyHint')}</p>{:else}<EmptyState
          icon={ChartNoAxesGantt}
          title={t('jobs.timelineEmpty')}
        >
          {t('common.timelineEmptyHint')}
        </EmptyState>{/if}
    {/snippet}
  </TimelinePane>
{/snippet}

{#if !isCompact}{@render chart()}
{:else if timeline === null ? source.failure !== null : timeline.attempts.task.length > 0}
  <div class="lanes">
    {#if isOpen || timeline === null}{@render chart()}
    {:else}<section aria-label={t('common.timeline')}><TimelineStrip {timeline} {now} /></section>{/if}
    <button
      type="button"
      class="button button-quiet button-small button-icon"
      aria-expanded={isOpen}
      aria-label={t('common.timeline')}
      title={t('common.timeline')}
      onclick={() => (isOpen = !isOpen)}
    >
      {#if isOpen}<ChevronUp size={16} />{:else}<ChevronDown size={16} />{/if}
    </button>
  </div>
{/if}

<style>
  .lanes {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: start;
    gap: 6px;
  }
  /* The whole strip opens the chart. */
  [aria-expanded='false']::after {
    content: '';
    position: absolute;
    inset: 0;
  }
</style>
