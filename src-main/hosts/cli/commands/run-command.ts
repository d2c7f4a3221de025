import type { Command } from 'commander';
import { runAttached } from '../attached-run.ts';
import type { CliContext } from '../cli-context.ts';
import { dryRun } from '../dry-run.ts';
import { exitCodeOf, exitCodes } from '../exit-codes.ts';
import type { ActionFactory } from '../command-action.ts';
import { outputRetentionHelp } from '../task-output-reader.ts';
import { printFailure } from '../failure-output.ts';
import { groupJobFlags } from '../help-groups.ts';
import {
  addTaskFlags,
  passesInput,
  requireFilterSupport,
  buildSubmission,
  type SubmissionFlags,
} from '../submission-flags.ts';

const inputHelp = `
Standard input is streamed to the command. In a shell loop that reads from a
pipe, use -n, as with ssh, or the command consumes the loop’s remaining lines.
A redirected file (“< list”) is also passed on, but is not consumed.

All output is streamed here; the command blocks if it is not read fast enough.
${outputRetentionHelp}`;

export function addRunCommand(program: Command, run: ActionFactory): void {
  const command = addTaskFlags(
    program
      .command('run')
      .description(
        `run a command in the swarm, show its output here and exit with its exit code

Examples:
  skein run -- echo hello
  skein run --on desk -- uname -a
  skein run --needs gpu --input data -- python train.py
  tail -f log | skein run -- grep error`,
      )
      .summary('run a command in the swarm and show its output'),
    ['split', 'matrix', 'batch', 'replicas'],
  )
    .usage('[options] -- COMMAND…')
    .addHelpText('after', inputHelp)
    .action(run((context, flags: SubmissionFlags) => runCommand(context, flags)));
  groupJobFlags(command);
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
