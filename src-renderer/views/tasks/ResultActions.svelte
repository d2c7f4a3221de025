<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import ExternalLink from '@lucide/svelte/icons/external-link';
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import type { ResultFile } from '../../../shared/contract/results.ts';
  import { safeMediaType } from '../../../shared/domain/media-types.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { isLocal, saveResults } from '../../state/job-result-list.svelte.ts';
  import { showFile } from '../parts/show-file.ts';

  /** Opens a result that is on this desktop, and downloads any other. */
  const { selector, file }: { selector: string; file: ResultFile } = $props();
  const app = useApp();
  const desktop = window.skein;
</script>

{#if desktop && isLocal(file)}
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
