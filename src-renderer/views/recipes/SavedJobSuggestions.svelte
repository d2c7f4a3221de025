<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { matchRecipes, recipeAbout, recipeTitle } from './recipes.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** `names` are the names of the files that the user dropped or picked. */
  const { names }: { names: readonly string[] } = $props();
  const app = useApp();
  let saved = $state.raw<readonly SavedJob[]>([]);
  const fitting = $derived(matchRecipes(saved, names).slice(0, 3));
  const isAsked = $derived(names.length > 0);

  $effect(() => {
    const { client } = app.connection;
    if (client === null || !isAsked) return;
    client.jobFiles.saved().then(
      ({ jobs }) => (saved = jobs),
      (error: unknown) => app.notices.bad(failureOf(error)),
    );
  });

  function use({ name }: SavedJob): void {
    app.savedJobFiles = app.draft.passFiles();
    app.router.go('tasks', 'saved', { job: name });
  }
</script>

{#if fitting.length > 0}
  <div class="offers" role="group" aria-labelledby="offers-title">
    <span class="hint" id="offers-title">{t('newJob.suggestions')}</span>
    {#each fitting as { job } (job.name)}<button
        type="button"
        class="button button-small"
        title={recipeAbout(job)}
        onclick={() => use(job)}
      >
        {t('newJob.useSavedJob', { name: recipeTitle(job) })}
      </button>{/each}
  </div>
{/if}

<style>
  .offers {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 10px;
  }
  button {
    max-width: 100%;
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
