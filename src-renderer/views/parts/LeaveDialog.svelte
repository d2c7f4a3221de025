<script lang="ts">
  import { english } from '../../../shared/language/message.ts';
  import { msg } from '../../../shared/language/msg.ts';
  import type { Snippet } from 'svelte';
  import { failureOf } from '../../../shared/contract/client.ts';
  import { t, translated } from '../../../shared/language/i18n.ts';
  import { useApp } from '../../state/app.svelte.ts';
  import ConfirmDialog from './ConfirmDialog.svelte';
  import CurrentStatus from './CurrentStatus.svelte';

  /** Asks before this machine leaves its swarm, and again if the node says that something would be lost. */
  interface Props {
    title: string;
    action: string;
    leave: (force: boolean, signal: AbortSignal) => Promise<void>;
    onclose: () => void;
    children: Snippet;
  }
  const { title, action, leave, onclose, children }: Props = $props();
  const hintsToForce = [
    'swarm.leaveLaterOrForce',
    'swarm.repairFolderOrForce',
    'swarm.waitOrStartOver',
    'swarm.turnOnOrLeaveAnyway',
  ] as const;
  const app = useApp();
  const self = $derived(app.peers.view?.peers.find((peer) => peer.self));
  let force = $state(false);

  async function run(signal: AbortSignal): Promise<void> {
    await leave(force, signal).catch((error: unknown) => {
      force = hintsToForce.some((id) =>
        [translated(msg(id)), english(msg(id))].includes(english(failureOf(error).hint ?? '')),
      );
      throw error;
    });
  }
</script>

<ConfirmDialog
  {title}
  proof={{ what: t('settings.theSwarmsName'), text: app.overview.view?.swarm?.name ?? '' }}
  words={{ keep: t('settings.stay'), act: force ? t('settings.leaveAnyway') : action, acting: t('settings.leaving') }}
  failureTitle={t('settings.leaveFailed')}
  {run}
  stoppedNotice={t('settings.leavingStopped')}
  ondone={() => app.router.go('overview')}
  {onclose}
>
  {#if self}<CurrentStatus peer={self} />{/if}
  {@render children()}
</ConfirmDialog>
