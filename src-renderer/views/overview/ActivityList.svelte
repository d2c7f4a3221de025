<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import CircleX from '@lucide/svelte/icons/circle-x';
  import Crown from '@lucide/svelte/icons/crown';
  import GitCommitHorizontal from '@lucide/svelte/icons/git-commit-horizontal';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import Monitor from '@lucide/svelte/icons/monitor';
  import Shield from '@lucide/svelte/icons/shield';
  import ShieldX from '@lucide/svelte/icons/shield-x';
  import type { Overview } from '../../../shared/contract/swarm.ts';
  import type { Icon } from '../../components/Icon.ts';
  import { formatAgo, formatClock, formatMinute } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { reportsFailure, splitAtName, splitEntry } from './summaries.ts';

  type Activity = Overview['activity'][number];
  const { activity }: { activity: readonly Activity[] } = $props();
  const app = useApp();
  const looks: Readonly<Record<Activity['kind'], { icon: Icon; tone: string }>> = {
    coordinator: { icon: Crown, tone: 'warn' },
    member: { icon: Monitor, tone: 'quiet' },
    task: { icon: ListChecks, tone: 'accent' },
    lock: { icon: LockKeyhole, tone: 'accent' },
    config: { icon: GitCommitHorizontal, tone: 'quiet' },
    refused: { icon: ShieldX, tone: 'bad' },
    policy: { icon: Shield, tone: 'quiet' },
  };
  const failureLook = { icon: CircleX, tone: 'bad' };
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
  let isExpanded = $state(false);
  const shown = $derived(
    activity
      .filter((entry) => (kind === 'all' ? entry.kind !== 'config' : (listedUnder[entry.kind] ?? entry.kind) === kind))
      .slice(0, isExpanded ? 40 : 5),
  );

  const dayMs = 86_400_000;
  const shortTime = (at: number): string =>
    app.clock.wallTime - at < dayMs ? formatMinute(at) : formatAgo(at, app.clock.wallTime);

  function toggle(): void {
    isExpanded = !isExpanded;
    kind = 'all';
  }
</script>

<section class="card flex-1 pb-2" aria-labelledby="activity-title">
  <div class="card-head mb-1">
    <h2 id="activity-title" class="me-auto">{t('overview.activity')}</h2>
    {#if isExpanded}
      <select class="field pick" aria-label={t('overview.kindOfActivity')} bind:value={kind}>
        {#each kinds as option (option)}<option value={option}>{words[option]}</option>{/each}
      </select>
    {/if}
    <button
      type="button"
      class="button button-quiet button-icon button-small -my-1 -me-1.5"
      aria-expanded={isExpanded}
      aria-label={t('overview.allActivity')}
      title={t('overview.allActivity')}
      onclick={toggle}
    >
      <ChevronDown size={15} class={isExpanded ? 'rotate-180' : ''} />
    </button>
  </div>
  <ol class="max-h-80 overflow-y-auto" aria-label={t('overview.activityNewestFirst')}>
    {#each shown as entry (entry.id)}
      {const look = $derived(reportsFailure(entry) ? failureLook : looks[entry.kind])}
      {const [line, rest] = $derived(splitEntry(entry))}
      {const [before, name, after] = $derived(splitAtName(line))}
      <li>
        <details>
          <summary class="line-row">
            <span class="flex h-lh flex-none items-center" style:color="var(--{look.tone}-ink)">
              <look.icon size={14} />
            </span>
            <span class="text">{before}<bdi>{name}</bdi>{after}<span class="rest">{rest}</span></span>
            <time class="hint" datetime={new Date(entry.at).toISOString()}>{shortTime(entry.at)}</time>
          </summary>
          <p class="hint ps-9.5 pe-4 pb-1.5">{entry.details} {formatClock(entry.at, app.clock.wallTime)}</p>
        </details>
      </li>
    {:else}
      <li class="line-row hint">
        {kind === 'all' ? t('overview.noActivity') : t('overview.noMatchingActivity')}
      </li>
    {/each}
  </ol>
</section>

<style>
  .pick {
    width: auto;
    min-height: 26px;
    margin-block: -4px;
    padding: 2px 6px;
    font-size: 12.5px;
    border-color: var(--line);
  }
  summary {
    align-items: start;
  }
  .text {
    flex: 1;
    min-width: 0;
  }
  details:not([open]) .text {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  details:not([open]) .rest {
    display: none;
  }
  time {
    flex: none;
    font-variant-numeric: tabular-nums;
  }
</style>
