<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import ExternalLink from '@lucide/svelte/icons/external-link';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import PackageOpen from '@lucide/svelte/icons/package-open';
  import { SvelteMap } from 'svelte/reactivity';
  import type { ResultFile, ResultSelection } from '../../../shared/contract/results.ts';
  import type { JobDetail } from '../../../shared/contract/tasks.ts';
  import { safeMediaType } from '../../../shared/domain/media-types.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import EmptyState from '../../components/EmptyState.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { testSummary } from '../../format/junit-report.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { JobResultList, saveResults } from '../../state/job-result-list.svelte.ts';
  import type { ResultPreviewData } from '../../state/result-preview.ts';
  import ResultPreview from './ResultPreview.svelte';
  import TestResults from './TestResults.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const { detail }: { detail: JobDetail } = $props();
  const app = useApp();
  const results = new JobResultList();
  const desktop = window.skein;
  const selector = $derived(String(detail.job.id));
  const delivered = $derived(detail.job.delivery?.delivered ?? 0);
  let opened = $state('');
  const previews = new SvelteMap<string, ResultPreviewData>();
  const keyOf = (file: ResultFile): string => `${file.task}/${file.name}`;
  /** Whether a result can be read. A changed file is only available on the machine where it was changed. */
  const isThere = ({ state }: ResultFile): boolean => state === 'there' || (state === 'changed' && results.at === '');

  $effect(() => {
    // Read these values so that the list reloads when more results arrive.
    void [delivered, detail.job.counts.succeeded];
    if (app.connection.client !== null) void results.read(app.connection.client, selector, 0);
  });

  const save = (wanted: ResultSelection): Promise<unknown> =>
    app.notices.attempt(() => saveResults(app.client, wanted));
</script>

<section class="card" aria-label={t('jobs.results')}>
  {#if results.failure}<FailureCard title={t('jobs.resultsLoadFailed')} failure={results.failure} />
  {:else if !results.isRead}<Skeleton rows={4} />
  {:else if results.files.length === 0}
    <EmptyState icon={PackageOpen} title={t('jobs.noFilesYet')}>
      {detail.outputs.length === 0 && detail.createdFiles !== true
        ? t('jobs.noOutputsRequested')
        : t('jobs.resultsPending')}
    </EmptyState>
  {:else}
    <div class="head">
      <span
        >{t('common.fileCount', { count: results.files.length })}{results.next === null ? '' : ` ${t('jobs.andMore')}`}
        {#if results.folder === null}{t('jobs.resultsOn', { machine: results.at })}{:else}{t('jobs.in')}
          <code>{results.folder}</code>{/if}</span
      >
      {#if results.folder !== null}<CopyButton text={results.folder} label={t('jobs.copyFolderPath')} />{/if}
      {#if !desktop && results.canReveal}<button
          type="button"
          class="button button-small"
          onclick={() => void app.notices.attempt(() => app.client.results.reveal({ selector }))}
          ><FolderOpen size={14} />{t('jobs.openFolder')}</button
        >{/if}
      {#if !desktop}<button
          type="button"
          class="button button-small"
          title={t('jobs.zipTooltip')}
          onclick={() => void save({ selector })}><Download size={14} />{t('jobs.downloadAll')}</button
        >
      {:else if results.folder !== null}<button
          type="button"
          class="button button-small"
          onclick={() => void desktop.showFile(results.files[0]?.place ?? '', false)}
          ><FolderOpen size={14} />{t('jobs.openFolder')}</button
        >
      {:else}<span class="hint">{t('jobs.downloadInBrowser')} <code>skein open</code></span>{/if}
    </div>
    <ul>
      {#each results.files as file (keyOf(file))}
        {@const key = keyOf(file)}
        {@const preview = previews.get(key)}
        <li>
          {#if !isThere(file)}<span></span>{:else}<ResultPreview
              {selector}
              {file}
              onread={(read) => previews.set(key, read)}
            />{/if}
          <div class="name">
            {#if !isThere(file)}<span>{file.name}</span>
            {:else}<button
                type="button"
                class="row-link"
                aria-expanded={opened === key}
                onclick={() => (opened = opened === key ? '' : key)}>{file.name}</button
              >{/if}
            <span class="hint"
              >{formatBytes(file.bytes)}{file.state === 'there'
                ? ''
                : file.state === 'changed'
                  ? ` ${t('jobs.resultChanged')}`
                  : ` ${t('jobs.resultMissing')}`}{preview?.type === 'tests'
                ? ` · ${testSummary(preview.report)}`
                : ''}</span
            >
          </div>
          {#if isThere(file)}
            <div class="acts">
              {#if desktop && results.folder !== null}
                {#if safeMediaType(file.name) !== null}<button
                    type="button"
                    class="button button-small button-icon"
                    title={t('jobs.openFile', { name: file.name })}
                    aria-label={t('jobs.openFile', { name: file.name })}
                    onclick={() => void desktop.showFile(file.place, true)}><ExternalLink size={14} /></button
                  >{/if}
                <button
                  type="button"
                  class="button button-small button-icon"
                  title={t('jobs.revealTooltip')}
                  aria-label={t('jobs.revealFile', { name: file.name })}
                  onclick={() => void desktop.showFile(file.place, false)}><FolderOpen size={14} /></button
                >
              {:else if !desktop}<button
                  type="button"
                  class="button button-small button-icon"
                  title={t('jobs.download')}
                  aria-label={t('jobs.downloadFile', { name: file.name })}
                  onclick={() => void save({ selector, task: file.task, path: file.path })}
                  ><Download size={14} /></button
                >{/if}
            </div>
          {/if}
          {#if opened === key}<div class="whole">
              {#if preview?.type === 'tests'}<TestResults report={preview.report} />
              {:else}<ResultPreview {selector} {file} large />{/if}
            </div>{/if}
        </li>
      {/each}
    </ul>
    {#if results.next !== null}<p class="more">
        <button
          type="button"
          class="button button-small"
          onclick={() => void results.read(app.client, selector, results.next ?? 0)}>{t('jobs.showMore')}</button
        >
      </p>{/if}
  {/if}
</section>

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
  li {
    position: relative;
    display: grid;
    grid-template-columns: 56px minmax(0, 1fr) auto;
    align-items: center;
    gap: 4px 14px;
    padding: 7px 14px;
  }
  li + li {
    border-top: 1px solid color-mix(in oklab, var(--line), transparent 35%);
  }
  .name {
    display: grid;
    overflow-wrap: anywhere;
  }
  .acts {
    display: flex;
    gap: 6px;
  }
  .whole {
    grid-column: 1 / -1;
    padding-block: 6px;
  }
  .more {
    padding: 10px 12px;
    border-top: 1px solid var(--line);
  }
</style>
