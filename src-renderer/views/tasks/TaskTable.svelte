<script lang="ts">
  import type { JobDetail, Task } from '../../../shared/contract/job-views.ts';
  import { isExplainedBy } from '../../../shared/contract/job-title.ts';
  import Meter from '../../components/Meter.svelte';
  import { LastErrors } from '../../state/last-errors.svelte.ts';
  import { formatBytes, formatNumber, unbrokenPercents } from '../../format/bytes.ts';
  import { formatDuration } from '../../format/time.ts';
  import { tasksPerPage, useApp } from '../../state/app.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import StateMark from './StateMark.svelte';
  import { taskNameIn, taskRemark } from '../../state/task-text.ts';
  import { t, taskStatusLabel } from '../../../shared/language/i18n.ts';
  import { rowBudget } from '../../state/row-budget.svelte.ts';

  interface Props {
    detail: JobDetail;
    offset: number;
    showsDetails: boolean;
    onopen: (index: number) => void;
    onpage: (offset: number) => void;
  }
  const { detail, offset, showsDetails, onopen, onpage }: Props = $props();
  const app = useApp();
  const errors = new LastErrors();
  $effect(() => {
    // Errors are ignored: without the error lines, the outcome is still shown.
    if (app.connection.client !== null && detail.unreadable === undefined)
      errors.find(app.connection.client, detail.job.id, detail.tasks).catch(() => undefined);
  });
  const hasMemory = $derived(
    showsDetails && detail.tasks.some(({ attempts }) => attempts.at(-1)?.peakBytes !== undefined),
  );
  /** The job's summary then says why. */
  const waitTogether = $derived(detail.job.taskCount > 1 && detail.eachMachine !== true);
  const last = $derived(Math.min(detail.tasksTotal, offset + detail.tasks.length));
  const rows = rowBudget(() => detail.tasks.length);

  /** Outside the details, the mark and the meter speak for a task that goes its way. */
  function remarkOf(task: Task): string {
    if (task.attempts.length === 0 && waitTogether) return '';
    const { kind } = task.status;
    if (!showsDetails && (kind === 'fetching' || kind === 'delivering')) return taskStatusLabel(kind);
    const isUneventful = ['running', 'queued', 'succeeded'].includes(kind);
    return isUneventful && !showsDetails ? (task.progress?.text ?? '') : unbrokenPercents(taskRemark(task));
  }

  function formatRunTime({ assignedAt, startedAt, endedAt, exitCode }: Task['attempts'][number]): string {
    if (startedAt !== null) return formatDuration((endedAt ?? app.clock.wallTime) - startedAt);
    // Workers do not report the start of very short tasks.
    return endedAt === null || exitCode === null ? '—' : `< ${formatDuration(endedAt - assignedAt)}`;
  }
</script>

<section class="card" aria-label={t('jobs.tasksTitle')}>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll table-stacks" tabindex="0" role="region" aria-label={t('jobs.tableOfTasks')}>
    <table class={['table table-rows', { brief: !showsDetails }]} aria-rowcount={detail.tasksTotal + 1}>
      <thead class={{ 'visually-hidden': !showsDetails }}>
        <tr aria-rowindex={1}>
          <th scope="col">{t('jobs.task')}</th>{#if showsDetails}<th scope="col">{t('common.state')}</th>{/if}<th
            scope="col"
          >
            {t('jobs.remark')}
          </th><th scope="col">{t('common.machine')}</th>{#if showsDetails}<th scope="col" class="number">
              {t('jobs.attempt')}
            </th><th scope="col" class="number">{t('common.token')}</th>{/if}{#if hasMemory}<th
              scope="col"
              class="number"
            >
              {t('common.memory')}
            </th>{/if}{#if showsDetails}<th scope="col" class="number">{t('common.time')}</th>{/if}
        </tr>
      </thead>
      <tbody>
        {#each detail.tasks.slice(0, rows.count) as task, row (task.index - offset)}
          {const attempt = $derived(task.attempts.at(-1))}
          {const { kind } = $derived(task.status)}
          {const hasOwnCause = $derived(!showsDetails && kind === 'failed' && isExplainedBy(task, errors.of(task)))}
          <tr data-row aria-rowindex={offset + row + 2}>
            <td class="name first">
              <div class="flex items-center gap-2.5">
                <button type="button" class="row-link" onclick={() => onopen(task.index)}>
                  {#if showsDetails}<span class="id">{detail.job.id}.{task.index}</span>{/if}{taskNameIn(
                    detail.job,
                    task,
                  )}
                </button>
                {#if !showsDetails}<span class="order-first flex"><StateMark {kind} /></span>{/if}
              </div>
            </td>
            {#if showsDetails}<td><TaskStateBadge {kind} /></td>{/if}
            <td class={['why wide', { minor: kind === 'succeeded' }]}>
              <div class="flex flex-wrap items-center gap-x-3">
                {#if task.progress}<Meter share={task.progress.percent / 100} widthPx={140} glides />{/if}
                {#if errors.of(task) !== ''}<code class="error">{errors.of(task)}</code>{/if}
                <span class={{ 'visually-hidden': hasOwnCause }}>{remarkOf(task)}</span>
              </div>
              {#if showsDetails && attempt?.reason}<span class="hint">{attempt.reason}</span>{/if}
            </td>
            <td class="machine">
              <span class="short-name" title={attempt?.node.name}>
                {attempt?.node.name === task.label ? '' : attempt?.node.name}
              </span>
            </td>
            {#if showsDetails}<td class="number">{attempt?.number ?? '—'}</td>
              <td class="number">{attempt?.token ?? '—'}</td>{/if}
            {#if hasMemory}<td class="number whitespace-nowrap" title={t('jobs.peakMemoryTooltip')}>
                {attempt?.peakBytes === undefined ? '—' : formatBytes(attempt.peakBytes)}
              </td>{/if}
            {#if showsDetails}<td class="number whitespace-nowrap">
                {attempt === undefined ? '—' : formatRunTime(attempt)}
              </td>{/if}
          </tr>
        {:else}<tr>
            <td colspan={3 + Number(hasMemory) + 4 * Number(showsDetails)} class="hint">{t('jobs.noTasksOnPage')}</td>
          </tr>{/each}
      </tbody>
    </table>
  </div>
  {#if detail.tasksTotal > tasksPerPage}
    <div class="pages flex-wrap">
      <span class="hint">
        {t('jobs.taskRange', {
          first: formatNumber(offset + 1),
          last: formatNumber(last),
          total: formatNumber(detail.tasksTotal),
        })}
      </span>
      <button
        type="button"
        class="button button-small"
        disabled={offset === 0}
        data-repeats
        onclick={() => onpage(Math.max(0, offset - tasksPerPage))}
      >
        {t('jobs.earlier')}
      </button>
      <button
        type="button"
        class="button button-small"
        disabled={last >= detail.tasksTotal}
        data-repeats
        onclick={() => onpage(offset + tasksPerPage)}
      >
        {t('common.later')}
      </button>
    </div>
  {/if}
</section>

<style>
  .name {
    overflow-wrap: anywhere;
  }
  @container (width > 780px) {
    .name {
      min-width: 170px;
      max-width: 320px;
    }
    .why {
      min-width: 200px;
    }
    .brief .name {
      width: 28%;
    }
    .brief .machine {
      color: var(--text-faint);
      text-align: end;
    }
  }
  .id {
    color: var(--text-faint);
    font-weight: 480;
    margin-inline-end: 8px;
    font-variant-numeric: tabular-nums;
  }
  .why {
    color: var(--text-soft);
  }
  .error {
    color: var(--bad-ink);
    overflow-wrap: anywhere;
  }
  .pages {
    display: flex;
    align-items: center;
    gap: 10px;
    padding: 10px 12px;
    border-top: 1px solid var(--line);
  }
</style>
