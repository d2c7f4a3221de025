import type { Command } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

export function addRemoveCommand(program: Command, run: ActionFactory): void {
  program
    .command('remove')
    .argument('<job...>', 'job id, or “last”')
    .summary('delete finished jobs and their logs')
    .description(
      'delete finished jobs of this machine and their logs, on all machines; result files in your folders are kept',
    )
    .option('--force', 'also discard results that have not been copied back yet')
    .action(run(remove));
}

async function remove(
  context: CliContext,
  { force = false }: { force?: boolean },
  selectors: string[],
): Promise<number> {
  const { client } = await context.node();
  const jobs: number[] = [];
  for (const selector of new Set(selectors)) {
    const { job } = await client.tasks.remove({ selector, force });
    jobs.push(job);
    if (context.format !== 'json') context.note(`Removed job ${job}.`);
  }
  context.outJson('Removed', { jobs });
  return exitCodes.done;
}
