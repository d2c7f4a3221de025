import { basename, extname, resolve } from 'node:path';
import type { Command } from 'commander';
import { checkJobFileSize } from '../../../../shared/domain/job-file-size.ts';
import type { SavedJob } from '../../../../shared/contract/job-files.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import { listBytesMax, decodeListFile, readListFile } from '../../../os/read-list-file.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { findSavedJob } from './find-saved-job.ts';
import { readStdinBytes } from '../task-streams/standard-input.ts';

interface SaveFlags {
  readonly as?: string;
  readonly shareSecrets?: boolean;
  readonly replace?: boolean;
}

/** Adds the commands for saved jobs: named job templates that any member can fill in and run. */
export function addSavedJobCommands(program: Command, run: ActionFactory): void {
  program
    .command('save')
    .argument('<file>', 'job or workflow file in YAML or JSON; “-” for standard input')
    .description(
      'save a job file under a name, so that every machine can run it. Overwrites a job that this machine saved under that name',
    )
    .summary('save a job under a name for all machines')
    .option('--as <name>', 'name to save it under (default: the file name)')
    .option('--replace', 'overwrite a job that another machine saved under this name')
    .option(
      '--share-secrets',
      'let all members read its webhook and other secrets, which otherwise stay on this machine',
    )
    .action(run((context, flags: SaveFlags, file: string) => save(context, flags, file)));
  program
    .command('saved')
    .argument('[name]', 'print the saved job with this name')
    .description('list saved jobs; run one with skein submit --saved NAME FIELD=VALUE')
    .summary('list saved jobs')
    .action(
      run((context, _flags, name: string | undefined) => (name === undefined ? list(context) : show(context, name))),
    );
  program
    .command('unsave')
    .argument('<name>', 'name of the saved job')
    .description('delete a saved job; running jobs continue')
    .summary('delete a saved job')
    .action(run((context, _flags, name: string) => forget(context, name)));
}

async function save(context: CliContext, flags: SaveFlags, file: string): Promise<number> {
  const source = { name: 'save', source: file, encoding: undefined };
  const text =
    file === '-'
      ? await decodeListFile(await readStdinBytes(context, 'save', listBytesMax), source)
      : await readListFile(resolve(context.world.cwd, file), source);
  checkJobFileSize(text, file === '-' ? undefined : file);
  const name = flags.as ?? (file === '-' ? 'job' : basename(file, extname(file)));
  const { client } = await context.node();
  const { replace = false, shareSecrets } = flags;
  const { warnings = [], replaced } = await client.jobFiles.save({ name, text, replace, shareSecrets });
  for (const warning of warnings) context.note(warning);
  if (replaced !== undefined) context.note(describeReplaced(replaced));
  if (!context.outJson('SavedJob', { name, text })) context.out(name);
  context.note(`Saved for all machines. To run it: skein submit --saved ${quoteShellArgument(name)}`);
  return exitCodes.done;
}

const describeReplaced = ({ name, by }: SavedJob): string =>
  by === null
    ? `This hides the built-in recipe ${name} on all machines. To get it back: skein unsave ${quoteShellArgument(name)}`
    : `Replaced the job that ${by.name} had saved as ${name}.`;

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { jobs } = await client.jobFiles.saved();
  if (context.outJson('SavedJobs', { items: jobs })) return exitCodes.done;
  if (context.format === 'name') for (const { name } of jobs) context.outRaw(name);
  else {
    await context.table(
      ['NAME', 'DOES', 'FIELDS', 'FROM'],
      jobs.map(({ name, about, fields, by }) => [name, about, fields.map(formatField).join(' '), by?.name ?? 'Skein']),
      context.world.stdout.isTTY === true ? (context.world.stdout.columns ?? 80) : null,
    );
    context.note('To run one: skein submit --saved NAME FIELD=VALUE');
  }
  return exitCodes.done;
}

const formatField = ({ name, value }: SavedJob['fields'][number]): string => `${name}=${value ?? '…'}`;

async function show(context: CliContext, name: string): Promise<number> {
  const job = await findSavedJob(context, name);
  if (!context.outJson('SavedJob', job)) context.outRaw(job.text.trimEnd());
  return exitCodes.done;
}

async function forget(context: CliContext, name: string): Promise<number> {
  const { client } = await context.node();
  await client.jobFiles.forget({ name });
  if (!context.outJson('SavedJob', { name })) context.note(`Deleted the saved job ${name}.`);
  return exitCodes.done;
}
