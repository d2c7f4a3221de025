<script lang="ts">
  import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import type { AllowedSavedJobRow } from './allowed-saved-jobs.ts';
  import LimitField from './LimitField.svelte';
  import SavedChoices from './SavedChoices.svelte';
  import { parseCoresInput, parseMemoryInput, type SharingLimitInputs } from './limit-inputs.ts';
  import { t } from '../../../shared/language/words.ts';

  /**
   * The owner's limits on accepted tasks: the allowed executables and saved jobs, their share of the machine, and
   * whether each needs approval.
   */
  let {
    only = $bindable(),
    saved = $bindable(),
    asks = $bindable(),
    part = $bindable(),
  }: { only: string; saved: readonly AllowedSavedJobRow[]; asks: boolean; part: SharingLimitInputs } = $props();
  const starters = $derived(
    only
      .split(',')
      .map((each) => each.trim())
      .filter(isCommandLauncher),
  );
</script>

<label
  ><span class="label">{t`Only these programs`}</span><input
    class="field"
    placeholder={saved.length === 0 ? t`any` : t`none`}
    autocapitalize="off"
    spellcheck="false"
    bind:value={only}
  /><span class="hint">{t`Such as ffmpeg, lame: those of this machine, never a file that comes with a job.`}</span
  ></label
>
{#if starters.length > 0}<p class="caution">
    {starters.length === 1
      ? t`${starters[0] ?? ''} can start any other program: whoever may use it can do here whatever you can.`
      : t`${starters.join(t` and `)} can start any other program: whoever may use them can do here whatever you can.`}
  </p>{/if}
<SavedChoices bind:chosen={saved} />
<div class="short-fields">
  <LimitField
    label={t`Cores for others`}
    none={t`all`}
    isRead={parseCoresInput(part) !== undefined}
    bind:value={part.cores}
  />
  <LimitField
    label={t`Memory for others`}
    none={t`all`}
    isRead={parseMemoryInput(part) !== undefined}
    bind:value={part.memory}
  />
  <p class="hint">{t`Such as 4 and 8G: so much for all their work together, and only while yours leaves it free.`}</p>
</div>
<CheckBox checked={asks} text={t`Ask me first, each time`} onchange={(on) => (asks = on)} />

<style>
  .hint {
    display: block;
  }
</style>
