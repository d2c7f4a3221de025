<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  const { rules }: { rules: SharingRules } = $props();
  const { staysAwake, wakes } = $derived(rules.shown);
  const summary = $derived(
    [staysAwake ? t('settings.staysAwake') : t('settings.maySleep'), wakes && t('settings.wakesForWork')].filter(
      Boolean,
    ),
  );
</script>

<SettingRow section="power" title={t('settings.power')} value={summary.join(' · ')}>
  <CheckBox
    checked={staysAwake}
    text={t('settings.stayAwake')}
    onchange={(on) => void rules.change({ staysAwake: on })}
  />
  <p class="hint -mt-2 ps-6">{t('settings.stayAwakeHint')}</p>
  <CheckBox checked={wakes} text={t('settings.allowWake')} onchange={(on) => void rules.change({ wakes: on })} />
  {#if wakes}<p class="hint -mt-2 ps-6">{t('settings.allowWakeHint')}</p>{/if}
</SettingRow>
