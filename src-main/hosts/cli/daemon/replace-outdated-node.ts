import type { OutdatedNodeError } from '../../../../shared/contract/supported-node.ts';
import { extractNodeFlags } from '../../node-flags.ts';
import type { CliContext } from '../cli-context.ts';
import { controlRequest } from '../connection/control-request.ts';
import { exitCodes } from '../exit-codes.ts';
import { startNodeInBackground, stopNode } from './node-process.ts';

/** Stops a node whose API this program cannot use, and starts this version in its place. Every release can be stopped so. */
export async function replaceOutdatedNode(context: CliContext, { process }: OutdatedNodeError): Promise<number> {
  const { home, world } = context;
  await stopNode(home, await controlRequest(home, 'GET', '/control/status'));
  const args = ['--home', home, ...extractNodeFlags(process?.args ?? [])];
  await startNodeInBackground(context, args, { ...process?.gpuVariables, ...world.env });
  const { version, isReplaced } = await (await context.node()).client.host.process();
  if (!context.outJson('Daemon', { running: true, version, isReplaced }))
    context.note(`The node has restarted with Skein ${version}.`);
  if (process === null)
    context.note(
      'The old node could not report its flags. If it had any, such as --listen, run skein daemon stop, then skein daemon start with them.',
    );
  return exitCodes.done;
}
