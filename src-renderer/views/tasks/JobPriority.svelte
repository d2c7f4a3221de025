<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Controls for an unfinished job: its priority, and whether it is held. */
  const { job }: { job: Job } = $props();
  const app = useApp();
  const selector = $derived(String(job.id));
  /** Skein's own hold ends by itself; the user can only add theirs. */
  const isHeld = $derived(job.held === true && job.heldAutomatically !== true);
  const priorities = { high: t('jobs.beforeOthers'), normal: t('jobs.inTurn'), low: t('jobs.afterOthers') } as const;

  const arrange = (wish: { held?: boolean; priority?: keyof typeof priorities }): unknown =>
    app.notices.attempt(() => app.client.tasks.arrange({ selector, ...wish }));
  const isPriority = (word: string): word is keyof typeof priorities => word in priorities;
</script>

<select
  class="field turn"
  aria-label={t('jobs.priorityTooltip')}
  value={job.priority ?? 'normal'}
  onchange={({ currentTarget: { value } }) => isPriority(value) && void arrange({ priority: value })}
>
  {#each Object.entries(priorities) as [word, text] (word)}<option value={word}>{text}</option>{/each}
</select>
<button
  type="button"
  class="button"
  title={isHeld ? undefined : t('jobs.holdTooltip')}
  onclick={() => void arrange({ held: !isHeld })}
  >{#if isHeld}<Play size={15} />{t('jobs.resumeJob')}{:else}<Pause size={15} />{t('jobs.hold')}{/if}</button
>

<style>
  .turn {
    width: auto;
  }
</style>
