import type { Command } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { selectsOneTask } from './job-outcome.ts';
import { noteSubmitter } from './job-control-commands.ts';
import { formatTasksOf } from './task-names.ts';

export function addRetryCommand(program: Command, run: ActionFactory): void {
  program
    .command('retry')
    .argument('<id>', 'job or task id')
    .description(
      'run a job’s failed tasks again, with the files as they were submitted; skein again --failed uses the current files',
    )
    .summary('retry failed tasks')
    .action(run((context, _flags, id: string) => retry(context, id)));
}

async function retry(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { retried, submittedBy, changedInputs } = await client.tasks.retry({ selector });
  const words =
    retried === 0
      ? `Nothing to run again: ${selectsOneTask(selector) ? `task ${selector} has not` : `${formatTasksOf(selector, 0)} has`} failed.`
      : `Running ${formatTasksOf(selector, retried)} again. Next: skein wait ${selector}`;
  if (!context.outJson('Retried', { selector, retried, submittedBy, changedInputs })) {
    context.note(words);
    noteSubmitter(context, submittedBy);
  }
  if (changedInputs !== undefined) {
    const { paths, count } = changedInputs;
    const names = `${paths.join(', ')}${count > paths.length ? ` (+${count - paths.length})` : ''}`;
    context.note(context.paint('warn', `Changed since the job was submitted: ${names}. A retry uses the old files.`));
    context.note(`To run it with the files as they are now: skein again ${selector.replace(/\.\d+$/, '')} --failed`);
  }
  return exitCodes.done;
}
