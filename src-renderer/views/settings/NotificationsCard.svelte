<script lang="ts">
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import type { NotificationKind } from '../../state/system-notifications.svelte.ts';
  import { t } from '../../../shared/language/words.ts';

  const app = useApp();
  const words: Readonly<Record<NotificationKind, string>> = {
    jobs: t`A job of mine has ended that took more than 30 seconds`,
    requests: t`A machine asks to join`,
    questions: t`Another machine wants to run something here, and I am asked first`,
    arrivals: t`Somebody sends a file or a text`,
    plug: t`Somebody elsewhere pulls the plug of this machine`,
  };
</script>

{#if app.news.leave !== 'none'}
  <section class="card" aria-labelledby="news-title">
    <div class="card-head"><h2 id="news-title">{t`Tell me while I look at something else`}</h2></div>
    <div class="card-body grid gap-3">
      {#if app.news.leave === 'open'}
        <div class="flex flex-wrap items-center justify-between gap-3">
          <p class="hint">{t`The browser asks once whether this page may.`}</p>
          <button type="button" class="button button-primary" onclick={() => void app.news.ask()}
            >{t`Let Skein tell me`}</button
          >
        </div>
      {:else if app.news.leave === 'refused'}
        <p class="hint">
          {t`This browser was told not to show notifications of this page. Its settings for the page can change that.`}
        </p>
      {:else}
        {#each Object.entries(words) as [kind, text] (kind)}
          <CheckBox
            checked={!app.news.silent.has(kind as NotificationKind)}
            {text}
            onchange={(on) => app.news.set(kind as NotificationKind, on)}
          />
        {/each}
      {/if}
    </div>
  </section>
{/if}
