<script lang="ts">
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatRoute } from '../../state/router.svelte.ts';
  import { holderNames, lockLabels } from '../parts/lock-labels.ts';

  /** The locks that are held or awaited. `self` is this machine's id. */
  const { locks, self }: { locks: readonly Lock[]; self: string } = $props();
  const shownMax = 4;
</script>

<section class="card pb-2" aria-labelledby="locks-title">
  <div class="card-head mb-1 justify-between">
    <h2 id="locks-title">{t('common.locks')}</h2>
    <span class="hint">{t('overview.heldBy')}</span>
  </div>
  <ul>
    {#each locks.slice(0, shownMax) as { name, status, holders, waiters } (name)}
      {const look = $derived(lockLabels[status.kind])}
      <li>
        <a class="line-row" href={formatRoute({ place: 'locks', item: name, filters: {} })} title={status.text}>
          <span class="flex h-lh flex-none items-center" style:color="var(--{look.tone}-ink)">
            <look.icon size={14} />
          </span>
          <span class="flex-1 truncate"><bdi>{name}</bdi></span>
          {#if status.kind !== 'held'}<span class="sr-only">{look.word}</span>{/if}
          {#if waiters.length > 0}
            <span class="hint flex items-center" aria-hidden="true"><Hourglass size={11} />{waiters.length}</span>
          {/if}
          <span class="w-26 flex-none truncate text-end text-soft">{holderNames(holders, self)}</span>
        </a>
      </li>
    {/each}
    {#if locks.length > shownMax}
      <li>
        <a class="line-row hint" href="#/locks">{t('common.andCountMore', { count: locks.length - shownMax })}</a>
      </li>
    {/if}
  </ul>
</section>
