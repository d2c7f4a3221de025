<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';

  /** A machine's name in one line. Without room the name is shortened, and “(you)” stays. */
  const { name, isSelf }: { name: string; isSelf: boolean } = $props();
</script>

<span class="inline-flex max-w-full align-top">
  <bdi class="truncate">{name}</bdi>{#if isSelf}<span class="flex-none whitespace-pre">
      {` ${t('common.you')}`}
    </span>{/if}
</span>
