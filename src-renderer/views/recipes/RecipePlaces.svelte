<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import type { Place } from './recipes.ts';

  /** Where a recipe reads or writes, apart from the folder that is on the screen. */
  const { places }: { places: readonly Place[] } = $props();
</script>

{#each places as { use, path } (`${use} ${path}`)}
  <p class="caution wrap-anywhere">
    {#if use === 'runs'}{t('recipes.runsIn', { path })}
    {:else if use === 'results'}{t('recipes.resultsGoTo', { path })}
    {:else}{t('recipes.usesPath', { path })}{/if}
  </p>
{/each}
