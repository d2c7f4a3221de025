import { existsSync } from 'node:fs';
import { join, posix, relative, resolve, sep } from 'node:path';
import type { Command } from 'commander';
import { isPackageFile } from '../../../../shared/domain/environment.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { Submission } from '../../../../shared/contract/tasks.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { isWorkflow } from '../../../../shared/domain/plan.ts';
import type { ActionFactory } from '../command-action.ts';
import { dryRun } from '../dry-run.ts';
import { exitCodes } from '../exit-codes.ts';
import { groupJobFlags } from '../help-groups.ts';
import { reportSubmission } from '../report-submission.ts';
import { addRunFlags, runSubmission, type RunFlags } from '../run-submission.ts';
import { commandArgv, parseSubmissionFlags } from '../submission-flags.ts';
import { submitWithProgress } from '../submit-job.ts';
import { readListFile } from '../../../os/read-list-file.ts';
import { hintAtUnsentFiles } from '../unsent-files-hint.ts';

const description = `run a command in a copy of this project on another machine, and bring back what it changes

Examples:
  skein here -- cargo build --release
  skein here --on gpu-box --setup 'uv sync' -- uv run train.py
  skein here -t -- bash
  skein here --shards 6 -- npx vitest run --shard {index}/{count}

Files that git ignores are not sent, and come back only with --output.
They stay on that machine, so the next build is incremental.
Defaults can stand in skein.yaml, at the top of the project.`;

export function addHereCommand(program: Command, run: ActionFactory): void {
  const command = program
    .command('here')
    .description(description)
    .summary('run a command in this project on another machine')
    .usage('[options] -- COMMAND…');
  addRunFlags(command, [
    'cwd',
    'gitignore',
    'overwrite',
    'outputFolder',
    'stdoutTo',
    'gather',
    'firstOnly',
    'newOnly',
    'noCopy',
  ])
    .option('--shards <n>', 'run n copies across the machines; {index} counts from 1 to {count}')
    .action(run(here));
  groupJobFlags(command);
}

async function here(context: CliContext, flags: RunFlags & { readonly shards?: string }): Promise<number> {
  const shards = parseIntegerOption('--shards', flags.shards, 1, 1_000);
  const submission = await projectSubmission(context, flags);
  if (shards === undefined) return runSubmission(context, submission, flags);
  if (flags.tty === true || submission.port !== undefined)
    throw usage('--shards cannot be used with -t or --port', 'Leave out one of them.');
  const withCount = (text: string): string => text.replace(/(?<![${])\{count\}/g, String(shards));
  const env = Object.fromEntries(Object.entries(submission.env ?? {}).map(([name, value]) => [name, withCount(value)]));
  const job: Submission = {
    policy: 'spread',
    ...submission,
    env,
    argv: submission.argv.map(withCount),
    each: { type: 'range', from: 1, to: shards },
  };
  if (flags.dryRun === true) return dryRun(context, [{ name: '', submission: job, after: [] }]);
  const submitted = await submitWithProgress(context, job);
  const code = await reportSubmission(context, submitted, { keepOrder: true });
  if (code !== exitCodes.done) await hintAtUnsentFiles(context, submitted, job);
  return code;
}

/** Paths in flags are relative to the current folder, and those in `skein.yaml` to the top of the project. */
async function projectSubmission(context: CliContext, flags: RunFlags): Promise<Submission> {
  const { cwd } = context.world;
  const { client } = await context.node();
  const { root } = await client.tasks.findProject({ cwd });
  const workdir = relative(root, cwd).replaceAll(sep, '/') || '.';
  const defaults = await readDefaults(context, root);
  const argv = commandArgv(context) ?? defaults.argv;
  if (argv === undefined) throw usage('there is no command to run', 'Put it after “--”, such as: skein here -- make');
  const given = await parseSubmissionFlags(context, flags);
  const absolute = (paths: readonly string[] = []): string[] => paths.map((path) => resolve(cwd, path));
  const outputs = [
    ...(given.noOutput === true ? [] : (defaults.outputs ?? [])),
    ...absolute(given.outputs).map((path) => relative(root, path).replaceAll(sep, '/') || '.'),
  ];
  const exclude = (given.exclude ?? []).map((pattern) =>
    /^[^/!].*\/./.test(pattern) ? posix.join('/', workdir, pattern) : pattern,
  );
  return {
    ...{ ...defaults, ...given, argv, outputs, cwd: root, umask: process.umask() },
    env: { ...defaults.env, ...given.env },
    inputs: [...(defaults.inputs ?? []), ...absolute(given.inputs)],
    exclude: [...(defaults.exclude ?? []), ...exclude],
    ...(given.setupFiles && { setupFiles: absolute(given.setupFiles) }),
    ...(given.with && { with: given.with.map((value) => (isPackageFile(value) ? resolve(cwd, value) : value)) }),
    project: { workdir, setupDir: given.setup === undefined ? '.' : workdir },
  };
}

async function readDefaults(context: CliContext, folder: string): Promise<Partial<Submission>> {
  const name = 'skein.yaml';
  if (!existsSync(join(folder, name))) return {};
  const text = await readListFile(join(folder, name), { name, source: name, encoding: undefined });
  if (!/^\s*[^#\s]/m.test(text)) return {};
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
