import { dirname, resolve } from 'node:path';
import type { Submission } from '../../../shared/contract/tasks.ts';
import { areFollowing, laterOf, type Later } from '../../../shared/domain/plan.ts';
import { listBytesMax, listText, readListFile } from '../../list-file.ts';
import { usage, type CliContext } from './cli-context.ts';
import { ask, isYes, requireTerminal } from './confirm.ts';
import { savedJob } from './saved-job.ts';
import { readBytes } from './standard-input.ts';
import {
  cliDefaults,
  requireFilters,
  saidBy,
  submissionOf,
  typedCommand,
  type SubmissionFlags,
} from './submission-flags.ts';

/** What is to run, and when, where not now. */
export interface AskedJobs {
  /** What several steps belong to. */
  readonly name: string;
  /** The first; most often there is no other. */
  readonly first: AskedStep;
  readonly others: readonly AskedStep[];
  readonly later: Later | null;
  /** Whether jobs wait for each other, or for one that is there. */
  readonly isFollowing: boolean;
}

interface AskedStep {
  readonly name: string;
  readonly submission: Submission;
  readonly after: readonly string[];
}

/** The job that flags describe, or a file with what the flags say in its place. Throws `bad-input`. */
export async function askedJobs(
  context: CliContext,
  flags: SubmissionFlags,
  words: readonly string[],
): Promise<AskedJobs> {
  const source = await sourceOf(context, flags);
  if (source === null && fieldsOf(words).length > 0)
    throw usage('values are for the fields of a file or a saved job', 'Name it: --saved NAME, or -f FILE');
  const read = source === null ? null : await readSource(context, flags, source, Object.fromEntries(fieldsOf(words)));
  const { name, steps, later } = read ?? {
    ...{ name: '', later: undefined },
    steps: [{ name: '', submission: await submissionOf(context, flags), after: [] }],
  };
  const [first, ...others] = steps;
  if (first === undefined) throw usage('there is nothing to run', 'Add a command.');
  for (const { submission } of steps) await requireFilters(context, submission);
  const hasTime = flags.every !== undefined || flags.at !== undefined;
  const isFollowing = areFollowing(steps);
  if (hasTime && first.name !== '')
    throw usage('several steps cannot run at a time that is said', 'They begin now, one after the other.');
  // Steps that follow each other may overlap, too.
  return { name, first, others, isFollowing, later: laterOf(isFollowing && !hasTime ? {} : flags, '--', later) };
}

/** `width=800`, as it is typed before the command. */
const fieldsOf = (words: readonly string[]): readonly (readonly [string, string])[] =>
  words.map((word) => {
    const at = word.indexOf('=');
    if (at < 1)
      throw usage(
        `“${word}” stands where values of fields do`,
        'Put a command after “--”, such as: skein submit -- echo hello',
      );
    return [word.slice(0, at), word.slice(at + 1)];
  });

interface Source {
  readonly text: string;
  /** That its paths are read against. */
  readonly folder: string;
  readonly name: string;
}

async function sourceOf(context: CliContext, { file, saved, yes }: SubmissionFlags): Promise<Source | null> {
  const { cwd } = context.world;
  if (saved !== undefined) {
    if (file !== undefined) throw usage('-f and --saved cannot be used together', 'Choose one of them.');
    return { text: await savedText(context, saved, yes === true), folder: cwd, name: saved };
  }
  if (file === undefined) return null;
  const text = await textOf(context, file);
  return file === '-'
    ? { text, folder: cwd, name: 'standard input' }
    : { text, folder: dirname(resolve(cwd, file)), name: file };
}

/** Whoever runs it runs it as their own: what another machine has saved is shown first. */
async function savedText(context: CliContext, name: string, isAgreed: boolean): Promise<string> {
  const { text, by } = await savedJob(context, name);
  const { client } = await context.node();
  const { view } = await client.swarm.overview();
  if (by === null || by.id === view.self?.id || isAgreed) return text;
  context.note(`${by.name} saved this:\n\n${text}`);
  requireTerminal(context, 'Add --yes to run it as it is, or keep your own copy: skein saved NAME > FILE');
  if (!isYes(await ask(context, 'Run it in your name? [y/N] ')))
    throw usage('nothing was submitted', 'See others: skein saved');
  return text;
}

async function readSource(
  context: CliContext,
  flags: SubmissionFlags,
  { text, folder, name }: Source,
  values: Readonly<Record<string, string>>,
): Promise<ReadFile> {
  const { cwd } = context.world;
  const argv = typedCommand(context);
  const { each, ...said } = await saidBy(context, flags);
  const { client } = await context.node();
  const given = { text, folder: said.cwd ?? folder, name, values: { ...values } };
  const read = await client.jobFiles.read({ ...given, ...(argv === null ? {} : { argv }) });
  const isOne = read.steps.length === 1;
  const own = ['name', 'after', 'gather'].find((field) => field in said);
  if (own !== undefined && !isOne)
    throw usage(`${name} has several steps, and a flag says “${own}” for all of them`, 'Say it in the file.');
  // Files given beside several steps are for the one that begins with files.
  const first = read.steps.find(({ submission }) => isOne || submission.each?.type === each?.type);
  if (each !== undefined && first === undefined)
    throw usage(`no step of ${name} has such elements`, 'Say it in the file.');
  const steps = read.steps.map((step) => {
    const flagged = each === undefined || step !== first ? said : { ...said, each, list: undefined };
    const named = isOne && flags.saved !== undefined ? { name, ...step.submission } : step.submission;
    return { ...step, submission: merged(named, flagged, cwd) };
  });
  return { ...read, steps };
}

interface ReadFile {
  readonly name: string;
  readonly steps: readonly AskedStep[];
  readonly later?: Later | undefined;
}

async function textOf(context: CliContext, file: string): Promise<string> {
  const list = { name: '-f', source: file, encoding: undefined };
  return file === '-'
    ? listText(await readBytes(context, '-f', listBytesMax), list)
    : readListFile(resolve(context.world.cwd, file), list);
}

/** Files named by flags lie where those were typed, and results of such files come there. */
function merged(read: Submission, said: Partial<Submission>, here: string): Submission {
  // --output and --no-output override each other's key in the file.
  const overridden = said.noOutput === true ? { outputs: [] } : said.outputs === undefined ? {} : { noOutput: false };
  const submission = { ...read, ...cliDefaults(), ...overridden, ...said, env: { ...read.env, ...said.env } };
  if (resolve(submission.cwd) === here || said.cwd !== undefined) return submission;
  const { each, inputs } = said;
  const absolute = (paths: readonly string[]): string[] => paths.map((path) => resolve(here, path));
  return {
    ...submission,
    ...(inputs === undefined ? {} : { inputs: absolute(inputs) }),
    ...(each?.type === 'files'
      ? { each: { type: 'files', globs: absolute(each.globs) }, outputFolder: submission.outputFolder ?? here }
      : {}),
  };
}
