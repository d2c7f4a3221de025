<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Minus from '@lucide/svelte/icons/minus';
  import { untrack } from 'svelte';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { Question } from '../../../shared/contract/questions.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
  import { formatBytes, formatNumber } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { firstQuestion, type Answered } from '../../state/file-questions.svelte.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import FileQuestion, { questionTitle } from './FileQuestion.svelte';
  import FolderAnswers from './FolderAnswers.svelte';

  type Preview = Awaited<ReturnType<SkeinClient['tasks']['preview']>>;
  interface Props {
    draft: SubmitDraft;
    /** Leaves out the tasks. */
    isBrief?: boolean;
    /** Gets the preview of the form's present values, and null while there is none. */
    onpreview?: (preview: Preview | null) => void;
  }
  const { draft, isBrief = false, onpreview }: Props = $props();
  const app = useApp();
  const quietMs = 350;
  let shown = $state.raw<{ preview: Preview } | { question: Question } | { failure: Failure } | null>(null);
  /** The folder that `shown` is about. */
  let cwd = $state('');

  // Requests a preview from the node once typing pauses. A superseded response is dropped.
  $effect(() => {
    const submission = draft.submission;
    const client = app.connection.client;
    void app.questions.revision;
    onpreview?.(null);
    if (draft.problems.length > 0 || client === null) {
      shown = null;
      return;
    }
    // An outdated question could be answered for the wrong folder.
    if (untrack(() => shown !== null && 'question' in shown)) shown = null;
    const abort = new AbortController();
    const timer = setTimeout(() => void ask(client, submission, abort.signal), quietMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });

  /** The machines by the reason why they cannot run the job. If one was chosen, the others do not matter. */
  function verdictsOf({ machines }: Preview): ReadonlyMap<string | null, Preview['machines']> {
    const chosen = machines.filter(({ node }) => draft.on.includes(node.name));
    // The warnings say why a machine is left out of a job for all.
    const shown = draft.each === 'machines' ? machines.filter(({ able, missing }) => able || missing) : machines;
    return Map.groupBy(chosen.length > 0 ? chosen : shown, ({ able, reason }) => (able ? null : reason));
  }

  async function ask(client: SkeinClient, submission: SubmitDraft['submission'], signal: AbortSignal): Promise<void> {
    const outcome = await previewOrQuestion(client, submission, signal).catch((error: unknown) => ({
      failure: failureOf(error),
    }));
    if (signal.aborted) return;
    shown = outcome;
    if ('preview' in outcome) onpreview?.(outcome.preview);
    cwd = submission.cwd;
  }

  async function previewOrQuestion(client: SkeinClient, submission: SubmitDraft['submission'], signal: AbortSignal) {
    try {
      return { preview: await client.tasks.preview({ ...submission, canAsk: true }, { signal }) };
    } catch (error) {
      const found = failureOf(error).code === 'needs-answer' ? await firstQuestion(client, [{ submission }]) : null;
      if (found === null) throw error;
      return { question: found.question };
    }
  }

  function onanswered(answered: Answered): void {
    if (answered === 'once') draft.project = true;
  }
</script>

<div class="grid grid-cols-1 gap-1.5 wrap-anywhere" aria-live="polite">
  {#if shown === null}<p class="hint">
      {draft.command === '' ? t('newJob.previewEmpty') : (draft.problems[0]?.message ?? t('newJob.looking'))}
    </p>
  {:else if 'question' in shown}
    <h3>{questionTitle(shown.question)}</h3>
    {#key shown.question}<FileQuestion question={shown.question} {onanswered} />{/key}
  {:else if 'failure' in shown && shown.failure.code === 'precondition-failed' && draft.gather !== ''}<p
      class="caution"
    >
      {translated(shown.failure.message)}
    </p>
  {:else if 'failure' in shown}<p class="text-bad">
      {translated(shown.failure.message)}
      {translated(shown.failure.hint ?? '')}
    </p>
  {:else}
    <p hidden={isBrief}>
      <strong>{t('common.taskCount', { count: shown.preview.taskCount })}</strong>, {shown.preview.inputBytes === 0
        ? t('newJob.noInputFiles')
        : t('newJob.inputSize', { size: formatBytes(shown.preview.inputBytes) })}.
    </p>
    {#if shown.preview.lacksProgram === true}<p class="caution">
        {t('newJob.programNotFound', { reason: shown.preview.obstacle ?? '' })}
      </p>
    {:else if shown.preview.obstacle !== undefined}<p class="caution">
        {shown.preview.hopeless === true ? t('newJob.cannotRun') : t('newJob.itWouldWait')}: {shown.preview.obstacle}.
        {shown.preview.advice?.map(({ text }) => text).join(' ')}
      </p>{/if}
    <ul class="machines">
      {#each verdictsOf(shown.preview) as [reason, machines] (reason)}
        {const names = $derived(
          formatNameSummary(
            machines.map(({ node }) => node.name),
            6,
          ),
        )}
        <li class={{ able: reason === null }}>
          {#if reason === null}<Check size={14} />{t('newJob.canRunOn', { names })}
          {:else}<Minus size={14} /><span>{t('newJob.cannotRunOn', { names })} {reason}</span>{/if}
        </li>
      {/each}
    </ul>
    {#each shown.preview.warnings as warning (warning)}<p class="hint">{warning}</p>{/each}
    {@render paths(t('newJob.filesSent'), shown.preview.sent)}
    {@render paths(t('newJob.filesLeftOut'), shown.preview.unsent)}
    {#if !isBrief && shown.preview.first.length > 0}
      <div class="grid gap-1">
        <h3>{t('newJob.firstTasks')}</h3>
        {#each shown.preview.first.slice(0, 4) as task, at (at)}<code
            class="first"
            title={quoteShellCommand(task.argv)}
          >
            {quoteShellCommand(task.argv)}
          </code>{/each}
        {#if shown.preview.taskCount > 4}<p class="hint">
            {t('common.andCountMore', {
              count: formatNumber(shown.preview.taskCount - Math.min(4, shown.preview.first.length)),
            })}
          </p>{/if}
      </div>
    {/if}
  {/if}
  {#if shown !== null && !('failure' in shown && shown.failure.code === 'bad-input')}<FolderAnswers {cwd} />{/if}
</div>

{#snippet paths(title: string, list: Preview['sent'])}
  {#if list !== undefined && list.count > 0}<details>
      <summary class="disclosure min-h-6 truncate">{title} <span class="hint">{list.paths.join(', ')}</span></summary>
      <p class="code-block">
        {list.paths.join('\n')}{#if list.count > list.paths.length}<br />{t('common.moreItems', {
            count: list.count - list.paths.length,
          })}{/if}
      </p>
    </details>{/if}
{/snippet}

<style>
  .machines {
    display: grid;
    gap: 3px;
  }
  .machines li {
    display: flex;
    align-items: baseline;
    gap: 8px;
    color: var(--text-soft);
  }
  .machines li :global(svg) {
    align-self: center;
    flex: none;
  }
  .able {
    color: var(--text);
  }
  .able :global(svg) {
    color: var(--good-ink);
  }
  .first {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    color: var(--text-soft);
  }
</style>
