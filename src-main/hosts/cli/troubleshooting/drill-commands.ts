import type { Command } from 'commander';
import { drillMsMax, drillMsMin, type DrillReport } from '../../../../shared/contract/outage-drills.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { requireTerminal, askYesOrNo } from '../terminal/prompt.ts';
import { exitCodes } from '../exit-codes.ts';
import { resolveMachineId } from '../arguments/resolve-machine.ts';
import { untilInterrupted } from '../terminal/until-interrupted.ts';
import { formatTimeSpan } from '../terminal/format.ts';

interface UnplugFlags {
  readonly for: string;
  readonly yes?: boolean;
}

/** Adds `skein peer unplug` and `plug`: fault-injection drills that simulate the loss of a machine. */
export function addDrillCommands(peer: Command, run: ActionFactory): void {
  peer
    .command('unplug')
    .argument('<machine>', 'machine name or id')
    .description('simulate a failure by disconnecting a machine for a while')
    .option(
      '--for <time>',
      `how long to disconnect it, from ${formatTimeSpan(drillMsMin)} to ${formatTimeSpan(drillMsMax)}`,
      '1m',
    )
    .option('-y, --yes', 'do not ask for confirmation, even if the swarm would lose its majority')
    .action(run((context, flags: UnplugFlags, machine: string) => unplug(context, flags, machine)));
  peer.command('plug').description('reconnect this machine early after skein peer unplug').action(run(plug));
}

async function unplug(context: CliContext, flags: UnplugFlags, machine: string): Promise<number> {
  const forMs = parseDuration(flags.for, '--for');
  if (forMs < drillMsMin || forMs > drillMsMax)
    throw usage(
      `--for must be between ${formatTimeSpan(drillMsMin)} and ${formatTimeSpan(drillMsMax)}`,
      'Try --for 1m.',
    );
  const { client } = await context.node();
  const id = await resolveMachineId(client, machine);
  const { stops, effects } = await client.outages.preview({ machine: id });
  for (const effect of effects) context.note(effect);
  if (stops !== null) {
    context.note(context.paint('warn', stops));
    if (flags.yes !== true) {
      requireTerminal(context, 'Use --yes to skip the confirmation.');
      if (!(await askYesOrNo(context, `Unplug ${machine} anyway?`))) return exitCodes.interrupted;
    }
  }
  const drill = await client.outages.begin({ machine: id, forMs });
  context.note(
    `${machine} is unplugged for ${formatTimeSpan(forMs)}. Ctrl+C stops watching but does not reconnect it.`,
  );
  let stepsPrinted = 0;
  let last: DrillReport | undefined;
  await untilInterrupted(context, async (signal) => {
    for await (const { view } of await client.outages.watch(undefined, { signal })) {
      last = view.outages.find((outage) => outage.id === drill.id);
      for (const step of last?.steps.slice(stepsPrinted) ?? [])
        if (context.format !== 'json') context.out(formatStep(step));
      stepsPrinted = last?.steps.length ?? 0;
      if (last?.state === 'over') return;
    }
  });
  if (last?.state !== 'over') return exitCodes.interrupted;
  if (!context.outJson('Outage', last)) context.out(last.result?.text ?? '');
  return last.result?.good === false ? exitCodes.taskFailed : exitCodes.done;
}

const formatStep = ({ afterMs, text }: DrillReport['steps'][number]): string =>
  `${(afterMs / 1_000).toFixed(1).padStart(6)} s  ${text}`;

async function plug(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { wasOut } = await client.outages.end();
  if (!context.outJson('Plug', { wasOut }))
    context.note(wasOut ? 'This machine is plugged in again.' : 'This machine is not unplugged.');
  return exitCodes.done;
}
