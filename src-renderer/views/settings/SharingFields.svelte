<script lang="ts">
  import type { SharingConditions } from '../../../shared/domain/sharing-conditions.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  let {
    nobodyHere = $bindable(),
    onMains = $bindable(),
    hours = $bindable(),
    wakes = $bindable(),
  }: SharingConditions & { wakes: boolean } = $props();
</script>

<fieldset class="grid gap-2">
  <legend class="label">{t('common.when')}</legend>
  <CheckBox bind:checked={nobodyHere} text={t('settings.onlyWhenIdle')} />
  <CheckBox bind:checked={onMains} text={t('settings.onlyOnMains')} />
  <label class="hours"
    ><span class="label">{t('settings.hours')}</span><input
      class="field"
      placeholder={t('settings.anyTime')}
      autocapitalize="off"
      spellcheck="false"
      bind:value={hours}
    /><span class="hint">{t('settings.hoursHint')}</span></label
  >
  <CheckBox bind:checked={wakes} text={t('settings.allowWake')} />
  {#if wakes}<p class="hint">{t('settings.allowWakeHint')}</p>{/if}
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
