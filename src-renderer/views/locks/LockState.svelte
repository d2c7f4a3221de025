<script lang="ts">
  import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
  import Hourglass from '@lucide/svelte/icons/hourglass';
  import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
  import LockKeyholeOpen from '@lucide/svelte/icons/lock-keyhole-open';
  import type { Lock } from '../../../shared/contract/locks.ts';
  import { t } from '../../../shared/language/i18n.ts';

  const { lock }: { lock: Lock } = $props();
</script>

{#if lock.state === 'held'}<span class="chip tone-accent"><LockKeyhole size={13} />{t('locks.held')}</span>
{:else if lock.state === 'delayed'}<span class="chip tone-warn" title={t('locks.delayedTooltip')}
    ><Hourglass size={13} />{t('locks.delayed')}</span
  >{:else if lock.state === 'free'}<span class="chip"><LockKeyholeOpen size={13} />{t('locks.free')}</span>
{:else}<span class="chip tone-warn" title={t('locks.unknownTooltip')}
    ><CircleQuestionMark size={13} />{t('locks.unknown')}</span
  >{/if}
