<script lang="ts">
  import CircleX from '@lucide/svelte/icons/circle-x';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import { t } from '../../../shared/language/i18n.ts';
  import type { FailureCause, Job } from '../../../shared/contract/job-views.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { JobFailures } from '../../state/job-failures.svelte.ts';
  import { readLastLines } from '../../state/last-lines.ts';
  import { describeCause, linesBeside } from './failure-words.ts';
  import IconButton from './IconButton.svelte';

  /** The node's summary of a job's failures, by cause. */
  const { job, onopen }: { job: Job; onopen: (index: number) => void } = $props();
  const app = useApp();
  const failures = new JobFailures(() => job);
  const causes = $derived(failures.summary?.causes ?? []);
  const otherTasks = $derived(failures.summary?.otherTasks ?? 0);

  /** While a job runs, its results need the room, and so do several causes. */
  const quotedTask = $derived(job.endedAt !== null && causes.length === 1 ? `${job.id}.${causes[0]?.firstTask}` : null);
  let lastLines = $state('');

  $effect(() => {
    const { client } = app.connection;
    lastLines = '';
    if (client === null || quotedTask === null) return;
    const abort = new AbortController();
    readLastLines((request) => client.tasks.readOutput(request, { signal: abort.signal }), quotedTask).then(
      (lines) => (lastLines = lines),
      // Without its last lines, a failure still has its cause.
      () => undefined,
    );
    return () => abort.abort();
  });
</script>

{#snippet row(cause: FailureCause)}
  {const { headline, remarks } = $derived(describeCause(cause, job.source !== undefined))}
  {const lines = $derived(linesBeside(cause, lastLines))}
  <div class="flex items-start gap-2">
    <CircleX size={16} class="mt-0.5 shrink-0 text-(--bad-ink)" />
    <div class="min-w-0 grow wrap-anywhere">
      <p class="font-semibold">{headline}</p>
      {#each remarks as remark (remark)}<p class="text-soft">{remark}</p>{/each}
    </div>
    <IconButton icon={ScrollText} label={t('jobs.showOutput')} onclick={() => onopen(cause.firstTask)} />
  </div>
  {#if lines !== ''}<pre class="code-block">{lines}</pre>{/if}
{/snippet}

{#if causes.length > 0}
  <section class="card grid grid-cols-1 gap-2 px-3.5 py-2.5" aria-label={t('common.failed')}>
    {#each causes as cause (cause.firstTask)}{@render row(cause)}{/each}
    {#if otherTasks > 0}<p class="hint ps-6">{t('jobs.otherFailures', { count: otherTasks })}</p>{/if}
    {#if job.source !== undefined && job.counts.failed > 1}<p class="ps-6">
        <button type="button" class="link" onclick={() => app.router.filter('tab', 'tasks')}>
          {t('jobs.seeFailures')}
        </button>
      </p>{/if}
  </section>
{:else if failures.failure !== null}
  <FailureCard title={t('jobs.failuresUnread')} failure={failures.failure} />
{/if}
