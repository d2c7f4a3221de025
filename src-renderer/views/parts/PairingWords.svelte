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
    gap: 6px;
    margin-top: 4px;
  }
  .words span {
    padding: 3px 11px;
    border-radius: 7px;
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--accent-fill);
    color: var(--accent-ink);
    font-weight: 600;
    font-size: 14.5px;
  }
  .caution {
    margin-top: 6px;
    max-width: 60ch;
  }
</style>
