<script lang="ts">
  import { untrack } from 'svelte';
  import type { Peer } from '../../../shared/contract/peers.ts';
  import { t } from '../../../shared/language/i18n.ts';
  import CheckBox from '../../components/CheckBox.svelte';
  import { useApp } from '../../state/app.svelte.ts';
  import { followPeers } from '../../state/current-peers.svelte.ts';
  import { followDependentPrograms } from '../../state/dependent-programs.svelte.ts';
  import BulkDialog from '../parts/BulkDialog.svelte';
  import { machineActionLabels, machineRunners, whyNotManaged, type MachineAction } from './machine-actions.ts';

  /** Confirms and runs an action on one or several machines. */
  const { action, peers, onclose }: { action: MachineAction; peers: readonly Peer[]; onclose: () => void } = $props();
  const app = useApp();
  const current = followPeers();
  const rows = untrack(() => peers);
  const { word, about } = $derived(machineActionLabels[action]);
  const whyNot = (peer: Peer): string | null => whyNotManaged(current(peer), app.isAdmin);
  const targets = $derived(rows.filter((peer) => whyNot(peer) === null).map(current));
  const tasks = $derived(targets.reduce((sum, { status }) => sum + status.tasks, 0));
  const programs = followDependentPrograms(() => (action === 'restart' || action === 'drain' ? targets : []));
  let drain = $state(true);
  let installed = $state(true);
  const onOwnRestart = (isUnderWay: boolean): void => void (app.connection.isRestarting = isUnderWay);
</script>

<BulkDialog
  title="{word}: {rows.length === 1 ? rows[0]?.name : t('common.machineCount', { count: rows.length })}"
  {rows}
  nameOf={({ name }) => name}
  describe={(peer) => [current(peer).status.text, programs.get(peer.id)].filter(Boolean).join('; ')}
  {whyNot}
  act={word}
  run={machineRunners(() => app.client, { drain, installed, onOwnRestart })[action]}
  {onclose}
>
  <p>{about} {action === 'restart' && targets.length > 1 ? t('machines.restartSeries') : ''}</p>
  {#if action === 'restart'}
    <div class="grid gap-2">
      <CheckBox bind:checked={drain} text={t('machines.restartDrains')} />
      <CheckBox bind:checked={installed} text={t('machines.restartInstalled')} />
    </div>
    {#if !drain}<p class="caution">{t('machines.restartEffect', { count: tasks })}</p>{/if}
  {/if}
</BulkDialog>
