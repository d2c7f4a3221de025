import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import type { Submission } from '../../../shared/contract/tasks.ts';
import { eachOf, type EachTyped, type TypedList } from '../../../shared/contract/typed-each.ts';
import { hasRawBytes, readableName } from '../../../shared/domain/file-names.ts';
import { fileDefaults, flagOf, jobFields, type FieldKind, type JobField } from '../../../shared/domain/job-fields.ts';
import type { LaterTyped } from '../../../shared/domain/plan.ts';
import { commandWordsMax } from '../../../shared/domain/task.ts';
import { fieldValue } from '../../../shared/domain/typed-fields.ts';
import { listBytesMax, listText, readListFile } from '../../list-file.ts';
import { usage, type CliContext } from './cli-context.ts';
import { deferredList } from './deferred-list.ts';
import { readBytes } from './standard-input.ts';

/** The flags of `submit` and `run`, as commander hands them over. */
export interface SubmissionFlags extends EachTyped, LaterTyped {
  readonly [flag: string]: unknown;
  /** A job as a text; “-” for standard input. */
  readonly file?: string;
  /** The name of one that the swarm keeps. */
  readonly saved?: string;
  /** Not to be asked about that. */
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  /** False with `-n`. */
  readonly stdin?: boolean;
}

const gather = (value: string, before: readonly string[] | undefined): readonly string[] => [...(before ?? []), value];

const repeated: ReadonlySet<string> = new Set(['texts', 'machines', 'variables'] satisfies FieldKind['type'][]);

/** Flags that say what one task needs. */
export function addTaskFlags(command: Command): Command {
  for (const { flag, help, kind } of Object.values<JobField>(jobFields)) {
    if (repeated.has(kind.type)) command.option(flag, help, gather);
    // Commander would take --no-output for the negation of --output.
    else if (kind.type === 'switch') command.addOption(Object.assign(new Option(flag, help), { negate: false }));
    else command.option(flag, kind.type === 'choice' ? `${help}: ${kind.words.join(', ')}` : help);
  }
  return command
    .option('--dry-run', 'list the tasks, their commands and the files to be sent; submit nothing')
    .option('-n, --no-stdin', 'do not pass on standard input');
}

/** Whether the tasks get what is piped into this command: not where a list is read from it. */
export const passesInput = (flags: SubmissionFlags): boolean =>
  flags.stdin !== false &&
  flags.eachMessage === undefined &&
  ![flags.eachLine, flags.eachRow, flags.file].includes('-');

/** What the flags ask for, as the contract takes it. Throws `bad-input` and names the flag. */
export async function submissionOf(context: CliContext, flags: SubmissionFlags): Promise<Submission> {
  const argv = typedCommand(context);
  if (argv === null) throw usage('there is no command to run', 'Put it after “--”, such as: skein run -- echo hello');
  return { argv, cwd: context.world.cwd, ...cliDefaults(), ...(await saidBy(context, flags)) };
}

/** What every submission from the command line has. Results get the umask of this shell, not that of the node process. */
export const cliDefaults = (): Partial<Submission> => ({ ...fileDefaults, umask: process.umask() });

/** What stands after “--”; null for nothing. Throws `bad-input` for what cannot be the command of a job. */
export function typedCommand({ command: argv }: CliContext): string[] | null {
  if (argv === null || argv.length === 0) return null;
  if (argv.length > commandWordsMax)
    throw usage(
      `the command has ${argv.length} words, more than ${commandWordsMax}`,
      'Write them into a file: --each-line FILE makes a task of each, --input FILE sends it along',
    );
  const odd = argv.find(hasRawBytes);
  if (odd !== undefined)
    throw usage(
      `the name ${readableName(odd)} is no text, and commands are`,
      'Name the file with --each-file and put {} in its place: skein submit --each-file FILE -- cat {}',
    );
  return [...argv];
}

/** Only what was typed: what holds anyway is there as undefined. */
export async function saidBy(context: CliContext, flags: SubmissionFlags): Promise<Partial<Submission>> {
  const { world } = context;
  const readList = async (list: TypedList): Promise<string> =>
    list.source === '-'
      ? listText(await readBytes(context, list.name, listBytesMax), list)
      : readListFile(resolve(world.cwd, list.source), list, (warning) => context.note(warning));
  const list = await deferredList(flags, world.cwd);
  const each = list === undefined ? await eachOf(flags, { dashes: '--', readList }) : undefined;
  const said = Object.entries<JobField>(jobFields).flatMap(([name, field]) => {
    const typed = flags[keyOf(field)];
    const typing = {
      name: flagOf(field),
      folder: (path: string) => resolve(world.cwd, path),
      variable: (variable: string) => world.env[variable],
    };
    return typed === undefined ? [] : [[name, fieldValue(field.kind, typed, typing)]];
  });
  return { ...(each && { each }), ...(list && { list }), ...(Object.fromEntries(said) as Partial<Submission>) };
}

/** Under which commander hands over what was typed. */
const keyOf = (field: JobField): string =>
  flagOf(field)
    .slice(2)
    .replace(/-./g, (dashed) => dashed.slice(1).toUpperCase());

/** A node from before an update ignores fields that it does not know, and would send the excluded files. It has no dry run either. */
export async function requireFilters(context: CliContext, { exclude, gitignore, cwd }: Submission): Promise<void> {
  if (exclude === undefined && gitignore !== true) return;
  const { client } = await context.node();
  await client.tasks.dryRun({ argv: ['true'], cwd });
}
