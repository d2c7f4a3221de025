import type { Command } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { describePartialResults } from './job-outcome.ts';
import { noteSubmitter } from './job-control-commands.ts';
import { formatTasksOf } from './task-names.ts';

export function addCancelCommand(program: Command, run: ActionFactory): void {
  program
    .command('cancel')
    .argument('<id>', 'job or task id')
    .description('cancel a job or task; its running commands are stopped')
    .summary('cancel a job or task')
    .option('--reason <text>', 'reason, visible to other members')
    .option('--here', 'only stop its tasks on this machine, whoever submitted it')
    .action(
      run((context, flags: { reason?: string; here?: boolean }, id: string) =>
        flags.here === true ? stopHere(context, id) : cancel(context, flags, id),
      ),
    );
}

async function cancel(context: CliContext, flags: { reason?: string }, selector: string): Promise<number> {
  const { client } = await context.node();
  const { cancelled, job, submittedBy, mayStillRunOn, partialResultsIn } = await client.tasks.cancel({
    selector,
    reason: flags.reason ?? '',
  });
  if (context.outJson('Cancelled', { selector, cancelled, job, submittedBy, mayStillRunOn })) return exitCodes.done;
  // The user has not typed the number of `last`, and must see which job it was.
  const numbered = selector.replace('last', (last) => String(job?.id ?? last));
  const name = numbered === selector || !job?.name ? '' : ` (${job.name})`;
  context.note(`Cancelled ${formatTasksOf(numbered, cancelled)}${name}.`);
  noteSubmitter(context, submittedBy);
  if (partialResultsIn !== undefined) context.note(describePartialResults(partialResultsIn));
  for (const { name } of mayStillRunOn ?? [])
    context.note(`${name} is offline, and may go on running its tasks until it is back.`);
  return exitCodes.done;
}

async function stopHere(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { stopped } = await client.tasks.stopHere({ selector });
  if (!context.outJson('Stopped', { selector, stopped }))
    context.note(`Stopped ${formatTasksOf(selector, stopped)} on this machine.`);
  return exitCodes.done;
}
