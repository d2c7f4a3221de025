<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import SavedJobForm from './SavedJobForm.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { recipeAbout } from './recipes.ts';

  const app = useApp();
  let jobs = $state.raw<readonly SavedJob[] | null>(null);
  let failure = $state.raw<Failure | null>(null);
  const chosen = $derived(jobs?.find(({ name }) => name === app.router.route.filters['job']) ?? null);

  function load(): void {
    app.client.jobFiles.saved().then(
      (answer) => (jobs = answer.jobs),
      (error: unknown) => (failure = failureOf(error)),
    );
  }

  $effect(() => {
    if (app.connection.client === null) return;
    load();
    if (app.places === null) app.findPlaces().catch((error: unknown) => app.notices.bad(failureOf(error)));
  });
</script>

<div class="page">
  <PageHead title={t('common.savedJobs')}>
    <button type="button" class="button button-quiet" onclick={() => app.router.go('tasks')}
      ><ArrowLeft size={15} />{t('common.allJobs')}</button
    >
  </PageHead>
  {#if failure}<FailureCard title={t('newJob.savedJobsLoadFailed')} {failure} />{/if}
  {#if jobs === null}{#if !failure}<section class="card"><Skeleton rows={6} /></section>{/if}
  {:else}
    <div class="columns">
      <ul class="card divided">
        {#each jobs as job (job.name)}
          <li>
            <button
              type="button"
              aria-current={job === chosen}
              onclick={() => app.router.filter('job', job === chosen ? '' : job.name)}
              ><strong>{job.name}</strong><span>{recipeAbout(job)}</span><span class="hint"
                >{job.by === null ? t('newJob.comesWithSkein') : t('newJob.savedBy', { name: job.by.name })}</span
              ></button
            >
          </li>
        {/each}
      </ul>
      {#if chosen === null}<p class="hint start">
          {t('newJob.savedJobsHint')}
          <code>skein save FILE</code>.
        </p>
      {:else}{#key chosen}<SavedJobForm job={chosen} onforgotten={load} />{/key}{/if}
    </div>
  {/if}
</div>

<style>
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1.5fr);
    gap: var(--gap);
    align-items: start;
  }
  li button {
    display: grid;
    gap: 2px;
    width: 100%;
    padding: 12px 16px;
    text-align: start;
    overflow-wrap: anywhere;
  }
  li button:hover {
    background: var(--surface-sunken);
  }
  li button[aria-current='true'] {
    background: var(--accent-wash);
  }
  .start {
    padding: 12px 0;
  }
  @media (max-width: 900px) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
