<script lang="ts">
  import File from '@lucide/svelte/icons/file';
  import { untrack } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
  import type { InputFile } from '../../../shared/contract/results.ts';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Meter from '../../components/Meter.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { formatNameSummary } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { resultKey } from '../../state/job-result-list.svelte.ts';
  import { waitFor } from '../../state/live-view.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import ResultRow from './ResultRow.svelte';
  import ResultViewer from './ResultViewer.svelte';

  interface Props {
    job: Job;
    /** The files are read again when this differs. */
    folderVersion: string;
    /** Whether another machine that has the results may still get more. */
    isIncomplete: boolean;
    isGallery: boolean;
    onopen: (task: number) => void;
  }
  /** A row for each input file: its progress, and then its results. */
  let { job, folderVersion, isIncomplete, isGallery, onopen }: Props = $props();
  const app = useApp();
  const refreshMs = 1_000;
  let opened = $state('');
  const selector = $derived(String(job.id));
  const total = $derived(job.source?.fileCount ?? 0);
  /** Null while anything can still change. */
  const settled = $derived(
    job.endedAt !== null && !job.delivery?.pending && !isIncomplete ? (job.delivery?.delivered ?? 0) : null,
  );
  /** Where this page and those before it start. Pages differ in length. */
  const starts = $state([0]);
  const from = $derived(starts.at(-1) ?? 0);
  let files = $state.raw<readonly InputFile[] | null>(null);
  let failure = $state.raw<Failure | null>(null);

  $effect(() => {
    const { client } = app.connection;
    void [from, folderVersion];
    if (client === null || (app.paused && untrack(() => files) !== null)) return;
    const abort = new AbortController();
    follow(client, from, settled === null, abort.signal).catch((error: unknown) => {
      if (!abort.signal.aborted) failure = failureOf(error);
    });
    return () => abort.abort();
  });

  const urgencyOf = ({ state, machines }: InputFile): number =>
    state === 'failed' || state === 'timed-out' ? 2 : Number(machines.length > 0);

  async function follow(client: SkeinClient, start: number, repeats: boolean, signal: AbortSignal): Promise<void> {
    do {
      const page = await client.results.byInput({ selector, from: start }, { signal });
      // Rows that stay the same keep their previews.
      const known = new Map(files?.map((file) => [JSON.stringify(file), file]));
      files = page.files.map((file) => known.get(JSON.stringify(file)) ?? file);
      failure = null;
      await waitFor(refreshMs, signal);
    } while (repeats && !signal.aborted);
  }
</script>

{#if failure}<FailureCard title={t('jobs.resultsLoadFailed')} {failure} />
{:else if files === null}<Skeleton rows={4} />
{:else}
  {const end = $derived(from + files.length)}
  {const rows = $derived([...files.entries()].sort(([, one], [, other]) => urgencyOf(other) - urgencyOf(one)))}
  <ul>
    {#each rows as [at, input] (from + at)}
      {#if input.state !== 'succeeded' || input.results.length === 0}
        <li class="file-row">
          <span class="hint grid h-10 place-items-center"><File size={20} /></span>
          <div class="grid wrap-anywhere">
            <button type="button" class="row-link" title={t('jobs.showOutput')} onclick={() => onopen(input.task)}>
              {input.name}
            </button>
            <span class="hint">
              {[formatBytes(input.bytes), formatNameSummary(input.machines)].filter(Boolean).join(' · ')}
            </span>
          </div>
          {#if input.percent !== undefined && input.status.kind === 'running'}
            <span class="flex items-center gap-2 whitespace-nowrap tabular-nums">
              <Meter share={input.percent / 100} widthPx={96} glides />{Math.floor(input.percent)} %
            </span>
          {:else}<TaskStateBadge kind={input.status.kind} />{/if}
        </li>
      {/if}
      {#each input.results as file (resultKey(file))}<ResultRow
          bind:opened
          {selector}
          {file}
          {input}
          isTile={isGallery}
        />{/each}
    {/each}
  </ul>
  {#if isGallery}<ResultViewer bind:opened {selector} files={rows.flatMap(([, { results }]) => results)} />{/if}
  {#if files.length < total && end > 0}
    <div class="flex items-center gap-2.5 border-t border-(--line) px-3 py-2.5">
      <span class="hint">{t('jobs.fileRange', { first: from + 1, last: end, total })}</span>
      <button
        type="button"
        class="button button-small"
        disabled={from === 0}
        onclick={() => {
          files = null;
          starts.pop();
        }}
      >
        {t('jobs.earlier')}
      </button>
      <button
        type="button"
        class="button button-small"
        disabled={end >= total}
        onclick={() => {
          starts.push(end);
          files = null;
        }}
      >
        {t('common.later')}
      </button>
    </div>
  {/if}
{/if}
