<script lang="ts">
  import { parseSavedJobEntry } from '../../../shared/domain/accept-limits.ts';
  import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
  import { t } from '../../../shared/language/i18n.ts';

  /** Warns of the allowed programs that can start any other. */
  const { allowed }: { allowed: readonly string[] } = $props();
  const launchers = $derived(allowed.filter((entry) => parseSavedJobEntry(entry) === null && isCommandLauncher(entry)));
</script>

{#if launchers.length > 0}
  <p class="caution">
    {t('settings.launchersWarning', { programs: launchers.join(` ${t('common.and')} `), count: launchers.length })}
  </p>
{/if}
