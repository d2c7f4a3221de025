<script lang="ts">
  import Crown from '@lucide/svelte/icons/crown';
  import Files from '@lucide/svelte/icons/files';
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import type { ConsensusView } from '../../../shared/contract/consensus.ts';
  import { formatNumber } from '../../format/bytes.ts';
  import { formatAge, formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ForceQuorum from './ForceQuorum.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import StartOver from '../peers/StartOver.svelte';

  const { view }: { view: ConsensusView } = $props();
  const app = useApp();
  const lead = $derived(view.coordinator);
  const voters = $derived(view.replicas.filter((replica) => replica.voter));
  const singleCopies = $derived(view.log.singleCopies);
  let forcing = $state(false);
  /** Whether there is a working quorum. Reachable voters are not enough, since they may have lost their state. */
  const works = $derived(view.quorum.reachable >= view.quorum.needed && app.overview.view?.state !== 'no-quorum');
  /** Whether a recovery order is pending. It is then shown above, with its own actions. */
  const asked = $derived(view.recoveries.some(({ waitMs }) => waitMs !== null));
</script>

<section class="card" aria-labelledby="decision-title">
  <div class="card-head"><h2 id="decision-title">{t('consensus.whatMayFail')}</h2></div>
  <div class="card-body grid grid-cols-1 gap-4">
    <div class="seats" role="img" aria-label={view.quorum.words}>
      {#each voters as voter (voter.node.id)}
        <div class={['seat', { away: !voter.reachable, lead: voter.coordinator }]}>
          <span class="mark" aria-hidden="true">
            {#if voter.coordinator}<Crown size={17} />{:else if voter.reachable}✓{:else}✕{/if}
          </span>
          <span class="seat-name">{voter.node.name}</span>
        </div>
      {/each}
      {#if voters.length === 0}<p class="hint">{t('consensus.noVoters')}</p>{/if}
    </div>
    <p class={['words', { 'text-bad': !works, 'text-warn': works && view.quorum.mayFail === 0 }]}>
      {view.quorum.words}
    </p>
    {#if singleCopies}
      <p class="flex flex-wrap items-center gap-2">
        <span class="chip tone-warn"><Files size={13} />{t('consensus.singleCopy')}</span>
        <span>
          {t('consensus.singleCopyEntries', {
            firstSlot: formatNumber(singleCopies.firstSlot),
            entries: singleCopies.count,
          })}
        </span>
      </p>
    {/if}
    {#if view.divergences.length > 0}
      <div class="waits" role="alert">
        <TriangleAlert size={16} />
        <ul>
          {#each view.divergences as divergence (divergence.node.id)}<li>
              {divergence.text}: {divergence.reason}.
            </li>{/each}
        </ul>
      </div>
    {/if}
    {#if view.waits.length > 0}
      <div class="waits">
        <Hourglass size={16} />
        <ul>
          {#each view.waits as wait (wait)}<li>{wait}</li>{/each}
        </ul>
      </div>
    {/if}
    <div class="coordinates">
      {#if lead}
        <p>
          <strong><bdi>{lead.node.name}</bdi></strong>
          {t('consensus.coordinatingFor', { age: formatAge(app.clock.wallTime - lead.since) })}
          <span class="hint">{t('consensus.since', { time: formatClock(lead.since, app.clock.wallTime) })}</span>
        </p>
        {#if lead.reason !== ''}<p class="hint">
            {t('consensus.electionReason', { reason: lead.reason })}
          </p>{/if}
      {:else}<p><strong>{t('consensus.nobodyCoordinates')}</strong></p>
        <p class="hint">{t('consensus.noCoordinatorEffect')}</p>{/if}
    </div>
    {#if !works && voters.length > 0 && !asked && app.isAdmin}
      <p class="flex flex-wrap items-center gap-x-3 gap-y-2">
        <button type="button" class="button" onclick={() => (forcing = true)}>
          {voters.filter(({ reachable }) => reachable).length < view.quorum.needed
            ? t('consensus.forceQuorumAction')
            : t('consensus.revoteAction')}
        </button>
        <span class="hint">{t('consensus.forceQuorumHint')}</span>
      </p>
    {/if}
  </div>
</section>

<StartOver />
{#if forcing}<ForceQuorum onclose={() => (forcing = false)} />{/if}

<style>
  .seats {
    display: flex;
    flex-wrap: wrap;
    gap: 10px;
  }
  .seat {
    flex: 1 1 90px;
    max-width: 200px;
    display: flex;
    align-items: center;
    gap: 10px;
    padding: 10px 12px;
    border: 1px solid var(--line);
    border-radius: 10px;
    background: var(--surface-sunken);
    min-width: 0;
  }
  .seat-name {
    font-weight: 560;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .mark {
    flex: none;
    display: grid;
    place-items: center;
    width: 28px;
    height: 28px;
    border-radius: 50%;
    background: var(--good-wash);
    color: var(--good-ink);
    font-weight: 700;
  }
  .lead .mark {
    background: var(--warn-wash);
    color: var(--warn-ink);
  }
  .away {
    border-style: dashed;
    border-color: var(--bad-ink);
    background: transparent;
  }
  .away .mark {
    background: var(--bad-wash);
    color: var(--bad-ink);
  }
  .words {
    font-size: 15px;
    font-weight: 560;
    text-wrap: balance;
  }
  .waits {
    display: flex;
    gap: 10px;
    padding: 10px 13px;
    border-radius: 9px;
    background: var(--bad-wash);
    color: var(--bad-ink);
  }
  .waits ul {
    display: grid;
    gap: 3px;
  }
  .waits :global(svg) {
    flex: none;
    margin-top: 2px;
  }
  .coordinates {
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }
</style>
