<script lang="ts">
  import { failureOf } from '../../../shared/contract/client.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import { t, translated } from '../../../shared/language/words.ts';

  const { peer, onpulled, onclose }: { peer: Peer; onpulled: () => void; onclose: () => void } = $props();
  const app = useApp();
  const times = [30_000, 60_000, 300_000];
  let forMs = $state(60_000);
  const preview = $derived(app.client.outages.preview({ machine: peer.id }));

  async function pull(): Promise<void> {
    await app.client.outages.begin({ machine: peer.id, forMs });
    onpulled();
  }
</script>

<ConfirmDialog
  title={t`Pull the plug of ${peer.name}`}
  words={{ keep: t`Leave it in`, act: t`Pull the plug`, acting: t`Pulling…` }}
  tone="primary"
  failureTitle={t`The plug of ${peer.name} is still in`}
  run={pull}
  {onclose}
>
  <p>{t`See what your swarm does when this machine is lost, and that nothing gets lost with it.`}</p>
  <fieldset>
    <legend class="label">{t`For how long`}</legend>
    <div class="times">
      {#each times as time (time)}
        <label class:on={forMs === time}
          ><input type="radio" name="outage-time" value={time} bind:group={forMs} />{formatDuration(time)}</label
        >
      {/each}
    </div>
  </fieldset>
  {#await preview then { stops }}{#if stops !== null}<p class="caution">{translated(stops)}</p>{/if}{/await}
  <ul class="effects">
    <li>{t`It is cut off at once and without a goodbye, as if its network cable was out.`}</li>
    <li>{t`Its programs go on. What they say to the network themselves is not cut.`}</li>
    <li>{t`It comes back by itself, even after a crash. Whoever sits there can plug it in sooner.`}</li>
    {#await preview then { effects }}
      {#each effects as effect (effect)}<li>{translated(effect)}</li>{/each}
    {:catch error}<li>{translated(failureOf(error).message)}</li>{/await}
  </ul>
</ConfirmDialog>

<style>
  .times {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  .times label {
    display: inline-flex;
    align-items: center;
    gap: 8px;
    padding: 7px 13px;
    border: 1px solid var(--line);
    border-radius: 9px;
    cursor: pointer;
  }
  .times label:hover {
    background: var(--surface-hover);
  }
  .times .on {
    border-color: var(--accent-fill);
    background: var(--accent-wash);
  }
  input {
    accent-color: var(--accent-fill);
  }
</style>
