<script lang="ts">
  import CalendarClock from '@lucide/svelte/icons/calendar-clock';
  import Check from '@lucide/svelte/icons/check';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import Minus from '@lucide/svelte/icons/minus';
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import Trash from '@lucide/svelte/icons/trash';
  import X from '@lucide/svelte/icons/x';
  import Zap from '@lucide/svelte/icons/zap';
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
  import { planRunLabels, describePlanTrigger } from '../../../shared/domain/plan.ts';
  import FailureCard from '../../components/FailureCard.svelte';
  import { formatMoment } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import IconButton from './IconButton.svelte';
  import { t, translated } from '../../../shared/language/i18n.ts';

  const { search }: { search: string } = $props();
  const app = useApp();
  const runsShown = 5;
  /** Workflow steps that already have a job are left out, because the job list shows them. */
  const plans = $derived(
    (app.plans.view?.plans ?? [])
      .filter(({ step, runs }) => step === undefined || runs.every(({ job }) => job === null))
      .filter(({ name, command }) => `${name} ${command}`.toLowerCase().includes(search.trim().toLowerCase())),
  );
  let removing = $state.raw<Plan | null>(null);
  /** The id of the plan whose request is in flight. */
  let busy = $state<number | null>(null);

  $effect(() => app.followHere(app.plans, (client, signal) => client.plans.watch(undefined, { signal })));

  const nameOf = ({ name, command }: Plan): string => (name === '' ? command : name);

  async function change({ id }: Plan, work: (selector: string) => Promise<unknown>): Promise<void> {
    busy = id;
    await work(String(id)).catch((error: unknown) => app.notices.bad(failureOf(error)));
    busy = null;
  }

  const runNow = (plan: Plan): Promise<void> =>
    change(plan, async (selector) => {
      const { job, steps } = await app.client.plans.now({ selector });
      app.notices.good(steps ? t('newJob.stepsSubmitted') : t('jobs.planStarted', { job, name: nameOf(plan) }));
    });

  const pauseOrResume = (plan: Plan): Promise<void> =>
    change(plan, (selector) => app.client.plans[plan.state === 'paused' ? 'resume' : 'pause']({ selector }));

  async function remove(plan: Plan): Promise<void> {
    await app.client.plans.remove({ selector: String(plan.id) });
    app.notices.good(t('jobs.planRemoved', { name: nameOf(plan) }));
  }

  const marks = { good: Check, bad: X, busy: Ellipsis, quiet: Minus };
  const toneOf = ({ state }: PlanRun): keyof typeof marks => {
    if (state === 'succeeded') return 'good';
    if (state === 'failed' || state === 'refused') return 'bad';
    return state === 'going' || state === 'submitting' ? 'busy' : 'quiet';
  };
  const tellOf = (run: PlanRun): string =>
    `${formatMoment(run.dueAt)}: ${translated(planRunLabels[run.state])}${run.reason === '' ? '' : `. ${run.reason}`}`;
</script>

{#if app.plans.failure}<FailureCard title={t('jobs.plansLoadFailed')} failure={app.plans.failure} />{/if}
{#if plans.length > 0}
  <section class="card" aria-labelledby="plans-title">
    <h2 id="plans-title" class="hint px-3.5 py-2 font-semibold">{t('jobs.plansTitle')}</h2>
    <ul>
      {#each plans as plan (plan.id)}
        {@const last = plan.runs[0]}
        {@const failed = plan.watch?.failed ?? []}
        {@const waits = last === undefined ? (plan.step?.waits ?? '') : ''}
        <li>
          <div class="what">
            <span class="self-center text-(--text-faint)"><CalendarClock size={16} /></span>
            <strong class="font-medium" title={plan.command}>{nameOf(plan)}</strong>
            {#if waits === ''}<span class="hint"
                >{plan.when.type === 'watch' && plan.when.text.startsWith('(?i)*.')
                  ? t('jobs.newFilesIn', { folder: plan.folder })
                  : translated(describePlanTrigger(plan.when))}</span
              >{/if}
          </div>
          <div class="past">
            {#if last === undefined}<span class="hint">{waits || t('jobs.noRunYet')}</span>{:else}
              <span class="runs">
                {#each plan.runs.slice(0, runsShown).toReversed() as run (run.dueAt)}
                  {@const tone = toneOf(run)}
                  {@const Mark = marks[tone]}
                  <svelte:element
                    this={run.job === null ? 'span' : 'a'}
                    class="run"
                    href={run.job === null ? undefined : `#/tasks/${run.job}`}
                    role={run.job === null ? 'img' : 'link'}
                    aria-label={tellOf(run)}
                    title={tellOf(run)}
                    ><span class="mark tone-{tone}"><Mark size={12} strokeWidth={3} /></span></svelte:element
                  >
                {/each}
              </span>
              {#if last.reason !== ''}<span class="hint" class:text-bad={toneOf(last) === 'bad'}>{last.reason}</span>
              {:else if toneOf(last) === 'bad'}<span class="text-bad">{translated(planRunLabels[last.state])}</span
                >{/if}
            {/if}
          </div>
          <div class="next">
            {#if plan.nextAt === null}<span class="hint"
                >{plan.state === 'paused'
                  ? t('common.paused')
                  : plan.state === 'over'
                    ? t('jobs.over')
                    : plan.when.type === 'watch'
                      ? (plan.watch?.error ?? '') || t('jobs.watching')
                      : ''}</span
              >
            {:else}<span class="hint" title={t('jobs.next')}>{formatMoment(plan.nextAt)}</span>{/if}
          </div>
          <div class="acts">
            {#if failed.length > 0}<button
                type="button"
                class="button button-small"
                disabled={busy === plan.id || app.isObserver}
                onclick={() => void change(plan, (selector) => app.client.plans.retry({ selector }))}
                >{t('jobs.retryFiles', { count: failed.length })}</button
              >
            {:else if plan.when.type !== 'watch' && plan.step?.isFeeding === undefined}
              <IconButton
                icon={Zap}
                label={t('jobs.runNow')}
                disabled={busy === plan.id || app.isObserver}
                onclick={() => void runNow(plan)}
              />
            {/if}
            {#if plan.state !== 'over'}<IconButton
                icon={plan.state === 'paused' ? Play : Pause}
                label={plan.state === 'paused' ? t('common.resume') : t('common.pause')}
                disabled={busy === plan.id}
                onclick={() => void pauseOrResume(plan)}
              />{/if}
            <IconButton
              icon={Trash}
              label={t('common.removeNamed', { name: nameOf(plan) })}
              onclick={() => (removing = plan)}
            />
          </div>
          {#each failed.slice(-runsShown) as { file, job, reason } (file)}<a class="failure" href="#/tasks/{job}"
              >{file}: {reason}</a
            >{/each}
        </li>
      {/each}
    </ul>
  </section>
{/if}

{#if removing}
  {@const plan = removing}
  <ConfirmDialog
    title={t('common.removeQuoted', { name: nameOf(plan) })}
    words={{ keep: t('common.keepIt'), act: t('common.remove'), acting: t('common.removing') }}
    failureTitle={t('jobs.removePlanFailed')}
    run={() => remove(plan)}
    onclose={() => (removing = null)}
  >
    <p>{t('jobs.removePlanWarning')}</p>
  </ConfirmDialog>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: calc(38% + 38px) minmax(0, 1fr) fit-content(20%) auto;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: center;
    gap: 6px 16px;
    padding: 4px 8px 4px 14px;
    border-block-start: 1px solid var(--line);
  }
  .failure {
    grid-column: 1 / -1;
    min-height: 24px;
    color: var(--bad-ink);
    overflow-wrap: anywhere;
  }
  .what {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: 10px;
    overflow-wrap: anywhere;
  }
  .past {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 2px 8px;
  }
  .runs {
    display: inline-flex;
  }
  /* Large enough for a finger, around a smaller mark. */
  .run {
    display: grid;
    place-items: center;
    width: 24px;
    height: 24px;
  }
  .mark {
    display: grid;
    place-items: center;
    width: 18px;
    height: 18px;
    border-radius: 5px;
  }
  .tone-quiet {
    background: var(--surface-sunken);
  }
  .acts {
    display: flex;
    align-items: center;
    justify-content: flex-end;
  }
  @media (hover: hover) and (min-width: 901px) {
    li:not(:hover, :focus-within) .acts > :global(.button-icon) {
      opacity: 0;
    }
  }
  @media (max-width: 900px) {
    ul {
      grid-template-columns: minmax(0, 1fr);
    }
    .acts {
      justify-content: flex-start;
    }
  }
</style>
