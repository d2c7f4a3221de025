import type { Command } from 'commander';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { formatPackageNames } from '../../../../shared/domain/environment.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseSizeArgument } from '../arguments/option-values.ts';
import { formatTimeAgo } from '../terminal/format.ts';
import { machineFlag, machineOption, onMachine } from '../arguments/machine-option.ts';

export function addKeepCommand(program: Command, run: ActionFactory): void {
  program
    .command('keep')
    .argument('[size...]', 'disk limit, such as 20G, 500 MB or 1.5 GiB, or “auto”')
    .option('--free', 'delete unused cached files, project copies and packages now')
    .description(
      'show or limit the disk space for cached files. A limit that you set also applies to the copies for skein undo: cached files are deleted first and, if that is not enough, the oldest copies',
    )
    .summary('show or limit the disk space for cached files')
    .addHelpText('after', help)
    .addOption(machineOption())
    .action(
      run(onMachine((context, flags: { free?: boolean }, size: string[]) => keep(context, flags, size.join(' ')))),
    );
}

const help = `
Inputs and results are cached so that later runs start faster. Unused files are
deleted automatically.
`;

async function keep(context: CliContext, flags: { free?: boolean }, size: string): Promise<number> {
  if (flags.free === true && size !== '')
    throw usage(
      'a size and --free cannot be used together',
      'Run them separately: skein keep 20G, then skein keep --free',
    );
  const keepBytes = size === '' ? undefined : size === 'auto' ? null : parseSizeArgument(size);
  const { client } = await context.node();
  if (keepBytes !== undefined) await client.policy.set({ keepBytes });
  const freed = flags.free === true ? await client.disk.free() : null;
  const kept = freed ?? (await client.disk.kept());
  for (const sentence of kept.lostCopies ?? []) context.note(context.paint('warn', sentence));
  if (context.outJson('Kept', kept)) return exitCodes.done;
  if (freed !== null) context.note(`${formatIecSize(freed.freedBytes)} freed.`);
  context.out(`${formatIecSize(kept.bytes)} of at most ${formatIecSize(kept.limitBytes)} in ${kept.folder}`);
  for (const sentence of kept.stays) context.out(sentence);
  await context.table(
    ['WORKSPACE', 'SIZE', 'USED'],
    (kept.workspaces ?? []).map(({ name, packages, bytes, inUse, usedAt }) => [
      packages === undefined ? name : `programs: ${formatPackageNames(packages)}`,
      formatIecSize(bytes),
      inUse ? 'now' : formatTimeAgo(usedAt, context.world.wall()),
    ]),
  );
  if (kept.freeableBytes > 0)
    context.note(`${formatIecSize(kept.freeableBytes)} can be freed now: skein keep --free${machineFlag(context)}`);
  return exitCodes.done;
}
