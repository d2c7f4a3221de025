<script lang="ts">
  import { untrack } from 'svelte';
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import SearchX from '@lucide/svelte/icons/search-x';
  import { jobTitle } from '../../../shared/contract/job-title.ts';
  import { returnsFiles } from '../../../shared/domain/created-files.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { tasksPerPage, useApp } from '../../state/app.svelte.ts';
  import { FolderChanges } from '../../state/folder-changes.svelte.ts';
  import StaleChip from '../parts/StaleChip.svelte';
  import DeliveredResults from './DeliveredResults.svelte';
  import FailedItems from './FailedItems.svelte';
  import IconButton from './IconButton.svelte';
  import { buildJobChain } from './job-chain.ts';
  import { jobPageTabs, linkedTab, type JobPageTab } from './job-tabs.ts';
  import JobActions from './JobActions.svelte';
  import JobChain from './JobChain.svelte';
  import JobChanges from './JobChanges.svelte';
  import JobDetails from './JobDetails.svelte';
  import JobNeighbours from './JobNeighbours.svelte';
  import JobNotes from './JobNotes.svelte';
  import JobProgress from './JobProgress.svelte';
  import JobTimeline from './JobTimeline.svelte';
  import JobWarnings from './JobWarnings.svelte';
  import MachineAnswers from './MachineAnswers.svelte';
  import ResultList from './ResultList.svelte';
  import TaskOutputPane from './TaskOutputPane.svelte';
  import TaskTable from './TaskTable.svelte';

  const { selector }: { selector: string } = $props();
  const app = useApp();

  const detail = $derived(app.jobFollowed?.selector === selector ? app.job.view : null);
  const job = $derived(detail?.job ?? null);
  /** The last view of a removed job stays in `detail`. */
  const isGone = $derived(app.job.failure?.code === 'not-found');
  const filters = $derived(app.router.route.filters);
  const title = $derived(job === null ? t('common.jobTitle', { id: selector }) : jobTitle(job));
  const offset = $derived(Math.max(0, Number(filters['from'] ?? 0) || 0));
  const ended = $derived(job !== null && finalTaskStates.has(job.state));
  /** For an ended job the default is the first task in the list, which is a failed one if any failed. */
  const taskIndex = $derived(
    Math.max(0, Number(filters['task'] ?? (ended ? detail?.tasks[0]?.index : undefined) ?? 0) || 0),
  );
  const isOwn = $derived(job?.submitter.id === app.overview.view?.self.id);
  const isReadable = $derived(detail !== null && detail.unreadable === undefined);
  /** Whether the page speaks of files. The tasks are then details. */
  const isAboutFiles = $derived(isReadable && job?.source !== undefined);
  const showsAnswers = $derived(isReadable && detail?.eachMachine === true);
  const hasResults = $derived(
    job?.state === 'succeeded' && (job.delivery?.delivered ?? detail?.outputs.length ?? 0) > 0,
  );
  /** All that a single command has to show is what it prints, unless it has returned files. */
  const isOnlyOutput = $derived(job?.taskCount === 1 && isReadable && !isAboutFiles && !hasResults);
  const isOnlyFiles = $derived(job?.taskCount === 1 && isReadable && hasResults);
  /** The initial tab is chosen once, so that it does not switch when a task ends or a file arrives. */
  let opening: JobPageTab | null = null;
  const tab = $derived.by(() => {
    if (detail !== null) opening ??= isOnlyOutput ? 'output' : 'progress';
    return linkedTab(filters['tab']) ?? (isAboutFiles ? null : opening) ?? 'progress';
  });
  const tabs = $derived(jobPageTabs.filter((entry) => entry !== 'progress' || entry === tab || !isOnlyOutput));
  const tabWords = $derived({
    progress: showsAnswers
      ? t('jobs.answers')
      : isAboutFiles || (hasResults && isReadable)
        ? t('jobs.files')
        : t('common.tasks'),
    output: t('jobs.output'),
    details: t('jobs.details'),
  });
  /** The lanes stay when the job ends under the user's eyes. */
  let wasRunning = false;
  const showsLanes = $derived(
    job !== null && (wasRunning ||= !ended) && job.taskCount > 1 && !showsAnswers && tab === 'progress',
  );
  /** The copies for Undo outlive a job, so its address still offers them. */
  const changes = new FolderChanges(() => {
    if (isGone) return app.isObserver ? null : { selector, version: 'removed' };
    if (!ended || !isOwn || job?.delivery?.pending !== 0) return null;
    // Remarks that differ mean that the folder was changed from elsewhere, such as the command line.
    return { selector, version: [job.delivery.delivered, job.delivery.remarks].join() };
  });
  const folderVersion = $derived(changes.folderVersion);
  /** Files that were only added are in the list of results. */
  const leadsWithChanges = $derived(changes.touchesExistingFiles || tab === 'output');
  const chain = $derived(
    job === null ? [] : buildJobChain(job, app.jobs.view?.jobs ?? [], app.plans.view?.plans ?? []),
  );

  $effect(() => app.followHere(app.plans, (client, signal) => client.plans.watch(undefined, { signal })));

  $effect(() => {
    const from = offset;
    untrack(() => app.followJob(selector, from));
    return () => app.leaveJob();
  });

  function openOutput(index: number): void {
    app.router.go('tasks', selector, { ...filters, tab: 'output', task: String(index) });
  }

  function press(event: KeyboardEvent): void {
    if (
      event.defaultPrevented ||
      (event.target instanceof Element && event.target.closest('dialog, input, textarea, select') !== null)
    )
      return;
    if (event.key === 'Escape') app.router.go('tasks');
    const step = event.key === ']' ? 1 : event.key === '[' ? -1 : 0;
    if (step !== 0)
      app.router.filter('tab', tabs[(tabs.indexOf(tab) + step + tabs.length) % tabs.length] ?? 'progress');
  }

  const listsFailures = $derived(
    tab === 'progress' && isReadable && !showsAnswers && (isAboutFiles || (ended && (job?.taskCount ?? 0) > 1)),
  );
  const leadsWithFailures = $derived(listsFailures && (job?.counts.failed ?? 0) > 0);
</script>

<svelte:window onkeydown={press} />

<div class={['page', { filled: tab === 'output' && job !== null && !isGone }]}>
  <header class="grid grid-cols-1 gap-2">
    <div class="flex flex-wrap items-center gap-x-4 gap-y-1">
      <div class="-ms-2 flex min-w-0 grow basis-60 items-center gap-1">
        <IconButton icon={ArrowLeft} label={t('common.allJobs')} onclick={() => app.router.go('tasks')} />
        <!-- A job without a name is called by its command, which may be a whole script. -->
        <h1 class="me-2 line-clamp-2 wrap-anywhere" tabindex="-1" {title}><bdi>{title}</bdi></h1>
        {#if job !== null && !isGone}<JobNeighbours {job} {chain} />{/if}
        {#if !isGone}<StaleChip of={app.job} />{/if}
      </div>
      {#if detail !== null && !isGone}<JobActions {detail} {isOwn} />{/if}
    </div>
    {#if detail !== null && !isGone}
      <section class="grid grid-cols-1 gap-2" aria-label={t('jobs.summary')}>
        <div class="flex flex-wrap items-center gap-x-4 gap-y-2">
          <JobProgress {detail} namesMachines={!showsAnswers} />
          <div class="segments" role="tablist" aria-label={t('jobs.detailTabs')}>
            {#each tabs as entry (entry)}
              <button
                type="button"
                role="tab"
                id="tab-{entry}"
                aria-selected={tab === entry}
                aria-controls="job-part"
                onclick={() => app.router.filter('tab', entry)}
              >
                {tabWords[entry]}
              </button>
            {/each}
          </div>
        </div>
        <JobNotes {detail} {isOwn} dryRuns={changes.reports} showsWarnings={!leadsWithFailures} />
      </section>
    {/if}
  </header>

  {#if app.job.failure && !isGone}<FailureCard title={t('jobs.jobLoadFailed')} failure={app.job.failure} />{/if}

  {#if isGone}
    <section class="card">
      <EmptyState icon={SearchX} title={t('jobs.notFoundTitle')}>{t('jobs.notFoundHint')}</EmptyState>
    </section>
    {#if changes.reports !== null}<JobChanges {changes} />{/if}
  {:else if detail === null || job === null}
    {#if !app.job.failure}<section class="card"><Skeleton rows={6} /></section>{/if}
  {:else}
    {#snippet changedFiles()}
      <!-- Deferred results have their own note, and a job that returned nothing needs no record. -->
      {#if changes.reports !== null || (job.delivery?.deferred === undefined && (changes.failure?.code !== 'not-found' || job.delivery?.delivered !== 0))}<JobChanges
          {changes}
          isUnfinished={job.delivery?.isUnfinished === true}
        />{/if}
    {/snippet}
    {#if showsLanes}<JobTimeline {detail} isCompact onopen={openOutput} />{/if}
    {#if listsFailures}<FailedItems {job} onopen={openOutput} />{/if}
    {#if leadsWithFailures}<JobWarnings {detail} />{/if}
    {#if tab !== 'details' && (leadsWithChanges || changes.failure !== null)}{@render changedFiles()}{/if}

    <div id="job-part" role="tabpanel" aria-labelledby="tab-{tab}">
      {#snippet tasks(shown = detail)}<TaskTable
          detail={shown}
          {offset}
          showsDetails={tab === 'details'}
          onopen={openOutput}
          onpage={(from) => app.router.filter('from', from === 0 ? '' : String(from))}
        />{/snippet}
      {#if tab === 'details'}<JobDetails {detail} {taskIndex} {tasks} onopen={openOutput} />
      {:else if tab === 'progress'}
        <div class="grid grid-cols-1 gap-4">
          {#if !isReadable}<p class="hint">{detail.unreadable}</p>{/if}
          {#if showsAnswers}<MachineAnswers {detail} onopen={openOutput} />{/if}
          <!-- Until all has gone well, the tasks matter more than their results. -->
          {#if !isAboutFiles && !showsAnswers && job.state !== 'succeeded'}{#if ended}<DeliveredResults
                {job}
              />{/if}{@render tasks()}{/if}
          {#if isReadable && (isAboutFiles || job.delivery !== null || returnsFiles(detail))}<ResultList
              {detail}
              {folderVersion}
              onopen={openOutput}
            />{/if}
          {#if !leadsWithChanges && changes.failure === null}{@render changedFiles()}{/if}
          {#if !isAboutFiles && !showsAnswers && job.state === 'succeeded' && !isOnlyFiles}{@render tasks()}{/if}
          <!-- The list of files is in the order of their names, so these may be on any of its pages. -->
          {#if isAboutFiles && !ended && (job.source?.fileCount ?? 0) > tasksPerPage}
            {const urgent = $derived(
              detail.tasks.filter(({ state }) => !['waiting', 'succeeded', 'cancelled'].includes(state)),
            )}
            {#if urgent.length > 0}{@render tasks({ ...detail, tasks: urgent, tasksTotal: urgent.length })}{/if}
          {/if}
        </div>
      {:else if isReadable}<TaskOutputPane {detail} index={taskIndex} onpick={openOutput} />
      {:else}<section class="card">
          <EmptyState icon={EyeOff} title={job.private === true ? t('jobs.privateTitle') : t('jobs.othersJobTitle')}>
            {detail.unreadable}
          </EmptyState>
        </section>{/if}
    </div>
    {#if tab === 'details'}<JobChain {job} {chain} />{/if}
  {/if}
</div>

<style>
  /* Output scrolls in its own box: that takes what is left of the page, so that there is one thing to scroll. */
  .filled {
    display: flex;
    flex-direction: column;
    height: 100%;
    padding-bottom: 16px;
  }
  .filled > :global(*) {
    flex: none;
  }
  .filled > [role='tabpanel'] {
    flex: 1 1 0;
    min-height: 200px;
  }
  @media (max-width: 720px) {
    .filled > [role='tabpanel'] {
      min-height: 320px;
    }
  }
</style>
