<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import Dialog from '../../components/Dialog.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { repeatsName } from '../../format/names.ts';
  import { Operation } from '../../state/operation.svelte.ts';

  interface Props {
    title: string;
    /** The text that must be typed to enable the button, and a description of it. Omit for actions that can be undone. */
    proof?: { readonly what: string; readonly text: string } | undefined;
    /** Whether the dialog's own fields are filled in. */
    ready?: boolean;
    /** The labels of the cancel button, the confirm button, and the confirm button while the action runs. */
    words: { readonly keep: string; readonly act: string; readonly acting: string };
    /** Use `primary` for actions that are easy to undo. */
    tone?: 'danger' | 'primary';
    failureTitle: string | ((failure: Failure) => string);
    /** Performs the action. If it throws, the failure is shown and the dialog stays open. */
    run: () => Promise<void>;
    onclose: () => void;
    /** Called before `onclose` for the cancel button, but not for Escape or the close button. */
    oncancel?: () => void;
    children: Snippet;
    /** Content shown between the confirmation field and the buttons. */
    after?: Snippet;
  }
  const {
    title,
    proof,
    ready = true,
    words,
    tone = 'danger',
    failureTitle,
    run,
    onclose,
    oncancel,
    children,
    after,
  }: Props = $props();
  let typed = $state('');
  const operation = new Operation();
  const { busy, failure } = $derived(operation);
  const able = $derived(ready && !busy && (proof === undefined || repeatsName(typed, proof.text)));

  async function act(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (able && (await operation.run(run))) onclose();
  }

  function cancel(): void {
    oncancel?.();
    onclose();
  }
</script>

<Dialog {title} {busy} {onclose}>
  <form class="grid gap-4" onsubmit={(event) => void act(event)}>
    {@render children()}
    {#if proof}<label>
        <span class="label">
          {t('app.typeToConfirm', { what: proof.what })} <code><bdi>{proof.text}</bdi></code>
        </span><input class="field" bind:value={typed} autocomplete="off" spellcheck="false" required />
      </label>{/if}
    {#if failure}<FailureCard
        title={typeof failureTitle === 'string' ? failureTitle : failureTitle(failure)}
        {failure}
      />{/if}
    {@render after?.()}
    <div class="flex justify-end gap-2">
      <button type="button" class="button" onclick={cancel}>{words.keep}</button>
      <button type="submit" class="button button-{tone}" disabled={!able}>{busy ? words.acting : words.act}</button>
    </div>
  </form>
</Dialog>
