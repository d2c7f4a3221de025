<script lang="ts">
  import Laptop from '@lucide/svelte/icons/laptop-minimal';
  import LaptopCheck from '@lucide/svelte/icons/laptop-minimal-check';
  import type { Job } from '../../../shared/contract/tasks.ts';
  import { translated } from '../../../shared/language/i18n.ts';

  const { handover }: { handover: NonNullable<Job['handover']> } = $props();
</script>

<p class="flex items-center gap-2">
  {#if handover.state === 'done'}<LaptopCheck size={17} class="shrink-0" color="var(--good-ink)" />
  {:else}<Laptop size={17} class="shrink-0" />{/if}
  {translated(handover.words)}
</p>
