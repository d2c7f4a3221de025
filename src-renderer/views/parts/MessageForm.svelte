<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { typedName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { StoredValue } from '../../state/stored-value.svelte.ts';
  import ConfirmDialog from './ConfirmDialog.svelte';
  import NameField from './NameField.svelte';

  interface Props {
    /** The name under which the draft is kept until it is sent or cancelled. */
    keptAs: string;
    title: string;
    action: string;
    /** The field that says where the text goes. */
    to: { label: string; example: string; known: readonly string[]; initial: string | null };
    disabled: boolean;
    mayBeEmpty?: boolean;
    /** `key` is an idempotency key: it stays the same while the draft does. */
    send: (name: string, text: string, key: string) => Promise<void>;
    children?: Snippet;
  }
  interface Draft {
    readonly name: string;
    readonly text: string;
    readonly key: string;
  }
  /** A button, and its dialog that sends a text to a topic, a queue, a mailbox, the hash table or a service. */
  const { keptAs, title, action, to, disabled, mayBeEmpty = false, send, children }: Props = $props();
  const app = useApp();
  const swarm = app.overview.view?.swarm?.id ?? '';
  const kept = $derived(new StoredValue<Draft>('sessionStorage', 'message', swarm, keptAs));
  const draft = $derived(kept.value ?? { name: to.initial ?? '', text: '', key: crypto.randomUUID() });
  let isOpen = $state(false);

  function edit(change: Partial<Draft>): void {
    kept.value = { ...draft, ...change, key: crypto.randomUUID() };
  }

  async function sendDraft(): Promise<void> {
    const { name, text, key } = draft;
    const source = kept;
    await send(typedName(name, to.known), text, key);
    // What was typed meanwhile is the next draft.
    if (source.value?.key === key) source.value = null;
  }
</script>

<button type="button" class="button button-primary" {disabled} onclick={() => (isOpen = true)}>
  {title}
</button>
{#if isOpen}
  <ConfirmDialog
    {title}
    tone="primary"
    ready={typedName(draft.name, to.known) !== ''}
    words={{ keep: t('common.cancel'), act: action, acting: t('common.working') }}
    failureTitle={t('common.actionFailed')}
    run={sendDraft}
    oncancel={() => (kept.value = null)}
    onclose={() => (isOpen = false)}
  >
    <NameField {...to} bind:value={() => draft.name, (name) => edit({ name })} />
    <label>
      <span class="label">{t('send.text')}</span><textarea
        class="field"
        rows="4"
        required={!mayBeEmpty}
        bind:value={() => draft.text, (text) => edit({ text })}></textarea>
    </label>
    {@render children?.()}
  </ConfirmDialog>
{/if}
