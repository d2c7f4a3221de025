<script lang="ts">
  import CalendarClock from '@lucide/svelte/icons/calendar-clock';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import Pause from '@lucide/svelte/icons/pause';
  import Pencil from '@lucide/svelte/icons/pencil';
  import Play from '@lucide/svelte/icons/play';
  import Trash from '@lucide/svelte/icons/trash';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
  import { planRunLabels } from '../../../shared/domain/plan.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { formatMoment } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import AnswerPlan from './AnswerPlan.svelte';
  import IconButton from './IconButton.svelte';
  import { isStuck, planName, planOutlook, planTrigger, runTone, wasSkipped } from './plan-rows.ts';
  import PlanDetails from './PlanDetails.svelte';
  import PlanRunMark from './PlanRunMark.svelte';

  const { plan }: { plan: Plan } = $props();
  const app = useApp();
  const runsShown = 5;
  const operation = new Operation();
  const name = $derived(planName(plan));
  const selector = $derived(String(plan.id));
  const isOpen = $derived(app.router.route.filters['plan'] === selector);
  const { problem, question } = $derived(plan);
  const last = $derived(plan.runs[0]);
  const tone = $derived(question !== undefined ? 'tone-warn' : problem !== undefined ? 'tone-bad' : 'tone-accent');
  const failedCount = $derived(plan.watch?.failed.length ?? 0);
  const isPaused = $derived(plan.state === 'paused');
  let isRemoving = $state(false);

  const act = (work: () => Promise<unknown>): void => void operation.run(() => app.notices.attempt(work));

  async function runNow(): Promise<void> {
    const { job, steps } = await app.client.plans.now({ selector });
    app.notices.good(steps ? t('newJob.stepsSubmitted') : t('jobs.planStarted', { job, name }));
  }

  async function remove(): Promise<void> {
    const removed = t('jobs.planRemoved', { name });
    await app.client.plans.remove({ selector });
    app.notices.good(removed);
  }

  const describeRun = ({ dueAt, state }: PlanRun): string =>
    `${formatMoment(dueAt)}: ${translated(planRunLabels[state])}`;
</script>

<li>
  <button
    type="button"
    class="what"
    aria-expanded={isOpen}
    onclick={() => app.router.filter('plan', isOpen ? '' : selector)}
  >
    <ChevronRight size={15} class={['flex-none text-(--text-faint)', isOpen && 'rotate-90']} />
    <span class={['icon', tone]}>
      {#if isStuck(plan)}<TriangleAlert size={16} />{:else}<CalendarClock size={16} />{/if}
    </span>
    <span class="grid min-w-0 grid-cols-1">
      <strong class="truncate font-medium" title={name}><bdi>{name}</bdi></strong>
      <span class="hint">{planTrigger(plan)}</span>
    </span>
  </button>
  <div class="past">
    <span class="flex gap-1">
      {#each plan.runs.slice(0, runsShown).toReversed() as run (run.dueAt)}
        <span role="img" aria-label={describeRun(run)} title={describeRun(run)}><PlanRunMark {run} {plan} /></span>
      {:else}<span class="hint">{t('jobs.noRunYet')}</span>{/each}
    </span>
    {#if last !== undefined && wasSkipped(last, plan)}<span class="hint">{t('jobs.lastRunSkipped')}</span>
    {:else if last !== undefined && !isStuck(plan)}
      {#if runTone(last, plan) === 'bad'}<span class="text-bad">
          {last.reason || translated(planRunLabels[last.state])}
        </span>
      {:else if last.reason}<span class="hint">{last.reason}</span>{/if}
    {/if}
  </div>
  {#if question !== undefined}<span class="font-medium text-warn">{t('jobs.needsAnswer')}</span>
  {:else}<span class="hint">{planOutlook(plan)}</span>{/if}
  <div class="acts">
    {#if question !== undefined}<AnswerPlan plan={plan.id} {name} {question} isSmall />
    {:else if failedCount > 0}<button
        type="button"
        class="button button-small"
        disabled={operation.busy || app.isObserver}
        onclick={() => act(() => app.client.plans.retry({ selector }))}
      >
        {t('jobs.retryFiles', { count: failedCount })}
      </button>
    {:else if plan.when.type !== 'watch' && plan.step?.isFeeding === undefined}<button
        type="button"
        class="button button-small"
        disabled={operation.busy || app.isObserver}
        onclick={() => act(runNow)}
      >
        {t('jobs.runNow')}
      </button>{/if}
    <span class="icons">
      {#if plan.step === undefined}<IconButton
          icon={Pencil}
          label={t('jobs.editPlan', { name })}
          disabled={app.isObserver}
          onclick={() => app.router.go('tasks', 'edit', { plan: selector })}
        />{/if}
      {#if plan.state !== 'over'}<IconButton
          icon={isPaused ? Play : Pause}
          label={isPaused ? t('common.resume') : t('common.pause')}
          disabled={operation.busy}
          onclick={() => act(() => app.client.plans[isPaused ? 'resume' : 'pause']({ selector }))}
        />{/if}
      <IconButton icon={Trash} label={t('common.removeNamed', { name })} onclick={() => (isRemoving = true)} />
    </span>
  </div>
  {#if question === undefined && problem !== undefined}<p class="problem text-bad">
      {t('jobs.planCannotRun', { reason: problem })}
    </p>{/if}
  {#if isOpen}<div class="details"><PlanDetails {plan} /></div>{/if}
  {#if isRemoving}
    <ConfirmDialog
      title={t('common.removeQuoted', { name })}
      words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
      failureTitle={t('jobs.removePlanFailed')}
      run={remove}
      onclose={() => (isRemoving = false)}
    >
      <p>{t('jobs.removePlanWarning')}</p>
    </ConfirmDialog>
  {/if}
</li>

<style>
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: center;
    gap: 6px 16px;
    padding: 7px 8px 7px 12px;
    border-block-start: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .what {
    display: flex;
    align-items: center;
    gap: 10px;
    text-align: start;
    cursor: pointer;
  }
  .what:hover strong {
    text-decoration: underline;
  }
  .icon {
    flex: none;
    display: grid;
    place-items: center;
    width: 30px;
    height: 30px;
    border-radius: 8px;
  }
  .past {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 10px;
  }
  .past > :nth-child(2) {
    flex: 1 1 180px;
  }
  .acts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: flex-end;
    gap: 6px;
  }
  /* As wide as three buttons, so that those of all rows line up. */
  .icons {
    display: flex;
    justify-content: flex-end;
    min-width: 102px;
  }
  /* Starts below the plan's name. */
  .problem {
    grid-column: 1 / -1;
    padding-inline-start: 65px;
  }
  .details {
    grid-column: 1 / -1;
    margin: 4px 4px 6px 0;
    padding: 12px 14px;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  @media (max-width: 900px) {
    .acts {
      justify-content: flex-start;
    }
  }
</style>
