<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import Play from '@lucide/svelte/icons/play';
  import { failureOf } from '../../../shared/contract/client.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import PageHead from '../parts/PageHead.svelte';
  import JobAsText from './JobAsText.svelte';
  import SubmitFields from './SubmitFields.svelte';
  import SubmitPreview from './SubmitPreview.svelte';
  import SubmitSteps from './SubmitSteps.svelte';
  import TrialCard from './TrialCard.svelte';
  import { submitJobs, withoutShellLess, type JobsToSubmit } from './submit-jobs.ts';
  import { publicProgramOf } from '../../../shared/domain/hidden-command.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const app = useApp();
  const draft = app.draft;
  let tried = $state(false);
  const operation = new Operation();
  const problems = $derived(draft.problems);
  const isLater = $derived(draft.steps ? draft.steps.later !== undefined : draft.when !== 'now');

  let asText = $state.raw<JobAsText>();
  let changesOriginals = $state<boolean>();
  let tryButton = $state.raw<HTMLElement | null>(null);

  $effect(() => {
    if (app.connection.state !== 'open' || app.places !== null) return;
    // If this fails the folder field just starts empty, and validation reports it.
    app.findPlaces().catch((error: unknown) => app.notices.bad(failureOf(error)));
  });

  async function submit(): Promise<void> {
    await operation.run(async () => {
      await asText?.takeTyped();
      tried = true;
      if (problems.length > 0 && draft.steps === null) return;
      const steps = draft.steps?.steps ?? [{ name: '', submission: draft.submission }];
      await app.questions.around(app.client, steps, submitDraft);
    });
  }

  async function submitDraft(steps: JobsToSubmit['steps']): Promise<void> {
    const [first] = steps;
    if (draft.steps) await submitJobs(app, { ...draft.steps, steps });
    else if (first !== undefined) {
      const submission = await withoutShellLess(app, draft, first.submission);
      await submitJobs(app, { name: '', steps: [{ name: '', submission }], later: draft.plan });
    }
    // The form can be cleared: the submission is stored with the job, where “Duplicate and edit” restores it.
    draft.clear();
    app.trial.clear();
  }

  /** Runs one task as a trial, to show what the command does before hundreds have run. */
  async function tryOne(): Promise<void> {
    await asText?.takeTyped();
    tried = true;
    if (problems.length > 0 || draft.steps !== null) return;
    const { name, command, submission } = draft;
    await app.trial.leave(app.client);
    // Every member sees a job's name, but not its arguments.
    const trialName = t('newJob.trialName', { name: name.trim() || publicProgramOf(command.trim()) }).slice(0, 120);
    await app.questions.around(app.client, [{ submission }], ([answered]) =>
      app.trial.run(app.client, trialName, answered.submission),
    );
  }

  async function closeTrial(): Promise<void> {
    await app.trial.leave(app.client);
    tryButton?.focus();
  }

  function press(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
    if (document.querySelector('dialog[open]') !== null) return;
    event.preventDefault();
    void submit();
  }
</script>

<svelte:window onkeydown={press} />

{#snippet actions()}
  {#if operation.failure}<div class="order-first w-full">
      <FailureCard title={t('newJob.submitFailed')} failure={operation.failure} scrollsIntoView />
    </div>{/if}
  {#if tried && problems.length > 0 && draft.steps === null}
    <div class="problems order-first w-full" role="alert">
      {#each problems as problem (problem.field + problem.message)}<p>{problem.message}</p>{/each}
    </div>
  {/if}
  <div class="ms-auto flex flex-wrap items-center justify-end gap-3">
    {#if app.overview.view?.state === 'no-quorum'}<span class="text-bad">{t('newJob.noMajorityHint')}</span>{/if}
    {#if draft.steps === null && draft.each !== 'messages'}<button
        type="button"
        class="button"
        title={t('newJob.trialTooltip')}
        data-stops
        bind:this={tryButton}
        onclick={() => void app.notices.attempt(tryOne)}
      >
        <FlaskConical size={15} />{draft.each === 'once' ? t('newJob.tryItFirst') : t('newJob.tryWithOne')}
      </button>{/if}
    <button
      type="submit"
      class="button button-primary"
      disabled={operation.busy}
      aria-keyshortcuts="Control+Enter Meta+Enter"
    >
      <Play size={15} />{operation.busy ? t('newJob.submitting') : isLater ? t('newJob.runLater') : t('newJob.run')}<kbd
        aria-hidden="true"
      >
        {t('common.ctrl')} Enter
      </kbd>
    </button>
  </div>
{/snippet}

<div class="page">
  <PageHead title={t('recipes.ownCommand')}>
    <button type="button" class="button button-quiet" onclick={() => app.router.go('tasks')}>
      <ArrowLeft size={15} />{t('common.allJobs')}
    </button>
  </PageHead>
  {#if draft.note !== ''}<p class="caution" role="status">{draft.note}</p>{/if}
  <form
    class="columns"
    onsubmit={(event) => {
      event.preventDefault();
      void submit();
    }}
  >
    {#if draft.steps}<div class="flex min-w-0 flex-wrap gap-4">
        <div class="order-first w-full"><SubmitSteps {draft} steps={draft.steps} /></div>
        {@render actions()}
      </div>{:else}<SubmitFields {draft} problems={tried ? problems : []} {actions} />{/if}
    <div class="side">
      {#if app.trial.job && draft.steps === null}<TrialCard
          {draft}
          {changesOriginals}
          isAwaited={() => document.activeElement === tryButton}
          onclose={() => void app.notices.attempt(closeTrial)}
        />{/if}
      {#if draft.steps === null}
        <section class="card" aria-labelledby="placement-title">
          <div class="card-head"><h2 id="placement-title">{t('newJob.previewTitle')}</h2></div>
          <div class="card-body">
            <SubmitPreview {draft} onpreview={(preview) => (changesOriginals = preview?.changesOriginals)} />
          </div>
        </section>
      {/if}
      <JobAsText bind:this={asText} {draft} />
    </div>
  </form>
</div>

<style>
  .columns {
    display: grid;
    grid-template-columns: minmax(0, 1.25fr) minmax(320px, 1fr);
    gap: var(--gap);
    align-items: start;
  }
  .side {
    display: grid;
    gap: var(--gap);
    position: sticky;
    inset-block-start: 20px;
    min-width: 0;
  }
  kbd {
    margin-inline-start: 4px;
    padding: 0 5px;
    border: 1px solid color-mix(in oklab, currentColor, transparent 55%);
    border-radius: 5px;
    font-family: inherit;
    font-size: 11.5px;
    font-weight: 400;
  }
  .problems {
    display: grid;
    gap: 4px;
    padding: 10px 14px;
    border-radius: var(--radius);
    background: var(--bad-wash);
    color: var(--bad-ink);
  }
  @media (max-width: 1020px) {
    .columns {
      grid-template-columns: minmax(0, 1fr);
    }
    .side {
      position: static;
    }
  }
</style>
