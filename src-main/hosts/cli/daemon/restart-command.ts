import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { OutdatedNodeError } from '../../../../shared/contract/supported-node.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { machineFlag, machineOption } from '../arguments/machine-option.ts';
import { MachineOutcomes } from '../arguments/machine-outcomes.ts';
import { selectMachines } from '../arguments/select-machines.ts';
import { replaceOutdatedNode } from './replace-outdated-node.ts';

interface RestartFlags {
  readonly machine?: readonly string[];
  readonly installed?: boolean;
  readonly drain?: boolean;
}

export function addRestartCommand(daemon: Command, run: ActionFactory): void {
  daemon
    .command('restart')
    .summary('restart the node, or load an update')
    .description(
      'restart the node, which interrupts its tasks unless you add --drain. Several machines are restarted one at a time; if one does not come back, the rest are not restarted',
    )
    .option('--installed', 'load the version that is installed on the machine, after checking that it starts')
    .option('--drain', 'first wait for its tasks and locks (default for several machines)')
    .option('--no-drain', 'interrupt its tasks and lock holders (default for one machine)')
    .addOption(machineOption())
    .action(run(restart));
}

async function targetsOf(context: CliContext, { machine }: RestartFlags) {
  if (machine !== undefined) return selectMachines(context, machine);
  const { client } = await context.node();
  const single = { ...(await client.swarm.overview()).view.self, self: true };
  return { machines: [single], single };
}

async function restart(context: CliContext, flags: RestartFlags): Promise<number> {
  try {
    await context.node();
  } catch (error) {
    // Such a node can neither be drained nor reach other machines for this command.
    if (!(error instanceof OutdatedNodeError) || flags.drain === true || flags.machine !== undefined) throw error;
    return replaceOutdatedNode(context, error);
  }
  const { restartMachines } = await import('../../../../shared/contract/restart-machines.ts');
  const { machines, single } = await targetsOf(context, flags);
  const { installed = false, drain = single === null } = flags;
  const stop = new AbortController();
  const note = (line: string): void => void (context.format === 'json' || context.note(line));
  const series = restartMachines(machines, {
    installed,
    drain,
    sleep,
    signal: stop.signal,
    connect: async () => (await context.node()).client,
    onWarning: (text) => note(english(text)),
    onProgress: (_, text) => void (drain && context.note(english(text))),
  });
  const outcomes = new MachineOutcomes(context);
  const unhook = drain ? abortOnInterrupt(context, stop) : undefined;
  try {
    for await (const { machine, ...outcome } of series) {
      if ('failure' in outcome) {
        if (single !== null) throw new FailureError(outcome.failure);
        outcomes.addFailure(machine, outcome.failure);
        continue;
      }
      const { version, isReplaced, text } = outcome;
      const isPlain = single !== null && !installed && !drain && !isReplaced;
      const result = isPlain ? { running: true } : { running: true, version, isReplaced };
      if (single === null) outcomes.add(machine, { kind: 'Daemon', ...result });
      else context.outJson('Daemon', result);
      note(isPlain ? 'The node has restarted.' : `${machine.name}: ${english(text)}`);
      const flag = machine.self ? '' : machineFlag({ ...context, machine });
      if (isReplaced) note(`  To load the installed version: skein daemon restart --installed${flag}`);
    }
  } finally {
    unhook?.();
  }
  return single === null ? outcomes.finish() : exitCodes.done;
}

/** Keeps the command alive until it has resumed the current machine. A second interrupt ends it. */
function abortOnInterrupt(context: CliContext, stop: AbortController): () => void {
  const unhookReader = context.world.onReaderGone(() => stop.abort());
  const unhook = context.world.onInterrupt(() => {
    unhook();
    stop.abort();
    context.note('Stopping once the current machine is resumed. If you interrupt again, that takes a few minutes.');
  });
  return () => {
    unhook();
    unhookReader();
  };
}
