<script lang="ts">
  import { useApp } from '../../state/app.svelte.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { limitLength } from '../../components/limit-length.ts';

  /** For members that cannot find each other, for example after an address change on a network without multicast. */
  const app = useApp();
  let address = $state('');
  let busy = $state(false);

  async function connect(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    const peer = await app.notices.attempt(() => app.client.peers.connect({ address }));
    busy = false;
    if (peer === null) return;
    address = '';
    app.notices.good(t('machines.connected', { name: peer.name }));
  }
</script>

<form class="flex flex-wrap items-center gap-x-3 gap-y-1.5" onsubmit={(event) => void connect(event)}>
  <label class="hint" for="peer-address">{t('machines.connectByAddress')}</label>
  <div class="flex min-w-0 gap-2">
    <input
      id="peer-address"
      class="field"
      bind:value={address}
      placeholder="192.168.1.20"
      {@attach limitLength(address, 300)}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
    />
    <button type="submit" class="button" disabled={busy || address.trim() === ''}>
      {busy ? t('machines.connecting') : t('machines.connect')}
    </button>
  </div>
</form>

<style>
  input {
    width: 220px;
    min-width: 0;
  }
</style>
