<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import SettingRow from './SettingRow.svelte';
  import type { SharingRules } from './sharing-rules.svelte.ts';

  /** Whether the owner is asked first, and their permanent approvals and refusals. */
  const { rules }: { rules: SharingRules } = $props();
  const { asks, answers } = $derived(rules.shown);
</script>

<SettingRow section="approval" title={t('settings.approval')} value={asks ? t('settings.on') : t('settings.off')}>
  <CheckBox checked={asks} text={t('settings.askFirst')} onchange={(on) => void rules.change({ asks: on })} />
  {#if asks && answers.length > 0}
    <ul class="grid gap-1.5" aria-label={t('settings.answeredForGood')}>
      {#each answers as answer (`${answer.about} ${answer.value}`)}
        <li class="flex flex-wrap items-center gap-x-3 gap-y-1">
          <span>{answer.yes ? t('settings.alwaysYesTo') : t('settings.alwaysNoTo')} <strong>{answer.name}</strong></span
          >
          <button
            type="button"
            class="button button-small"
            onclick={() => void rules.change({ answers: answers.filter((each) => each !== answer) })}
            >{t('common.askAgain')}</button
          >
        </li>
      {/each}
    </ul>
  {/if}
</SettingRow>
