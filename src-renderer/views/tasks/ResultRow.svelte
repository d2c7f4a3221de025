<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import ExternalLink from '@lucide/svelte/icons/external-link';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import { t } from '../../../shared/language/i18n.ts';
  import type { InputFile, ResultFile } from '../../../shared/contract/results.ts';
  import { safeMediaType } from '../../../shared/domain/media-types.ts';
  import Dialog from '../../components/Dialog.svelte';
  import { formatBytes } from '../../format/bytes.ts';
  import { testSummary } from '../../format/junit-report.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { saveResults } from '../../state/job-result-list.svelte.ts';
  import type { ResultPreviewData } from '../../state/result-preview.ts';
  import { showFile } from '../parts/show-file.ts';
  import ResultPreview from './ResultPreview.svelte';
  import TestResults from './TestResults.svelte';

  interface Props {
    selector: string;
    file: ResultFile;
    /** The file that this one was made from. */
    input?: InputFile;
    isLocal: boolean;
    /** A tile of a gallery opens above the page, so that the others stay in place. */
    isTile: boolean;
    /** Identifies the one row of the list that shows its file in full. */
    opened: string;
  }
  let { selector, file, input, isLocal, isTile, opened = $bindable() }: Props = $props();
  const app = useApp();
  const desktop = window.skein;
  const key = $derived(`${file.task}/${file.name}`);
  const isOpen = $derived(opened === key);
  /** Apply and Undo change what is at a result's place. */
  const version = $derived([file.state, file.place, file.bytes].join());
  let preview = $state.raw<ResultPreviewData>();
  /** A changed file is only available on the machine where it was changed. */
  const isThere = $derived(file.state === 'there' || (file.state === 'changed' && isLocal));
  const whatBecameOfIt = $derived.by(() => {
    if (file.isUndone === true) return t('jobs.resultUndone');
    return file.state === 'changed' ? t('jobs.resultChanged') : t('jobs.resultMissing');
  });
</script>

{#snippet whole()}
  <div class="whole">
    {#if preview?.type === 'tests'}<TestResults report={preview.report} />
    {:else}{#key version}<ResultPreview {selector} {file} large />{/key}{/if}
  </div>
{/snippet}

<li class="file-row result">
  {#if !isThere}<span></span>{:else}{#key version}<ResultPreview
        {selector}
        {file}
        onread={(read) => (preview = read)}
      />{/key}{/if}
  <div class="name">
    {#if !isThere}<bdi>{file.name}</bdi>
    {:else}<button type="button" class="row-link" aria-expanded={isOpen} onclick={() => (opened = isOpen ? '' : key)}>
        <bdi>{file.name}</bdi>
      </button>{/if}
    <span class="hint" title={input?.name}>
      {#if input !== undefined}<span class="origin">
          {`${input.name}, `}
        </span>{`${formatBytes(input.bytes)} → `}{/if}{formatBytes(file.bytes)}{file.state === 'there'
        ? ''
        : ` ${whatBecameOfIt}`}{preview?.type === 'tests' ? ` · ${testSummary(preview.report)}` : ''}
    </span>
  </div>
  {#if isThere}
    <div class="acts">
      {#if desktop && isLocal}
        {#if safeMediaType(file.name) !== null}<button
            type="button"
            class="button button-small button-icon"
            title={t('jobs.openFile', { name: file.name })}
            aria-label={t('jobs.openFile', { name: file.name })}
            onclick={() => void showFile(app, [file.place], true)}
          >
            <ExternalLink size={14} />
          </button>{/if}
        <button
          type="button"
          class="button button-small button-icon"
          title={t('jobs.revealTooltip')}
          aria-label={t('jobs.revealFile', { name: file.name })}
          onclick={() => void showFile(app, [file.place], false)}
        >
          <FolderOpen size={14} />
        </button>
      {:else}<button
          type="button"
          class="button button-small button-icon"
          title={t('jobs.download')}
          aria-label={t('jobs.downloadFile', { name: file.name })}
          onclick={() =>
            void app.notices.attempt(() => saveResults(app.client, { selector, task: file.task, path: file.path }))}
        >
          <Download size={14} />
        </button>{/if}
    </div>
  {/if}
  {#if isOpen && isThere}
    {#if isTile}<Dialog title={file.name} width="wide" onclose={() => (opened = '')}>{@render whole()}</Dialog>
    {:else}{@render whole()}{/if}
  {/if}
</li>

<style>
  .name {
    display: grid;
    overflow-wrap: anywhere;
  }
  .acts {
    display: flex;
    gap: 6px;
  }
  :global(.gallery) .origin {
    display: none;
  }
  @media (hover: hover) {
    :global(.gallery) .file-row:not(:hover, :focus-within) .acts {
      opacity: 0;
    }
  }
  .whole {
    grid-column: 1 / -1;
    padding-block: 6px;
  }
</style>
