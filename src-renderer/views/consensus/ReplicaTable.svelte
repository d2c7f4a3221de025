<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import type { ConsensusView, ReplicaView } from '../../../shared/contract/consensus.ts';
  import Meter from '../../components/Meter.svelte';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatAgo, formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import PinChip from '../parts/PinChip.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const { view }: { view: ConsensusView } = $props();
  const app = useApp();
  const worstLag = $derived(Math.max(100, ...view.replicas.map((replica) => replica.lagEntries ?? 0)));
  /** A replica's reported slot that is older than this is shown with its age. */
  const freshMs = 5_000;

  /** Describes how a replica's log or state diverged; normally empty. */
  const differs = (replica: ReplicaView): string =>
    view.divergences
      .filter(({ node }) => node.id === replica.node.id)
      .map(({ text, reason }) => `${text}: ${reason}.`)
      .join(' ');
  const lagWords = (replica: ReplicaView): string =>
    replica.lagEntries === null ? '—' : replica.lagEntries === 0 ? t('common.none') : formatNumber(replica.lagEntries);
</script>

<section class="card" aria-labelledby="replicas-title">
  <div class="card-head"><h2 id="replicas-title">{t('consensus.replicas')}</h2></div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="table-scroll" tabindex="0" role="region" aria-label={t('consensus.replicaTable')}>
    <table class="table">
      <thead>
        <tr>
          <th scope="col">{t('common.machine')}</th><th scope="col">{t('common.part')}</th><th scope="col">
            {t('consensus.reached')}
          </th><th scope="col" class="number">{t('consensus.logUpTo')}</th><th scope="col">
            {t('consensus.behindBy')}
          </th><th scope="col" class="number">{t('consensus.diskMedian')}</th><th scope="col" class="number">
            99 %
          </th><th scope="col" class="number">{t('consensus.roundTrip')}</th><th scope="col" class="number">
            {t('consensus.rank')}
          </th><th scope="col">{t('consensus.seat')}</th>
        </tr>
      </thead>
      <tbody>
        {#each view.replicas as replica (replica.node.id)}
          <tr>
            <td class="whitespace-nowrap">
              <strong class="short-name" title={replica.node.name}>
                {replica.node.name}
              </strong>{#if differs(replica)}<span class="chip tone-bad you" title={differs(replica)}>
                  {t('consensus.differs')}
                </span>{/if}{#if replica.self}<span class="hint you">{t('common.you')}</span>{/if}<PinChip
                pin={replica.pin}
                small
              />
            </td>
            <td class="whitespace-nowrap">
              {#if replica.coordinator}<span class="chip tone-warn">
                  <Crown size={13} />{t('common.coordinator')}
                </span>{:else if replica.voter}<span class="chip tone-accent">{t('common.voter')}</span>{:else}<span
                  class="chip"
                >
                  {t('common.learner')}
                </span>{/if}
            </td>
            <td class="whitespace-nowrap">
              {#if replica.reachable}<span class="chip tone-good">{t('consensus.yes')}</span>{:else}<span
                  class="chip tone-bad"
                >
                  {t('common.no')}
                </span><span class="hint aside">
                  {replica.lastSeen === null
                    ? t('consensus.notInThisRun')
                    : formatAgo(replica.lastSeen, app.clock.wallTime)}
                </span>{/if}
            </td>
            <td class="number whitespace-nowrap">
              {#if replica.committed === null}<span title={t('consensus.progressUnknown')}>—</span>{:else}{formatNumber(
                  replica.committed,
                )}{#if (replica.saidAgeMs ?? 0) > freshMs}<span class="hint aside">
                    · {t('consensus.ageOld', { age: formatAge(replica.saidAgeMs ?? 0) })}
                  </span>{/if}{/if}
            </td>
            <td class="whitespace-nowrap">
              <span class="lag">
                <Meter share={(replica.lagEntries ?? 0) / worstLag} tone="warn" />{lagWords(replica)}
              </span>
            </td>
            <td class="number whitespace-nowrap">{replica.sync === null ? '—' : formatDuration(replica.sync.p50Ms)}</td>
            <td class="number whitespace-nowrap">{replica.sync === null ? '—' : formatDuration(replica.sync.p99Ms)}</td>
            <td class="number whitespace-nowrap">
              {replica.self
                ? t('common.here')
                : replica.roundTripMs === null
                  ? '—'
                  : formatDuration(replica.roundTripMs)}
            </td>
            <td class="number">{replica.rank ?? '—'}</td>
            <td class="whitespace-nowrap">
              {#if replica.incarnation}<code title={t('consensus.seatHint')}>
                  {replica.incarnation.slice(0, 8)}
                </code>{:else}<span class="hint">{t('common.none')}</span>{/if}
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</section>

<style>
  /* Ten columns have to fit beside a long name. */
  :is(th, td):not(:first-child) {
    padding-inline-start: 4px;
  }
  .you,
  .aside {
    margin-inline-start: 5px;
  }
  .lag {
    display: inline-flex;
    align-items: center;
    gap: 8px;
    font-variant-numeric: tabular-nums;
  }
</style>
