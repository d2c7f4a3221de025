<script lang="ts">
  import FileLock from '@lucide/svelte/icons/file-lock';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import type { Reply, TaskQuestion } from '../../../shared/contract/questions.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LiveView } from '../../state/live-view.svelte.ts';
  import { finePrint, labelOfFolder, labelOfPath, whereAndHowLong } from './task-question-words.ts';

  /** Shows the questions for which this machine's jobs wait, on every page, until they are answered or gone. */
  const app = useApp();
  const shownMax = 3;
  const questions = $derived(app.overview.view?.taskQuestions ?? []);
  const more = $derived(questions.length - shownMax);
  let visibility = $state<DocumentVisibilityState>();
  let answering = $state('');

  /**
   * Tasks ask for settings files only while somebody can see the question. The questions themselves come with the overview, so
   * this subscription only says that somebody is there. Like any live view, it starts again after an error.
   */
  const attendance = new LiveView<null>();
  async function* attend(client: SkeinClient, signal: AbortSignal): AsyncGenerator<never> {
    for await (const _ of await client.files.watchQuestions({ isAttended: true }, { signal })) yield* [];
  }

  $effect(() => {
    const { client } = app.connection;
    if (client !== null && visibility === 'visible' && !app.paused)
      void attendance.follow(async (signal) => attend(client, signal));
    return () => attendance.stop();
  });

  async function answer({ id }: TaskQuestion, reply: Reply): Promise<void> {
    answering = id;
    const outcome = await app.notices.attempt(() => app.client.files.answerQuestion({ id, reply }));
    if (outcome?.isAnswered === false) app.notices.good(t('jobs.questionWasGone'));
    answering = '';
    app.questions.revision += 1;
  }
</script>

<svelte:document bind:visibilityState={visibility} />

<div class="asks" aria-live="polite">
  {#each questions.slice(0, shownMax) as question, position (question.id)}
    {const { id, job, text, prompt = text, folder, home } = $derived(question)}
    <section class="ask" aria-label={t('jobs.waitsForAnswer', { id: job })}>
      <FileLock size={17} />
      <div class="ask-about wrap-anywhere">
        <p class="font-semibold text-(--text)">{prompt}</p>
        <p class="hint">
          {whereAndHowLong(question)} · <a class="link" href="#/tasks/{job}">{t('common.jobTitle', { id: job })}</a>
        </p>
        <p class="hint empty:hidden">{finePrint(question)}</p>
      </div>
      <!-- A question that moves up takes the place of the one that the user was about to answer. -->
      {#key position}<div class="replies" {@attach ignoreEarlyInput}>
          <button type="button" class="button" disabled={answering === id} onclick={() => void answer(question, 'no')}>
            {t('jobs.dontAllow')}
          </button>
          {#if folder !== null}
            <button
              type="button"
              class="button"
              title={folder}
              disabled={answering === id}
              onclick={() => void answer(question, 'folder')}
            >
              {labelOfFolder(folder, home)}
            </button>
          {/if}
          <button
            type="button"
            class="button button-primary"
            disabled={answering === id}
            onclick={() => void answer(question, 'file')}
          >
            {labelOfPath(question)}
          </button>
        </div>{/key}
    </section>
  {/each}
  {#if more > 0}<p class="ask">{t('common.moreItems', { count: more })}</p>{/if}
</div>

<style>
  .replies {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  /* A folder's name may be long. */
  .button {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  @media (max-width: 560px) {
    .replies {
      flex-direction: column;
      width: 100%;
    }
  }
</style>
