<script lang="ts">
  import CornerDownRight from '@lucide/svelte/icons/corner-down-right';
  import type { Job } from '../../../shared/contract/job-views.ts';
  import TaskStateBadge from '../parts/TaskStateBadge.svelte';
  import type { JobChainLink } from './job-chain.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { job, chain }: { job: Job; chain: readonly JobChainLink[] } = $props();
</script>

{#if chain.length > 1}
  <section class="card" aria-labelledby="chain-title">
    <div class="card-head"><h2 id="chain-title">{t('jobs.chainTitle')}</h2></div>
    <ul class="card-body">
      {#each chain as link (link.key)}
        <li style:padding-inline-start="{Math.min(link.depth, 8) * 22}px" aria-current={link.job?.id === job.id}>
          {#if link.depth > 0}<CornerDownRight size={14} />{/if}
          {#if link.job === null}<span class="chip">{t('jobs.toCome')}</span><strong>{link.name}</strong><span
              class="hint"
            >
              {link.waits}
            </span>
          {:else}{#if link.job.status}<TaskStateBadge kind={link.job.status.kind} />{/if}
            {#if link.job.id === job.id}<strong>{link.name}</strong>{:else}<a href="#/tasks/{link.job.id}">
                {link.name}
              </a>{/if}<span class="hint">{t('common.jobId', { id: link.job.id })}</span>{/if}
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
