<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import type { ConsensusView, ReplicaView } from '../../../shared/contract/consensus.ts';
  import Meter from '../../components/Meter.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatAgo, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PinChip from '../parts/PinChip.svelte';
  import { t, translated } from '../../../shared/language/words.ts';

  const { view }: { view: ConsensusView } = $props();
  const app = useApp();
  const worstLag = $derived(Math.max(100, ...view.replicas.map((replica) => replica.lagEntries ?? 0)));
  /** A replica's reported slot that is older than this is shown with its age. */
  const freshMs = 5_000;

  /** Describes how a replica's log or state diverged; normally empty. */
  const differs = (replica: ReplicaView): string =>
    view.divergences
      .filter(({ node }) => node.id === replica.node.id)
      .map(({ text, reason }) => `${translated(text)}: ${translated(reason)}.`)
      .join(' ');
  const lagWords = (replica: ReplicaView): string =>
    replica.lagEntries === null ? '—' : replica.lagEntries === 0 ? t`none` : formatNumber(replica.lagEntries);
</script>

<section class="card" aria-labelledby="replicas-title">
  <div class="card-head"><h2 id="replicas-title">{t`Who keeps the log`}</h2></div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll" tabindex="0" role="region" aria-label={t`Table of voters and learners`}>
    <table class="table">
      <thead>
        <tr
          ><th scope="col">{t`Machine`}</th><th scope="col">{t`Part`}</th><th scope="col">{t`ReachabilityReport`}</th
          ><th scope="col" class="number">{t`Has the log to`}</th><th scope="col">{t`Behind by`}</th><th
            scope="col"
            class="number">{t`Disk, median`}</th
          ><th scope="col" class="number">99 %</th><th scope="col" class="number">{t`Round trip`}</th><th
            scope="col"
            class="number">{t`Rank`}</th
          ><th scope="col">{t`Seat`}</th></tr
        >
      </thead>
      <tbody>
        {#each view.replicas as replica (replica.node.id)}
          <tr>
            <td class="nowrap"
              ><strong>{replica.node.name}</strong>{#if differs(replica)}<span
                  class="chip tone-bad you"
                  title={differs(replica)}>{t`differs`}</span
                >{/if}{#if replica.self}<span class="hint you">{t`(you)`}</span>{/if}<PinChip
                pin={replica.pin}
                small
              /></td
            >
            <td class="nowrap"
              >{#if replica.coordinator}<span class="chip tone-warn"><Crown size={13} />{t`coordinator`}</span
                >{:else if replica.voter}<span class="chip tone-accent">{t`voter`}</span>{:else}<span class="chip"
                  >{t`learner`}</span
                >{/if}</td
            >
            <td class="nowrap"
              >{#if replica.reachable}<span class="chip tone-good">{t`yes`}</span>{:else}<span class="chip tone-bad"
                  >{t`no`}</span
                ><span class="hint aside">
                  {replica.lastSeen === null
                    ? t`not in this run`
                    : formatAgo(replica.lastSeen, app.clock.wallTime)}</span
                >{/if}</td
            >
            <td class="number nowrap"
              >{#if replica.committed === null}<span title={t`It has not said how far it is`}>—</span
                >{:else}{formatNumber(replica.committed)}{#if (replica.saidAgeMs ?? 0) > freshMs}<span
                    class="hint aside"
                  >
                    · {t`${formatAge(replica.saidAgeMs ?? 0)} old`}</span
                  >{/if}{/if}</td
            >
            <td class="nowrap"
              ><span class="lag"
                ><Meter share={(replica.lagEntries ?? 0) / worstLag} tone="warn" />{lagWords(replica)}</span
              ></td
            >
            <td class="number nowrap">{replica.sync === null ? '—' : formatDuration(replica.sync.p50Ms)}</td>
            <td class="number nowrap">{replica.sync === null ? '—' : formatDuration(replica.sync.p99Ms)}</td>
            <td class="number nowrap"
              >{replica.self ? t`here` : replica.roundTripMs === null ? '—' : formatDuration(replica.roundTripMs)}</td
            >
            <td class="number">{replica.rank ?? '—'}</td>
            <td class="nowrap"
              >{#if replica.incarnation}<code title={t`The state directory that holds this seat`}
                  >{replica.incarnation.slice(0, 8)}</code
                >{:else}<span class="hint">{t`none`}</span>{/if}</td
            >
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</section>

<style>
  .you,
  .aside {
    margin-inline-start: 5px;
  }
  .nowrap {
    white-space: nowrap;
  }
  .lag {
    display: inline-flex;
    align-items: center;
    gap: 8px;
    font-variant-numeric: tabular-nums;
  }
</style>
