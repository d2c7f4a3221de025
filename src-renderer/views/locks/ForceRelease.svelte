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
  import { t } from '../../../shared/language/words.ts';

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
    app.notices.good(t`“${name}” was taken from ${holder.node.name}.`, t`Its next token is higher than ${token}.`);
  }
</script>

<ConfirmDialog
  title={t`Take “${name}” from its holder`}
  proof={{ what: t`the lock’s name`, text: name }}
  ready={reason.trim() !== ''}
  words={{ keep: t`Leave it`, act: t`Take it away`, acting: t`Asking…` }}
  failureTitle={({ code }) =>
    code === 'precondition-failed' ? t`The lock changed hands while you were reading` : t`The lock was not released`}
  run={release}
  {onclose}
>
  <dl class="facts">
    <dt>{t`Holder`}</dt>
    <dd>{holder.node.name}{holder.label === '' ? '' : `, ${holder.label}`}</dd>
    <dt>{t`Held for`}</dt>
    <dd>{formatAge(app.clock.wallTime - holder.since)}</dd>
    <dt>{t`Lease left`}</dt>
    <dd><LeaseLeft {lock} holder={asked} /></dd>
    <dt>{t`Reachable`}</dt>
    <dd>{holder.reachable ? t`yes: ask there first` : t`no: it may still be working`}</dd>
    <dt>{t`Token`}</dt>
    <dd>{token}</dd>
  </dl>
  <p class="caution">
    {t`The old holder may still be writing. You are safe only if what the lock protects refuses tokens up to ${token}.`}
    {#if holder.delayMs > 0}{t`Its place stays taken for ${formatAge(holder.delayMs)}, so that a late write is over before the next holder begins.`}{/if}
  </p>
  <ReasonField bind:value={reason} note={t`Kept with the lock’s history`} required lengthMax={400} />
  {#snippet after()}
    <div class="flex items-start gap-2">
      <pre class="code-block grow">{command}</pre>
      <CopyButton text={command} label={t`Copy the command`} />
    </div>
  {/snippet}
</ConfirmDialog>
