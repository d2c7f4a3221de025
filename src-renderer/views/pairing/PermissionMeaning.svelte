<script lang="ts">
  import { t } from '../../../shared/language/i18n.ts';
  import { formatNameSummary, shortId } from '../../format/names.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import { PolledValue } from '../../state/polled-value.svelte.ts';
  import { pollSandbox } from '../../state/sandbox-state.ts';

  /** What a yes means on this machine. It promises a sandbox only if the node has reported one, and its exceptions. */
  const app = useApp();
  const sandbox = pollSandbox();
  const policy = new PolledValue((client) => client.policy.get(), 3_000);
  const isKnown = $derived([sandbox, policy].every(({ value, failure }) => value !== null || failure !== null));
  const nameOf = (id: string): string => app.peers.view?.peers.find((peer) => peer.id === id)?.name ?? shortId(id);
  const meaning = $derived.by(() => {
    if (sandbox.value?.on !== true || policy.value === null) return t('machines.permissionWarning');
    const trusted = policy.value.fullRights.map(nameOf);
    if (trusted.length === 0) return t('machines.permissionSandboxed');
    return t('pairing.sandboxedExcept', { names: formatNameSummary(trusted) });
  });
</script>

<p class={{ invisible: !isKnown }}>{meaning}</p>
