<script lang="ts">
  import CheckBox from '../../components/CheckBox.svelte';
  import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
  import type { JobOption } from './job-options.ts';
  import ListField from './ListField.svelte';
  import MachineChoice from './MachineChoice.svelte';
  import WhenFields from './WhenFields.svelte';

  const { draft, option, invalid }: { draft: SubmitDraft; option: JobOption; invalid: boolean } = $props();
  const { control, label, hint, placeholder } = $derived(option);
  const id = $props.id();
  /** The text as it is being typed. The draft drops the empty parts of a list, such as a space before the next word. */
  let typed = $state<string | null>(null);
  const note = $derived(
    control.type === 'choice' ? control.choices.find(({ value }) => value === control.get())?.about : hint,
  );
  const attributes = $derived({
    id,
    placeholder,
    'aria-invalid': invalid,
    'aria-describedby': note === undefined ? undefined : `${id}-note`,
  });
</script>

{#if control.type === 'switch'}
  <div class="py-1.5">
    <CheckBox checked={control.get()} text={label} onchange={control.set} />
    {#if hint}<p class="hint ms-6">{hint}</p>{/if}
  </div>
{:else if control.type === 'schedule'}
  <WhenFields {draft} {invalid} />
{:else}
  <div class="field-row">
    {#if control.type === 'machines'}<span class="label">{label}</span>
    {:else}<label class="label" for={id}>{label}</label>{/if}
    <div class="grid grid-cols-1 gap-1.5">
      {#if control.type === 'list'}
        <ListField {draft} kind={control.kind} {id} {invalid} />
      {:else}
        {#if control.type === 'choice'}
          <select class="field" {...attributes} bind:value={control.get, control.set}>
            {#each control.choices as { value, word } (value)}<option {value}>{word}</option>{/each}
          </select>
        {:else if control.type === 'machines'}
          <MachineChoice bind:value={control.get, control.set} {label} takesRequirements={control.takesRequirements} />
        {:else if control.type === 'count'}
          <input
            type="number"
            class="field"
            {...attributes}
            min={control.least}
            max={control.most}
            value={control.get()}
            oninput={({ currentTarget: { value } }) => control.set(value === '' ? undefined : Number(value))}
          />
        {:else}
          {const text = $derived({
            ...attributes,
            value: typed ?? control.get(),
            spellcheck: false,
            oninput: ({ currentTarget }: { currentTarget: { value: string } }) =>
              control.set((typed = currentTarget.value)),
            onblur: () => (typed = null),
          })}
          {#if control.isMultiline}<textarea class="field field-code" rows="2" autocapitalize="off" {...text}
            ></textarea>
          {:else}<input class="field" autocapitalize="off" autocomplete="off" {...text} />{/if}
        {/if}
        {#if note}<p class="hint" id="{id}-note">{note}</p>{/if}
      {/if}
    </div>
  </div>
{/if}

<style>
  .field-row {
    display: grid;
    grid-template-columns: 150px minmax(0, 1fr);
    gap: 0 12px;
    align-items: start;
  }
  .label {
    padding-block-start: 7px;
  }
  @media (max-width: 560px) {
    .field-row {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
