<script lang="ts">
  import CalendarClock from '@lucide/svelte/icons/calendar-clock';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import AnswerPlan from './AnswerPlan.svelte';

  /** Shows the questions for which this machine's schedules, watches and workflows wait, on every page. */
  const app = useApp();
  const shownMax = 2;
  const questions = $derived(app.overview.view?.planQuestions ?? []);
  const more = $derived(questions.length - shownMax);
</script>

<div aria-live="polite">
  {#each questions.slice(0, shownMax) as { plan, name, question } (plan)}
    <section class="ask" aria-label={t('jobs.planWaitsForAnswer', { name })}>
      <CalendarClock size={17} />
      <div class="ask-about wrap-anywhere">
        <p class="font-semibold">
          <a class="link" href="#/tasks?plan={plan}">{t('jobs.planWaitsForAnswer', { name })}</a>
        </p>
        <p class="hint">{translated(question.reason)}</p>
      </div>
      <AnswerPlan {plan} {name} {question} />
    </section>
  {/each}
  {#if more > 0}<a class="ask" href="#/tasks">{t('common.moreItems', { count: more })}</a>{/if}
</div>
