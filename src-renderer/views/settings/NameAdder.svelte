<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';

  interface Props {
    label: string;
    suggestions: readonly string[];
    /** Resolves to whether the names were added. If not, they stay in the field. */
    add: (names: readonly string[]) => Promise<boolean>;
  }
  /** A field in which a name is picked or typed, to add it to a list. */
  const { label, suggestions, add }: Props = $props();
  const id = $props.id();
  let typed = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const sent = typed;
    const names = sent.split(',').flatMap((name) => name.trim() || []);
    if (names.length > 0 && (await add(names)) && typed === sent) typed = '';
  }
</script>

<form class="flex max-w-90 gap-2" onsubmit={(event) => void submit(event)}>
  <input
    class="field min-w-0"
    list={id}
    aria-label={label}
    placeholder={label}
    autocapitalize="off"
    spellcheck="false"
    bind:value={typed}
  />
  <datalist {id}>
    {#each new Set(suggestions) as name (name)}<option value={name}></option>{/each}
  </datalist>
  <button type="submit" class="button">{t('common.add')}</button>
</form>
