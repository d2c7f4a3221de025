import { relative } from 'node:path';
import { app } from 'electron';
import { headlessPackage } from '../setup/installation.ts';
import type { BundledCli } from './bundled-cli.ts';
import { askBeforeRestart } from '../dialogs.ts';
import type { NodeState, NodeSupervisor } from './node-supervisor.ts';

/**
 * Replaces a running node that is older than the app. A node whose files an update has replaced or moved is restarted
 * once it is idle, or sooner if the user agrees. Any other needs consent, because it may have been started on purpose.
 */
export async function updateNode(
  { client, process }: NodeState & { kind: 'running' },
  supervisor: NodeSupervisor,
  commandLine: BundledCli,
  { isDefaultHome, idle }: { readonly isDefaultHome: boolean; readonly idle: Promise<void> },
): Promise<void> {
  const order = process.version.localeCompare(app.getVersion(), 'en', { numeric: true });
  const isMoved = order <= 0 && (await isOfAnotherCopy(process.executable));
  const isReplaced = process.isReplaced || isMoved;
  if (!isReplaced && order >= 0) return;
  const running = (await client.swarm.overview()).view.self.status.tasks;
  if ((running > 0 || !isReplaced) && (await askBeforeRestart(running)) === 'later') {
    if (!isReplaced) return;
    await idle;
  }
  await supervisor.restart();
  if ((isMoved || !isReplaced) && isDefaultHome) await renewLoginService(commandLine);
}

/** Replaces a node that is too old for the app. That needs consent, because the app cannot see its tasks. */
export async function replaceOutdatedNode(
  supervisor: NodeSupervisor,
  commandLine: BundledCli,
  { isDefaultHome }: { readonly isDefaultHome: boolean },
): Promise<void> {
  if ((await askBeforeRestart(0)) === 'later') return;
  await supervisor.restart();
  if (isDefaultHome) await renewLoginService(commandLine);
}

/** Otherwise the next login would start the old installation again. */
async function renewLoginService(commandLine: BundledCli): Promise<void> {
  if ((await commandLine.run('service', 'status'))['on'] === true)
    await commandLine.run('service', 'on', '--next-login');
}

/** After an update into another folder, the user is likely to delete the one that the node runs from. */
async function isOfAnotherCopy(executable: string): Promise<boolean> {
  if (!app.isPackaged || !/resources[/\\]skein[/\\]lib[/\\]node(\.exe)?$/i.test(executable)) return false;
  return relative(executable, (await headlessPackage()).command[0]) !== '';
}
