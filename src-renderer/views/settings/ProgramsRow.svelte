<script lang="ts">
  import { parseSavedJobEntry } from '../../../shared/domain/accept-limits.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import LauncherWarning from './LauncherWarning.svelte';
  import NameAdder from './NameAdder.svelte';
  import RemovableChips from './RemovableChips.svelte';
  import SavedChoices from './SavedChoices.svelte';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  /** The executables and saved jobs that other members may run here. */
  const { rules }: { rules: SharingRules } = $props();
  const known = new PolledValue((client) => client.peers.knownPrograms(), 600_000);
  const { only, saved } = $derived(rules.shown);
  const programs = $derived(only.filter((entry) => parseSavedJobEntry(entry) === null));
  const suggestions = $derived((known.value ?? []).map(({ name }) => name).filter((name) => !only.includes(name)));
  const summary = $derived(
    [
      only.map((entry) => parseSavedJobEntry(entry) ?? entry).join(', ') || t('settings.any'),
      saved.some(({ state }) => state === 'changed') && t('settings.needsReview'),
    ].filter(Boolean),
  );

  const remove = (entry: string): void => void rules.change({ only: only.filter((each) => each !== entry) });
</script>

<SettingRow section="programs" title={t('settings.programs')} value={summary.join(' · ')}>
  <RemovableChips items={programs} onremove={remove} />
  <LauncherWarning allowed={programs} />
  <NameAdder
    label={t('settings.addProgram')}
    {suggestions}
    add={(names) => rules.change({ only: [...new Set([...only, ...names])] })}
  />
  <SavedChoices {rules} onremove={remove} />
  <p class="hint">{t('settings.allowedProgramsHint')}</p>
</SettingRow>
