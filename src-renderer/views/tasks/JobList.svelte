<script lang="ts">
  import ChartNoAxesGantt from '@lucide/svelte/icons/chart-no-axes-gantt';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import Bookmark from '@lucide/svelte/icons/bookmark';
  import Plus from '@lucide/svelte/icons/plus';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import SegmentedBar from '../../components/SegmentedBar.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber, unbrokenPercents } from '../../format/bytes.ts';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PlannedJobs from './PlannedJobs.svelte';
  import NothingMatches from '../parts/NothingMatches.svelte';
  import PageHead from '../parts/PageHead.svelte';
  import IconButton from './IconButton.svelte';
  import { formatRoughAge, needsReason } from './job-summary.ts';
  import StateMark from './StateMark.svelte';
  import {
    countJobs,
    filterJobs,
    jobOrders,
    jobOrderLabels,
    jobSegments,
    jobTabs,
    jobTabLabels,
    sortJobs,
  } from './job-filters.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { rowBudget } from '../../state/row-budget.svelte.ts';
  import { jobTitle } from '../../../shared/contract/job-title.ts';
  import { RowSelection } from '../../state/row-selection.svelte.ts';
  import RowCheck from '../parts/RowCheck.svelte';
  import SelectedJobs from './SelectedJobs.svelte';

  const app = useApp();
  const shownStep = 50;
  let shownMax = $state(shownStep);
  const jobs = $derived(app.jobs.view?.jobs ?? null);
  const filters = $derived(app.router.route.filters);
  const tab = $derived(jobTabs.find((entry) => entry === filters['tab']) ?? 'all');
  const search = $derived(filters['q'] ?? '');
  const self = $derived(app.overview.view?.self.id ?? '');
  const order = $derived(jobOrders.find((entry) => entry === filters['sort']) ?? 'newest');
  const found = $derived(sortJobs(filterJobs(jobs ?? [], { tab, search, self }), order, Date.now()));
  const rows = rowBudget(() => Math.min(shownMax, found.length));
  const selection = new RowSelection(() => found.slice(0, shownMax));
  const counts = $derived(countJobs(jobs ?? [], self));
  const now = $derived(app.clock.wallTime);

  function clear(): void {
    app.router.filter('q', '');
    app.router.filter('tab', '');
  }
</script>

<div class="page">
  <PageHead title={t('common.tasks')} source={app.jobs}>
    <IconButton
      icon={ChartNoAxesGantt}
      label={t('common.timeline')}
      onclick={() => app.router.go('peers', null, { as: 'timeline' })}
    />
    <button type="button" class="button" onclick={() => app.router.go('tasks', 'saved')}>
      <Bookmark size={15} />{t('common.savedJobs')}
    </button>
    {#if !app.isObserver}<button
        type="button"
        class="button button-primary"
        onclick={() => app.router.go('tasks', 'start')}
      >
        <Plus size={16} />{t('common.newJob')}
      </button>{/if}
  </PageHead>
  {#if app.jobs.failure}<FailureCard title={t('jobs.loadFailed')} failure={app.jobs.failure} />{/if}
  <PlannedJobs />

  {#if jobs === null}<section class="card"><Skeleton rows={6} /></section>
  {:else if jobs.length === 0}
    <section class="card">
      <EmptyState
        icon={ListChecks}
        title={t('jobs.noWorkYet')}
        command="skein submit --each-file '*.png' --output '*.webp' -- cwebp {'{file}'} -o {'{stem}'}.webp"
      >
        {t('jobs.emptyHint')}
        {#snippet action()}<button
            type="button"
            class="button button-primary"
            onclick={() => app.router.go('tasks', 'start')}
          >
            {t('common.newJob')}
          </button>{/snippet}
      </EmptyState>
    </section>
  {:else}
    <div class="flex flex-wrap items-center gap-3">
      <div class="segments" role="group" aria-label={t('jobs.whichJobs')}>
        {#each jobTabs as entry (entry)}
          <button
            type="button"
            aria-pressed={tab === entry}
            onclick={() => app.router.filter('tab', entry === 'all' ? '' : entry)}
          >
            {jobTabLabels[entry]} <span class="hint">{formatNumber(counts[entry])}</span>
          </button>
        {/each}
      </div>
      <input
        type="search"
        class="field search"
        placeholder={t('jobs.filterJobs')}
        title={t('jobs.filterPlaceholder')}
        aria-label={t('jobs.filterJobs')}
        value={search}
        oninput={(event) => app.router.filter('q', event.currentTarget.value)}
      />
      <select
        class="field order"
        aria-label={t('common.order')}
        value={order}
        onchange={({ currentTarget: { value } }) => app.router.filter('sort', value === 'newest' ? '' : value)}
      >
        {#each jobOrders as entry (entry)}<option value={entry}>{jobOrderLabels[entry]}</option>{/each}
      </select>
    </div>
    <section class="card" aria-label={t('common.jobs')}>
      {#if found.length === 0}
        <NothingMatches
          icon={ListChecks}
          title={t('jobs.noJobMatches')}
          hidden={t('common.jobCount', { count: jobs.length })}
          onclear={clear}
        />
      {:else}
        <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
        <div class="table-scroll table-stacks" tabindex="0" role="region" aria-label={t('jobs.tableOfJobs')}>
          <table class="table table-rows jobs">
            <thead>
              <tr>
                {#if !app.isObserver}<RowCheck {selection} />{/if}<th scope="col" class="job">{t('jobs.job')}</th><th
                  scope="col"
                >
                  {t('jobs.progress')}
                </th><th scope="col" class="where">{t('common.where')}</th><th scope="col" class="age number">
                  {t('jobs.age')}
                </th>
              </tr>
            </thead>
            <tbody>
              {#each found.slice(0, Math.min(shownMax, rows.count)) as job (job.id)}
                {const status = $derived(job.status)}
                {const hasBar = $derived(job.endedAt === null && job.taskCount > 1)}
                <tr data-row>
                  {#if !app.isObserver}<RowCheck {selection} row={job} name="{job.id} {jobTitle(job)}" />{/if}
                  <td class="first">
                    <div class="flex items-center gap-2.5">
                      <StateMark kind={status.kind} />
                      <button
                        type="button"
                        class="row-link truncate"
                        title={job.command}
                        onclick={() => app.router.go('tasks', String(job.id))}
                      >
                        <span class="id">{job.id}</span><bdi>{jobTitle(job)}</bdi>
                      </button>
                      {#if job.submitter.id !== self}<span class="hint truncate">
                          {t('jobs.fromMachine', { name: job.submitter.name })}
                        </span>{/if}
                    </div>
                  </td>
                  <td class={['wide text-soft', { minor: !needsReason(job) && !hasBar }]} title={status.text}>
                    {#if job.question !== undefined}<p class="reason font-medium text-(--accent-ink)">
                        {t('jobs.needsAnswer')}
                      </p>
                    {:else if needsReason(job)}<p class="reason">{unbrokenPercents(status.text)}</p>
                    {:else if hasBar}<div class="flex items-center gap-3">
                        <div class="w-32 flex-none">
                          <SegmentedBar segments={jobSegments(job)} total={job.taskCount} />
                        </div>
                        <span class="hint truncate">
                          {formatNumber(job.counts.succeeded)}/{formatNumber(job.taskCount)}{job.counts.failed > 0
                            ? t('jobs.failedSuffix', { failed: formatNumber(job.counts.failed) })
                            : ''}
                        </span>
                      </div>{/if}
                  </td>
                  <td
                    class={['hint truncate', { minor: job.where.length === 0 }]}
                    title={job.where.map(({ name }) => name).join(', ')}
                  >
                    {job.where[0]?.name}{job.where.length > 1 ? ` +${job.where.length - 1}` : ''}
                  </td>
                  <td class="hint number whitespace-nowrap" title={formatClock(job.submittedAt, now)}>
                    {formatRoughAge(now - job.submittedAt)}
                  </td>
                </tr>
              {/each}
            </tbody>
          </table>
        </div>
        {#if found.length > shownMax}
          <p class="more">
            <button type="button" class="button button-small" onclick={() => (shownMax += shownStep)}>
              {t('jobs.showMoreJobs', {
                count: Math.min(shownStep, found.length - shownMax),
                total: formatNumber(found.length - shownMax),
              })}
            </button>
          </p>
        {/if}
      {/if}
    </section>
  {/if}
  <SelectedJobs {selection} />
</div>

<style>
  .search {
    flex: 1;
    min-width: 200px;
    max-width: 340px;
  }
  .order {
    width: auto;
  }
  @container (width > 780px) {
    /* Columns keep their places while the numbers in them change. */
    .jobs {
      table-layout: fixed;
    }
    .job {
      width: 38%;
    }
    .where {
      width: 15%;
    }
    .age {
      width: 80px;
    }
    .reason {
      overflow: hidden;
      text-overflow: ellipsis;
      white-space: nowrap;
    }
  }
  .id {
    color: var(--text-faint);
    font-weight: 480;
    margin-inline-end: 7px;
    font-variant-numeric: tabular-nums;
  }
  .more {
    padding: 10px 12px;
    border-top: 1px solid var(--line);
  }
</style>
