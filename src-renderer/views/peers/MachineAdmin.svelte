<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import Settings from '@lucide/svelte/icons/settings';
  import type { Snippet } from 'svelte';
  import { t } from '../../../shared/language/i18n.ts';
  import type { MachineInfo } from '../../../shared/contract/management.ts';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import CopyButton from '../../components/CopyButton.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import EditMember from './EditMember.svelte';
  import MachineLog from './MachineLog.svelte';
  import ManageMachine from './ManageMachine.svelte';
  import { updateFor, updateSteps } from './versions.ts';
  import MachineActionDialog from './MachineActionDialog.svelte';
  import type { MachineAction } from './machine-actions.ts';

  interface Props {
    peer: Peer;
    /** Further actions on its membership, listed below its name and role. */
    children: Snippet;
  }
  /** What a machine needs and what can be done about it from here: its update, its settings, its name and role. */
  const { peer, children }: Props = $props();
  const app = useApp();
  const askEveryMs = 5_000;
  const id = $derived(peer.id);
  const isOnline = $derived(peer.state === 'online');
  const update = $derived(updateFor(peer, app.peers.view?.peers ?? []));
  /** The last answer stays while the machine restarts. */
  let info = $state.raw<MachineInfo | null>(null);
  let isUnanswered = $state(false);
  let dialog = $state<'edit' | 'log' | MachineAction | null>(null);
  const mayRename = $derived(peer.self || (isOnline && info?.isManaged === true));

  $effect(() => {
    const { client } = app.connection;
    if (client === null || !isOnline) return;
    const show = (answer: { info: MachineInfo | null }): void => {
      isUnanswered = answer.info === null;
      info = answer.info ?? info;
    };
    const ask = (): void => void client.management.about({ machine: id }).then(show, () => show({ info: null }));
    ask();
    const timer = setInterval(ask, askEveryMs);
    return () => clearInterval(timer);
  });
</script>

{#if update !== null}
  {const steps = $derived(updateSteps(peer, info?.installation ?? null, update))}
  <section class="update" aria-labelledby="update-title">
    <h3 id="update-title">{t('machines.updateTitle', { name: peer.name, version: update })}</h3>
    {#each steps as { text, command } (text)}
      {#if command === undefined}<p>{text}</p>
      {:else}<details open={steps.length === 1}>
          <summary class="disclosure">{text}</summary>
          <div class="mt-2 flex items-start gap-2">
            <pre class="code-block min-w-0 grow">{command}</pre>
            <CopyButton text={command} label={t('common.copyTheCommand')} />
          </div>
        </details>{/if}
    {/each}
  </section>
{/if}
{#if peer.self}
  <div class="action-list">
    <button type="button" onclick={() => app.router.go('settings')}>
      <Settings size={15} />{t('common.settings')}
    </button>
    <button type="button" onclick={() => (dialog = 'log')}><ScrollText size={15} />{t('machines.showLog')}</button>
  </div>
{:else if app.isAdmin && info !== null}
  <section aria-label={t('machines.manage')}>
    {#if info.isManaged}{#key id}<ManageMachine {peer} onconfirm={(action) => (dialog = action)} />{/key}
    {:else}<p class="hint">{t('machines.notManaged', { name: peer.name })}</p>{/if}
  </section>
{:else if app.isAdmin && isOnline && isUnanswered}
  <p class="hint" role="status">{t('machines.settingsUnanswered', { name: peer.name })}</p>
{/if}
<div class="action-list">
  {#if app.isAdmin || peer.self}<button type="button" onclick={() => (dialog = 'edit')}>
      <Pencil size={15} />{peer.self
        ? t('machines.rename')
        : mayRename
          ? t('machines.nameAndRole')
          : t('machines.changeRole')}
    </button>{/if}
  {@render children()}
</div>
{#if dialog === 'edit'}<EditMember {peer} {mayRename} onclose={() => (dialog = null)} />
{:else if dialog === 'log'}<MachineLog
    name={peer.name}
    read={() => app.client.host.log()}
    onclose={() => (dialog = null)}
  />
{:else if dialog !== null}<MachineActionDialog action={dialog} peers={[peer]} onclose={() => (dialog = null)} />{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    overflow-wrap: anywhere;
  }
  .update {
    padding: 12px;
    border: 1px solid var(--line);
    border-radius: 10px;
  }
  h3 {
    font-weight: 600;
  }
</style>
