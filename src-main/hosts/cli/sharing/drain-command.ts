import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { english, type Text } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { handOver } from '../jobs/handover-command.ts';
import { machineFlag, machineOption, onMachine } from '../arguments/machine-option.ts';

export function addDrainCommand(peer: Command, run: ActionFactory): void {
  peer
    .command('drain')
    .summary('move work off this machine before turning it off')
    .description(
      'pause this machine, move its tasks with --state or --keep-running to other machines, wait until the rest have finished, and pass on the files that only this machine has',
    )
    .addOption(machineOption())
    .action(run(onMachine(drain)));
}

async function drain(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { id, name } = context.machine ?? { id: (await client.swarm.overview()).view.self.id, name: 'this machine' };
  const { drainMachine } = await import('../../../../shared/contract/drain-machine.ts');
  let shown = '';
  const onProgress = (text: Text): void => {
    if (english(text) !== shown) context.note((shown = english(text)));
  };
  const waiting = { signal: new AbortController().signal, sleep, onProgress };
  const { moving, withState, neededFor, warnings } = await drainMachine(client, { id, name }, waiting, () =>
    handOver(context),
  );
  for (const selector of withState)
    for (const notice of (await client.tasks.show({ selector })).view.notices ?? []) context.note(notice);
  const inUse = warnings.map((text) => english(text));
  for (const warning of inUse) context.note(warning);
  if (!context.outJson('Drained', { moved: moving, neededFor: [...neededFor, ...inUse] }))
    context.note(`No tasks are left on ${name}, and it takes no new ones until: skein resume${machineFlag(context)}`);
  return exitCodes.done;
}
