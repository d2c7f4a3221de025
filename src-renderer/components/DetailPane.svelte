<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import { t } from '../../shared/language/i18n.ts';

  interface Props {
    title: string;
    /** The pane's accessible name, for screen readers. */
    label: string;
    /** Whether the title is an identifier, which is styled as code and may wrap anywhere. */
    code?: boolean;
    /** Called when the user clicks the close button or presses Escape. */
    onclose: () => void;
    children: Snippet;
  }
  const { title, label, code = false, onclose, children }: Props = $props();
</script>

<svelte:window
  onkeydown={(event) =>
    event.key === 'Escape' && !event.defaultPrevented && document.querySelector('dialog[open]') === null && onclose()}
/>

<aside class="card" aria-label={label}>
  <div class="card-head justify-between">
    <h2 class={['title', { code }]}><bdi>{title}</bdi></h2>
    <button
      type="button"
      class="button button-quiet button-icon button-small"
      aria-label={t('app.closeDetails')}
      onclick={onclose}
    >
      <X size={15} />
    </button>
  </div>
  <div class="card-body grid grid-cols-1 gap-4 wrap-anywhere">{@render children()}</div>
</aside>

<style>
  .title {
    flex: 1;
    min-width: 0;
    font-size: 16px;
  }
  .code {
    font-size: 15px;
    font-family: var(--font-mono);
  }
</style>
