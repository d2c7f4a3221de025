<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import Play from '@lucide/svelte/icons/play';
  import Trash from '@lucide/svelte/icons/trash';
  import { untrack } from 'svelte';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import { failureError, type Failure } from '../../../shared/domain/failure.ts';
  import { describePlanTrigger } from '../../../shared/domain/plan.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { JobInputFiles } from '../../state/job-input-files.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ChosenFiles from '../tasks/ChosenFiles.svelte';
  import FolderField from '../tasks/FolderField.svelte';
  import { submitJobs } from '../tasks/submit-jobs.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import {
    allowingDamage,
    matchRecipes,
    otherPlaces,
    readRecipe,
    recipeTitle,
    type ParsedRecipe,
    type Place,
  } from './recipes.ts';
  import RecipeCommands from './RecipeCommands.svelte';
  import RecipeField from './RecipeField.svelte';
  import RecipePlaces from './RecipePlaces.svelte';

  const { job, onforgotten }: { job: SavedJob; onforgotten: () => void } = $props();
  const app = useApp();
  const quietMs = 250;
  let ownFolder = $state(untrack(() => app.places?.recent[0] ?? app.places?.home ?? ''));
  let values = $state<Record<string, string>>({});
  /** Picked files, which replace those that the job's patterns match. */
  const files = $derived(app.savedJobFiles);
  const folder = $derived(files.taken?.folder ?? ownFolder);
  const input = $derived({
    folder,
    values: { ...values },
    files: matchRecipes([job], files.names)[0]?.files ?? files.names,
  });
  /** Only for display: it lags behind the fields. */
  let read = $state.raw<ParsedRecipe | null>(null);
  let places = $state.raw<readonly Place[]>([]);
  let failure = $state.raw<Failure | null>(null);
  let allowDamaged = $state(false);
  const operation = new Operation();
  let forgetting = $state(false);
  const takesFiles = $derived(read?.steps.some(({ submission }) => submission.each?.type === 'files') === true);

  $effect(() => {
    const client = app.connection.client;
    const wanted = input;
    operation.failure = null;
    if (client === null || folder === '') return;
    const abort = new AbortController();
    const timer = setTimeout(() => {
      readRecipe(client, job, wanted, abort.signal).then(
        (answer) => {
          if (abort.signal.aborted) return;
          read = answer;
          places = otherPlaces(answer, wanted.folder);
          failure = null;
        },
        (error: unknown) => {
          if (abort.signal.aborted) return;
          read = null;
          places = [];
          failure = failureOf(error);
        },
      );
    }, quietMs);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });

  async function readPresentValues(): Promise<ParsedRecipe> {
    if (folder === '') throw failureError('bad-input', t('newJob.folderRequired'));
    const recipe = await readRecipe(app.client, job, input);
    return allowDamaged ? allowingDamage(recipe) : recipe;
  }

  async function submit(): Promise<void> {
    const shown = JSON.stringify(places);
    const asked = folder;
    const recipe = await readPresentValues();
    places = otherPlaces(recipe, asked);
    // Nothing runs in a place that has not been on the screen.
    if (places.length > 0 && JSON.stringify(places) !== shown)
      throw failureError('precondition-failed', t('recipes.checkPlaces'));
    const { name, steps, later } = recipe;
    await app.questions.around(app.client, steps, async (answered) => {
      await submitJobs(app, { name, steps: answered, later });
      files.clear();
    });
  }

  async function edit(): Promise<void> {
    const { steps, later } = await readPresentValues();
    const [only] = steps;
    if (only === undefined) return;
    app.draft.fill(only.submission, later);
    app.draft.adoptFiles(files, ownFolder);
    app.savedJobFiles = new JobInputFiles();
    app.router.go('tasks', 'new');
  }

  async function forget(): Promise<void> {
    await app.client.jobFiles.forget({ name: job.name });
    app.notices.good(t('newJob.savedJobRemoved', { name: recipeTitle(job) }));
    onforgotten();
  }
</script>

<form
  class="card"
  aria-label={recipeTitle(job)}
  onsubmit={(event) => {
    event.preventDefault();
    void operation.run(submit);
  }}
>
  <div class="card-head justify-between">
    <h2><bdi>{recipeTitle(job)}</bdi></h2>
    {#if job.by !== null}<span class="hint wrap-anywhere">{t('newJob.savedBy', { name: job.by.name })}</span>{/if}
  </div>
  <div class="card-body parts">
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
    <RecipePlaces {places} />
    {#if takesFiles || files.chosen.length > 0}<ChosenFiles
        {files}
        ontake={(chosen) => void app.notices.attempt(() => files.take(app.node, chosen))}
        onleave={() => files.leave(app.client)}
      />{/if}
    <div class="fields">
      {#each job.fields.filter(({ selectsFiles }) => !selectsFiles || files.taken === null) as field (field.name)}<RecipeField
          {job}
          {field}
          isFree
          bind:value={values[field.name]}
        />{/each}
    </div>
    {#if read?.steps.some(({ submission }) => submission.verify && !submission.allowDamaged)}<CheckBox
        bind:checked={allowDamaged}
        text={t('newJob.allowDamaged')}
      />{/if}
    {#if read?.later}<p>
        {t('newJob.stepsScheduled', { when: translated(describePlanTrigger(read.later.when)) })}
      </p>{/if}
    <!-- What another member has saved runs in the user's name, so it is shown unasked. -->
    <details open={job.by !== null}>
      <summary class="disclosure hint cursor-pointer py-1">{t('recipes.whatItRuns')}</summary>
      <div class="grid grid-cols-1 gap-1"><RecipeCommands steps={read?.steps ?? []} /></div>
    </details>
    {#if failure && !operation.failure}<p class="text-bad" role="alert">
        {translated(failure.message)}
        {translated(failure.hint ?? '')}
      </p>{/if}
    {#if operation.failure}<FailureCard title={t('newJob.submitFailed')} failure={operation.failure} />{/if}
    <div class="flex flex-wrap items-center gap-2">
      <button type="submit" class="button button-primary" disabled={operation.busy || files.isAdding}>
        <Play size={15} />{operation.busy ? t('newJob.submitting') : t('newJob.run')}
      </button>
      {#if read?.steps.length === 1}<button type="button" class="button" onclick={() => void app.notices.attempt(edit)}>
          <Pencil size={15} />{t('newJob.changeMore')}
        </button>{/if}
      {#if job.by !== null}<button type="button" class="button button-quiet" onclick={() => (forgetting = true)}>
          <Trash size={15} />{t('newJob.remove')}
        </button>{/if}
    </div>
  </div>
</form>

{#if forgetting}
  <ConfirmDialog
    title={t('common.removeQuoted', { name: recipeTitle(job) })}
    words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
    failureTitle={t('newJob.removeSavedFailed')}
    run={forget}
    onclose={() => (forgetting = false)}
  >
    <p>{t('newJob.removeSavedWarning')}</p>
  </ConfirmDialog>
{/if}

<style>
  .fields {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(170px, 100%), 1fr));
    gap: 14px 12px;
    align-items: start;
  }
  .fields:not(:has(:global(*))) {
    display: none;
  }
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 14px;
  }
</style>
