import type { Command } from 'commander';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

interface SandboxFlags {
  readonly network?: boolean;
}

export function addSandboxCommand(program: Command, run: ActionFactory): void {
  program
    .command('sandbox')
    .argument('[on|off]')
    .description('keep the work of others away from your files on this machine')
    .option('--network', 'let it use the network')
    .option('--no-network', 'keep it from the network; so it is unless you say otherwise')
    .addHelpText('after', help)
    .action(run((context, flags: SandboxFlags, setting?: string) => sandbox(context, flags, setting)));
}

const help = `
Inside, a program reads what the system has for everybody, and writes to the folder of its task alone. Your own jobs are not kept in.
Linux only, with bubblewrap. Without a word: how it stands, tried out anew.
`;

async function sandbox(context: CliContext, { network }: SandboxFlags, setting?: string): Promise<number> {
  if (setting !== undefined && setting !== 'on' && setting !== 'off')
    throw usage(`“${setting}” is neither on nor off`, 'Say: skein sandbox on');
  const { client } = await context.node();
  const hasChanges = setting !== undefined || network !== undefined;
  const changes = {
    ...(setting === undefined ? {} : { on: setting === 'on' }),
    ...(network === undefined ? {} : { network }),
  };
  const now = hasChanges ? await client.sandbox.set(changes) : await client.sandbox.get();
  if (context.outJson('Sandbox', now)) return exitCodes.done;
  context.out(
    now.on
      ? `on: the work of others runs in a sandbox, ${now.network ? 'with' : 'without'} the network`
      : 'off: the work of others can read what you can read',
  );
  if (now.flaw !== null)
    context.out(now.on ? `It does not hold, so nothing of others runs here. ${now.flaw}` : now.flaw);
  else if (!now.on) context.note('It would hold on this machine: skein sandbox on');
  return exitCodes.done;
}
