<script lang="ts">
  import type { SavedJob, TemplateField } from '../../../shared/contract/job-files.ts';
  import { recipeText } from './recipes.ts';

  interface Props {
    job: SavedJob;
    field: TemplateField;
    value: string | undefined;
    /** Whether values other than the field's choices can be typed. */
    isFree?: boolean;
  }

  let { job, field, value = $bindable(), isFree = false }: Props = $props();
  const id = $props.id();
  const preset = $derived(field.windowValue ?? field.value);
  const choices = $derived(field.choices ?? []);
</script>

{#snippet options()}
  {#each choices as choice, at (at)}
    <option value={choice.value}>{recipeText(job, `${field.name}.${choice.value}`, choice.label)}</option>
  {/each}
{/snippet}

<label class="min-w-0">
  <span class="label">{recipeText(job, field.name, field.about || field.name)}</span>
  {#if choices.length > 0 && !isFree}
    <select class="field" required bind:value={() => value ?? preset ?? '', (chosen) => (value = chosen)}>
      {#if !choices.some((choice) => choice.value === preset)}<option>{preset ?? ''}</option>{/if}
      {@render options()}
    </select>
  {:else}
    <input
      class="field"
      bind:value
      list={choices.length > 0 ? id : undefined}
      placeholder={preset ?? ''}
      required={preset === null}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
    />
  {/if}
</label>
{#if isFree}<datalist {id}>{@render options()}</datalist>{/if}
