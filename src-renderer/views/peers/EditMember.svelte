<script lang="ts">
  import { t, translatedTerm } from '../../../shared/language/i18n.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { roles } from '../../../shared/domain/member.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import RadioCards from '../parts/RadioCards.svelte';
  import { roleHints } from '../parts/state-labels.ts';
  import { FormDraft } from '../../state/form-draft.svelte.ts';

  const { peer, mayRename, onclose }: { peer: Peer; mayRename: boolean; onclose: () => void } = $props();
  const app = useApp();
  const choices = roles.map((value) => ({ value, word: translatedTerm(value), about: roleHints[value] }));
  const draft = new FormDraft(() => ({ name: peer.name, role: peer.role }));
  const { fields } = $derived(draft);

  async function save(): Promise<void> {
    const machine = peer.id;
    if (draft.has('name')) await app.client.management.rename({ machine, name: fields.name });
    if (draft.has('role')) await app.client.management.setRole({ machine, role: fields.role });
  }
</script>

<ConfirmDialog
  title={t('machines.editTitle', { name: peer.name })}
  ready={draft.isChanged}
  words={{ keep: t('common.leaveIt'), act: t('machines.saySo'), acting: t('machines.tellingTheOthers') }}
  tone="primary"
  failureTitle={t('common.actionFailed')}
  run={save}
  {onclose}
>
  {#if mayRename}<label>
      <span class="label">{t('common.name')}</span><input class="field" bind:value={fields.name} dir="auto" required />
    </label>{/if}
  {#if !peer.self}<RadioCards legend={t('machines.role')} name="role" {choices} bind:chosen={fields.role} />{/if}
</ConfirmDialog>
