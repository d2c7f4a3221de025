<script lang="ts">
  import type { TaskState } from '../../../shared/domain/task.ts';
  import { taskStateStyles } from './state-labels.ts';
  import { translatedTerm } from '../../../shared/language/i18n.ts';

  const { state }: { state: TaskState } = $props();
  const entry = $derived(taskStateStyles[state]);
  const Picture = $derived(entry.icon);
</script>

<span class="chip tone-{entry.tone}" title={entry.meaning}
  ><Picture size={13} strokeWidth={2.2} />{translatedTerm(state)}</span
>
