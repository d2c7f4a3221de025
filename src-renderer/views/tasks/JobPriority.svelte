<script lang="ts">
  import type { Job } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { job }: { job: Job } = $props();
  const app = useApp();
  const selector = $derived(String(job.id));
  const priorities = { high: t('jobs.beforeOthers'), normal: t('jobs.inTurn'), low: t('jobs.afterOthers') } as const;

  const arrange = (priority: keyof typeof priorities): unknown =>
    app.notices.attempt(() => app.client.tasks.arrange({ selector, priority }));
  const isPriority = (word: string): word is keyof typeof priorities => word in priorities;
</script>

<select
  class="field turn"
  aria-label={t('jobs.priorityTooltip')}
  value={job.priority ?? 'normal'}
  onchange={({ currentTarget: { value } }) => isPriority(value) && void arrange(value)}
>
  {#each Object.entries(priorities) as [word, text] (word)}<option value={word}>{text}</option>{/each}
</select>

<style>
  .turn {
    width: auto;
  }
</style>
