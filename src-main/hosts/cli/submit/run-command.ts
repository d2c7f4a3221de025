import type { Command } from 'commander';
import type { ActionFactory } from '../command-action.ts';
import { outputRetentionHelp } from '../task-streams/task-output-reader.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { buildSubmission } from './submission-flags.ts';
import { addRunFlags, runSubmission, type RunFlags } from './run-submission.ts';

const inputHelp = `
Standard input is streamed to the command. In a shell loop that reads from a
pipe, use -n, as with ssh, or the command consumes the loop’s remaining lines.
A redirected file (“< list”) is also passed on, but is not consumed.

With --on all, each line starts with its machine’s name, standard input is read
to its end first, and the exit code is the highest of all.

All output is streamed here; the command blocks if it is not read fast enough.
${outputRetentionHelp}`;

export function addRunCommand(program: Command, run: ActionFactory): void {
  const command = addRunFlags(
    program
      .command('run')
      .description(
        'run a command on one of the swarm’s machines, show its output and exit with its exit code. It gets the files that it needs, and what it creates, edits or deletes is changed in your folder',
      )
      .summary('run a command on one machine and show its output'),
    ['matrix', 'batch'],
  )
    .usage('[options] -- COMMAND…')
    .addHelpText('after', inputHelp)
    .action(
      run(async (context, flags: RunFlags) => runSubmission(context, await buildSubmission(context, flags), flags)),
    );
  groupJobFlags(command);
}
