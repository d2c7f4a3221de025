<script lang="ts">
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { coordinationPins, type CoordinationPin } from '../../../shared/domain/member.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import RadioCards from '../parts/RadioCards.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { pinLabels } from '../parts/state-labels.ts';
  import { t } from '../../../shared/language/words.ts';

  const {
    peer,
    wanted = null,
    onclose,
  }: { peer: Peer; wanted?: CoordinationPin | null; onclose: () => void } = $props();
  const app = useApp();
  const choices = coordinationPins.map((value) => ({ value, ...pinLabels[value] }));
  let chosen = $derived<CoordinationPin>(wanted ?? peer.pin);
  const others = $derived(
    (app.peers.view?.peers ?? []).filter((other) => other.id !== peer.id && other.pin === 'home-base'),
  );

  async function pin(): Promise<void> {
    await app.client.peers.pin({ id: peer.id, pin: chosen });
    app.notices.good(`${peer.name}: ${pinLabels[chosen].word}.`, pinLabels[chosen].about);
  }
</script>

<ConfirmDialog
  title={t`How much ${peer.name} decides`}
  ready={chosen !== peer.pin}
  words={{ keep: t`Leave it`, act: t`Say so`, acting: t`Telling the others…` }}
  tone="primary"
  failureTitle={t`Nothing was changed for ${peer.name}`}
  run={pin}
  {onclose}
>
  <p class="hint">
    {t`One machine decides for all who runs what and who holds a lock. Which one is a matter of trust in it being there,
    not of its speed.`}
  </p>
  <RadioCards legend={t`${peer.name} is`} name="pin" {choices} bind:chosen />
  {#if chosen === 'home-base' && others.length > 0}<p class="hint">
      {others.length === 1
        ? t`${others[0]?.name ?? ''} is a home base already.`
        : t`${others.map((other) => other.name).join(', ')} are home bases already.`}
      {t`Of several, one that decides already goes on.`}
    </p>{/if}
</ConfirmDialog>
