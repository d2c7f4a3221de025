<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import CornerDownRight from '@lucide/svelte/icons/corner-down-right';
  import { jobStatusOf } from '../../../shared/contract/task-status.ts';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import { buildJobChain } from './job-chain.ts';
  import StateMark from './StateMark.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  /** With `isBrief`, the chain is one line of names. */
  const { job, isBrief }: { job: Job; isBrief: boolean } = $props();
  const app = useApp();
  const links = $derived(buildJobChain(job, app.jobs.view?.jobs ?? [], app.plans.view?.plans ?? []));

  $effect(() => app.followHere(app.plans, (client, signal) => client.plans.watch(undefined, { signal })));
</script>

{#if links.length > 1 && isBrief}
  <ul class="brief hint" aria-label={t('jobs.chainTitle')}>
    {#each links as link, at (link.key)}
      <li aria-current={link.job?.id === job.id}>
        {#if link.depth > (links[at - 1]?.depth ?? 0)}<ChevronRight size={14} />{/if}
        <StateMark kind={link.job === null ? 'waiting' : jobStatusOf(link.job).kind} />
        {#if link.job === null || link.job.id === job.id}{link.name}{:else}<a class="link" href="#/tasks/{link.job.id}"
            >{link.name}</a
          >{/if}
      </li>
    {/each}
  </ul>
{:else if links.length > 1}
  <section class="card" aria-labelledby="chain-title">
    <div class="card-head"><h2 id="chain-title">{t('jobs.chainTitle')}</h2></div>
    <ul class="card-body">
      {#each links as link (link.key)}
        <li style:padding-inline-start="{Math.min(link.depth, 8) * 22}px" aria-current={link.job?.id === job.id}>
          {#if link.depth > 0}<CornerDownRight size={14} />{/if}
          {#if link.job === null}<span class="chip">{t('jobs.toCome')}</span><strong>{link.name}</strong><span
              class="hint">{link.waits}</span
            >
          {:else}<TaskStateBadge kind={jobStatusOf(link.job).kind} />
            {#if link.job.id === job.id}<strong>{link.name}</strong>{:else}<a href="#/tasks/{link.job.id}"
                >{link.name}</a
              >{/if}<span class="hint">{t('common.jobId', { id: link.job.id })}</span>{/if}
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  ul {
    display: grid;
    gap: 6px;
  }
  .brief {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 10px;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 8px;
    overflow-wrap: anywhere;
  }
  li > :global(svg) {
    flex: none;
    color: var(--text-faint);
  }
</style>
