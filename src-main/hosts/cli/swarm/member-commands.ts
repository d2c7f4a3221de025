import type { Command } from 'commander';
import { usage, type CliContext } from '../cli-context.ts';
import { roles } from '../../../../shared/domain/member.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { machineOption } from '../arguments/machine-option.ts';
import { namesOneMachine } from '../arguments/select-machines.ts';

/** Adds `skein peer rename` and `skein peer role`. */
export function addMemberCommands(peer: Command, run: ActionFactory): void {
  peer
    .command('rename')
    .argument('<name>', 'new name')
    .description('rename this machine or, as an admin, another')
    .addOption(machineOption('rename this other machine, which must allow management'))
    .action(run(rename));
  peer
    .command('role')
    .argument('<machine>', 'machine name or id')
    .argument('<role>', roles.join(', '))
    .description('change the role of another machine (admins only)')
    .action(run(setRole));
}

async function rename(context: CliContext, flags: { machine?: readonly string[] }, name: string): Promise<number> {
  const { client } = await context.node();
  if (flags.machine && !namesOneMachine((await client.peers.list()).view.peers, flags.machine))
    throw usage('only one machine can be renamed at a time', 'Give --machine one name.');
  const machine = flags.machine?.[0] ?? (await client.swarm.overview()).view.self.id;
  const renamed = await client.management.rename({ machine, name });
  if (!context.outJson('Rename', renamed))
    context.note(`${flags.machine?.[0] ?? 'This machine'} is now called ${renamed.name}.`);
  return exitCodes.done;
}

async function setRole(context: CliContext, _flags: object, machine: string, word: string): Promise<number> {
  const role = roles.find((known) => known === word.toLowerCase());
  if (role === undefined) throw usage(`“${word}” is not a role`, `Give one of ${roles.join(', ')}.`);
  const { client } = await context.node();
  const member = await client.management.setRole({ machine, role });
  if (!context.outJson('Role', { ...member, role })) context.note(`${member.name} now has the role ${role}.`);
  return exitCodes.done;
}
