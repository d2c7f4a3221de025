<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import { t } from '../../shared/language/i18n.ts';

  interface Props {
    title: string;
    onclose: () => void;
    /** Asked when the user presses Escape or the close button. A browser lets a second Escape through in any case. */
    mayClose?: () => boolean;
    children: Snippet;
    width?: 'narrow' | 'wide';
    /** Closing would stop work, so a click beside the dialog does not close it. Nor does it once anything has been entered. */
    busy?: boolean;
    /** Keeps the top edge in place when the content changes. */
    anchored?: boolean;
  }
  const {
    title,
    onclose,
    mayClose = () => true,
    children,
    width = 'narrow',
    busy = false,
    anchored = false,
  }: Props = $props();
  let hasInput = false;
  let wasPressedBeside = false;

  const isOnDialog = (event: Event): boolean => event.target === event.currentTarget;

  /** The backdrop's events have the dialog as their target, and so has the click that ends a selection dragged out of it. */
  function closeIfBeside(event: MouseEvent): void {
    if (wasPressedBeside && isOnDialog(event) && !busy && !hasInput) onclose();
  }

  /**
   * Opens the native modal dialog, which traps focus and makes the rest of the page inert; focus is restored on close.
   * The first field is focused at once, so that a keyboard user's first letters are not lost. In a radio group the
   * checked option is focused, so that the arrow keys start from it.
   */
  function open(element: HTMLDialogElement): () => void {
    const before = document.activeElement;
    element.showModal();
    element.querySelector<HTMLElement>('input:not([type="radio"]), input:checked, textarea, select')?.focus();
    return () => {
      element.close();
      if (before instanceof HTMLElement) before.focus();
    };
  }
</script>

<dialog
  class={['dialog', width, { anchored }]}
  aria-label={title}
  {@attach open}
  onclose={(event) => isOnDialog(event) && onclose()}
  oncancel={(event) => isOnDialog(event) && !mayClose() && event.preventDefault()}
  oninputcapture={() => (hasInput = true)}
  onpointerdown={(event) => (wasPressedBeside = isOnDialog(event))}
  onclick={closeIfBeside}
>
  <div class="inside">
    <header class="flex items-center justify-between gap-4">
      <h2 class="title">{title}</h2>
      <button
        type="button"
        class="button button-quiet button-icon button-small"
        aria-label={t('common.close')}
        onclick={() => mayClose() && onclose()}
      >
        <X size={16} />
      </button>
    </header>
    {@render children()}
  </div>
</dialog>

<style>
  .dialog {
    margin: auto;
    width: min(480px, calc(100vw - 24px));
    max-height: calc(100vh - 32px);
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: 14px;
    background: var(--surface);
    color: var(--text);
    box-shadow: var(--shadow-large);
  }
  .anchored {
    margin-block-start: 10vh;
    max-height: 85vh;
  }
  .wide {
    width: min(680px, calc(100vw - 24px));
  }
  .dialog::backdrop {
    background: oklch(0.12 0.02 255 / 0.5);
  }
  .inside {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    overflow-wrap: break-word;
    gap: 14px;
    padding: 18px 20px 20px;
  }
  .title {
    font-size: 16px;
    overflow-wrap: anywhere;
  }
</style>
