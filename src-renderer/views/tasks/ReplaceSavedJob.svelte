<script lang="ts">
  import type { SavedJob } from '../../../shared/contract/job-files.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { recipeTitle } from '../recipes/recipes.ts';

  interface Props {
    /** The job that has the name now. */
    job: SavedJob;
    replace: () => Promise<void>;
    onclose: () => void;
  }
  const { job, replace, onclose }: Props = $props();
</script>

<ConfirmDialog
  title={t('newJob.replaceSaved', { name: job.name })}
  words={{ keep: t('common.keepIt'), act: t('newJob.replace'), acting: t('newJob.replacing') }}
  failureTitle={t('newJob.replaceFailed')}
  run={replace}
  {onclose}
>
  <p class="wrap-anywhere">
    {job.by === null
      ? t('newJob.replacesBuiltIn', { title: recipeTitle(job) })
      : t('newJob.replacesSaved', { machine: job.by.name })}
  </p>
  {#if job.by !== null}<pre class="code-block">{job.text}</pre>{/if}
  <p class="hint">{t('newJob.renameToKeepBoth')}</p>
</ConfirmDialog>
