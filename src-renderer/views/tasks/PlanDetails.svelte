<script lang="ts">
  import type { Plan } from '../../../shared/contract/plans.ts';
  import { planRunLabels } from '../../../shared/domain/plan.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { formatMoment } from '../../format/time.ts';
  import PlanRunMark from './PlanRunMark.svelte';

  /** What an opened schedule shows below its row. */
  const { plan }: { plan: Plan } = $props();
  const failed = $derived(plan.watch?.failed ?? []);
</script>

<dl class="facts">
  <dt>{t('common.command')}</dt>
  <dd><code class="verbatim">{plan.command}</code></dd>
  <dt>{t('newJob.localFolder')}</dt>
  <dd>{plan.folder}</dd>
  {#if failed.length > 0}
    <dt>{t('jobs.planFailedFiles')}</dt>
    <dd>
      <ul>
        {#each failed as { file, job, reason } (file)}<li>
            <a class="link" href="#/tasks/{job}">{file}</a><span class="text-bad">{reason}</span>
          </li>{/each}
      </ul>
    </dd>
  {/if}
  <dt>{t('jobs.planRuns')}</dt>
  <dd>
    <ul>
      {#each plan.runs as run (run.dueAt)}
        <li>
          <PlanRunMark {run} {plan} />
          <span class="min-w-[17ch] tabular-nums">{formatMoment(run.dueAt)}</span>
          <span class="text-soft min-w-[11ch]">{translated(planRunLabels[run.state])}</span>
          {#if run.job !== null}<a class="link" href="#/tasks/{run.job}">{t('jobs.job')} {run.job}</a>{/if}
          <span class="hint">{[run.reason, ...(run.warnings ?? []), ...(run.notices ?? [])].join(' ')}</span>
        </li>
      {:else}<li class="hint">{t('jobs.noRunYet')}</li>{/each}
    </ul>
  </dd>
</dl>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 10px;
    min-height: 24px;
  }
  @media (max-width: 560px) {
    dl {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
