<script lang="ts">
  import { describeAdminChange } from '../../../shared/contract/describe-change.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { formatClock } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  const { rules }: { rules: SharingRules } = $props();
  const app = useApp();
  const isManaged = $derived(rules.shown.management);
  const stored = new PolledValue((client) => client.management.changes(), 60_000);
  const changes = $derived(stored.value ?? []);
</script>

<SettingRow
  section="management"
  title={t('settings.managementTitle')}
  value={isManaged ? t('settings.on') : t('settings.off')}
>
  <CheckBox
    checked={isManaged}
    text={t('settings.allowManagement')}
    onchange={(management) => void rules.change({ management })}
  />
  <p class="hint">{t('settings.managementHint')}</p>
  {#if changes.length > 0}
    <details>
      <summary class="disclosure">{t('settings.managementChanges', { count: changes.length })}</summary>
      <ul class="mt-2 grid gap-1">
        {#each changes as change (change)}
          <li class="wrap-anywhere">
            <span class="hint">{formatClock(change.at, app.clock.wallTime)}</span>
            {translated(describeAdminChange(change, app.peers.view?.peers ?? []))}
          </li>
        {/each}
      </ul>
    </details>
  {/if}
</SettingRow>
