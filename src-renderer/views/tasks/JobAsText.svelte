<script lang="ts">
  import { untrack } from 'svelte';
  import Bookmark from '@lucide/svelte/icons/bookmark';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import { failureError, type Failure } from '../../../shared/domain/failure.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { listFileName, submitCommandLine } from '../../format/command-line.ts';
  import { decodeTableFile } from '../../format/table-file.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import ReplaceSavedJob from './ReplaceSavedJob.svelte';

  const { draft }: { draft: SubmitDraft } = $props();
  const app = useApp();
  const quietMs = 350;
  const isFile = $derived(app.router.route.filters['as'] === 'file');
  const command = $derived(submitCommandLine(draft.submission, draft.plan));
  const list = $derived(listFileName(draft.submission));
  const formJob = $derived({ submission: draft.submission, ...(draft.plan === null ? {} : { later: draft.plan }) });
  let text = $state(untrack(() => draft.steps?.text ?? ''));
  /** Whether the user is editing the text. The form then follows the text, rather than the other way round. */
  let isTyped = $state(false);
  let warnings = $state.raw<readonly string[]>([]);
  let failure = $state.raw<Failure | null>(null);
  /** The job to save, while the user decides about the one that has its name. */
  let question = $state.raw<{ name: string; text: string; inTheWay: SavedJob } | null>(null);

  $effect(() => {
    const client = app.connection.client;
    if (!isFile || client === null || (draft.steps !== null && !isTyped)) return;
    const job = formJob;
    const typed = isTyped ? text : null;
    const abort = new AbortController();
    const timer = setTimeout(() => {
      const { signal } = abort;
      const syncing = typed === null ? write(client, job, signal) : take(client, typed, signal);
      syncing.catch((error: unknown) => {
        if (!signal.aborted) failure = failureOf(error);
      });
    }, quietMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });

  /** The text that the form was last filled from. */
  let taken = '';

  async function write(client: SkeinClient, job: typeof formJob, signal?: AbortSignal): Promise<void> {
    const isEmpty = job.submission.argv.length === 0;
    const written = isEmpty ? '' : (await client.jobFiles.write(job, signal && { signal })).text;
    if (signal?.aborted) return;
    text = written;
    taken = '';
    failure = null;
  }

  async function take(client: SkeinClient, typed: string, signal?: AbortSignal): Promise<void> {
    if (typed === taken || typed.trim() === '') {
      failure = null;
      return;
    }
    const folder = draft.cwd || (app.places?.home ?? '');
    const read = await client.jobFiles.read({ text: typed, folder }, signal && { signal });
    const { name, steps, later } = read;
    const [first] = steps;
    if (signal?.aborted || first === undefined || typed !== text || typed === taken) return;
    taken = typed;
    warnings = read.warnings ?? [];
    failure = null;
    if (first.name !== '') draft.steps = { text: typed, name, steps, later };
    else draft.fill(first.submission, later);
  }

  /** Fills the form from the typed text now, without waiting for a pause. Throws if that text is no valid job. */
  export async function takeTyped(): Promise<void> {
    if (isFile && isTyped) await take(app.client, text);
  }

  /** The text follows the form again, unless it has a mistake that the user may want to correct. */
  async function finishTyping(): Promise<void> {
    const typed = text;
    try {
      if (isTyped) await take(app.client, typed);
      if (typed === text) isTyped = false;
    } catch (error) {
      failure = failureOf(error);
    }
  }

  async function save(): Promise<void> {
    if (isTyped) await takeTyped();
    else if (draft.steps === null) await write(app.client, formJob);
    const name = draft.steps?.name || draft.name.trim();
    if (name === '')
      return void app.notices.bad({
        code: 'bad-input',
        message: t('newJob.nameMissing'),
        hint: t('newJob.nameMissingHint'),
      });
    await saveOrAsk({ name, text });
  }

  /** Returns whether the job was saved. */
  async function saveOrAsk(job: { name: string; text: string }, agreedText?: string): Promise<boolean> {
    const answer = await app.client.jobFiles.save({ ...job, isPortable: true, askFirst: true, agreedText });
    if (answer.inTheWay !== undefined) {
      question = { ...job, inTheWay: answer.inTheWay };
      return false;
    }
    warnings = answer.warnings ?? [];
    app.notices.good(t('newJob.saved', { name: job.name }), t('newJob.savedHint'));
    return true;
  }

  async function replace(): Promise<void> {
    if (question === null) return;
    const { inTheWay, ...job } = question;
    if (!(await saveOrAsk(job, inTheWay.text))) throw failureError('precondition-failed', t('newJob.changedMeanwhile'));
  }

  async function open(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    const read = await decodeTableFile(file);
    if (read === null)
      return void app.notices.bad({ code: 'bad-input', message: t('newJob.notUtf8', { name: file.name }) });
    app.router.filter('as', 'file');
    isTyped = true;
    text = read;
    await finishTyping();
  }
</script>

<section class="card" aria-labelledby="command-title">
  <div class="card-head justify-between">
    <h2 id="command-title">{isFile ? t('newJob.asFile') : t('newJob.asCommand')}</h2>
    <div class="segments" role="group" aria-label={t('newJob.textFormat')}>
      <button type="button" aria-pressed={!isFile} onclick={() => app.router.filter('as', '')}>
        {t('common.command')}
      </button>
      <button type="button" aria-pressed={isFile} onclick={() => app.router.filter('as', 'file')}>
        {t('newJob.file')}
      </button>
    </div>
  </div>
  <div class="card-body grid gap-2">
    {#if isFile}
      <textarea
        class="field text"
        aria-label={t('newJob.jobText')}
        bind:value={text}
        oninput={() => (isTyped = true)}
        onblur={() => void finishTyping()}
        rows={Math.min(24, Math.max(6, text.split('\n').length))}
        placeholder={"command: cwebp {file} -o {stem}.webp\neach-file: '*.png'\noutput: '{stem}.webp'"}
        spellcheck="false"
        autocapitalize="off"></textarea>
      {#if failure}<p class="text-bad" role="alert">
          {translated(failure.message)}
          {translated(failure.hint ?? '')}
        </p>{/if}
      {#each warnings as warning (warning)}<p class="caution" role="status">{warning}</p>{/each}
    {:else}
      <pre class="code-block">{command}</pre>
      {#if list !== null}<p class="hint">{t('newJob.listKeptIn')} <code>{list}</code>.</p>{/if}
    {/if}
    <div class="flex flex-wrap items-center gap-2">
      <CopyButton
        text={isFile ? text : command}
        label={isFile ? t('common.copyTheText') : t('common.copyTheCommand')}
        caption={t('common.copy')}
      />
      <label class="button button-small">
        <FolderOpen size={14} />{t('newJob.openAFile')}<input
          type="file"
          class="visually-hidden"
          accept=".yaml,.yml,.json"
          onchange={(event) => {
            void open(event.currentTarget.files?.[0]);
            event.currentTarget.value = '';
          }}
        />
      </label>
      {#if isFile}<button
          type="button"
          class="button button-small"
          disabled={text.trim() === ''}
          onclick={() => void app.notices.attempt(save)}
        >
          <Bookmark size={14} />{t('newJob.saveForAll')}
        </button>{/if}
      {#if isFile}<span class="hint">
          {t('newJob.textSyncHint')} <code>skein submit -f FILE</code>
          {t('newJob.runsIt')}
        </span>{/if}
    </div>
  </div>
</section>

{#if question}<ReplaceSavedJob job={question.inTheWay} {replace} onclose={() => (question = null)} />{/if}

<style>
  .text {
    font-family: var(--font-mono);
    font-size: 12.5px;
    line-height: 1.55;
    white-space: pre;
  }
</style>
