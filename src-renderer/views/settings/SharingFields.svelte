<script lang="ts">
  import type { SharingConditions } from '../../../shared/domain/sharing-conditions.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { t } from '../../../shared/language/words.ts';

  let { terms = $bindable(), wakes = $bindable() }: { terms: SharingConditions; wakes: boolean } = $props();
</script>

<fieldset class="grid gap-2">
  <legend class="label">{t`When`}</legend>
  <CheckBox
    checked={terms.nobodyHere}
    text={t`Only while nobody is at this machine`}
    onchange={(nobodyHere) => (terms = { ...terms, nobodyHere })}
  />
  <CheckBox
    checked={terms.onMains}
    text={t`Only on mains, not on battery`}
    onchange={(onMains) => (terms = { ...terms, onMains })}
  />
  <label class="hours"
    ><span class="label">{t`Hours`}</span><input
      class="field"
      placeholder={t`any time`}
      autocapitalize="off"
      spellcheck="false"
      value={terms.hours}
      oninput={(event) => (terms = { ...terms, hours: event.currentTarget.value })}
    /><span class="hint"
      >{t`Such as 22:00-07:00, weekends. At other times the programs of others stand still; your own jobs always run.`}</span
    ></label
  >
  <CheckBox
    checked={wakes}
    text={t`Others may wake this machine when work waits for it`}
    onchange={(on) => (wakes = on)}
  />
  {#if wakes}<p class="hint">{t`Wake-on-LAN has to be switched on in its BIOS and in its system, too.`}</p>{/if}
</fieldset>

<style>
  .hours {
    margin-block-start: 4px;
  }
  .hours input {
    max-width: 420px;
  }
  .hint {
    display: block;
  }
</style>
