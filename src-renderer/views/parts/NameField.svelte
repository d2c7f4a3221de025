<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { looseName, typedName } from '../../format/names.ts';

  /** The name of a lock, queue or the like. A typing variant of a known name would silently make a second one. */
  let {
    label,
    example,
    known,
    value = $bindable(),
  }: { label: string; example: string; known: readonly string[]; value: string } = $props();
  const name = $derived(typedName(value, known));
  const similar = $derived(
    known.includes(name) ? undefined : known.find((each) => looseName(each) === looseName(name)),
  );
</script>

<label>
  <span class="label">{label}</span><input
    class="field"
    bind:value
    dir="auto"
    placeholder={example}
    autocapitalize="off"
    autocomplete="off"
    spellcheck="false"
    required
  />
</label>
{#if similar !== undefined}<p class="caution" role="alert">
    {t('app.similarName', { name, similar })}
    <button type="button" class="link" onclick={() => (value = similar)}>{t('app.useName', { similar })}</button>
  </p>{/if}
