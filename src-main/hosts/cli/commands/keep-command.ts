import type { Command } from 'commander';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseSizeArgument } from '../parse-size.ts';
import { formatBinarySize } from '../format.ts';

export function addKeepCommand(program: Command, run: ActionFactory): void {
  program
    .command('keep')
    .argument('[size...]', 'such as 20G, 500 MB or 1.5 GiB; auto leaves it to this machine')
    .option('--free', 'remove at once what nothing needs')
    .description('how much of its files work may leave on this machine')
    .addHelpText('after', help)
    .action(run((context, flags: { free?: boolean }, size: string[]) => keep(context, flags, size.join(' '))));
}

const help = `
Inputs and results stay for a while, so that the next run starts sooner, and go by themselves when nobody uses them.
`;

async function keep(context: CliContext, flags: { free?: boolean }, size: string): Promise<number> {
  if (flags.free === true && size !== '')
    throw usage('a size and --free do not go together', 'Say: skein keep 20G, then skein keep --free');
  const keepBytes = size === '' ? undefined : size === 'auto' ? null : parseSizeArgument(size);
  const { client } = await context.node();
  if (keepBytes !== undefined) await client.policy.set({ keepBytes });
  const freed = flags.free === true ? await client.disk.free() : null;
  const kept = freed ?? (await client.disk.kept());
  if (context.outJson('Kept', kept)) return exitCodes.done;
  if (freed !== null) context.note(`${formatBinarySize(freed.freedBytes)} freed.`);
  context.out(`${formatBinarySize(kept.bytes)} of at most ${formatBinarySize(kept.limitBytes)} in ${kept.folder}`);
  for (const sentence of kept.stays) context.out(sentence);
  if (kept.freeableBytes > 0) context.note(`${formatBinarySize(kept.freeableBytes)} can go at once: skein keep --free`);
  return exitCodes.done;
}
