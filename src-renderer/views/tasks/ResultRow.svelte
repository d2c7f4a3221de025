<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import type { InputFile, ResultFile } from '../../../shared/contract/results.ts';
  import { formatBytes } from '../../format/bytes.ts';
  import { testSummary } from '../../format/junit-report.ts';
  import { isViewable, resultKey, resultVersion } from '../../state/job-result-list.svelte.ts';
  import type { ResultPreviewData } from '../../state/result-preview.ts';
  import ResultActions from './ResultActions.svelte';
  import ResultPreview from './ResultPreview.svelte';
  import TestResults from './TestResults.svelte';

  interface Props {
    selector: string;
    file: ResultFile;
    /** The file that this one was made from. */
    input?: InputFile;
    /** A tile of a gallery opens in its list's `ResultViewer`, so that the others stay in place. */
    isTile: boolean;
    /** Identifies the one row of the list that shows its file in full. */
    opened: string;
  }
  let { selector, file, input, isTile, opened = $bindable() }: Props = $props();
  const key = $derived(resultKey(file));
  const isOpen = $derived(opened === key);
  const version = $derived(resultVersion(file));
  let preview = $state.raw<ResultPreviewData>();
  const isThere = $derived(isViewable(file));
  const whatBecameOfIt = $derived.by(() => {
    if (file.isUndone === true) return t('jobs.resultUndone');
    return file.state === 'changed' ? t('jobs.resultChanged') : t('jobs.resultMissing');
  });
</script>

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
      <ResultActions {selector} {file} />
    </div>
  {/if}
  {#if isOpen && isThere && !isTile}
    <div class="whole">
      {#if preview?.type === 'tests'}<TestResults report={preview.report} />
      {:else}{#key version}<ResultPreview {selector} {file} large />{/key}{/if}
    </div>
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
