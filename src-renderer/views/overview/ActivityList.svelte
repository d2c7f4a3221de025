<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import GitCommitHorizontal from '@lucide/svelte/icons/git-commit-horizontal';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import Monitor from '@lucide/svelte/icons/monitor';
  import Shield from '@lucide/svelte/icons/shield';
  import ShieldX from '@lucide/svelte/icons/shield-x';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import type { Icon } from '../../components/Icon.ts';
  import { formatAgo, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';

  type Activity = Overview['activity'][number];
  const { activity }: { activity: readonly Activity[] } = $props();
  const app = useApp();
  const looks: Readonly<Record<Activity['kind'], { icon: Icon; tone: string }>> = {
    coordinator: { icon: Crown, tone: 'warn' },
    member: { icon: Monitor, tone: 'quiet' },
    task: { icon: ListChecks, tone: 'accent' },
    lock: { icon: LockKeyhole, tone: 'busy' },
    config: { icon: GitCommitHorizontal, tone: 'quiet' },
    refused: { icon: ShieldX, tone: 'bad' },
    policy: { icon: Shield, tone: 'quiet' },
  };
  const kinds = ['all', 'task', 'coordinator', 'member', 'lock'] as const;
  const words = {
    all: t('overview.workAndMachines'),
    task: t('common.tasks'),
    coordinator: t('overview.coordinator'),
    member: t('common.machines'),
    lock: t('common.locks'),
  } as const;
  const listedUnder: Partial<Record<Activity['kind'], string>> = { refused: 'task', config: 'coordinator' };
  let kind = $state<(typeof kinds)[number]>('all');
  const shown = $derived(
    activity
      .filter((entry) => (kind === 'all' ? entry.kind !== 'config' : (listedUnder[entry.kind] ?? entry.kind) === kind))
      .slice(0, 40),
  );
</script>

<section class="card" aria-labelledby="activity-title">
  <div class="card-head justify-between">
    <h2 id="activity-title">{t('overview.activity')}</h2>
    <select class="field pick" aria-label={t('overview.kindOfActivity')} bind:value={kind}>
      {#each kinds as option (option)}<option value={option}>{words[option]}</option>{/each}
    </select>
  </div>
  <!-- The list scrolls, so it must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol class="list" tabindex="0" aria-label={t('overview.activityNewestFirst')}>
    {#each shown as entry (entry.id)}
      {@const look = looks[entry.kind]}
      <li>
        <span class="icon tone-{look.tone}" aria-hidden="true"><look.icon size={14} strokeWidth={2} /></span>
        <div class="min-w-0 flex-1">
          <time datetime={new Date(entry.at).toISOString()} title={formatClock(entry.at, app.clock.wallTime)}
            >{formatAgo(entry.at, app.clock.wallTime)}</time
          >
          <p>{entry.text}</p>
          {#if entry.details}<details class="hint">
              <summary>{t('machines.details')}</summary>
              <p>{entry.details}</p>
            </details>{/if}
        </div>
      </li>
    {:else}
      <li class="hint">
        {activity.length === 0 ? t('overview.noActivity') : t('overview.noMatchingActivity')}
      </li>
    {/each}
  </ol>
</section>

<style>
  .pick {
    width: auto;
    min-height: 26px;
    padding: 2px 6px;
    font-size: 12.5px;
    border-color: var(--line);
  }
  .list {
    margin-top: 8px;
    padding: 0 16px 12px;
    max-height: 330px;
    overflow-y: auto;
  }
  li {
    display: flex;
    gap: 10px;
    align-items: flex-start;
    padding: 7px 0;
  }
  time {
    float: inline-end;
    margin-inline-start: 10px;
    color: var(--text-faint);
    font-size: 12px;
    padding-top: 1px;
    font-variant-numeric: tabular-nums;
  }
  .icon {
    flex: none;
    display: grid;
    place-items: center;
    width: 22px;
    height: 22px;
    border-radius: 7px;
  }
</style>
