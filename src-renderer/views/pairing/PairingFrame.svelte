<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';

  interface Props {
    /** The index of the current step. */
    at: 0 | 1 | 2 | 3;
    title: string;
    children: Snippet;
    buttons?: Snippet;
  }
  /** One step of pairing. Its buttons are always at the bottom, where the step that grants permission has none. */
  const { at, title, children, buttons }: Props = $props();
  const steps = [t('pairing.stepFound'), t('pairing.stepCompare'), t('pairing.stepAllow'), t('common.done')];

  /** In the dialog, the heading takes the focus, so that a repeated key answers nothing. */
  function focusInDialog(heading: HTMLElement): void {
    queueMicrotask(() => heading.closest('dialog') !== null && heading.focus());
  }
</script>

<ol>
  {#each steps as step, index (step)}
    <li class:reached={index <= at} aria-current={index === at ? 'step' : undefined}>
      {#if index < at}<Check size={13} />{/if}{step}
    </li>
  {/each}
</ol>
<div class="content">
  <h3 tabindex="-1" {@attach focusInDialog}>{title}</h3>
  {@render children()}
</div>
<div class="buttons" {@attach ignoreEarlyInput}>{@render buttons?.()}</div>

<style>
  ol {
    display: grid;
    grid-template-columns: repeat(4, 1fr);
    gap: 6px;
  }
  li {
    display: flex;
    align-items: center;
    gap: 4px;
    padding-block-start: 6px;
    border-block-start: 3px solid var(--line);
    color: var(--text-faint);
    font-size: 12.5px;
  }
  .reached {
    border-color: var(--accent-fill);
  }
  [aria-current] {
    color: var(--accent-ink);
    font-weight: 600;
  }
  .content {
    display: grid;
    align-content: start;
    gap: 12px;
    min-height: 190px;
    overflow-wrap: anywhere;
  }
  h3 {
    margin-block-start: 6px;
    outline: none;
    color: var(--text);
    font-size: 18px;
    font-weight: 620;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: 8px;
    min-height: 32px;
  }
</style>
