<script lang="ts">
  import type { JobDetail } from '../../../shared/contract/job-views.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatBytes } from '../../format/bytes.ts';

  /** The files that a job's tasks have fetched beyond the named ones, and those that were kept from them. */
  const { detail }: { detail: JobDetail } = $props();
  const { fetched, withheld } = $derived(detail);
</script>

{#snippet rest(count: number)}
  {#if count > 0}<li>{t('jobs.furtherFiles', { count })}</li>{/if}
{/snippet}

{#if fetched !== undefined}
  <details>
    <summary class="disclosure hint">
      {t('jobs.fetchedFiles', { count: fetched.count, size: formatBytes(fetched.bytes) })}
    </summary>
    <ul class="hint mt-1 grid gap-1 wrap-anywhere">
      {#each fetched.paths as path, index (index)}<li><code>{path}</code></li>{/each}
      {@render rest(fetched.count - fetched.paths.length)}
    </ul>
  </details>
{/if}
{#if withheld !== undefined}
  <details>
    <summary class="disclosure hint">{t('jobs.withheldFiles', { count: withheld.count })}</summary>
    <ul class="hint mt-1 grid gap-1 wrap-anywhere">
      {#each withheld.files as { path, reason }, index (index)}<li><code>{path}</code>: {reason}</li>{/each}
      {@render rest(withheld.count - withheld.files.length)}
    </ul>
  </details>
{/if}
