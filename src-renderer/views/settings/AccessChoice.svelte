<script lang="ts">
  import Lock from '@lucide/svelte/icons/lock';
  import UserCheck from '@lucide/svelte/icons/user-check';
  import Users from '@lucide/svelte/icons/users';
  import type { Policy } from '../../../shared/contract/peers.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  /** Whose work runs on this machine. */
  const { rules }: { rules: SharingRules } = $props();
  const app = useApp();
  const choices = [
    { value: 'nobody', word: t('settings.nobodyElse'), Icon: Lock },
    { value: 'listed', word: t('settings.machinesIChoose'), Icon: UserCheck },
    { value: 'everyone', word: t('settings.policyEveryone'), Icon: Users },
  ] as const;
  const { accepts, lastListed } = $derived(rules.shown);
  const members = $derived(accepts.from === 'listed' ? accepts.members : []);
  const others = $derived((app.peers.view?.peers ?? []).filter((peer) => !peer.self));

  /** The arrow keys pass through the other choices, which must not lose the list. */
  function choose(from: Policy['accepts']['from']): void {
    if (from !== 'listed') void rules.change({ accepts: { from } });
    else list(lastListed ?? (accepts.from === 'everyone' ? others.map(({ id }) => id) : []));
  }

  function list(ids: string[]): void {
    void rules.change({ accepts: { from: 'listed', members: ids } });
  }
</script>

<div class="choices" role="radiogroup" aria-labelledby="policy-title">
  {#each choices as { value, word, Icon } (value)}
    <label class="choice">
      <Icon size={18} aria-hidden="true" />
      <strong>{word}</strong>
      <input type="radio" name="from" {value} checked={accepts.from === value} onchange={() => choose(value)} />
    </label>
  {/each}
</div>
{#if accepts.from === 'listed'}
  <div class="flex flex-wrap gap-x-6 gap-y-2" role="group" aria-label={t('common.machines')}>
    {#each others as { id, name } (id)}
      <CheckBox
        checked={members.includes(id)}
        text={name}
        onchange={(on) => list(on ? [...members, id] : members.filter((member) => member !== id))}
      />
    {:else}<p class="hint">{t('settings.noOtherMachines')}</p>{/each}
  </div>
{/if}

<style>
  .choices {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(200px, 100%), 1fr));
    gap: 8px;
  }
  .choice {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 52px;
    padding: 8px 14px;
    border: 1px solid var(--line);
    border-radius: 9px;
    color: var(--text-soft);
    cursor: pointer;
  }
  .choice:hover {
    background: var(--surface-hover);
  }
  .choice:has(:checked) {
    border-color: var(--accent-fill);
    background: var(--accent-wash);
    color: var(--accent-ink);
  }
  strong {
    flex: 1;
    color: var(--text);
    font-weight: 570;
  }
  input {
    flex: none;
  }
</style>
