<script lang="ts">
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { peerStateLabel } from './state-labels.ts';

  const { peer }: { peer: Pick<Peer, 'state' | 'away'> } = $props();
  const state = $derived(peer.state);
</script>

<span class="state {state}">
  <svg width="11" height="11" viewBox="0 0 12 12" aria-hidden="true">
    {#if state === 'online'}<circle cx="6" cy="6" r="5" />{:else if state === 'unreachable'}<circle
        cx="6"
        cy="6"
        r="4.2"
        class="hollow"
      /><path d="M3.4 8.6 8.6 3.4" class="stroke" />{:else}<circle cx="6" cy="6" r="4.2" class="dashed" />{/if}
  </svg>
  {peerStateLabel(peer)}
</span>

<style>
  .state {
    display: inline-flex;
    align-items: center;
    gap: 7px;
    white-space: nowrap;
  }
  .online circle {
    fill: var(--good-fill);
  }
  .hollow,
  .dashed,
  .stroke {
    fill: none;
    stroke-width: 1.6;
    stroke: var(--warn-fill);
  }
  .dashed {
    stroke: var(--quiet-fill);
    stroke-dasharray: 2.2 1.8;
  }
</style>
