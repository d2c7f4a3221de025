<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import CloudOff from '@lucide/svelte/icons/cloud-off';
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import type { ResultSelection } from '../../../shared/contract/results.ts';
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { isPicture, isVideo } from '../../../shared/domain/media-types.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { isPresent, JobResultList, resultKey, saveResults } from '../../state/job-result-list.svelte.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { showFile } from '../parts/show-file.ts';
  import InputFileList from './InputFileList.svelte';
  import ResultRow from './ResultRow.svelte';
  import ResultViewer from './ResultViewer.svelte';
  import SpaceSaved from './SpaceSaved.svelte';
  import { waitFor } from '../../state/live-view.svelte.ts';

  interface Props {
    detail: JobDetail;
    /** The files are read again when this differs. */
    folderVersion: string;
    onopen: (task: number) => void;
  }
  const { detail, folderVersion, onopen }: Props = $props();
  const app = useApp();
  const results = new JobResultList();
  const desktop = window.skein;
  let opened = $state('');
  const selector = $derived(String(detail.job.id));
  const delivered = $derived(detail.job.delivery?.delivered ?? 0);
  const hasSource = $derived(detail.job.source !== undefined);
  const { submitter } = $derived(detail.job);
  const isAway = $derived(app.peers.view?.peers.some(({ id, state }) => id === submitter.id && state !== 'online'));
  const hasEnded = $derived(detail.job.endedAt !== null);
  const pollMs = 1_500;
  const hasFiles = $derived(results.files.length > 0 && results.failure === null);
  const presentCount = $derived(results.files.filter(isPresent).length);
  const succeeded = $derived(detail.job.counts.succeeded);
  /** Until the first results arrive, the input is the best guess of what they will be. */
  const names = $derived(hasFiles ? results.files.map(({ name }) => name) : [detail.job.source?.firstFile ?? '']);
  const isGallery = $derived(names.filter((name) => isPicture(name) || isVideo(name)).length > names.length / 2);

  $effect(() => {
    // Read these values so that the list reloads when results arrive or are undone.
    void [delivered, succeeded, isAway, hasEnded, folderVersion];
    const abort = new AbortController();
    if (app.connection.client !== null) void follow(app.connection.client, abort.signal);
    return () => abort.abort();
  });

  /** Another machine does not announce that its last results have arrived. */
  async function follow(client: SkeinClient, signal: AbortSignal): Promise<void> {
    do {
      await results.read(client, selector, 0);
      await waitFor(pollMs, signal);
    } while (!signal.aborted && results.isIncomplete && hasEnded && !isAway);
  }

  const save = (wanted: ResultSelection): Promise<unknown> =>
    app.notices.attempt(() => saveResults(app.client, wanted));
</script>

<section
  class={['card', { gallery: isGallery }]}
  aria-label={t('jobs.results')}
  hidden={!hasSource && !hasFiles && (results.failure === null || succeeded === 0)}
>
  {#if results.failure?.code === 'peer-unreachable'}<p class="head" role="status">
      <CloudOff size={17} /><span>
        {isAway ? t('jobs.filesUnreachable', { name: submitter.name }) : translated(results.failure.message)}
      </span>
    </p>
  {:else if results.failure}<FailureCard title={t('jobs.resultsLoadFailed')} failure={results.failure} />
  {:else if presentCount > 0 || (hasFiles && results.next !== null)}
    <div class="head">
      {#if isGallery && hasSource}<SpaceSaved
          job={detail.job}
          {folderVersion}
          isIncomplete={results.isIncomplete}
        />{/if}
      <span class="text-soft">
        {t('common.fileCount', { count: presentCount })}{results.next === null ? '' : ` ${t('jobs.andMore')}`}
        {#if results.folder === null}{t('jobs.resultsOn', { machine: results.at })}{:else}{t('jobs.in')}
          <code>{results.folder}</code>{/if}
      </span>
      {#if results.folder !== null}<CopyButton text={results.folder} label={t('jobs.copyFolderPath')} />{/if}
      {#if !desktop && results.canReveal}<button
          type="button"
          class="button button-small"
          onclick={() => void app.notices.attempt(() => app.client.results.reveal({ selector }))}
        >
          <FolderOpen size={14} />{t('jobs.openFolder')}
        </button>{/if}
      {#if !desktop || results.folder === null}<button
          type="button"
          class="button button-small"
          title={t('jobs.zipTooltip')}
          onclick={() => void save({ selector })}
        >
          <Download size={14} />{t('jobs.downloadAll')}
        </button>
      {:else}<button
          type="button"
          class="button button-small"
          onclick={() =>
            void showFile(app, [...results.files.slice(0, 5).map(({ place }) => place), results.folder ?? ''], false)}
        >
          <FolderOpen size={14} />{t('jobs.openFolder')}
        </button>
      {/if}
    </div>
  {/if}
  {#if hasSource}<InputFileList
      job={detail.job}
      {folderVersion}
      isIncomplete={results.isIncomplete}
      {isGallery}
      {onopen}
    />{/if}
  {#if hasFiles && !hasSource}
    <ul>
      {#each results.files as file (resultKey(file))}<ResultRow
          bind:opened
          {selector}
          {file}
          isTile={isGallery}
        />{/each}
    </ul>
    {#if results.next !== null}<p class="more">
        <button
          type="button"
          class="button button-small"
          onclick={() => void results.read(app.client, selector, results.next ?? 0)}
        >
          {t('jobs.showMore')}
        </button>
      </p>{/if}
  {/if}
</section>
{#if isGallery && !hasSource}<ResultViewer bind:opened {selector} files={results.files} />{/if}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 10px;
    padding: 10px 14px;
    border-bottom: 1px solid var(--line);
  }
  .head span {
    flex: 1;
    min-width: 200px;
    overflow-wrap: anywhere;
  }
  /* Pictures and films are tiles. */
  .gallery :global(ul:has(> .file-row)) {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(168px, 45%), 1fr));
    gap: 12px;
    padding: 14px;
    reading-flow: grid-order;
  }
  .gallery :global(.file-row) {
    padding: 0;
    border: 0;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    font-size: 12.5px;
  }
  .gallery :global(.file-row > :first-child) {
    width: 100%;
    height: auto;
    aspect-ratio: 3 / 2;
    border-radius: var(--radius-small);
    background: var(--surface-sunken);
  }
  .gallery :global(.file-row > :nth-child(3)) {
    position: absolute;
    inset-block-start: 6px;
    inset-inline-end: 6px;
  }
  .gallery :global(.file-row .row-link::after) {
    content: '';
    position: absolute;
    inset: 0;
  }
  /* What has arrived comes before what is still being made. */
  .gallery :global(.file-row:not(.result)) {
    order: 1;
  }
  .more {
    padding: 10px 12px;
    border-top: 1px solid var(--line);
  }
</style>
