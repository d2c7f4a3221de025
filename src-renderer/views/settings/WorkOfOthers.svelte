<script lang="ts">
  import { jobTitle } from '../../../shared/contract/job-title.ts';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import type { HostedTask } from '../../../shared/contract/peers.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import StopHere from '../parts/StopHere.svelte';
  import { describeRights } from './work-of-others.ts';

  /** The jobs of other members that have tasks on this machine, and how the node says that these run. */
  const { jobs, tasks }: { jobs: readonly Job[]; tasks: readonly HostedTask[] } = $props();
  let stopping = $state.raw<Job | null>(null);
</script>

{#if jobs.length > 0}
  <section class="card" aria-labelledby="running-title">
    <div class="card-head"><h2 id="running-title">{t('settings.runningForOthers')}</h2></div>
    <ul class="divided px-4 py-1">
      {#each jobs as job (job.id)}
        {const running = $derived(tasks.filter((task) => task.job === job.id))}
        <li class="flex items-center gap-3 py-2">
          <div class="flex min-w-0 grow flex-wrap items-center gap-x-3">
            <a
              class="row-link max-w-full truncate leading-6"
              href={formatRoute({ place: 'tasks', item: String(job.id), filters: {} })}
            >
              {jobTitle(job)}
            </a>
            <span class="text-soft">{job.submitter.name}</span>
            {#if running.some(({ isAllowed }) => !isAllowed)}
              <span class="chip tone-warn">{t('settings.stillRunning')}</span>
            {/if}
            {#each describeRights(running) as line (line)}<p class="hint basis-full">{line}</p>{/each}
          </div>
          <button
            type="button"
            class="button button-small button-danger"
            aria-label={t('settings.stopNamed', { name: jobTitle(job) })}
            onclick={() => (stopping = job)}
          >
            {t('settings.stop')}
          </button>
        </li>
      {/each}
    </ul>
  </section>
{/if}
{#if stopping !== null}<StopHere job={stopping} onclose={() => (stopping = null)} />{/if}
