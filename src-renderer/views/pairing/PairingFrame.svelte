<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import { ignoreEarlyInput } from '../../components/ignore-early-input.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import MachineDisc from '../parts/MachineDisc.svelte';
  import MachineName from '../parts/MachineName.svelte';

  interface Props {
    /** The index of the current step. */
    at: 0 | 1 | 2 | 3;
    /** The other side's name, if it is known. */
    other?: string | null;
    title: string;
    /** Whether pairing has ended at this step. */
    hasFailed?: boolean;
    children: Snippet;
    buttons?: Snippet;
  }
  /** One step of pairing. Its buttons are always at the bottom. */
  const { at, other = null, title, hasFailed = false, children, buttons }: Props = $props();
  const app = useApp();
  const isJoined = $derived(at >= 2);
  const steps = [t('pairing.stepFound'), t('pairing.stepCompare'), t('pairing.stepAllow'), t('common.done')];

  /** In the dialog, the heading takes the focus, so that a repeated key answers nothing. */
  function focusInDialog(heading: HTMLElement): void {
    queueMicrotask(() => heading.closest('dialog') !== null && heading.focus());
  }
</script>

<ol>
  {#each steps as step, index (step)}
    <li
      class={{ reached: index <= at, failed: hasFailed && index === at }}
      aria-current={index === at ? 'step' : undefined}
    >
      {#if index < at}<Check size={13} />{:else if hasFailed && index === at}<X size={13} />{/if}{step}
    </li>
  {/each}
</ol>
<div class="pair" aria-hidden="true">
  <MachineDisc />
  <span class={['line', { joined: isJoined }]}>
    {#if isJoined}<span class="chip tone-good"><Check size={14} /></span>{:else if hasFailed}<span
        class="chip tone-bad"
      >
        <X size={14} />
      </span>{/if}
  </span>
  <MachineDisc />
  <span class="name"><MachineName name={app.overview.view?.self.name ?? ''} isSelf /></span>
  <span class="name col-start-3"><bdi>{other}</bdi></span>
</div>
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
  .failed {
    border-color: var(--bad-fill);
    color: var(--bad-ink);
  }
  .pair {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    place-items: center;
    row-gap: 4px;
  }
  /* From one disc to the other, through their columns. */
  .line {
    display: grid;
    place-content: center;
    width: calc(200% - 56px);
    height: 0;
    border-block-start: 2px dashed var(--line-strong);
  }
  .joined {
    border-block-start: 2px solid var(--good-fill);
  }
  .name {
    max-width: 100%;
    overflow: hidden;
    font-size: 13px;
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .content {
    display: grid;
    align-content: start;
    gap: 12px;
    min-height: 190px;
    overflow-wrap: anywhere;
  }
  h3 {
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
