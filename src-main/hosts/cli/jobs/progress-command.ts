import { writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

export function addProgressCommand(program: Command, run: ActionFactory): void {
  program
    .command('progress')
    .argument('<percent>', 'from 0 to 100')
    .argument('[text...]', 'description of the current step')
    .description('report progress from inside a task')
    .addHelpText('after', help)
    .action(
      run((context, _flags, percent: string, text: string[]) => reportProgress(context, percent, text.join(' '))),
    );
}

const help = `
Progress appears on the job’s page and in “skein show”, and is used to estimate
the remaining time. If skein is not available to the task, write to the file
named by SKEIN_PROGRESS instead:
  echo "42 frame 420 of 1000" > "$SKEIN_PROGRESS"
`;

/** Writes to the task's progress file. No connection is needed, because the node running the task reads that file. */
async function reportProgress(context: CliContext, input: string, text: string): Promise<number> {
  const percent = /^\d{1,3}(\.\d+)?%?$/.test(input) ? Number(input.replace('%', '')) : NaN;
  if (!(percent <= 100))
    throw usage(`“${input}” is not a percentage`, 'Give a number from 0 to 100, such as: skein progress 42');
  const path = context.world.env['SKEIN_PROGRESS'] ?? '';
  if (path === '')
    throw usage(
      'not running inside a Skein task',
      'Use it in a command that Skein runs, as in: skein submit -- ./render.sh',
    );
  await writeFile(path, `${percent} ${text.replace(/\s+/g, ' ')}\n`);
  return exitCodes.done;
}
