<script lang="ts">
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { typedName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { MessageDrafts, type MessageDraft } from '../../state/message-drafts.ts';
  import ConfirmDialog from './ConfirmDialog.svelte';
  import LongText from './LongText.svelte';
  import NameField from './NameField.svelte';

  interface Props {
    /** The name under which drafts are kept until they are sent or cancelled. */
    keptAs: string;
    title: string;
    /** The label of a small button, in place of the page's main button with the title. */
    smallButton?: string;
    action: string;
    /** The field that says where the text goes, or only the name if it cannot be changed. */
    to: { label: string; example: string; known: readonly string[]; initial: string | null } | { initial: string };
    /** The field that says to which machine it goes. */
    machines?: { label: string; initial: string; choices: readonly { id: string; name: string }[] };
    initialText?: string;
    /** The text that sending to this name would overwrite. */
    replacedText?: (name: string) => string | undefined;
    disabled?: boolean;
    mayBeEmpty?: boolean;
    send: (draft: MessageDraft) => Promise<void>;
    /** Called if the user has waited for the message to be sent. Navigate here, not in `send`. */
    onsent?: (draft: MessageDraft) => void;
    children?: Snippet;
  }
  /** A button, and its dialog that sends a text to a topic, a queue, a mailbox, the hash table or a service. */
  const {
    keptAs,
    title,
    smallButton,
    action,
    to,
    machines,
    initialText = '',
    replacedText,
    disabled = false,
    mayBeEmpty = false,
    send,
    onsent,
    children,
  }: Props = $props();
  const app = useApp();
  const swarm = app.overview.view?.swarm?.id ?? '';
  const drafts = $derived(MessageDrafts.of(swarm, keptAs));
  let isOpen = $state(false);
  let draft = $state.raw<MessageDraft>({ name: '', machine: '', text: '', key: '', editedAt: null });
  const name = $derived('known' in to ? typedName(draft.name, to.known) : draft.name);
  /** The machine of a kept draft may have left the swarm. */
  const hasRecipient = $derived(name !== '' && (machines?.choices.some(({ id }) => id === draft.machine) ?? true));
  const replaced = $derived(replacedText?.(name));
  const replaces = $derived(replaced !== undefined && replaced !== draft.text);
  let sent: MessageDraft | null = null;

  function open(): void {
    draft = drafts.at(to.initial) ?? {
      name: to.initial ?? '',
      machine: machines?.initial ?? '',
      text: initialText,
      key: crypto.randomUUID(),
      editedAt: to.initial,
    };
    isOpen = true;
  }

  function edit(change: Partial<MessageDraft>): void {
    draft = drafts.edit(draft, { ...change, editedAt: to.initial });
  }

  async function sendDraft(): Promise<void> {
    const source = drafts;
    const message = { ...draft, name };
    sent = message;
    await send(message);
    source.remove(message);
  }
</script>

<button
  type="button"
  class={['button', smallButton === undefined ? 'button-primary' : 'button-small']}
  {disabled}
  onclick={open}
>
  {smallButton ?? title}
</button>
{#if isOpen}
  <ConfirmDialog
    {title}
    noticeTitle={`${title} (${name})`}
    tone={replaces ? 'danger' : 'primary'}
    ready={hasRecipient}
    words={{ keep: t('common.cancel'), act: replaces ? t('app.replace') : action, acting: t('common.working') }}
    failureTitle={t('common.actionFailed')}
    run={sendDraft}
    ondone={() => sent !== null && onsent?.(sent)}
    oncancel={() => drafts.remove(draft)}
    onclose={() => (isOpen = false)}
  >
    {#if 'known' in to}<NameField {...to} bind:value={() => draft.name, (typed) => edit({ name: typed })} />{/if}
    {#if replaces}<div class="caution grid grid-cols-1 gap-1" role="alert">
        <p class="wrap-anywhere">{t('app.replacesText', { name })}</p>
        <LongText text={replaced ?? ''} />
      </div>{/if}
    <label>
      <span class="label">{t('send.text')}</span><textarea
        class="field"
        rows="4"
        required={!mayBeEmpty}
        bind:value={() => draft.text, (text) => edit({ text })}></textarea>
    </label>
    {#if machines}<label>
        <span class="label">{machines.label}</span><select
          class="field"
          bind:value={() => draft.machine, (machine) => edit({ machine })}
        >
          {#each machines.choices as { id, name } (id)}<option value={id}>{name}</option>{/each}
        </select>
      </label>{/if}
    {@render children?.()}
  </ConfirmDialog>
{/if}
