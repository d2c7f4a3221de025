import type { Command } from 'commander';
import { usage, type CliContext } from '../cli-context.ts';
import { type Submission } from '../../../../shared/contract/submission.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import type { ActionFactory } from '../command-action.ts';
import { afterEarlierJobs } from './earlier-jobs.ts';
import { cancelOnInterrupt } from './cancel-on-interrupt.ts';
import { dryRun } from './dry-run.ts';
import { addEachFlags } from './each-flags.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { reportSubmission } from './report-submission.ts';
import { addRunFlags, runSubmission, type RunFlags } from './run-submission.ts';
import { commandArgv, parseSubmissionFlags } from './submission-flags.ts';
import { submitNew } from './submit-job.ts';

const description =
  'run a command in a copy of this project (the git repository, or else this folder) on another machine. What the command creates, edits or deletes is changed here too; skein undo takes it back';

const help = `
If you edit a file while the command runs, your version stays, the command’s is
saved beside it, and the job fails. --no-apply keeps your files as they are.

If the project has files that git ignores, Skein asks once which of them travel.
The other machine keeps its copy of the project, so the next build is
incremental; --fresh deletes it there.

Default options are read from skein.yaml in the project’s top folder.`;

export function addHereCommand(program: Command, run: ActionFactory): void {
  const command = program
    .command('here')
    .description(description)
    .summary('run a command in this project on another machine')
    .addHelpText('after', help)
    .usage('[options] -- COMMAND…');
  addEachFlags(addRunFlags(command, ['cwd', 'project', 'onlyNamed', 'overwrite', 'outputFolder', 'gather', 'noCopy']))
    .option('--shards <n>', 'run n copies across the machines; {index} counts from 1 to {count}')
    .option(
      '--fresh',
      'first delete the other machines’ copies of the project, including build results that were never copied back',
    )
    .action(run(here));
  groupJobFlags(command);
}

interface HereFlags extends RunFlags {
  readonly shards?: string;
  readonly fresh?: boolean;
}

/** This is `submit --project`, but it stays attached. */
async function here(context: CliContext, flags: HereFlags): Promise<number> {
  const shards = parseIntegerOption('--shards', flags.shards, 1, 1_000);
  const given = await parseSubmissionFlags(context, flags);
  const submission: Submission = {
    argv: commandArgv(context) ?? [],
    cwd: context.world.cwd,
    umask: process.umask(),
    ...given,
    project: true,
    isProjectImplied: true,
    isAwaited: true,
    ...(shards !== undefined && { shards }),
    ...(flags.fresh === true && { fresh: true }),
  };
  const isList = (given.each ?? given.list ?? given.matrix) !== undefined;
  if (!isList && (given.newOnly ?? given.firstOnly ?? given.batch) !== undefined)
    throw usage('--new-only, --first-only and --batch need a list of tasks', "Add one, such as: --each-file '*.c'");
  if (shards === undefined && !isList) return runSubmission(context, submission, flags);

  if (flags.tty === true || submission.port !== undefined)
    throw usage(
      `${isList ? 'a list of tasks' : '--shards'} cannot be used with -t or --port`,
      'Leave out one of them.',
    );
  if (shards !== undefined && isList)
    throw usage('--shards cannot be used with a list of tasks', 'Leave out one of them.');
  if (flags.dryRun === true) return dryRun(context, [{ name: '', submission, after: [] }]);
  const submitted = await afterEarlierJobs(context, submission, (ready) => submitNew(context, ready));
  if (submitted === null) return reportSubmission(context, null, {});
  return cancelOnInterrupt(context, submitted.job, () => reportSubmission(context, submitted, { keepOrder: true }));
}
