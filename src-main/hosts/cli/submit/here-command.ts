import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { checkJobFileSize } from '../../../../shared/domain/job-file-size.ts';
import type { Submitted } from '../../../../shared/contract/submit-job.ts';
import { english } from '../../../../shared/language/message.ts';
import { inProject } from '../../../os/project-paths.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { type Submission, projectOf } from '../../../../shared/contract/submission.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { isWorkflow } from '../../../../shared/domain/plan.ts';
import type { ActionFactory } from '../command-action.ts';
import { dryRun } from './dry-run.ts';
import { addEachFlags } from './each-flags.ts';
import { exitCodes } from '../exit-codes.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { reportSubmission } from './report-submission.ts';
import { addRunFlags, runSubmission, type RunFlags } from './run-submission.ts';
import { commandArgv, parseSubmissionFlags } from './submission-flags.ts';
import { submitNew } from './submit-job.ts';
import { readListFile } from '../../../os/read-list-file.ts';
import { hintAtUnsentFiles } from './unsent-files-hint.ts';

const description =
  'run a command in a copy of this project (the git repository, or else this folder) on another machine. New files are copied back, and files that the command edits replace yours; skein undo restores them';

const help = `
If you edit a file while the command runs, your version stays and the command’s
is saved beside it. Files that the command deletes or renames are deleted or
renamed in your folder only with --apply.

Files that git ignores are sent only with --input, and are copied back only with
--output. The other machine keeps the ones that the command creates, so the next
build is incremental; --fresh deletes them there.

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

async function here(context: CliContext, flags: HereFlags): Promise<number> {
  const shards = parseIntegerOption('--shards', flags.shards, 1, 1_000);
  const submission = await projectSubmission(context, flags);
  const isList = projectOf(submission)?.isFiltered === true;
  if (shards === undefined && !isList) return runSubmission(context, submission, flags);
  if (flags.tty === true || submission.port !== undefined)
    throw usage(
      `${isList ? 'a list of tasks' : '--shards'} cannot be used with -t or --port`,
      'Leave out one of them.',
    );
  if (shards !== undefined && isList)
    throw usage('--shards cannot be used with a list of tasks', 'Leave out one of them.');
  const job = shards === undefined ? submission : inShards(submission, shards);
  if (flags.dryRun === true) return dryRun(context, [{ name: '', submission: job, after: [] }]);
  const submitted = await submitNew(context, job);
  const code =
    submitted === null ? await reportSubmission(context, null, {}) : await followUntilInterrupted(context, submitted);
  if (code !== exitCodes.done && submitted !== null) await hintAtUnsentFiles(context, submitted, job);
  return code;
}

/** Like a local command, the job ends with Ctrl+C. */
async function followUntilInterrupted(context: CliContext, submitted: Submitted): Promise<number> {
  const { client } = await context.node();
  const selector = String(submitted.job);
  let isInterrupted = false;
  const unhook = context.world.onInterrupt(() => {
    // A second Ctrl+C ends this process.
    unhook();
    isInterrupted = true;
    context.note(`Cancelling job ${selector}. To take back what it has done so far: skein undo ${selector}`);
    client.tasks
      .cancel({ selector, reason: 'Ctrl+C' })
      .catch((error: unknown) =>
        context.note(`Job ${selector} could not be cancelled: ${english(context.failureOf(error).message)}`),
      );
  });
  const code = await reportSubmission(context, submitted, { keepOrder: true }).finally(unhook);
  return isInterrupted ? exitCodes.interrupted : code;
}

function inShards(submission: Submission, shards: number): Submission {
  const withCount = (text: string): string => text.replace(/(?<![${])\{count\}/g, String(shards));
  const env = Object.fromEntries(Object.entries(submission.env ?? {}).map(([name, value]) => [name, withCount(value)]));
  return {
    policy: 'spread',
    ...submission,
    env,
    argv: submission.argv.map(withCount),
    each: { type: 'range', from: 1, to: shards },
  };
}

/** Paths in flags are relative to the current folder, and those in `skein.yaml` to the top of the project. */
async function projectSubmission(context: CliContext, flags: HereFlags): Promise<Submission> {
  const { cwd } = context.world;
  const { client } = await context.node();
  const { root } = await client.tasks.findProject({ cwd });

  const defaults = await readDefaults(context, root);
  const argv = commandArgv(context) ?? defaults.argv;
  if (argv === undefined) throw usage('there is no command to run', 'Put it after “--”, such as: skein here -- make');
  const given = await parseSubmissionFlags(context, flags);
  const { paths, workdir } = inProject(given, cwd, root);
  const isList = (given.each ?? given.list ?? given.matrix) !== undefined;
  if (!isList && (given.newOnly ?? given.firstOnly ?? given.batch) !== undefined)
    throw usage('--new-only, --first-only and --batch need a list of tasks', "Add one, such as: --each-file '*.c'");
  return {
    ...defaults,
    ...given,
    ...paths,
    argv,
    cwd: root,
    umask: process.umask(),
    outputs: [...(given.noOutput === true ? [] : (defaults.outputs ?? [])), ...(paths.outputs ?? [])],
    env: { ...defaults.env, ...given.env },
    inputs: [...(defaults.inputs ?? []), ...(paths.inputs ?? [])],
    exclude: [...(defaults.exclude ?? []), ...(paths.exclude ?? [])],
    project: {
      workdir,
      setupDir: given.setup === undefined ? '.' : workdir,
      ...(isList && { isFiltered: true }),
      ...(flags.fresh === true && { isFresh: true }),
    },
  };
}

async function readDefaults(context: CliContext, folder: string): Promise<Partial<Submission>> {
  const name = 'skein.yaml';
  if (!existsSync(join(folder, name))) return {};
  const text = await readListFile(join(folder, name), { name, source: name, encoding: undefined });
  checkJobFileSize(text, name);
  if (!/^[^\S\n]*[^#\s]/m.test(text)) return {};
  const argv = commandArgv(context);
  const { steps, later } = await (
    await context.node()
  ).client.jobFiles.read({ text, folder, name, ...(argv && { argv }) });
  if (later !== undefined || isWorkflow(steps) || steps[0]?.submission.each.type !== 'once')
    throw usage(
      `${name} describes more than one run, so it cannot give defaults`,
      `Rename it, or run it with: skein submit -f ${name}`,
    );
  return steps[0].submission;
}
