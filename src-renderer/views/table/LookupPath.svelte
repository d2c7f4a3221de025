<script lang="ts">
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Lists the machines that a DHT lookup queried, in order. */
  const { lookup }: { lookup: Awaited<ReturnType<SkeinClient['table']['lookup']>> } = $props();

  type Step = (typeof lookup.steps)[number];

  function answerOf({ tookMs, told }: Step): string {
    if (tookMs === null) return t('dht.noAnswer');
    const took = Math.max(1, Math.round(tookMs));
    if (told.length === 0) return t('dht.hopNoCloser', { took });
    return t('dht.hopKnew', { took, names: told.map(({ name }) => name).join(', ') });
  }
</script>

<div>
  <h3>{t('dht.lookupPath')}</h3>
  <ol>
    {#each lookup.steps as step (step.machine.id)}
      <li><span class="name">{step.machine.name}</span><span class="hint">{answerOf(step)}</span></li>
    {:else}<li class="hint">{t('dht.lookupAlone')}</li>{/each}
  </ol>
</div>

<style>
  h3 {
    font-size: 13px;
    font-weight: 600;
  }
  ol {
    display: grid;
    gap: 6px;
    margin-block-start: 8px;
  }
  li {
    display: grid;
    grid-template-columns: minmax(80px, 160px) minmax(0, 1fr);
    gap: 10px;
  }
  li:only-child.hint {
    grid-template-columns: 1fr;
  }
  .name,
  .hint {
    overflow-wrap: anywhere;
  }
</style>
