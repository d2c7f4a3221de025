import { Argument, type Command } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

export function addStayAwakeCommand(program: Command, run: ActionFactory): void {
  program
    .command('stay-awake')
    .addArgument(new Argument('[setting]', 'omit to show the current setting').choices(['on', 'off']))
    .description('keep this machine awake while it works')
    .action(run((context, _flags: object, setting?: string) => stayAwake(context, setting)));
}

async function stayAwake(context: CliContext, setting: string | undefined): Promise<number> {
  const { client } = await context.node();
  const policy = await (setting === undefined
    ? client.policy.get()
    : client.policy.set({ staysAwake: setting === 'on' }));
  if (context.outJson('Policy', policy)) return exitCodes.done;
  context.out(
    policy.staysAwake
      ? 'On: while plugged in, this machine stays awake to run tasks and transfer files. Closing the lid still works.'
      : 'Off: this machine may go to sleep while it runs tasks or transfers files.',
  );
  return exitCodes.done;
}
