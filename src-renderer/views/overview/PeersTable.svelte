<script lang="ts">
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { formatDuration } from '../../format/time.ts';
  import PeerState from '../parts/PeerState.svelte';
  import { t } from '../../../shared/language/words.ts';

  const { peers, onopen }: { peers: readonly Peer[]; onopen: (id: string) => void } = $props();
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="table-scroll" tabindex="0" role="region" aria-label={t`Machines of the swarm`}>
  <table class="table table-rows">
    <thead
      ><tr
        ><th scope="col">{t`Machine`}</th><th scope="col">{t`State`}</th><th scope="col">{t`Part`}</th><th
          scope="col"
          class="number">{t`Slots`}</th
        ><th scope="col" class="number">{t`Distance`}</th></tr
      ></thead
    >
    <tbody>
      {#each peers as peer (peer.id)}
        <tr data-row>
          <td
            ><button type="button" class="row-link" onclick={() => onopen(peer.id)}>{peer.name}</button
            >{#if peer.self}<span class="hint"> {t`(you)`}</span>{/if}</td
          >
          <td><PeerState {peer} /></td>
          <td>{peer.coordinator ? t`coordinator` : peer.voter ? t`voter` : t`learner`}</td>
          <td class="number">{peer.slots === null ? '—' : `${peer.running}/${peer.slots}`}</td>
          <td class="number">{peer.self ? t`here` : peer.rttMs === null ? '—' : formatDuration(peer.rttMs)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>
