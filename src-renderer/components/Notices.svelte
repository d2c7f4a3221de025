<script lang="ts">
  import CircleCheck from '@lucide/svelte/icons/circle-check';
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';
  import X from '@lucide/svelte/icons/x';
  import { t } from '../../shared/language/i18n.ts';

  interface Props {
    notices: readonly {
      readonly id: number;
      readonly tone: 'good' | 'bad';
      readonly text: string;
      readonly hint: string;
    }[];
    ondismiss: (id: number) => void;
  }
  const { notices, ondismiss }: Props = $props();
</script>

<section class="stack" aria-label={t('app.messages')} aria-live="polite">
  {#each notices as notice (notice.id)}
    <div class="notice {notice.tone}">
      {#if notice.tone === 'good'}<CircleCheck size={17} />{:else}<TriangleAlert size={17} />{/if}
      <div class="grow">
        <p class="whitespace-pre-line">{notice.text}</p>
        {#if notice.hint !== ''}<p class="hint">{notice.hint}</p>{/if}
      </div>
      <button
        type="button"
        class="button button-quiet button-icon button-small"
        data-repeats
        aria-label={t('app.dismiss')}
        onclick={() => ondismiss(notice.id)}
      >
        <X size={14} />
      </button>
    </div>
  {/each}
</section>

<style>
  .stack {
    position: fixed;
    inset-inline-end: 16px;
    inset-block-end: 46px;
    z-index: 40;
    display: grid;
    gap: 8px;
    width: min(400px, calc(100vw - 32px));
    pointer-events: none;
  }
  .notice {
    pointer-events: auto;
    display: flex;
    gap: 10px;
    padding: 11px 12px;
    border-radius: var(--radius);
    background: var(--surface-raised);
    border: 1px solid var(--line);
    box-shadow: var(--shadow-large);
    overflow-wrap: anywhere;
    animation: arrive 180ms;
  }
  .notice > :global(svg) {
    flex: none;
    margin-top: 2px;
  }
  .good > :global(svg) {
    color: var(--good-ink);
  }
  .bad > :global(svg) {
    color: var(--bad-ink);
  }
  @keyframes arrive {
    from {
      opacity: 0;
      transform: translateY(6px);
    }
  }
</style>
