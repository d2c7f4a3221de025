<script lang="ts">
  import { untrack } from 'svelte';
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import Trash from '@lucide/svelte/icons/trash';
  import Ban from '@lucide/svelte/icons/ban';
  import Copy from '@lucide/svelte/icons/copy';
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import Repeat from '@lucide/svelte/icons/repeat';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import SearchX from '@lucide/svelte/icons/search-x';
  import { rereadTasksOf, submitJob } from '../../../shared/contract/submit-job.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import type { Submission } from '../../../shared/contract/submission.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { tasksPerPage, useApp } from '../../state/app.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import CancelJob from './CancelJob.svelte';
  import DeferredResults from './DeferredResults.svelte';
  import JobChain from './JobChain.svelte';
  import JobProgress from './JobProgress.svelte';
  import JobPriority from './JobPriority.svelte';
  import HandoverNote from './HandoverNote.svelte';
  import ResultList from './ResultList.svelte';
  import TaskOutputPane from './TaskOutputPane.svelte';
  import UnreturnedFiles from './UnreturnedFiles.svelte';
  import TaskTable from './TaskTable.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import FailedItems from './FailedItems.svelte';
  import { jobTitle } from '../../../shared/contract/job-title.ts';
  import RemoveJob from './RemoveJob.svelte';
  import UploadAgain from './UploadAgain.svelte';
  import EmptyState from '../../components/EmptyState.svelte';
  import { returnsFiles } from '../../../shared/domain/created-files.ts';
  import { duplicateJob } from './duplicate-job.ts';
  import { jobPageTabs as tabs, linkedTab, type JobPageTab } from './job-tabs.ts';
  import JobChanges from './JobChanges.svelte';
  import JobTimeline from './JobTimeline.svelte';
  import MachineAnswers from './MachineAnswers.svelte';
  import JobDetails from './JobDetails.svelte';

  const { selector }: { selector: string } = $props();
  const app = useApp();

  const detail = $derived(app.jobFollowed?.selector === selector ? app.job.view : null);
  const job = $derived(detail?.job ?? null);
  /** The last view of a removed job stays in `detail`. */
  const isGone = $derived(app.job.failure?.code === 'not-found');
  const filters = $derived(app.router.route.filters);
  /** The initial tab is chosen once, so that it does not switch when a task ends or a file arrives. */
  let opening: JobPageTab | null = null;
  const tab = $derived.by(() => {
    if (detail !== null) opening ??= tabOf(detail.job);
    return linkedTab(filters['tab']) ?? (isAboutFiles ? null : opening) ?? 'progress';
  });
  const offset = $derived(Math.max(0, Number(filters['from'] ?? 0) || 0));
  const ended = $derived(job !== null && finalTaskStates.has(job.state));
  /** For an ended job the default is the first task in the list, which is a failed one if any failed. */
  const taskIndex = $derived(
    Math.max(0, Number(filters['task'] ?? (ended ? detail?.tasks[0]?.index : undefined) ?? 0) || 0),
  );
  const again = $derived(job === null ? 0 : job.counts.failed + job.counts.cancelled);
  const isOwn = $derived(job?.submitter.id === app.overview.view?.self.id);
  const isReadable = $derived(job !== null && app.mayRead(job));
  /** Whether the page speaks of files. The tasks are then details. */
  const isAboutFiles = $derived(isReadable && job?.source !== undefined);
  const showsAnswers = $derived(isReadable && detail?.eachMachine === true);
  /** The lanes stay when a job with many tasks ends under the user's eyes. */
  let wasRunning = false;
  const showsLanes = $derived(
    job !== null && (wasRunning ||= !ended) && (!ended || (job.taskCount > 1 && !showsAnswers)),
  );
  const tabWords = $derived({
    progress: showsAnswers ? t('jobs.answers') : isAboutFiles ? t('jobs.files') : t('jobs.progress'),
    output: t('jobs.output'),
    details: t('jobs.details'),
  });
  let removing = $state(false);
  /** The job to run again once its files have been uploaded anew. */
  let awaitingUpload = $state.raw<Submission | null>(null);
  let cancelling = $state(false);
  /** The input files that changed since submission, and that a retry gets in their old state. */
  let changedInputs = $state.raw<readonly string[]>([]);

  $effect(() => {
    const from = offset;
    untrack(() => app.followJob(selector, from));
    return () => app.leaveJob();
  });

  /** A single command opens on what it prints, unless it has returned files. */
  function tabOf({ state, delivery, taskCount }: JobDetail['job']): JobPageTab {
    const hasResults = state === 'succeeded' && (delivery?.delivered ?? detail?.outputs.length ?? 0) > 0;
    return taskCount === 1 && isReadable && !hasResults ? 'output' : 'progress';
  }

  /** Asks first if the retry would get other files than the user has now. */
  async function checkAndRetry(): Promise<void> {
    const preview = await app.notices.attempt(() => app.client.tasks.previewRetry({ selector }));
    if (preview?.changedInputs !== undefined) changedInputs = preview.changedInputs.paths;
    else if (preview !== null) await retry();
  }

  async function retry(): Promise<void> {
    changedInputs = [];
    const answer = await app.notices.attempt(() => app.client.tasks.retry({ selector: `${selector}` }));
    if (answer === null) return;
    app.notices.good(t('jobs.tasksRetried', { tasks: answer.retried }));
  }

  async function runAgain(changes: { newOnly?: boolean } = {}): Promise<void> {
    await app.notices.attempt(async () => {
      const { submission, isUpload } = await app.client.tasks.asked({ selector });
      if (submission === null) throw new Error(t('jobs.runAgainNotSubmitter'));
      if (isUpload === true)
        awaitingUpload = {
          ...submission,
          outputFolder: job?.delivery?.folder ?? submission.outputFolder,
          newOnly: again > 0 && job?.source !== undefined,
        };
      else {
        const current = await rereadTasksOf(app.client, submission);
        await submit({ ...current.submission, ...changes });
        for (const warning of current.warnings) app.notices.good(translated(warning));
      }
    });
    changedInputs = [];
  }

  async function submit(submission: Submission): Promise<void> {
    awaitingUpload = null;
    const submitted = await submitJob(app.client.tasks, { ...submission, skipOwnResults: true, mayReadInPlace: true });
    app.router.go('tasks', String(submitted.job));
  }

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
</script>

<svelte:window onkeydown={press} />

{#snippet runAgainButton()}<button
    type="button"
    class="button"
    title={t('jobs.runAgainTooltip')}
    onclick={() => void runAgain()}><Repeat size={15} />{t('jobs.runAgain')}</button
  >{/snippet}

<div class="page" class:filled={tab === 'output' && job !== null}>
  <PageHead
    title={job === null ? t('common.jobTitle', { id: selector }) : jobTitle(job)}
    source={isGone ? undefined : app.job}
  >
    <button type="button" class="button button-quiet" onclick={() => app.router.go('tasks')}
      ><ArrowLeft size={15} />{t('common.allJobs')}</button
    >
    {#if !isGone}
      <button
        type="button"
        class="button"
        disabled={detail === null || app.isObserver}
        onclick={() => detail && void app.notices.attempt(() => duplicateJob(app, detail))}
        ><Copy size={15} />{t('jobs.duplicateAndEdit')}</button
      >
      {#if ended && again === 0 && isOwn && !app.isObserver}{@render runAgainButton()}{/if}
      {#if ended && isOwn}<button type="button" class="button" onclick={() => (removing = true)}
          ><Trash size={15} />{t('newJob.remove')}</button
        >{/if}
      {#if job !== null && !ended && !app.isObserver}<JobPriority {job} /><button
          type="button"
          class="button button-danger"
          onclick={() => (cancelling = true)}><Ban size={15} />{t('jobs.cancel')}</button
        >{/if}
    {/if}
  </PageHead>

  {#if app.job.failure && !isGone}<FailureCard title={t('jobs.jobLoadFailed')} failure={app.job.failure} />{/if}

  {#if isGone}
    <section class="card">
      <EmptyState icon={SearchX} title={t('jobs.notFoundTitle')}>{t('jobs.notFoundHint')}</EmptyState>
    </section>
  {:else if detail === null || job === null}
    {#if !app.job.failure}<section class="card"><Skeleton rows={6} /></section>{/if}
  {:else}
    <section class="card summary" aria-label={t('jobs.summary')}>
      <JobProgress {detail} hasBar={!isAboutFiles || job.source?.fileCount !== 1 || tab !== 'progress'} />
      {#if isAboutFiles || (isReadable && job.taskCount > 1 && !showsAnswers)}<FailedItems
          {detail}
          onopen={openOutput}
        />{/if}
      {#if isAboutFiles && job.counts.failed > 1 && tab === 'progress'}<div>
          <button type="button" class="button" onclick={() => app.router.filter('tab', 'tasks')}
            >{t('jobs.seeFailures')}</button
          >
        </div>{/if}
      {#if job.handover !== undefined}<HandoverNote handover={job.handover} />{/if}
      {#if again > 0 && ended && !app.isObserver}
        <div class="again">
          <span
            ><button type="button" class="button" onclick={() => void checkAndRetry()}
              ><RotateCcw size={15} />{t('jobs.retryUnfinished', { count: formatNumber(again) })}</button
            >
            {t('jobs.retryHint')}</span
          >
          {#if isOwn}<span>{@render runAgainButton()} {t('jobs.runAgainHint')}</span>{/if}
        </div>
      {/if}
      <p class="hint" hidden={isOwn && !isAboutFiles && (job.taskCount === 1 || showsLanes || showsAnswers)}>
        {[
          isOwn ? t('jobs.forThisMachine') : t('jobs.forMachine', { name: job.submitter.name }),
          ...(job.where.length === 0
            ? []
            : [
                t('jobs.onMachines', {
                  names: formatNameSummary(
                    job.where.map(({ name }) => name),
                    4,
                  ),
                }),
              ]),
        ].join(', ')}
      </p>
      {#if job.delivery}
        <p
          class="hint"
          hidden={(job.delivery.deferred !== undefined && job.delivery.delivered + job.delivery.pending === 0) ||
            (isAboutFiles && tab !== 'details' && job.delivery.error === '')}
        >
          {t('jobs.deliveredTo', { tasks: job.delivery.delivered })} <code>{job.delivery.folder}</code>{job.delivery
            .pending > 0
            ? t('jobs.deliveryPending', { pending: formatNumber(job.delivery.pending) })
            : ''}.
          {#if job.delivery.error !== ''}<span class="text-bad">{job.delivery.error}</span>{/if}
        </p>
        {#each job.delivery.remarks ?? [] as remark (remark)}<p class="hint">{remark}</p>{/each}
        <DeferredResults {job} />
      {:else if ended && isOwn && detail.outputs.length === 0 && detail.createdFiles !== true}<UnreturnedFiles
          {job}
        />{/if}
    </section>

    {#if ended && isOwn && job.delivery?.pending === 0}<JobChanges {job} />{/if}
    <JobChain {job} />
    {#if showsLanes && (tab === 'progress' || (tab === 'output' && job.taskCount === 1))}<JobTimeline
        {detail}
        isCompact
        onopen={openOutput}
      />{/if}

    <div class="segments tabs" role="tablist" aria-label={t('jobs.detailTabs')}>
      {#each tabs as entry (entry)}
        <button
          type="button"
          role="tab"
          id="tab-{entry}"
          aria-selected={tab === entry}
          aria-controls="job-part"
          onclick={() => app.router.filter('tab', entry)}>{tabWords[entry]}</button
        >
      {/each}
    </div>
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
          {#if !isReadable}<p class="hint">{t('jobs.privateHint', { name: job.submitter.name })}</p>{/if}
          {#if showsAnswers}<MachineAnswers {detail} onopen={openOutput} />{/if}
          <!-- The list of files is in the order of their names, so these may be on any of its pages. -->
          {#if isAboutFiles && !ended && (job.source?.fileCount ?? 0) > tasksPerPage}
            {@const urgent = detail.tasks.filter(({ state }) => !['waiting', 'succeeded', 'cancelled'].includes(state))}
            {#if urgent.length > 0}{@render tasks({ ...detail, tasks: urgent, tasksTotal: urgent.length })}{/if}
          {/if}
          <!-- Until all has gone well, the tasks matter more than their results. -->
          {#if !isAboutFiles && !showsAnswers && job.state !== 'succeeded'}{@render tasks()}{/if}
          {#if isReadable && (isAboutFiles || job.delivery !== null || returnsFiles(detail))}<ResultList
              {detail}
              onopen={openOutput}
            />{/if}
          {#if !isAboutFiles && !showsAnswers && job.state === 'succeeded'}{@render tasks()}{/if}
        </div>
      {:else if isReadable}<TaskOutputPane {detail} index={taskIndex} onpick={openOutput} />
      {:else}<section class="card">
          <EmptyState icon={EyeOff} title={t('jobs.privateTitle')}
            >{t('jobs.privateHint', { name: job.submitter.name })}</EmptyState
          >
        </section>{/if}
    </div>
  {/if}
</div>

{#if changedInputs.length > 0}
  <Dialog title={t('jobs.filesChanged')} onclose={() => (changedInputs = [])}>
    <p>{t('jobs.retryChangedFiles', { names: formatNameSummary(changedInputs) })}</p>
    <div class="mt-4 flex flex-wrap justify-end gap-2">
      <button type="button" class="button" onclick={() => void retry()}>{t('jobs.useOldFiles')}</button>
      <button type="button" class="button button-primary" onclick={() => void runAgain({ newOnly: true })}
        >{t('jobs.useCurrentFiles')}</button
      >
    </div></Dialog
  >
{/if}
{#if awaitingUpload !== null}<UploadAgain
    submission={awaitingUpload}
    {submit}
    onclose={() => (awaitingUpload = null)}
  />{/if}
{#if removing && job !== null}<RemoveJob {job} onclose={() => (removing = false)} />{/if}
{#if cancelling && job !== null}<CancelJob {job} onclose={() => (cancelling = false)} />{/if}

<style>
  /* Output scrolls in its own box: that takes what is left of the page, so that there is one thing to scroll. */
  .filled {
    display: flex;
    flex-direction: column;
    height: 100%;
  }
  .filled > * {
    flex: none;
    width: 100%;
  }
  .filled > .tabs {
    width: auto;
    align-self: start;
  }
  .filled > [role='tabpanel'] {
    flex: 1 1 0;
    min-height: 240px;
  }
  @media (max-width: 720px), (max-height: 720px) {
    .filled {
      height: auto;
    }
    .filled > [role='tabpanel'] {
      flex: none;
      height: 70vh;
    }
  }
  .summary {
    display: grid;
    gap: 8px;
    padding: 14px 18px;
  }
  .again {
    display: flex;
    flex-wrap: wrap;
    gap: 8px 28px;
    color: var(--text-soft);
  }
  .again span {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 10px;
  }
  .tabs {
    justify-self: start;
  }
</style>
