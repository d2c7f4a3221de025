<script lang="ts">
  import CircleX from '@lucide/svelte/icons/circle-x';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { storedText } from '../../../shared/language/message.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { LastErrors } from '../../state/last-errors.svelte.ts';
  import { readLastLines } from '../../state/last-lines.ts';
  import { describeFileFailure, failureCause } from '../../../shared/contract/job-title.ts';
  import { failedTasksOf, groupFailures, type FailureGroup } from '../../../shared/contract/failure-groups.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { taskName } from '../../state/task-text.ts';
  import IconButton from './IconButton.svelte';

  /** Names the first items that failed, by cause. A page of tasks starts with the failed ones. */
  const { detail, onopen }: { detail: JobDetail; onopen: (index: number) => void } = $props();
  const app = useApp();
  const errors = new LastErrors();
  const failed = $derived(failedTasksOf(detail.tasks));
  const groups = $derived(groupFailures(failed, (task) => failureCause(task, errors.of(task))));

  const firstFailed = $derived(groups[0] === undefined ? null : `${detail.job.id}.${groups[0].first.index}`);
  /** While a job runs, its results need the room. */
  const hasEnded = $derived(detail.job.endedAt !== null);
  let lastLines = $state('');

  $effect(() => {
    const { client } = app.connection;
    lastLines = '';
    if (client === null || firstFailed === null || !hasEnded) return;
    const abort = new AbortController();
    readLastLines((request) => client.tasks.readOutput(request, { signal: abort.signal }), firstFailed).then(
      (lines) => (lastLines = lines),
      // Without its last lines, a failure still has its cause.
      () => undefined,
    );
    return () => abort.abort();
  });

  /** The cause leads, unless plain words about the one file that failed say more than its program does. */
  function wordsOf({ first, names, cause }: FailureGroup): { headline: string; remark: string } {
    if (detail.job.source !== undefined && names.length === 1)
      return { headline: describeFileFailure(names.join(), errors.isUnreadable(first)), remark: cause };
    const items = names.map((label) => taskName({ index: 0, label }));
    return { headline: cause, remark: t('jobs.itemsFailed', { names: formatNameSummary(items, 5) }) };
  }

  /** A program that a signal has ended cannot say why, whatever it wrote last. */
  function killedRemark({ first, cause }: FailureGroup): string {
    const outcome = translated(storedText(first.reason));
    const isKilled = (first.attempts.at(-1)?.exitCode ?? 0) > 128;
    return isKilled && !cause.includes(outcome) ? outcome : '';
  }

  $effect(() => {
    // Without its error line, a file is still named.
    if (app.connection.client !== null)
      errors.find(app.connection.client, detail.job.id, failed).catch(() => undefined);
  });
</script>

{#if groups.length > 0}
  <section class="card grid grid-cols-1 gap-2 px-3.5 py-2.5" aria-label={t('common.failed')}>
    {#each groups as group, at (group.first.index)}
      {@const machine = group.first.attempts.at(-1)?.node.name}
      {@const { headline, remark } = wordsOf(group)}
      {@const killed = killedRemark(group)}
      {@const lines = at === 0 ? lastLines : ''}
      <div class="flex items-start gap-2">
        <CircleX size={16} class="mt-0.5 shrink-0 text-(--bad-ink)" />
        <div class="min-w-0 grow wrap-anywhere">
          <p class="font-semibold">{headline}</p>
          <p class="flex flex-wrap gap-x-1 text-soft">
            {#if !lines.includes(remark)}<span>{remark}</span>{/if}
            {#if machine !== undefined && !group.cause.includes(machine)}<span
                >{t('jobs.onMachines', { names: machine })}</span
              >{/if}
          </p>
          {#if killed !== ''}<p class="text-soft">{killed}</p>{/if}
        </div>
        <IconButton icon={ScrollText} label={t('jobs.showOutput')} onclick={() => onopen(group.first.index)} />
      </div>
      {#if lines !== ''}<pre class="code-block">{lines}</pre>{/if}
    {/each}
    {#if detail.job.source !== undefined && detail.job.counts.failed > 1}<p>
        <button type="button" class="link" onclick={() => app.router.filter('tab', 'tasks')}
          >{t('jobs.seeFailures')}</button
        >
      </p>{/if}
  </section>
{/if}
