<script lang="ts">
  import type { SkeinClient } from '../../../shared/contract/client.ts';
  import { t } from '../../../shared/language/words.ts';

  /** Lists the machines that a DHT lookup queried, in order. */
  const { lookup }: { lookup: Awaited<ReturnType<SkeinClient['table']['lookup']>> } = $props();

  type Step = (typeof lookup.steps)[number];

  function answerOf({ tookMs, told }: Step): string {
    if (tookMs === null) return t`no answer`;
    const took = Math.max(1, Math.round(tookMs));
    if (told.length === 0) return t`answered in ${took} ms, knew nobody closer`;
    return t`answered in ${took} ms, knew ${told.map(({ name }) => name).join(', ')}`;
  }
</script>

<div>
  <h3>{t`How a lookup goes`}</h3>
  <ol>
    {#each lookup.steps as step (step.machine.id)}
      <li><span class="name">{step.machine.name}</span><span class="hint">{answerOf(step)}</span></li>
    {:else}<li class="hint">{t`Nobody is asked: this machine knows no other.`}</li>{/each}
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
