<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { formatMoment } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** `id` is for the input that the option's label names. */
  const { draft, id, invalid }: { draft: SubmitDraft; id: string; invalid: boolean } = $props();
  const app = useApp();
  const quietMs = 250;
  const kinds = [
    { kind: 'now', word: t('newJob.now') },
    { kind: 'at', word: t('newJob.onceLater') },
    { kind: 'every', word: t('newJob.againAndAgain') },
    { kind: 'watch', word: t('newJob.forNewFiles') },
  ] as const;
  const examples = {
    at: [t('newJob.exampleTomorrow'), t('newJob.exampleInTwoHours'), t('newJob.exampleFriday')],
    every: [
      t('newJob.exampleDaily'),
      t('newJob.exampleWeekdays'),
      t('newJob.exampleMonday'),
      t('newJob.exampleHourly'),
    ],
  };
  let answer = $state.raw<{ readonly next: readonly number[] } | { readonly wrong: string } | null>(null);

  // The node parses the schedule, so that it means the same here as on the command line.
  $effect(() => {
    const when = draft.plan?.when;
    const client = app.connection.client;
    answer = null;
    if (when === undefined || when.type === 'watch' || when.text === '' || client === null) return;
    const abort = new AbortController();
    const timer = setTimeout(() => {
      client.plans.times(when, { signal: abort.signal }).then(
        ({ next }) => {
          if (!abort.signal.aborted) answer = { next };
        },
        (error: unknown) => {
          const { message, hint = '' } = failureOf(error);
          if (!abort.signal.aborted) answer = { wrong: `${message} ${hint}` };
        },
      );
    }, quietMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });
</script>

<select {id} class="field" bind:value={draft.when}>
  {#each kinds as { kind, word } (kind)}<option value={kind}>{word}</option>{/each}
</select>
{#if draft.when === 'watch'}
  <label
    ><span class="label">{t('newJob.watchPattern')}</span><input
      class="field"
      bind:value={draft.time}
      aria-invalid={invalid}
      placeholder="inbox/*.pdf"
      autocapitalize="off"
      spellcheck="false"
    /></label
  >
  <CheckBox checked={!draft.skipMissed} text={t('newJob.watchExisting')} onchange={(on) => (draft.skipMissed = !on)} />
{:else if draft.when !== 'now'}
  <label
    ><span class="label">{draft.when === 'at' ? t('newJob.at') : t('newJob.every')}</span><input
      class="field"
      bind:value={draft.time}
      aria-invalid={invalid}
      maxlength="200"
      placeholder={examples[draft.when][0]}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
    /></label
  >
  <div class="flex flex-wrap items-center gap-2">
    {#each examples[draft.when] as example (example)}<button
        type="button"
        class="button button-small"
        onclick={() => (draft.time = example)}>{example}</button
      >{/each}
  </div>
  <p class="hint" class:text-bad={answer !== null && 'wrong' in answer} aria-live="polite">
    {#if answer === null}{t('newJob.scheduleFilesHint')}
    {:else if 'wrong' in answer}{answer.wrong}
    {:else}{t('newJob.nextRuns', { times: answer.next.map((at) => formatMoment(at)).join(' · ') })}{draft.when ===
      'every'
        ? ' · …'
        : ''}{/if}
  </p>
  <CheckBox checked={!draft.skipMissed} text={t('newJob.catchUp')} onchange={(on) => (draft.skipMissed = !on)} />
  {#if draft.when === 'every'}<CheckBox bind:checked={draft.overlap} text={t('newJob.allowOverlap')} />{/if}
{/if}
