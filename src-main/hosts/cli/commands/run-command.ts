import type { Command } from 'commander';
import { runAttached } from '../attached-run.ts';
import type { CliContext } from '../cli-context.ts';
import { dryRun } from '../dry-run.ts';
import { exitCodeOf, exitCodes } from '../exit-codes.ts';
import type { ActionFactory } from '../command-action.ts';
import { outputRetentionHelp } from '../task-output-reader.ts';
import { printFailure } from '../failure-output.ts';
import {
  addTaskFlags,
  passesInput,
  requireFilterSupport,
  buildSubmission,
  type SubmissionFlags,
} from '../submission-flags.ts';

const inputHelp = `
What is piped into it reaches the program as it comes:
  tail -f log | skein run -- grep error
In a loop that reads a pipe itself, give -n, or the program gets the rest of the loop’s lines, as with ssh.
A file (“< list”) is passed on, too, and stays whole for the loop around the command.

All of its output comes here: where more is written than is taken, the program waits. ${outputRetentionHelp}`;

export function addRunCommand(program: Command, run: ActionFactory): void {
  addTaskFlags(
    program.command('run').description('run one command in the swarm, with its output here and its exit code'),
  )
    .usage('[options] -- COMMAND…')
    .addHelpText('after', inputHelp)
    .action(run((context, flags: SubmissionFlags) => runCommand(context, flags)));
}

async function runCommand(context: CliContext, flags: SubmissionFlags): Promise<number> {
  const submission = await buildSubmission(context, flags);
  if (flags.dryRun === true) return dryRun(context, [{ name: '', submission, after: [] }]);
  const hasInput = context.world.stdinKind !== 'none' && passesInput(flags);
  try {
    await requireFilterSupport(context, submission);
    return await runAttached(context, {
      ...submission,
      isFollowed: true,
      ...(hasInput ? { stdin: { type: 'fed' } } : {}),
    });
  } catch (error) {
    // Exit codes below 125 are reserved for the task, so that scripts can tell its failures from Skein's.
    const failure = context.failureOf(error);
    printFailure(context.world, failure, context.format === 'json');
    const code = exitCodeOf(failure);
    return code === exitCodes.usage || code === exitCodes.interrupted ? code : exitCodes.runBroken;
  }
}
