<script lang="ts">
  import FileLock from '@lucide/svelte/icons/file-lock';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import type { Reply, TaskQuestion } from '../../../shared/contract/questions.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LiveView } from '../../state/live-view.svelte.ts';
  import { formatPath } from '../parts/answer-rows.ts';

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

  /** Says what “its folder” allows, unless that is simply the folder which the question shows. */
  function aboutFolder({ path, folder, isWide, home = '' }: TaskQuestion): string {
    if (folder === null) return '';
    const shown = formatPath(folder, home);
    if (isWide) return t('jobs.wideFolderHoldsOnce', { folder: shown });
    return /[\\/]/.test(path.slice(folder.length + 1)) ? t('jobs.itsFolderIs', { folder: shown }) : '';
  }

  const labelOfFile = ({ access }: TaskQuestion): string =>
    ({ open: t('jobs.allowFile'), list: t('jobs.allowNames'), change: t('jobs.allowChange') })[access];
</script>

<svelte:document bind:visibilityState={visibility} />

<div aria-live="polite">
  {#each questions.slice(0, shownMax) as question, position (question.id)}
    {const { id, job, text, path, folder, root, home = '' } = $derived(question)}
    <section class="ask" aria-label={t('jobs.waitsForAnswer', { id: job })}>
      <FileLock size={17} />
      <div class="ask-about wrap-anywhere">
        <p class="font-medium">{text}</p>
        <p class="hint">
          <a class="link" href="#/tasks/{job}">{t('common.jobTitle', { id: job })}</a>
          · {t('jobs.answerIsRemembered', { root: formatPath(root, home) })}
          {aboutFolder(question)}
        </p>
      </div>
      <!-- A question that moves up takes the place of the one that the user was about to answer. -->
      {#key position}<div class="flex flex-wrap items-center gap-2" {@attach ignoreEarlyInput}>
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
              {folder === path ? t('jobs.allowFiles') : t('jobs.allowFolder')}
            </button>
          {/if}
          <button
            type="button"
            class="button button-primary"
            disabled={answering === id}
            onclick={() => void answer(question, 'file')}
          >
            {labelOfFile(question)}
          </button>
        </div>{/key}
    </section>
  {/each}
  {#if more > 0}<p class="ask">{t('common.moreItems', { count: more })}</p>{/if}
</div>
