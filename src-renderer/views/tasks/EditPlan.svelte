<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import Skeleton from '../../components/Skeleton.svelte';
  import { formatMoment } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import { editedSubmission, fillWithPlan, type StoredSchedule } from './edited-plan.ts';
  import SubmitFields from './SubmitFields.svelte';
  import SubmitSteps from './SubmitSteps.svelte';
  import WhenFields from './WhenFields.svelte';

  /** The job form, for a schedule that exists. */
  const { selector }: { selector: string } = $props();
  const app = useApp();
  const draft = app.planDraft;
  const operation = new Operation();
  let stored = $state.raw<StoredSchedule | null>(null);
  let failure = $state.raw<Failure | null>(null);
  let tried = $state(false);
  const problems = $derived([
    ...draft.problems.filter(({ field }) => draft.steps === null || field === draft.when),
    ...(draft.plan === null ? [{ field: 'now', message: t('newJob.planNeedsTime') }] : []),
  ]);

  $effect(() => {
    const { client } = app.connection;
    if (client === null) return;
    const abort = new AbortController();
    Promise.all([client.plans.show({ selector }, { signal: abort.signal }), app.findPlaces()]).then(
      ([answer]) => {
        if (abort.signal.aborted) return;
        if (draft.planId !== answer.plan.id) fillWithPlan(draft, answer);
        stored = answer;
        failure = null;
      },
      (error: unknown) => {
        if (!abort.signal.aborted) failure = failureOf(error);
      },
    );
    return () => abort.abort();
  });

  function close(): void {
    draft.clear();
    app.router.go('tasks');
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    tried = true;
    const { plan: times } = draft;
    if (stored === null || times === null || problems.length > 0) return;
    const submission = draft.steps === null ? editedSubmission(stored, draft.submission) : undefined;
    await operation.run(() =>
      app.questions.around(app.client, submission ? [{ submission }] : [], async ([answered]) => {
        const { plan, warnings } = await app.client.plans.edit({
          selector,
          submission: answered?.submission,
          ...times,
        });
        const next = plan.nextAt === null ? [] : [t('newJob.nextRunAt', { time: formatMoment(plan.nextAt) })];
        app.notices.good(t('newJob.planSaved'), [...next, ...warnings].join(' '));
        if (operation.isShown) close();
      }),
    );
  }
</script>

{#snippet actions()}
  {#if operation.failure}<div class="order-first w-full">
      <FailureCard title={t('newJob.planNotSaved')} failure={operation.failure} scrollsIntoView />
    </div>{/if}
  {#if tried && problems.length > 0}<p class="text-bad order-first w-full" role="alert">
      {problems.map(({ message }) => message).join(' ')}
    </p>{/if}
  <div class="ms-auto flex gap-3">
    <button type="button" class="button" disabled={operation.busy} onclick={close}>{t('common.cancel')}</button>
    <button type="submit" class="button button-primary" disabled={operation.busy}>{t('common.save')}</button>
  </div>
{/snippet}

<div class="page">
  <PageHead title={t('newJob.editPlan')} about={t('newJob.editPlanAbout')} />
  {#if failure}<FailureCard title={t('jobs.plansLoadFailed')} {failure} />{/if}
  {#if stored === null}{#if !failure}<section class="card"><Skeleton rows={6} /></section>{/if}
  {:else}
    <form class={['grid grid-cols-1 gap-4', { 'max-w-3xl': draft.steps !== null }]} onsubmit={save}>
      {#if draft.steps === null}<SubmitFields {draft} problems={tried ? problems : []} {actions} isWide />
      {:else}
        <SubmitSteps {draft} steps={draft.steps} />
        <section class="card form-section">
          <WhenFields {draft} invalid={tried && problems.length > 0} />
          <div class="flex flex-wrap gap-3">{@render actions()}</div>
        </section>
      {/if}
    </form>
  {/if}
</div>
