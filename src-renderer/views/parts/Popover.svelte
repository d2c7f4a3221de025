<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    /** A button opens it by naming this id in `popovertarget`. */
    id: string;
    label: string;
    /** Mounted only while open. It is given a function that closes the popover. */
    children: Snippet<[() => void]>;
  }
  const { id, label, children }: Props = $props();
  const marginPx = 8;
  let panel = $state<HTMLElement>();
  let isOpen = $state(false);

  /** Puts the panel below its button, or above where there is no room, and keeps it inside the window. */
  function place(): void {
    const button = document.querySelector(`[popovertarget="${id}"]`)?.getBoundingClientRect();
    if (panel === undefined || button === undefined) return;
    const { offsetWidth: width, offsetHeight: height } = panel;
    const fitsBelow = button.bottom + height + 2 * marginPx <= innerHeight;
    const top = fitsBelow ? button.bottom + marginPx : button.top - height - marginPx;
    panel.style.top = `${Math.max(marginPx, top)}px`;
    panel.style.left = `${Math.max(marginPx, Math.min(button.left, innerWidth - width - marginPx))}px`;
  }

  function close(): void {
    if (isOpen) panel?.hidePopover();
  }

  function followSize(content: HTMLElement): () => void {
    const observer = new ResizeObserver(place);
    observer.observe(content);
    return () => observer.disconnect();
  }
</script>

<svelte:window onhashchange={close} />

<div
  {id}
  class="panel"
  popover="auto"
  role="dialog"
  aria-label={label}
  bind:this={panel}
  onbeforetoggle={({ newState }) => (isOpen = newState === 'open')}
>
  {#if isOpen}<div class="content" {@attach followSize}>{@render children(close)}</div>{/if}
</div>

<style>
  .panel {
    inset: auto;
    width: min(320px, 100vw - 16px);
    max-height: calc(100vh - 16px);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface-raised);
    box-shadow: var(--shadow-large);
    color: var(--text);
    font-size: 13.5px;
    text-align: start;
    white-space: normal;
  }
  .content {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    padding: 14px;
  }
</style>
