<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import Send from '@lucide/svelte/icons/send';
  import Trash from '@lucide/svelte/icons/trash';
  import { untrack } from 'svelte';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { describePlanTrigger } from '../../../shared/domain/plan.ts';
  import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { JobInputFiles } from '../../state/job-input-files.svelte.ts';
  import { droppedFiles, type PickedEntry } from '../../state/chosen-files.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ChosenFiles from './ChosenFiles.svelte';
  import FolderField from './FolderField.svelte';
  import { submitJobs } from './submit-jobs.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';

  type Read = Awaited<ReturnType<SkeinClient['jobFiles']['read']>>;

  const { job, onforgotten }: { job: SavedJob; onforgotten: () => void } = $props();
  const app = useApp();
  /** The texts of built-in jobs are translated; those written by users are shown as they are. */
  const own = (text: string): string => (job.by === null ? translated(text) : text);
  const quietMs = 250;
  let ownFolder = $state(untrack(() => app.places?.recent[0] ?? app.places?.home ?? ''));
  let values = $state<Record<string, string>>({});
  /** Picked files, which replace those that the job's patterns match. */
  const files = $derived(app.savedJobFiles);
  const folder = $derived(files.taken?.folder ?? ownFolder);
  let read = $state.raw<Read | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let busy = $state(false);
  let forgetting = $state(false);
  const takesFiles = $derived(read?.steps.some(({ submission }) => submission.each?.type === 'files') === true);

  $effect(() => {
    const client = app.line.client;
    const given = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
    const wanted = { text: job.text, name: job.name, folder, values: given };
    const chosen = files.taken?.files ?? [];
    if (client === null || folder === '') return;
    const abort = new AbortController();
    const timer = setTimeout(() => {
      client.jobFiles.read(wanted, { signal: abort.signal }).then(
        (answer) => {
          if (abort.signal.aborted) return;
          read = withFiles(answer, chosen);
          failure = null;
        },
        (error: unknown) => {
          if (abort.signal.aborted) return;
          read = null;
          failure = failureOf(error);
        },
      );
    }, quietMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });

  /** Applies the picked files to the first step that runs over files. */
  function withFiles(answer: Read, chosen: readonly string[]): Read {
    const first = answer.steps.find(({ submission }) => submission.each?.type === 'files');
    if (chosen.length === 0 || first === undefined) return answer;
    const each = { type: 'files' as const, globs: [...chosen] };
    const steps = answer.steps.map((step) =>
      step === first ? { ...step, submission: { ...step.submission, each } } : step,
    );
    return { ...answer, steps };
  }

  const take = (chosen: readonly PickedEntry[] | Promise<readonly PickedEntry[]>): Promise<unknown> =>
    app.notices.attempt(async () => {
      const some = await chosen;
      if (some.length > 0) await files.take(app.node, some);
    });

  function drop(event: DragEvent): void {
    event.preventDefault();
    if (event.dataTransfer !== null) void take(droppedFiles(event.dataTransfer, window.skein));
  }

  async function submit({ name, steps, later }: Read): Promise<void> {
    busy = true;
    try {
      const named = steps.map((step) =>
        step.name === '' ? { ...step, submission: { name: job.name, ...step.submission } } : step,
      );
      await submitJobs(app, { name, steps: named, later });
      files.clear();
    } catch (error) {
      failure = failureOf(error);
    } finally {
      busy = false;
    }
  }

  function edit({ steps: [only], later }: Read): void {
    if (only === undefined) return;
    app.draft.fill(only.submission, later);
    app.draft.adoptFiles(files, ownFolder);
    app.savedJobFiles = new JobInputFiles();
    app.router.go('tasks', 'new');
  }

  async function forget(): Promise<void> {
    await app.client.jobFiles.forget({ name: job.name });
    app.notices.good(t('newJob.savedJobRemoved', { name: job.name }));
    onforgotten();
  }
</script>

<form
  class="card"
  aria-label={job.name}
  ondragover={(event) => event.preventDefault()}
  ondrop={drop}
  onsubmit={(event) => {
    event.preventDefault();
    if (read !== null) void submit(read);
  }}
>
  <div class="card-head"><h2>{job.name}</h2></div>
  <div class="card-body parts">
    {#if job.about !== ''}<p>{own(job.about)}</p>{/if}
    <FolderField
      bind:value={
        () => folder,
        (path) => {
          ownFolder = path;
          files.leave(app.client);
        }
      }
      label={t('newJob.localFolder')}
    />
    {#if takesFiles || files.chosen.length > 0}<ChosenFiles
        {files}
        ontake={(chosen) => void take(chosen)}
        onleave={() => files.leave(app.client)}
      />{/if}
    {#each job.fields as { name, about, value } (name)}
      <label
        ><span class="label">{name} <span class="hint">{own(about)}</span></span><input
          class="field"
          value={values[name] ?? ''}
          oninput={(event) => (values[name] = event.currentTarget.value)}
          placeholder={value ?? ''}
          required={value === null}
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        /></label
      >
    {/each}
    {#if read}
      <div class="grid gap-1" aria-live="polite">
        <span class="label"
          >{t('newJob.runsCommand', {
            command: read.later ? translated(describePlanTrigger(read.later.when)) : '',
          })}</span
        >
        {#each read.steps as step (step.name)}<code class="code-block">{quoteShellCommand(step.submission.argv)}</code
          >{/each}
      </div>
    {/if}
    {#if failure}<p class="bad" role="alert">{translated(failure.message)} {translated(failure.hint ?? '')}</p>{/if}
    <div class="flex flex-wrap items-center gap-2">
      <button type="submit" class="button button-primary" disabled={busy || read === null || files.coming !== null}
        ><Send size={15} />{busy ? t('newJob.submitting') : t('newJob.submit')}</button
      >
      {#if read?.steps.length === 1}<button type="button" class="button" onclick={() => read && edit(read)}
          ><Pencil size={15} />{t('newJob.changeMore')}</button
        >{/if}
      {#if job.by !== null}<button type="button" class="button button-quiet" onclick={() => (forgetting = true)}
          ><Trash size={15} />{t('newJob.remove')}</button
        >{/if}
    </div>
  </div>
</form>

{#if forgetting}
  <ConfirmDialog
    title={t('common.removeQuoted', { name: job.name })}
    words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
    failureTitle={t('newJob.removeSavedFailed')}
    run={forget}
    onclose={() => (forgetting = false)}
  >
    <p>{t('newJob.removeSavedWarning')}</p>
  </ConfirmDialog>
{/if}

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 14px;
  }
  .bad {
    color: var(--bad-ink);
  }
</style>
