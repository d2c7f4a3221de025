<script lang="ts">
  import type { JobDetail } from '../../../shared/contract/tasks.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Shown when a job waits because of settings that only a machine's owner can change. */
  const { detail, owner }: { detail: JobDetail; owner: NonNullable<JobDetail['owner']> } = $props();
  const app = useApp();
  const isHere = $derived(owner.id === app.overview.view?.self.id);

  /** Opens the submit form with this job, without its machine constraint. The waiting job stays until it is cancelled. */
  async function elsewhere(): Promise<void> {
    const asked = await app.notices.attempt(() => app.client.tasks.asked({ selector: String(detail.job.id) }));
    if (asked?.submission == null) return;
    const { on: _on, ...submission } = asked.submission;
    app.draft.fill(submission);
    app.router.go('tasks', 'new');
  }
</script>

<div class="caution switch">
  {#if isHere}
    <span>{t('jobs.blockedByOwnPolicy')}</span>
    <button type="button" class="button button-small" onclick={() => app.router.go('settings')}
      >{t('jobs.changePolicy')}</button
    >
  {:else}
    <span>{t('jobs.blockedByOwner', { name: owner.name })}</span>
    {#if detail.on !== undefined && detail.job.submitter.id === app.overview.view?.self.id}<button
        type="button"
        class="button button-small"
        onclick={() => void elsewhere()}>{t('jobs.submitForAny')}</button
      >{/if}
  {/if}
</div>

<style>
  .switch {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 16px;
  }
  .switch span {
    flex: 1 1 320px;
  }
</style>
