<script lang="ts">
  /** The verification words that two machines show, for their users to compare. */
  const { words, caution }: { words: readonly string[]; caution?: string | undefined } = $props();
</script>

<p class="words">
  {#each words as word, at (at)}<span>{word}</span>{/each}
</p>
{#if caution !== undefined}<p class="caution">{caution}</p>{/if}

<style>
  .words {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  span {
    flex: 1 1 auto;
    padding: 12px 8px;
    border-radius: 10px;
    background: var(--accent-wash);
    color: var(--accent-ink);
    font-size: 20px;
    font-weight: 620;
    text-align: center;
  }
</style>
