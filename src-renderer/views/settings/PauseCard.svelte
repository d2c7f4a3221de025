<script lang="ts">
  import { formatAge, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const paused = $derived(app.overview.view?.self.paused ?? null);
  const minuteMs = 60_000;
  const spans: readonly { word: string; forMs: number | null }[] = [
    { word: '15 min', forMs: 15 * minuteMs },
    { word: '1 h', forMs: 60 * minuteMs },
    { word: '3 h', forMs: 180 * minuteMs },
    { word: t('common.untilIResume'), forMs: null },
  ];
  let busy = $state(false);

  async function change(action: () => Promise<unknown>): Promise<void> {
    busy = true;
    await app.notices.attempt(action);
    busy = false;
  }
</script>

<section class="card" aria-labelledby="pause-title">
  <div class="card-head"><h2 id="pause-title">{t('common.pause')}</h2></div>
  <div class="card-body flex flex-wrap items-center justify-between gap-3">
    {#if paused}
      <p>
        {paused.until === null
          ? t('settings.pausedIndefinitely')
          : t('settings.pausedUntil', {
              time: formatClock(paused.until, app.clock.wallTime),
              age: formatAge(Math.max(0, paused.until - app.clock.wallTime)),
            })}
      </p>
      <button
        type="button"
        class="button button-primary"
        disabled={busy}
        onclick={() => void change(() => app.client.policy.resume())}>{t('common.resume')}</button
      >
    {:else}
      <p class="hint">{t('settings.pauseHint')}</p>
      <div class="flex flex-wrap gap-2" role="group" aria-label={t('common.pauseThisMachine')}>
        {#each spans as span (span.word)}<button
            type="button"
            class="button"
            disabled={busy}
            onclick={() => void change(() => app.client.policy.pause({ forMs: span.forMs }))}>{span.word}</button
          >{/each}
      </div>
    {/if}
  </div>
</section>
