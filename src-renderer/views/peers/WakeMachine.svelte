<script lang="ts">
  import Sunrise from '@lucide/svelte/icons/sunrise';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { formatDuration } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/words.ts';

  /** The button that wakes an offline machine whose owner allows it. */
  const { peer, wakeable }: { peer: Peer; wakeable: NonNullable<Peer['wakeable']> } = $props();
  const app = useApp();
  let calling = $state(false);

  async function wake(): Promise<void> {
    calling = true;
    const called = await app.notices.attempt(() => app.client.peers.wake({ id: peer.id }));
    calling = false;
    if (called !== null) app.notices.good(t`${peer.name} was called.`, t`It should be here within a minute.`);
  }
</script>

<div class="wake">
  <button type="button" class="button" disabled={calling} onclick={() => void wake()}
    ><Sunrise size={15} />{t`Wake up`}</button
  >
  {#if wakeable.wokenAgoMs !== null}<p class="hint" role="status">
      {wakeable.times > 1
        ? t`Woken up ${formatDuration(wakeable.wokenAgoMs)} ago, ${wakeable.times} times so far.`
        : t`Woken up ${formatDuration(wakeable.wokenAgoMs)} ago.`}
    </p>{/if}
</div>

<style>
  .wake {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 12px;
  }
</style>
