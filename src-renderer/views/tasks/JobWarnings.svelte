<script lang="ts">
  import TriangleAlert from '@lucide/svelte/icons/triangle-exclamation-point';

  const { notices = [] }: { notices: readonly string[] | undefined } = $props();
</script>

{#each notices as notice (notice)}
  <p class="caution flex items-start gap-2 py-1.5 wrap-anywhere">
    <TriangleAlert size={16} class="mt-0.5 shrink-0" />{notice}
  </p>
{/each}
