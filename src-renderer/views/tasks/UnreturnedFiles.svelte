<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { pollUncollectedFiles, type UncollectedFiles } from '../../state/uncollected-files.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { fillWithCurrentTasks } from './duplicate-job.ts';

  const { job }: { job: Job } = $props();
  const app = useApp();
  const selector = $derived(String(job.id));
  let unasked = $state.raw<UncollectedFiles | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let retries = $state(0);

  $effect(() => {
    void retries;
    failure = null;
    const client = app.connection.client;
    const abort = new AbortController();
    if (client !== null)
      pollUncollectedFiles(client, selector, abort.signal).then(
        (found) => (unasked = found),
        (error: unknown) => {
          if (!abort.signal.aborted) failure = failureOf(error);
        },
      );
    return () => abort.abort();
  });

  /** Opens the submit form with this job and the given output patterns, so that the user can review it before it runs. */
  async function askFor(patterns: readonly string[]): Promise<void> {
    const asked = await app.notices.attempt(() => app.client.tasks.asked({ selector }));
    if (asked?.submission == null) return;
    // `firstOnly` is reset so that a trial becomes the whole job.
    await fillWithCurrentTasks(app, { ...asked.submission, firstOnly: false, noOutput: false, outputs: [...patterns] });
    app.router.go('tasks', 'new');
  }
</script>

{#if failure !== null}
  <FailureCard title={t('jobs.unreturnedUnknown')} {failure} onretry={() => (retries += 1)} />
{:else if unasked !== null && unasked.files.length > 0}
  {const { files, patterns } = $derived(unasked)}
  <div class="caution unasked">
    <p>
      {t('jobs.unreturnedStart')}
      <strong>{formatNameSummary(files)}</strong>{t('jobs.unreturnedEnd')}
    </p>
    <button type="button" class="button button-small" onclick={() => void askFor(patterns)}>
      {t('jobs.rerunWithOutputs', { patterns: formatNameSummary(patterns) })}
    </button>
  </div>
{/if}

<style>
  .unasked {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 16px;
  }
  .unasked p {
    flex: 1 1 320px;
    overflow-wrap: anywhere;
  }
  .unasked button {
    max-width: 100%;
    white-space: normal;
  }
</style>
