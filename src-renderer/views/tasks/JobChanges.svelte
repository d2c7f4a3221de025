<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Undo from '@lucide/svelte/icons/undo-2';
  import type { ChangeReportView } from '../../../shared/contract/results.ts';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { changeRows, plannedRows, type ChangeRow } from './change-rows.ts';

  /** What a finished job of this machine has done to its folder. The two dry runs tell what is there now. */
  const { job }: { job: Job } = $props();
  const app = useApp();
  type Action = 'apply' | 'undo';
  const selector = $derived(String(job.id));
  const delivered = $derived(job.delivery?.delivered);
  /** A summary that differs means that the folder was changed from elsewhere, such as the command line. */
  const summary = $derived(job.delivery?.remarks?.join());
  let reports = $state.raw<Record<Action, ChangeReportView> | null>(null);
  let asked = $state<Action | null>(null);
  const rows = $derived(reports === null ? [] : changeRows(reports));
  let isOpen = $derived(job.source === undefined || reports?.apply.fileCount !== 0);

  async function read(): Promise<void> {
    const request = { selector, dryRun: true };
    const [apply, undo] = await Promise.all([app.client.results.apply(request), app.client.results.undo(request)]);
    reports = { apply, undo };
  }

  $effect(() => {
    void [delivered, summary];
    // The job's summary says why nothing can be applied yet, and an old job has no record.
    if (app.connection.client !== null) read().catch(() => (reports = null));
  });

  const ask = (action: Action): Promise<unknown> => app.notices.attempt(() => read().then(() => (asked = action)));

  async function carryOut(action: Action): Promise<void> {
    const { fileCount: count, leftCount: left } = await app.client.results[action]({ selector });
    app.notices.good(
      action === 'undo' ? t('jobs.undone', { count }) : t('jobs.applied', { count }),
      left === 0 ? '' : t('jobs.filesLeft', { left }),
    );
    await read();
  }
</script>

{#snippet list(shown: readonly ChangeRow[], sources: readonly ChangeReportView[])}
  {@const more = sources.reduce(
    (sum, each) => sum + each.fileCount + each.leftCount - each.files.length - each.left.length,
    0,
  )}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ul class="grid max-h-48 gap-1 overflow-y-auto" tabindex="0" aria-label={t('jobs.files')}>
    {#each shown as { path, word, tone, note } (path)}
      <li class="flex items-baseline gap-2.5">
        <span class="chip tone-{tone} min-w-20 justify-center">{word}</span>
        <span class="wrap-anywhere"><code>{path}</code> <span class="hint">{note}</span></span>
      </li>
    {/each}
    {#if more > 0}<li class="hint">{t('common.moreItems', { count: more })}</li>{/if}
  </ul>
{/snippet}

{#if reports !== null && rows.length > 0}
  <section class="card flex flex-wrap items-start gap-2 px-4.5 py-3" aria-label={t('jobs.changes')}>
    <!-- The list of results already names the files of a job over files. -->
    <details class="min-w-0 grow basis-60" bind:open={isOpen}>
      <summary class="py-1.5 wrap-anywhere"
        ><strong>{t('jobs.changes')}</strong> <span class="hint">{reports.undo.folder}</span></summary
      >
      {#if isOpen}{@render list(rows, [reports.apply, reports.undo])}{/if}
    </details>
    <button
      type="button"
      class="button"
      class:button-primary={reports.apply.fileCount > 0}
      disabled={reports.apply.fileCount === 0}
      onclick={() => void ask('apply')}><Check size={15} />{t('jobs.apply')}</button
    >
    <button type="button" class="button" disabled={reports.undo.fileCount === 0} onclick={() => void ask('undo')}
      ><Undo size={15} />{t('jobs.undo')}</button
    >
  </section>
{/if}
{#if asked !== null && reports !== null}
  {@const action = asked}
  {@const act = action === 'undo' ? t('jobs.undo') : t('jobs.apply')}
  <ConfirmDialog
    title={action === 'undo' ? t('jobs.undoTitle') : t('jobs.applyTitle')}
    words={{ keep: t('common.cancel'), act, acting: act }}
    tone="primary"
    failureTitle={t('common.actionFailed')}
    run={() => carryOut(action)}
    onclose={() => (asked = null)}
  >
    <p class="wrap-anywhere">{t('jobs.changesEffect', { folder: reports[action].folder })}</p>
    {@render list(plannedRows(reports[action], action), [reports[action]])}
  </ConfirmDialog>
{/if}
