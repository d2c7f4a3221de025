<script lang="ts">
  import { filesPerSecondMin, sharedMemoryMin } from '../../../shared/domain/accept-limits.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import { formatBytes } from '../../format/bytes.ts';
  import AmountField from './AmountField.svelte';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  const { rules }: { rules: SharingRules } = $props();
  const mebibyte = 1_024 ** 2;
  const gibibyte = 1_024 ** 3;
  const { slots, cores, memoryBytes, filesPerSecond } = $derived(rules.shown);
  const summary = $derived(
    [
      t('settings.tasksAtOnce', { count: slots }),
      cores !== null && t('settings.coreCount', { count: cores }),
      memoryBytes !== null && formatBytes(memoryBytes),
      filesPerSecond !== null && `${formatBytes(filesPerSecond)}/s`,
    ].filter(Boolean),
  );
</script>

<SettingRow section="limits" title={t('settings.limits')} value={summary.join(' · ')}>
  <AmountField
    label={t('settings.slotsLabel')}
    value={slots}
    min={0}
    max={1_024}
    required
    save={(count) => rules.change({ slots: count ?? slots })}
  />
  <AmountField
    label={t('settings.coresForOthers')}
    value={cores}
    min={1}
    max={1_024}
    save={(count) => rules.change({ cores: count })}
  />
  <AmountField
    label={t('settings.memoryForOthers')}
    value={memoryBytes}
    unit={gibibyte}
    min={sharedMemoryMin}
    max={100_000 * gibibyte}
    save={(bytes) => rules.change({ memoryBytes: bytes })}
  />
  <AmountField
    label={t('settings.bandwidthLabel')}
    value={filesPerSecond}
    unit={mebibyte}
    min={filesPerSecondMin}
    max={100_000 * mebibyte}
    save={(bytes) => rules.change({ filesPerSecond: bytes })}
  />
  <p class="hint">{t('settings.limitsHint')}</p>
</SettingRow>
