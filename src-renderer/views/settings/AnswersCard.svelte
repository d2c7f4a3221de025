<script lang="ts">
  import { untrack } from 'svelte';
  import { compareText } from '../../../shared/domain/ids.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import { answerRows, formatPath, type AnswerRow } from '../parts/answer-rows.ts';
  import AnswerList from '../parts/AnswerList.svelte';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';

  /** Every remembered answer about the files and variables that this machine's jobs may use. */
  const app = useApp();
  const shownMax = 8;
  const remembered = new PolledValue(async ({ files }) => {
    const [{ folders }, { home }] = await Promise.all([files.answers(), files.places()]);
    return folders.map((entry) => ({
      folder: entry.folder,
      name: formatPath(entry.folder, home),
      isMissing: entry.isMissing === true,
      rows: answerRows(entry, home),
    }));
  });
  const isAboutProfile = ({ forget }: AnswerRow): boolean => 'subject' in forget && forget.subject.type === 'profile';
  const ofProfile = $derived((remembered.value ?? []).flatMap(({ rows }) => rows.filter(isAboutProfile)));
  const projects = $derived(
    (remembered.value ?? [])
      .map((project) => ({ ...project, rows: project.rows.filter((row) => !isAboutProfile(row)) }))
      .filter(({ rows }) => rows.length > 0)
      .sort((one, other) => compareText(one.name, other.name)),
  );
  let clearing = $state.raw<{ readonly folder: string; readonly name: string } | null>(null);

  $effect(() => {
    if (app.questions.revision > 0) untrack(() => remembered.refresh());
  });

  async function takeAllBack(folder: string): Promise<void> {
    await app.client.files.forgetAnswers({ folder });
    app.questions.revision += 1;
  }
</script>

<section class="card" aria-labelledby="answers-title">
  <div class="card-head"><h2 id="answers-title">{t('settings.answersTitle')}</h2></div>
  <div class="card-body grid grid-cols-1 gap-5">
    {#if remembered.failure}<FailureCard
        title={t('settings.answersLoadFailed')}
        failure={remembered.failure}
        onretry={() => remembered.refresh()}
      />
    {:else if remembered.value === null}<Skeleton rows={2} />
    {:else}<p class="hint">
        {remembered.value.length === 0 ? t('settings.answersEmpty') : t('settings.answersHint')}
      </p>{/if}
    {#each projects as project (project.folder)}
      <div class="grid grid-cols-1 gap-1.5" role="group" aria-label={project.name}>
        <div class="flex flex-wrap items-center gap-x-3 gap-y-1">
          <h3 class="wrap-anywhere">{t('settings.answersOfFolder', { folder: project.name })}</h3>
          {#if project.isMissing}<span class="hint">{t('settings.answersFolderMissing')}</span>{/if}
          {#if project.rows.length > 1}<button
              type="button"
              class="button button-quiet button-small ms-auto"
              aria-label={t('settings.takeBackAllIn', { folder: project.name })}
              onclick={() => (clearing = project)}
            >
              {t('settings.takeBackAll')}
            </button>{/if}
        </div>
        <AnswerList rows={project.rows} {shownMax} />
      </div>
    {/each}
    {#if ofProfile.length > 0}
      <div class="grid grid-cols-1 gap-1.5" role="group" aria-label={t('settings.answersEverywhere')}>
        <h3>{t('settings.answersEverywhere')}</h3>
        <AnswerList rows={ofProfile} {shownMax} />
      </div>
    {/if}
  </div>
</section>
{#each clearing ? [clearing] : [] as { folder, name } (folder)}
  <ConfirmDialog
    title={t('settings.takeBackAllTitle', { folder: name })}
    words={{ keep: t('common.cancel'), act: t('settings.takeBackAll'), acting: t('settings.takingBack') }}
    tone="primary"
    failureTitle={t('settings.takeBackFailed')}
    run={() => takeAllBack(folder)}
    onclose={() => (clearing = null)}
  >
    <p>{t('settings.takeBackAllWarning')}</p>
  </ConfirmDialog>
{/each}
