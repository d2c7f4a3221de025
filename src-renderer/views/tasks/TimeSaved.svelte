<script lang="ts">
  import Timer from '@lucide/svelte/icons/timer';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { estimateAloneMs } from './time-saved.ts';

  /** For a job of this machine that has succeeded. */
  const { selector, tookMs }: { selector: string; tookMs: number } = $props();
  const app = useApp();
  /** Smaller differences are within the error of the estimate. */
  const savedMsMin = 2_000;
  const self = $derived(app.overview.view?.self);
  const timeline = $derived(app.connection.client?.tasks.timeline({ selector }).catch(() => null));
</script>

{#await timeline then found}
  {@const aloneMs = found && self ? estimateAloneMs(found, self.id, self.slots) : null}
  {#if aloneMs !== null && aloneMs - tookMs >= savedMsMin}
    <p class="saved">
      <Timer size={16} />{t('jobs.timeSaved', { saved: formatAge(aloneMs - tookMs), alone: formatAge(aloneMs) })}
    </p>
  {:else if aloneMs !== null}<p class="hint">{t('jobs.noTimeSaved')}</p>{/if}
{/await}

<style>
  .saved {
    display: flex;
    align-items: center;
    gap: 8px;
    color: var(--good-ink);
    font-weight: 560;
  }
</style>
