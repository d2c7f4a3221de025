import type { Command } from 'commander';
import type { BarrierState } from '../../../../shared/contract/barrier.ts';
import { passBarrier } from '../../operations/pass-barrier.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { startGroup } from '../child-processes/process-group.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatCountOf } from '../terminal/format.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { untilInterrupted } from '../terminal/until-interrupted.ts';

interface BarrierFlags {
  readonly parties: string;
  readonly timeout?: string;
}

const nameCharsMax = 200;

/**
 * Adds `skein lock barrier`, a barrier on the key-value store: no party proceeds until all have arrived, and none
 * leaves until all are done.
 */
export function addBarrierCommand(lock: Command, run: ActionFactory): void {
  lock
    .command('barrier')
    .argument('<name>', 'barrier name')
    .description('wait until --parties participants arrive; with a command, run it and wait until all have finished')
    .summary('wait until a number of participants have arrived')
    .usage('NAME --parties N [-- COMMAND…]')
    .requiredOption('--parties <n>', 'number of participants; all must use the same number')
    .option('--timeout <duration>', 'stop waiting for the others this long after the start; the command is not stopped')
    .action(
      run((context, flags: BarrierFlags, name: string) =>
        runBarrier(context, { ...flags, ...lock.opts<Pick<BarrierFlags, 'timeout'>>() }, name),
      ),
    );
}

async function runBarrier(context: CliContext, flags: BarrierFlags, name: string): Promise<number> {
  const parties = parseIntegerOption('--parties', flags.parties, 1, 1_000) ?? 1;
  if (name.length > nameCharsMax) throw usage('the name is too long', `Use at most ${nameCharsMax} characters.`);
  const waitMs = flags.timeout === undefined ? undefined : parseDuration(flags.timeout, '--timeout');
  let shown = '';
  const onState = (state: BarrierState): void => {
    const text = describe(state, parties);
    if (text !== '' && text !== shown) context.note(text);
    shown = text;
  };
  let code: number = exitCodes.interrupted;
  await untilInterrupted(context, async (signal) => {
    code = await passBarrier(reconnectorOf(context), { name, parties, waitMs, signal, onState }, () =>
      context.command === null ? exitCodes.done : runCommand(context, context.command),
    );
  });
  return code;
}

function describe({ place, round, arrived, away }: BarrierState, parties: number): string {
  if (place === 'inside' && round === 0) return `${arrived} of ${parties} have arrived.`;
  if (place !== 'finished' || away.length === 0) return '';
  return `Waiting for ${formatCountOf(away.length, 'participant')} whose machine went away. Press Ctrl+C to stop waiting.`;
}

async function runCommand(context: CliContext, argv: readonly string[]): Promise<number> {
  const group = startGroup({ argv, cwd: context.world.cwd, env: context.world.env });
  const unhook = context.world.onInterrupt((signal) => group.interrupt(signal));
  const { code, problem } = await group.exit;
  unhook();
  if (problem !== '') context.note(`skein: ${problem}`);
  return code;
}
