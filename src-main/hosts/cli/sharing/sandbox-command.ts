import type { Command } from 'commander';
import type { SandboxState } from '../../../../shared/contract/sandbox.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatMachines } from './format-policy.ts';
import { reportRunningForOthers } from './running-for-others.ts';
import { networkAdvice, offerPasta } from './sandbox-network.ts';

interface SandboxFlags {
  readonly download?: boolean;
  readonly network?: boolean;
  readonly shareNetwork?: boolean;
}

export function addSandboxCommand(program: Command, run: ActionFactory): void {
  program
    .command('sandbox')
    .argument('[on|off]', 'turn the sandbox on or off; omit to test it and show its status')
    .description('isolate other members’ tasks from your files')
    .option('--network', 'give tasks a network of their own (default)')
    .option('--share-network', 'let tasks also reach this machine’s localhost')
    .option('--no-network', 'block network access in the sandbox')
    .option('--download', 'get pasta, for the network, from conda-forge')
    .addHelpText('after', help)
    .action(run((context, flags: SandboxFlags, setting?: string) => sandbox(context, flags, setting)));
}

const help = `
A sandboxed task can read shared system files and write only to its own task
folder. Your own jobs are not sandboxed. Requires Linux and bubblewrap, and
pasta for the network.

Accepting commands turns the sandbox on, unless you have turned it off. To
exempt machines of your own: skein accept commands --full-rights MACHINE
`;

async function sandbox(context: CliContext, flags: SandboxFlags, setting?: string): Promise<number> {
  const { network, shareNetwork, download } = flags;
  if (shareNetwork === true && network === false)
    throw usage('--share-network and --no-network contradict each other', 'Give one of them.');
  if (setting !== undefined && setting !== 'on' && setting !== 'off')
    throw usage(`“${setting}” is neither on nor off`, 'Use: skein sandbox on, or skein sandbox off');
  const { client } = await context.node();
  const hasChanges = (setting ?? network ?? shareNetwork) !== undefined;
  const sharesNetwork = shareNetwork ?? (network === true ? false : undefined);
  const changes = { on: setting === undefined ? undefined : setting === 'on', network, sharesNetwork, download };
  const state = hasChanges || download === true ? await client.sandbox.set(changes) : await client.sandbox.get();
  if (context.outJson('Sandbox', state)) return exitCodes.done;
  const now = hasChanges || state.pastaNeed === 'missing' ? await offerPasta(context, state) : state;
  const advice = networkAdvice(now);
  if (hasChanges && now.on) await reportRunningForOthers(context);
  context.out(
    now.on
      ? `on: other members’ tasks run in a sandbox, ${describeNetwork(now)}`
      : 'off: other members’ tasks can read your files',
  );
  const { fullRights = [] } = now.on ? await client.policy.get() : {};
  if (fullRights.length > 0)
    context.out(`Full rights, outside the sandbox: ${await formatMachines(client, fullRights)}`);
  if (now.flaw !== null)
    context.out(now.on ? `The sandbox does not work, so other members’ tasks cannot run here. ${now.flaw}` : now.flaw);
  else if (advice.length > 0) for (const line of advice) context.out(line);
  else if (!now.on) context.note('The sandbox works on this machine. To enable it: skein sandbox on');
  return exitCodes.done;
}

function describeNetwork({ network, sharesNetwork, networkFlaw }: SandboxState): string {
  if (!network || networkFlaw !== undefined) return 'without the network';
  return sharesNetwork === true ? 'with this machine’s network and its local servers' : 'with the network';
}
