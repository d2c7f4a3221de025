<script lang="ts">
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { formatDuration } from '../../format/time.ts';
  import PeerState from '../parts/PeerState.svelte';
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';

  const { peers, onopen }: { peers: readonly Peer[]; onopen: (id: string) => void } = $props();
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="table-scroll" tabindex="0" role="region" aria-label={t('overview.machinesTable')}>
  <table class="table table-rows">
    <thead
      ><tr
        ><th scope="col">{t('common.machine')}</th><th scope="col">{t('app.status')}</th><th scope="col"
          >{t('machines.role')}</th
        ><th scope="col" class="number">{t('machines.tasksAtOnce')}</th><th scope="col" class="number"
          >{t('common.distance')}</th
        ></tr
      ></thead
    >
    <tbody>
      {#each peers as peer (peer.id)}
        <tr data-row>
          <td
            ><button type="button" class="row-link" onclick={() => onopen(peer.id)}>{peer.name}</button
            >{#if peer.self}<span class="hint ms-1">{t('common.you')}</span>{/if}</td
          >
          <td><PeerState {peer} full /></td>
          <td>{peer.coordinator ? t('common.coordinator') : translatedTerm(peer.role)}</td>
          <td class="number">{peer.slots ?? '—'}</td>
          <td class="number">{peer.self ? t('common.here') : peer.rttMs === null ? '—' : formatDuration(peer.rttMs)}</td
          >
        </tr>
      {/each}
    </tbody>
  </table>
</div>
