<script lang="ts">
  import type { Lock } from '../../../shared/contract/locks.ts';
  import ConfirmDialog from '../parts/ConfirmDialog.svelte';
  import ReasonField from '../parts/ReasonField.svelte';
  import CopyButton from '../../components/CopyButton.svelte';
  import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
  import { formatAge } from '../../format/time.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import type { LockHolderView } from './format-lock.ts';
  import LeaseLeft from './LeaseLeft.svelte';
  import { t } from '../../../shared/language/i18n.ts';

  const { lock, holder: asked, onclose }: { lock: Lock; holder: LockHolderView; onclose: () => void } = $props();
  const app = useApp();
  // The request is about the holder that was on screen when the dialog opened; a later one is refused by its token.
  // svelte-ignore state_referenced_locally
  const name = lock.name;
  // svelte-ignore state_referenced_locally
  const holder = asked;
  const token = holder.token;
  let reason = $state('');
  const command = $derived(
    `skein lock release ${quoteShellArgument(name)} --force --token ${token} --reason ${quoteShellArgument(reason.trim() === '' ? '…' : reason.trim())}`,
  );

  async function release(): Promise<void> {
    await app.client.locks.forceRelease({ name, token, reason: reason.trim() });
    app.notices.good(
      t('locks.forceReleased', { lock: name, machine: holder.node.name }),
      t('locks.nextToken', { token }),
    );
  }
</script>

<ConfirmDialog
  title={t('locks.forceReleaseTitle', { name })}
  proof={{ what: t('locks.theLocksName'), text: name }}
  ready={reason.trim() !== ''}
  words={{ keep: t('common.leaveIt'), act: t('locks.takeItAway'), acting: t('common.asking') }}
  failureTitle={({ code }) => (code === 'precondition-failed' ? t('locks.holderChanged') : t('locks.releaseFailed'))}
  run={release}
  {onclose}
>
  <dl class="facts">
    <dt>{t('locks.holder')}</dt>
    <dd>{holder.node.name}{holder.label === '' ? '' : `, ${holder.label}`}</dd>
    <dt>{t('locks.heldFor')}</dt>
    <dd>{formatAge(app.clock.wallTime - holder.since)}</dd>
    <dt>{t('locks.leaseLeft')}</dt>
    <dd><LeaseLeft {lock} holder={asked} /></dd>
    <dt>{t('locks.reachable')}</dt>
    <dd>{holder.reachable ? t('locks.holderReachable') : t('locks.holderUnreachable')}</dd>
    <dt>{t('common.token')}</dt>
    <dd>{token}</dd>
  </dl>
  <p class="caution">
    {t('locks.fencingWarning', { token })}
    {#if holder.delayMs > 0}{t('locks.lockDelayHint', { age: formatAge(holder.delayMs) })}{/if}
  </p>
  <ReasonField bind:value={reason} note={t('locks.reasonNote')} required lengthMax={400} />
  {#snippet after()}
    <div class="flex items-start gap-2">
      <pre class="code-block grow">{command}</pre>
      <CopyButton text={command} label={t('common.copyTheCommand')} />
    </div>
  {/snippet}
</ConfirmDialog>
