<script lang="ts">
  import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import type { AllowedSavedJobRow } from './allowed-saved-jobs.ts';
  import LimitField from './LimitField.svelte';
  import SavedChoices from './SavedChoices.svelte';
  import { parseCoresInput, parseMemoryInput } from './limit-inputs.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /**
   * The owner's limits on accepted tasks: the allowed executables and saved jobs, their share of the machine, and
   * whether each needs approval.
   */
  let {
    only = $bindable(),
    saved = $bindable(),
    asks = $bindable(),
    cores = $bindable(),
    memory = $bindable(),
  }: { only: string; saved: readonly AllowedSavedJobRow[]; asks: boolean; cores: string; memory: string } = $props();
  const starters = $derived(
    only
      .split(',')
      .map((each) => each.trim())
      .filter(isCommandLauncher),
  );
</script>

<label
  ><span class="label">{t('settings.onlyThesePrograms')}</span><input
    class="field"
    placeholder={saved.length === 0 ? t('settings.any') : t('common.none')}
    autocapitalize="off"
    spellcheck="false"
    bind:value={only}
  /><span class="hint">{t('settings.allowedProgramsHint')}</span></label
>
{#if starters.length > 0}<p class="caution">
    {t('settings.launchersWarning', { programs: starters.join(` ${t('common.and')} `), count: starters.length })}
  </p>{/if}
<SavedChoices bind:chosen={saved} />
<div class="short-fields">
  <LimitField
    label={t('settings.coresForOthers')}
    none={t('settings.all')}
    isRead={parseCoresInput({ cores, memory }) !== undefined}
    bind:value={cores}
  />
  <LimitField
    label={t('settings.memoryForOthers')}
    none={t('settings.all')}
    isRead={parseMemoryInput({ cores, memory }) !== undefined}
    bind:value={memory}
  />
  <p class="hint">{t('settings.limitsHint')}</p>
</div>
<CheckBox bind:checked={asks} text={t('settings.askFirst')} />

<style>
  .hint {
    display: block;
  }
</style>
