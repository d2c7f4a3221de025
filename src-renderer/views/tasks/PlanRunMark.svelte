<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import Minus from '@lucide/svelte/icons/minus';
  import X from '@lucide/svelte/icons/x';
  import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
  import { runTone } from './plan-rows.ts';

  const { run, plan }: { run: PlanRun; plan: Plan } = $props();
  const marks = { good: Check, bad: X, busy: Ellipsis, quiet: Minus };
  const tone = $derived(runTone(run, plan));
  const Mark = $derived(marks[tone]);
</script>

<span class="tone-{tone} grid size-4.5 flex-none place-items-center rounded-full">
  <Mark size={12} strokeWidth={3} />
</span>

<style>
  .tone-quiet {
    background: var(--surface-sunken);
  }
</style>
