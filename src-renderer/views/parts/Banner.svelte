<script lang="ts">
  import Info from '@lucide/svelte/icons/info';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import X from '@lucide/svelte/icons/x';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import ReachMachine from '../peers/ReachMachine.svelte';
  import { formatNameSummary } from '../../format/names.ts';
  import NewKey from './NewKey.svelte';
  import { swarmConcern } from './swarm-health.ts';

  const { overview }: { overview: Overview } = $props();
  const app = useApp();
  let dismissed = $state('');

  const kinds = { blocked: 'serious', warning: 'warning', away: 'plain', none: 'none' } as const;
  const tones = { serious: 'tone-bad', warning: 'tone-warn', plain: 'tone-accent', none: '' };
  const concern = $derived(swarmConcern(overview, app.router.route.place));
  const kind = $derived(overview.state === 'alone' ? 'plain' : kinds[concern]);
  const away = $derived((app.peers.view?.peers ?? []).flatMap(({ name, state }) => (state === 'online' ? [] : name)));
  const text = $derived(
    concern === 'away' && away.length > 0
      ? t('app.awayBanner', { names: formatNameSummary(away), count: away.length })
      : overview.message !== ''
        ? overview.message
        : kind === 'serious'
          ? t('app.noMajorityBanner')
          : kind === 'plain'
            ? t('app.aloneBanner')
            : t('app.degradedBanner'),
  );
  /** An unreachable voter, preferably one that can be woken. */
  const missing = $derived(
    (app.peers.view?.peers ?? [])
      .filter(({ voter, state }) => voter && state !== 'online')
      .toSorted((a, b) => Number(b.wakeable !== undefined) - Number(a.wakeable !== undefined))[0],
  );
  /** A banner about blocked work cannot be dismissed. */
  const shown = $derived(kind !== 'none' && (kind === 'serious' || dismissed !== text));
</script>

{#if shown}
  <div class="banner {kind} {tones[kind]}" role="status">
    {#if kind === 'plain'}<Info size={17} />{:else}<TriangleAlert size={17} />{/if}
    <p>{text}</p>
    {#if overview.clone !== undefined}
      {#if overview.clone === 'this-machine'}<NewKey isSmall />{/if}
      {#if overview.mayKeepKey === true}
        <button
          type="button"
          class="button button-small"
          onclick={() => void app.notices.attempt(() => app.client.swarm.keepKey())}
        >
          {t('machines.keepKey')}
        </button>
      {/if}
    {:else if concern === 'away'}<button
        type="button"
        class="button button-small"
        onclick={() => app.router.go(app.isAdmin ? 'consensus' : 'peers')}
      >
        {t('app.goneForGood')}
      </button>
    {:else if kind === 'plain'}<button
        type="button"
        class="button button-small"
        onclick={() => app.router.go('settings', 'invite')}
      >
        {t('common.inviteAMachine')}
      </button>
    {:else if overview.localProblem === 'disk'}<button
        type="button"
        class="button button-small"
        onclick={() => app.router.go('settings', null, { section: 'kept' })}
      >
        {t('app.freeUpSpace')}
      </button>
    {:else if overview.localProblem === 'fault'}<button
        type="button"
        class="button button-small"
        onclick={() => (app.diagnosisOpen = true)}
      >
        {t('machines.runDiagnosis')}
      </button>
    {:else if overview.localProblem === undefined && missing !== undefined}<ReachMachine peer={missing} />
    {:else if kind === 'serious' && app.isAdmin}<button
        type="button"
        class="button button-small"
        onclick={() => app.router.go('consensus')}
      >
        {t('app.forceQuorum')}
      </button>
    {/if}
    {#if kind !== 'serious'}<button
        type="button"
        class="button button-quiet button-icon button-small banner-close"
        aria-label={t('app.dismiss')}
        onclick={() => (dismissed = text)}
      >
        <X size={14} />
      </button>{/if}
  </div>
{/if}

<style>
  .banner {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 10px;
    min-height: 42px;
    border-block-end: 1px solid var(--line);
  }
  .banner > :global(svg) {
    flex: none;
  }
  /* On a phone the buttons go below, and the sentence keeps the width. */
  p {
    flex: 1 1 220px;
  }
  .serious {
    font-weight: 560;
  }
</style>
