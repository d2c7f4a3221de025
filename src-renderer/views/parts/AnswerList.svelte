<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { AnswerRow } from './answer-rows.ts';

  /** Remembered answers, each with the button that takes it back. */
  const { rows, shownMax }: { rows: readonly AnswerRow[]; shownMax: number } = $props();
  const app = useApp();
  const verdicts = {
    allowed: { label: t('settings.answerAllowed'), tone: 'tone-good' },
    readable: { label: t('settings.answerMayRead'), tone: 'tone-good' },
    changeable: { label: t('settings.answerMayChange'), tone: 'tone-good' },
    refused: { label: t('settings.answerRefused'), tone: 'tone-quiet' },
    limited: { label: t('settings.answerLimited'), tone: 'tone-quiet' },
  };
  let showsAll = $state(false);

  async function takeBack({ forget }: AnswerRow): Promise<void> {
    await app.notices.attempt(() => app.client.files.forgetAnswers(forget));
    app.questions.revision += 1;
  }
</script>

<ul class="@container">
  {#each showsAll ? rows : rows.slice(0, shownMax) as row (row.key)}
    <li>
      <span class={['chip justify-self-start', verdicts[row.verdict].tone]}>{verdicts[row.verdict].label}</span>
      <span class="wrap-anywhere">{row.text}</span>
      <button
        type="button"
        class="button button-small"
        aria-label={t('settings.takeBackAnswer', { answer: row.text })}
        onclick={() => void takeBack(row)}
      >
        {t('common.takeBack')}
      </button>
    </li>
  {/each}
</ul>
{#if !showsAll && rows.length > shownMax}
  <button type="button" class="button button-small justify-self-start" onclick={() => (showsAll = true)}>
    {t('settings.answersShowAll', { count: rows.length })}
  </button>
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: 9.5rem minmax(0, 1fr) auto;
    align-items: center;
    gap: 10px;
    padding-block: 5px;
    border-block-start: 1px solid var(--line);
  }
  @container (width < 480px) {
    li {
      grid-template-columns: minmax(0, 1fr) auto;
      row-gap: 2px;
    }
    .chip {
      grid-column: 1 / -1;
    }
  }
</style>
