import { app } from 'electron';
import type { BundledCli } from './bundled-cli.ts';
import { askBeforeRestart } from '../dialogs.ts';
import type { NodeState, NodeSupervisor } from './node-supervisor.ts';

/**
 * Replaces a running node that is older than the app. A node whose files an installer has replaced is restarted without
 * asking if it is idle. Otherwise the user is asked, because the old node may have been started on purpose.
 */
export async function updateNode(
  { client, process }: NodeState & { kind: 'running' },
  supervisor: NodeSupervisor,
  commandLine: BundledCli,
  isDefaultHome: boolean,
): Promise<void> {
  const isReplaced = process?.isReplaced === true;
  const isOlder = process === null || process.version.localeCompare(app.getVersion(), 'en', { numeric: true }) < 0;
  if (!isReplaced && !isOlder) return;
  const running = (await client.swarm.overview()).view.self.status.tasks;
  if ((running > 0 || !isReplaced) && (await askBeforeRestart(running)) === 'later') return;
  await supervisor.restart();
  // Re-register the login service, or the next login would start the old installation again.
  if (!isReplaced && isDefaultHome && (await commandLine.run('service', 'status'))['on'] === true)
    await commandLine.run('service', 'on', '--next-login');
}
