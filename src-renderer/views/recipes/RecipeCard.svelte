<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import Play from '@lucide/svelte/icons/play';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { projectProgramOf } from '../../../shared/domain/program-use.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import FolderField from '../tasks/FolderField.svelte';
  import { addPlan, submitJobs } from '../tasks/submit-jobs.ts';
  import { rememberChoices } from './last-choices.ts';
  import ManualInstall from './ManualInstall.svelte';
  import RecipeCommands from './RecipeCommands.svelte';
  import RecipeField from './RecipeField.svelte';
  import RecipeHead from './RecipeHead.svelte';
  import RecipeMachines from './RecipeMachines.svelte';
  import RecipePlaces from './RecipePlaces.svelte';
  import {
    allowingDamage,
    cardSettings,
    otherPlaces,
    readRecipe,
    readWatch,
    recipeTitle,
    skippedFiles,
    type ParsedRecipe,
    type RecipeInput,
    type RecipeMatch,
  } from './recipes.ts';

  type Preview = Awaited<ReturnType<SkeinClient['tasks']['preview']>>;

  interface Props extends RecipeMatch {
    dropped: readonly string[];
    folder: string;
    /** The settings that the card opens with. */
    initial: Readonly<Record<string, string>>;
  }
  const { job, files, dropped, folder, initial }: Props = $props();
  const app = useApp();
  // svelte-ignore state_referenced_locally
  const values = $state({ ...initial });
  let parsed = $state.raw<ParsedRecipe | null>(null);
  let preview = $state.raw<Preview | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let checks = $state(0);
  let busy = $state(false);
  let watches = $state(false);
  let showsMore = $state(false);
  let allowDamaged = $state(false);
  let resultsFolder = $state('');
  const resultsIn = $derived(resultsFolder || undefined);
  let wantsHelp = $state(false);
  /** The files outside the folder that another machine has asked for, and that the user has agreed to send. */
  let allowed = $state.raw<readonly string[]>([]);
  /** A browser does not say where dropped files came from, so the user may have to choose. */
  let watched = $derived(window.skein === undefined ? '' : folder);

  /** The other files are a project's parts, and what the node has found out about them matters before the start. */
  const isProject = $derived(parsed?.steps.some(({ submission }) => projectProgramOf(submission)) === true);
  const withheld = $derived(preview?.withheld ?? []);
  const skipped = $derived(isProject || parsed === null ? '' : skippedFiles(dropped, files));
  const available = $derived(app.peers.view?.peers.map((peer) => peer.available).join());
  const offer = $derived(
    preview?.offer && { ...preview.offer, size: `${Math.round(preview.offer.bytes / 1_000_000)} MB` },
  );
  const download = $derived(offer !== undefined && (offer.isRequired || wantsHelp));
  /** Without its program the job would fail at once. For any other obstacle it just waits. */
  const lacksProgram = $derived(
    offer === undefined &&
      preview !== null &&
      !preview.machines.some(({ able }) => able) &&
      preview.machines.some(({ missing }) => missing),
  );

  /** If no machine can start now: those that might when they are back. */
  const sleeping = $derived(
    preview === null || preview.hopeless || preview.machines.some(({ able }) => able)
      ? []
      : (app.peers.view?.peers ?? []).filter(
          ({ state, role }) => state !== 'online' && (role === 'worker' || role === 'admin'),
        ),
  );
  const sleepingNames = $derived(formatNameSummary(sleeping.map(({ name }) => name)));
  /** Whether the job must be kept from the machines that are awake, where it would fail. */
  const mayQueue = $derived(sleeping.length > 0 && (lacksProgram || offer?.isRequired === true));
  const isReady = $derived(!busy && !app.savedJobFiles.isAdding && preview !== null && !(watches && watched === ''));
  const input = $derived({ folder, values: { ...values }, files, allowed, resultsIn });
  const amount = $derived(
    preview &&
      `${t('common.fileCount', { count: Math.min(files.length, preview.taskCount) })}, ${formatBytes(preview.inputBytes)}`,
  );
  const places = $derived(
    parsed === null
      ? []
      : otherPlaces(parsed, folder).filter(({ path }) => path !== resultsIn && !allowed.includes(path)),
  );
  /** What the user agrees to by pressing the button. */
  const terms = $derived(
    JSON.stringify([
      amount,
      offer?.name,
      offer?.size,
      download,
      withheld,
      lacksProgram,
      places.filter(({ use }) => use !== 'results'),
    ]),
  );
  /** The input that `preview` is about. */
  let previewed: RecipeInput | null = null;
  let haveTermsChanged = $state(false);

  $effect(() => {
    void [available, checks];
    const { client } = app.connection;
    if (client === null) return;
    const abort = new AbortController();
    check(client, abort.signal).catch((error: unknown) => {
      // Another folder for the results is often the remedy.
      if (!abort.signal.aborted) {
        preview = previewed = null;
        failure = failureOf(error);
        showsMore = true;
      }
    });
    return () => abort.abort();
  });

  async function check(client: SkeinClient, signal?: AbortSignal): Promise<void> {
    const asked = input;
    const read = await readRecipe(client, job, asked, signal);
    if (asked !== input) return;
    parsed = read;
    const [first] = read.steps;
    const answer = first === undefined ? null : await client.tasks.preview(first.submission, signal && { signal });
    if (asked !== input) return;
    preview = answer;
    previewed = asked;
    failure = null;
  }

  /** Brings the preview up to date with the fields. Returns whether the card had shown the same terms before. */
  async function confirmTerms(): Promise<boolean> {
    const seen = terms;
    if (previewed !== input) await check(app.client);
    return previewed === input && terms === seen;
  }

  async function start(event: Event, on?: string[]): Promise<void> {
    event.preventDefault();
    busy = true;
    haveTermsChanged = false;
    try {
      if (await confirmTerms()) await submit(on);
      else haveTermsChanged = true;
    } catch (error) {
      // Only now may the node know of files that need the user's consent. Asking for it takes the place of the error.
      const needsConsent =
        isProject &&
        (await check(app.client).then(
          () => withheld.length > 0,
          () => false,
        ));
      if (!needsConsent) failure = failureOf(error);
    }
    busy = false;
  }

  async function submit(on: string[] | undefined): Promise<void> {
    if (withheld.length > 0) allowed = [...allowed, ...withheld];
    const agreed = { ...input, download: download && on === undefined, on };
    const watch = watches ? await readWatch(app.client, job, { ...agreed, folder: watched }) : null;
    const now = await readRecipe(app.client, job, {
      ...agreed,
      resultsIn: watch?.[0].outputFolder ?? watch?.[0].cwd ?? agreed.resultsIn,
    });
    if (watch !== null) await addPlan(app, ...watch);
    await app.questions.around(app.client, now.steps, async (steps) => {
      const answered = { ...now, steps };
      await submitJobs(app, allowDamaged ? allowingDamage(answered) : answered, { tab: 'progress' });
      rememberChoices(job, agreed.values);
      app.savedJobFiles.clear();
    });
  }
</script>

<form class="card" aria-label={recipeTitle(job)} onsubmit={(event) => void start(event)}>
  <RecipeHead {job} />
  {#if job.by !== null && job.by.id !== app.overview.view?.self.id}
    <!-- It will run as this user's job, so they see what another machine put into it. -->
    <p class="hint">{t('newJob.savedBy', { name: job.by.name })}</p>
    <RecipeCommands steps={parsed?.steps ?? []} />
  {/if}
  <div class="settings">
    {#each cardSettings(job) as field (field.name)}<RecipeField {job} {field} bind:value={values[field.name]} />{/each}
  </div>
  <RecipePlaces {places} />
  {#if parsed?.steps.length === 1}
    <CheckBox bind:checked={watches} text={t('recipes.watchFolder')} />
    {#if watches}<FolderField bind:value={watched} label={t('recipes.watchedFolder')} />
      <p class="hint">{t('recipes.watchedResults')} {t('recipes.subfoldersNotWatched')}</p>{/if}
  {/if}
  {#if showsMore}
    {#if parsed?.steps.length === 1}
      <FolderField
        bind:value={resultsFolder}
        label={t('recipes.resultsFolder')}
        otherwise={app.savedJobFiles.taken?.results ?? folder}
        mustBeWritable
      />
    {/if}
    {#if parsed?.steps.some(({ submission }) => submission.verify)}
      <CheckBox bind:checked={allowDamaged} text={t('newJob.allowDamaged')} />
    {/if}
  {/if}
  {#if skipped !== ''}<p class="hint">{t('recipes.skipped', { names: skipped })}</p>{/if}
  {#if isProject && preview?.warnings.length}
    <ul class="notices hint">
      {#each preview.warnings as warning, at (at)}<li>{warning}</li>{/each}
    </ul>
  {/if}
  {#if withheld.length > 0}
    <div class="caution" role="alert">
      {t('recipes.outsideFiles')}
      <ul class="notices">
        {#each withheld as path (path)}<li>{path}</li>{/each}
      </ul>
    </div>
  {/if}
  {#if failure !== null}<p class="caution" role="alert">{translated(failure.message)}</p>
    {#if failure.hint}<p class="hint">{translated(failure.hint)}</p>{/if}{/if}
  {#if preview !== null}<RecipeMachines
      machines={preview.machines}
      sleeping={sleepingNames}
      download={offer?.isRequired ? offer.name : undefined}
      oncheck={() => (checks += 1)}
    />
  {:else if failure === null}<p class="hint">{t('recipes.checkingMachines')}</p>{/if}
  {#if haveTermsChanged}<p class="caution" role="alert">{t('recipes.termsChanged')}</p>{/if}
  {#if lacksProgram}<ManualInstall {job} />{/if}
  {#if offer?.isRequired === false}
    <CheckBox
      checked={wantsHelp}
      text={t('recipes.getToHelp', {
        program: offer.name,
        size: offer.size,
        names: formatNameSummary(offer.machines.map(({ name }) => name)),
      })}
      onchange={(on) => (wantsHelp = on)}
    />
  {/if}
  <div class="mt-auto flex flex-wrap items-center gap-x-3 gap-y-1">
    <button
      type="submit"
      class="button button-primary"
      hidden={lacksProgram && mayQueue}
      disabled={!isReady || lacksProgram}
    >
      {#if offer?.isRequired}<Download size={15} />{busy
          ? t('recipes.getting', { program: offer.name })
          : t('recipes.getAndRun', { program: offer.name, size: offer.size })}
      {:else}<Play size={15} />{busy
          ? t('newJob.submitting')
          : withheld.length > 0
            ? t('recipes.sendAndRun')
            : t('newJob.run')}{/if}
    </button>
    {#if mayQueue}<button
        type="button"
        class={['button', { 'button-primary': lacksProgram }]}
        disabled={!isReady}
        onclick={(event) =>
          void start(
            event,
            sleeping.map(({ id }) => id),
          )}
      >
        {t('recipes.queueFor', { names: sleepingNames })}
      </button>{/if}
    <span class="hint grow">{amount}</span>
    <button
      type="button"
      class="button button-quiet button-small ms-auto"
      onclick={() => (showsMore ? app.router.go('tasks', 'saved', { job: job.name }) : (showsMore = true))}
    >
      {showsMore ? t('recipes.showCommand') : t('recipes.moreSettings')}
    </button>
  </div>
</form>

<style>
  form {
    display: flex;
    flex-direction: column;
    gap: 14px;
    min-width: 0;
    padding: 16px 18px;
  }
  .settings {
    display: grid;
    gap: 10px;
    grid-template-columns: repeat(auto-fit, minmax(min(200px, 100%), 1fr));
  }
  .notices {
    display: grid;
    gap: 6px;
    overflow-wrap: anywhere;
  }
  .settings:empty {
    display: none;
  }
</style>
