<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { naturalOrder } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';

  interface Props {
    /** One entry in each line, in the order in which they were chosen. */
    value: string;
    label: string;
    /** Whether an entry may also be a tag or another requirement. */
    takesRequirements: boolean;
  }
  /** Any number of machines. An entry that is no machine's name gets a chip too, so that none is hidden. */
  let { value = $bindable(), label, takesRequirements }: Props = $props();
  const app = useApp();
  const chosen = $derived(value.split('\n').filter((entry) => entry.trim() !== ''));
  const peers = $derived((app.peers.view?.peers ?? []).filter(({ role }) => role !== 'observer'));
  const names = $derived(peers.map(({ name }) => name).sort(naturalOrder));
  const tags = $derived(takesRequirements ? peers.flatMap(({ facts }) => facts?.tags ?? []).sort(naturalOrder) : []);
  const entries = $derived(new Set([...names, ...tags.map((tag) => `tag:${tag}`), ...chosen]));

  function choose(entry: string, isChosen: boolean): void {
    const others = chosen.filter((other) => other !== entry);
    value = (isChosen ? [...others, entry] : others).join('\n');
  }

  function addTyped(field: HTMLInputElement): void {
    if (field.value.trim() !== '') choose(field.value.trim(), true);
    field.value = '';
  }

  function press(event: KeyboardEvent & { currentTarget: HTMLInputElement }): void {
    if (event.key !== 'Enter' || event.isComposing) return;
    addTyped(event.currentTarget);
    if (!event.ctrlKey && !event.metaKey) event.preventDefault();
  }
</script>

<div class="pt-1">
  <div class="choice-chips" role="group" aria-label={label}>
    {#each entries as entry (entry)}
      {const isAway = $derived(peers.some(({ name, state }) => name === entry && state !== 'online'))}
      <label class="chip">
        <input
          type="checkbox"
          bind:checked={() => chosen.includes(entry), (isChosen) => choose(entry, isChosen)}
        /><bdi>{entry}</bdi>
        {#if isAway}{t('newJob.notOnline')}{/if}
      </label>
    {/each}
  </div>
</div>
{#if takesRequirements}
  <input
    class="field"
    aria-label={t('newJob.preferOther')}
    placeholder={t('newJob.preferPlaceholder')}
    autocapitalize="off"
    autocomplete="off"
    spellcheck="false"
    onkeydown={press}
    onblur={({ currentTarget }) => addTyped(currentTarget)}
  />
{/if}
