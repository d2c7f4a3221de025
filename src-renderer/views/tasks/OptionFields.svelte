<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import X from '@lucide/svelte/icons/x';
  import { tick, type Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import type { DraftProblem } from '../../state/draft-problems.ts';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import { jobOptions, type JobOption } from './job-options.ts';
  import OptionField from './OptionField.svelte';
  import OptionPicker from './OptionPicker.svelte';

  interface Props {
    draft: SubmitDraft;
    problems: readonly DraftProblem[];
    /** The form's buttons, which share the last row. */
    actions: Snippet;
  }
  /** The options that were added or have a value, and the button that adds more. */
  const { draft, problems, actions }: Props = $props();
  const id = $props.id();
  const groups = $derived(jobOptions(draft));
  const options = $derived(groups.flatMap((group) => group.options));
  const shown = $derived(
    [...draft.shownOptions]
      .flatMap((name) => options.find((option) => option.id === name) ?? [])
      // A job has one list, so another list or dropped files replace it. So it is with its schedule.
      .filter(({ control, isSet }) => !['list', 'schedule'].includes(control.type) || isSet()),
  );
  let isPicking = $state(false);
  let addButton = $state.raw<HTMLElement>();

  // An option that has had a value stays until it is removed, so that it does not vanish while it is being retyped.
  $effect(() => {
    for (const option of options) if (option.isSet()) draft.shownOptions.add(option.id);
  });

  async function add(option: JobOption): Promise<void> {
    isPicking = false;
    if (!option.isSet()) option.turnOn?.();
    draft.shownOptions.add(option.id);
    await tick();
    document.getElementById(`${id}-${option.id}`)?.querySelector<HTMLElement>('input, textarea, select')?.focus();
  }

  function remove(option: JobOption): void {
    option.reset();
    draft.shownOptions.delete(option.id);
    addButton?.focus();
  }
</script>

<section class="card form-section" aria-label={t('newJob.options')}>
  {#each shown as option (option.id)}
    <div class="option" id="{id}-{option.id}">
      <OptionField {draft} {option} invalid={problems.some(({ field }) => field === option.id)} />
      <button
        type="button"
        class="button button-quiet button-icon"
        aria-label={t('newJob.removeOption', { label: option.label })}
        onclick={() => remove(option)}
      >
        <X size={15} />
      </button>
    </div>
  {/each}
  <div class="flex flex-wrap items-center gap-3">
    <button
      type="button"
      class="button"
      title={t('newJob.moreHint')}
      aria-haspopup="dialog"
      bind:this={addButton}
      onclick={() => (isPicking = true)}
    >
      <Plus size={15} />{t('newJob.addOption')}
    </button>
    {@render actions()}
  </div>
</section>

{#if isPicking}<OptionPicker {groups} onpick={(option) => void add(option)} onclose={() => (isPicking = false)} />{/if}

<style>
  section {
    padding-block: 12px;
  }
  .option {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 6px;
    align-items: start;
  }
</style>
