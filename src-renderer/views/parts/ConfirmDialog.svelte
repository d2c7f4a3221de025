<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Failure } from '../../../shared/domain/failure.ts';
  import Dialog from '../../components/Dialog.svelte';
  import FailureCard from '../../components/FailureCard.svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { repeatsName } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { Operation } from '../../state/operation.svelte.ts';
  import { rememberPage } from '../../state/remember-page.ts';

  interface Props {
    title: string;
    /** What a notice calls the action, if the title does not name its object. */
    noticeTitle?: string;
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
    run: (signal: AbortSignal) => Promise<void>;
    /** Set it only if `run` stops when its signal aborts. It is shown when the user cancels the running action. */
    stoppedNotice?: string;
    /** Called after a success, unless the user has tried to cancel or has left the page. Navigate here, not in `run`. */
    ondone?: () => void;
    onclose: () => void;
    /** Called before `onclose` for the cancel button, but not for Escape, the close button or while the action runs. */
    oncancel?: () => void;
    children: Snippet;
    /** Content shown between the confirmation field and the buttons. */
    after?: Snippet;
  }
  const {
    title,
    noticeTitle,
    proof,
    ready = true,
    words,
    tone = 'danger',
    failureTitle,
    run,
    stoppedNotice,
    ondone,
    onclose,
    oncancel,
    children,
    after,
  }: Props = $props();
  const app = useApp();
  let typed = $state('');
  /** Whether the user has tried to cancel the running action. */
  let isTooLate = $state(false);
  const stopping = new AbortController();
  const operation = new Operation();
  const { busy, failure } = $derived(operation);
  const able = $derived(ready && !busy && (proof === undefined || repeatsName(typed, proof.text)));

  async function act(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!able) return;
    // The dialog and its props may be gone when the action ends.
    const asked = { title: noticeTitle ?? title, ondone };
    const isOnSamePage = rememberPage(app.router);
    const hasSucceeded = await operation.run(runUnlessStopped, asked.title);
    const isAwaited = !isTooLate && isOnSamePage();
    isTooLate = false;
    if (!hasSucceeded || stopping.signal.aborted) return;
    if (operation.isShown) onclose();
    if (isAwaited) asked.ondone?.();
    else app.notices.good(t('app.carriedOut', { title: asked.title }));
  }

  async function runUnlessStopped(): Promise<void> {
    try {
      await run(stopping.signal);
    } catch (error) {
      if (!stopping.signal.aborted) throw error;
    }
  }

  /** The first attempt to cancel an action that cannot be stopped leaves the dialog open, to say so. */
  function mayClose(): boolean {
    if (!busy || isTooLate) return true;
    if (stoppedNotice === undefined) {
      isTooLate = true;
      return false;
    }
    stopping.abort();
    app.notices.good(stoppedNotice);
    return true;
  }

  function cancel(): void {
    if (!mayClose()) return;
    if (!busy) oncancel?.();
    onclose();
  }
</script>

<Dialog {title} {busy} {mayClose} {onclose}>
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
    {#if isTooLate}<p class="caution" role="alert">{t('app.tooLate')}</p>{/if}
    <div class="flex justify-end gap-2">
      <button type="button" class="button" onclick={cancel}>{isTooLate ? t('common.close') : words.keep}</button>
      <button type="submit" class="button button-{tone}" disabled={!able}>{busy ? words.acting : words.act}</button>
    </div>
  </form>
</Dialog>
