<script lang="ts">
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { answerRows, type AnswerRow } from '../parts/answer-rows.ts';
  import AnswerList from '../parts/AnswerList.svelte';

  /** The remembered answers that decide what a job in `cwd` gets. */
  const { cwd }: { cwd: string } = $props();
  const app = useApp();
  let rows = $state.raw<readonly AnswerRow[]>([]);
  let failure = $state.raw<Failure | null>(null);

  async function load(client: SkeinClient, signal: AbortSignal): Promise<void> {
    try {
      const [remembered, { home }] = await Promise.all([client.tasks.answers({ cwd }), client.files.places()]);
      if (signal.aborted) return;
      rows = answerRows(remembered, home);
      failure = null;
    } catch (error) {
      if (!signal.aborted) failure = failureOf(error);
    }
  }

  $effect(() => {
    const { client } = app.connection;
    const abort = new AbortController();
    void app.questions.revision;
    if (client !== null) void load(client, abort.signal);
    return () => abort.abort();
  });
</script>

{#if failure}<FailureCard title={t('settings.answersLoadFailed')} {failure} />
{:else if rows.length > 0}
  <div class="mt-1.5 grid grid-cols-1 gap-1.5" role="group" aria-label={t('newJob.yourAnswers')}>
    <h3>{t('newJob.yourAnswers')}</h3>
    <AnswerList {rows} shownMax={4} />
  </div>
{/if}
