<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import Copy from '@lucide/svelte/icons/copy-plus';
  import FilePen from '@lucide/svelte/icons/file-pen';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import Repeat from '@lucide/svelte/icons/repeat';
  import RotateCcw from '@lucide/svelte/icons/rotate-ccw';
  import Trash from '@lucide/svelte/icons/trash';
  import { untrack } from 'svelte';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import type { Submission } from '../../../shared/contract/submission.ts';
  import { submitJob } from '../../../shared/contract/submit-job.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { hiddenText } from '../../../shared/domain/hidden-command.ts';
  import { finalTaskStates } from '../../../shared/domain/task.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { rememberPage } from '../../state/remember-page.ts';
  import StopHere from '../parts/StopHere.svelte';
  import CancelJob from './CancelJob.svelte';
  import { duplicateJob } from './duplicate-job.ts';
  import IconButton from './IconButton.svelte';
  import RemoveJob from './RemoveJob.svelte';
  import UploadAgain from './UploadAgain.svelte';

  /** What can be done with a job. The main action comes last, and has a label. */
  const { detail, isOwn }: { detail: JobDetail; isOwn: boolean } = $props();
  const app = useApp();
  const job = $derived(detail.job);
  const selector = $derived(String(job.id));
  const ended = $derived(finalTaskStates.has(job.state));
  const unfinished = $derived(job.counts.failed + job.counts.cancelled);
  /** Skein's own hold ends by itself; the user can only add theirs. */
  const isHeld = $derived(job.held === true && job.heldAutomatically !== true);
  const runsHere = $derived(job.status.activeOn.includes(app.overview.view?.self.id ?? ''));
  let removing = $state(false);
  let cancelling = $state(false);
  let stopping = $state(false);
  /** The job to run again once its files have been uploaded anew. */
  let awaitingUpload = $state.raw<Submission | null>(null);
  /** The input files that changed since submission, and that a retry gets in their old state. */
  let changedInputs = $state.raw<readonly string[]>([]);
  /** Why it is unknown whether files have changed. They may have, so the button for that is offered. */
  let checkFailure = $state.raw<Failure | null>(null);
  /** The job that has run the failed tasks with later files. */
  let rerunAs = $state<number>();
  const offersCurrentFiles = $derived(changedInputs.length > 0 || checkFailure !== null);
  let isAskingWhichFiles = $state(false);
  const mayRunFailed = $derived(isOwn && ended && unfinished > 0);
  /** Tells an admin whose job they have changed. */
  const ownerNote = $derived(isOwn ? '' : t('jobs.belongsTo', { name: job.submitter.name }));

  async function findChangedInputs(): Promise<void> {
    const asked = selector;
    const preview = await app.client.tasks.previewRetry({ selector: asked });
    if (asked !== selector) return;
    changedInputs = preview.changedInputs?.paths ?? [];
    rerunAs = preview.rerunAs;
    checkFailure = null;
  }

  /** Files are corrected in another program, so this also runs when the user returns. */
  function lookForChanges(): void {
    if (mayRunFailed) findChangedInputs().catch((error: unknown) => (checkFailure = failureOf(error)));
  }

  $effect(() => {
    void [selector, mayRunFailed];
    changedInputs = [];
    checkFailure = null;
    rerunAs = undefined;
    if (app.connection.client !== null) untrack(lookForChanges);
  });

  /** Asks first if the retry would get other files than the user has now. */
  async function checkAndRetry(): Promise<void> {
    await findChangedInputs();
    if (changedInputs.length > 0) isAskingWhichFiles = true;
    else await retry();
  }

  async function retry(): Promise<void> {
    isAskingWhichFiles = false;
    const { retried } = await app.client.tasks.retry({ selector });
    app.notices.good(t('jobs.tasksRetried', { tasks: retried }), ownerNote);
  }

  async function runAgain(changes: Pick<Submission, 'failedOf'> = {}): Promise<void> {
    isAskingWhichFiles = false;
    await app.notices.attempt(async () => {
      const { submission, isUpload } = await app.client.tasks.asked({ selector });
      if (submission === null) throw new Error(t('jobs.runAgainNotSubmitter'));
      if (isUpload === true)
        awaitingUpload = {
          ...submission,
          outputFolder: job.delivery?.folder ?? submission.outputFolder,
          newOnly: unfinished > 0 && job.source !== undefined,
        };
      else {
        const current = await app.client.jobFiles.reread({ submission });
        await submit({ ...current.submission, ...changes });
        for (const warning of current.warnings) app.notices.good(translated(warning));
      }
    });
  }

  async function submit(submission: Submission): Promise<void> {
    awaitingUpload = null;
    const isOnSamePage = rememberPage(app.router);
    await app.questions.around(app.client, [{ submission }], async ([answered]) => {
      const { job, taskCount } = await submitJob(app.client.tasks, {
        ...answered.submission,
        skipOwnResults: true,
        mayReadInPlace: true,
        canAsk: true,
      });
      if (isOnSamePage()) app.router.go('tasks', String(job));
      else app.notices.good(t('newJob.submitted', { job, tasks: taskCount }));
    });
  }

  async function toggleHold(): Promise<void> {
    const held = !isHeld;
    await app.client.tasks.arrange({ selector, held });
    if (!isOwn) app.notices.good(held ? t('jobs.isHeld') : t('jobs.wasResumed'), ownerNote);
  }
</script>

<svelte:window onfocus={lookForChanges} />

<div class="flex flex-wrap items-center gap-1">
  <IconButton
    icon={Copy}
    label={t('jobs.duplicateAndEdit')}
    disabled={app.isObserver || (!isOwn && detail.argv[1] === hiddenText)}
    onclick={() => void app.notices.attempt(() => duplicateJob(app, detail))}
  />
  {#if ended && isOwn}<IconButton icon={Trash} label={t('newJob.remove')} onclick={() => (removing = true)} />{/if}
  {#if runsHere && !isOwn}<button type="button" class="button ms-1" onclick={() => (stopping = true)}>
      {t('jobs.stopHere')}
    </button>{/if}
  {#if app.mayControl(job) && !ended}
    <!-- One element for both states, so that it keeps the focus. -->
    <button
      type="button"
      class={['button relative', isHeld ? 'button-primary ms-1' : 'button-quiet button-icon']}
      title={isHeld ? undefined : `${t('jobs.hold')}: ${t('jobs.holdTooltip')}`}
      onclick={() => void app.notices.attempt(toggleHold)}
    >
      {#if isHeld}<Play size={15} />{t('jobs.resumeJob')}{:else}<Pause size={16} /><span class="visually-hidden">
          {t('jobs.hold')}
        </span>{/if}
    </button>
    <button type="button" class="button button-danger ms-1" onclick={() => (cancelling = true)}>
      {t('jobs.cancel')}
    </button>
  {:else if app.mayControl(job)}
    {#if isOwn}<button
        type="button"
        class="button ms-1"
        title={t('jobs.runAgainTooltip')}
        onclick={() => void runAgain()}
      >
        <Repeat size={15} />{t('jobs.runAgain')}
      </button>{/if}
    {#if unfinished > 0}<button
        type="button"
        class={['button ms-1', { 'button-primary': !offersCurrentFiles && rerunAs === undefined }]}
        title={t('jobs.retryTooltip')}
        onclick={() => void app.notices.attempt(checkAndRetry)}
      >
        <RotateCcw size={15} />{t('jobs.retryUnfinished', { count: unfinished })}
      </button>{/if}
    {#if rerunAs !== undefined}<a class="button button-primary ms-1" href="#/tasks/{rerunAs}">
        {t('jobs.rerunAs', { job: rerunAs })}<ArrowRight size={15} />
      </a>
    {:else if offersCurrentFiles}<button
        type="button"
        class="button button-primary ms-1"
        title={checkFailure === null
          ? t('jobs.retryChangedFiles', { names: formatNameSummary(changedInputs) })
          : t('jobs.changesUnknown', { reason: translated(checkFailure.message) })}
        onclick={() => void runAgain({ failedOf: job.id })}
      >
        <FilePen size={15} />{t('jobs.runFailedAgain', { count: unfinished })}
      </button>{/if}
  {/if}
</div>

{#if isAskingWhichFiles}
  <Dialog title={t('jobs.filesChanged')} onclose={() => (isAskingWhichFiles = false)}>
    <p>{t('jobs.retryChangedFiles', { names: formatNameSummary(changedInputs) })}</p>
    <div class="mt-4 flex flex-wrap justify-end gap-2">
      <button type="button" class="button" onclick={() => void app.notices.attempt(retry)}>
        {t('jobs.useOldFiles')}
      </button>
      <button type="button" class="button button-primary" onclick={() => void runAgain({ failedOf: job.id })}>
        {t('jobs.useCurrentFiles')}
      </button>
    </div>
  </Dialog>
{/if}
{#if awaitingUpload !== null}<UploadAgain
    submission={awaitingUpload}
    {submit}
    onclose={() => (awaitingUpload = null)}
  />{/if}
{#if removing}<RemoveJob {job} onclose={() => (removing = false)} />{/if}
{#if stopping}<StopHere {job} onclose={() => (stopping = false)} />{/if}
{#if cancelling}<CancelJob {job} onclose={() => (cancelling = false)} />{/if}
