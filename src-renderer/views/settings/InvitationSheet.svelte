<script lang="ts">
  import type { Invitation } from '../../../shared/contract/swarm.ts';
  import { isLoopbackOnly } from '../../../shared/domain/address.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import QrCode from '../../components/QrCode.svelte';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { t, translated } from '../../../shared/language/words.ts';

  const { invitation }: { invitation: Invitation } = $props();
  const app = useApp();
  const leftMs = $derived(Math.max(0, invitation.expiresAt - app.clock.wallTime));
  const isForOne = $derived(invitation.machines === 1);
</script>

<div class="sheet">
  <!-- Upper case makes a smaller QR code, and the link is case-insensitive. -->
  <QrCode text={invitation.link.toUpperCase()} label={t`Invitation link as a code to scan`} />
  <div class="grid gap-3 min-w-0">
    <p>
      {isForOne
        ? t`Open this link on the other machine, or paste it there under`
        : t`Open this link on each machine, or paste it there under`}
      <strong>{t`Join with a link`}</strong>.
    </p>
    <div class="flex items-start gap-2">
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <code class="code-block grow link-text" tabindex="0" role="region" aria-label={t`Invitation link`}
        >{invitation.link}</code
      ><CopyButton text={invitation.link} label={t`Copy the link`} />
    </div>
    <div class="flex items-start gap-2">
      <CopyButton text="skein join '{invitation.link}'" label={t`Copy as a command`} caption={t`Copy as a command`} />
    </div>
    <p class="hint">
      {t`As ${translated(invitation.role)}`} ·
      {#if isForOne && invitation.used === 0}{t`works once`}{:else}{t`${invitation.used} of ${invitation.machines} used`}{/if}
      · <span class="tabular-nums">{t`${formatAge(leftMs)} left`}</span>
    </p>
    {#if isLoopbackOnly(invitation.addresses)}
      <p class="caution">
        {t`Only programs on this machine can use it: the machine is on no network now, or listens to itself alone.`}
      </p>
    {/if}
  </div>
</div>

<style>
  .sheet {
    display: flex;
    flex-wrap: wrap;
    gap: 20px;
  }
  .sheet > div {
    flex: 1;
    min-width: 240px;
  }
  .link-text {
    max-height: 110px;
    overflow: auto;
  }
</style>
