import { basename, extname, isAbsolute } from 'node:path';
import { fieldWords } from '../../../shared/contract/field-words.ts';
import type { Blank } from '../../../shared/contract/job-files.ts';
import { followingSchema } from '../../../shared/contract/plans.ts';
import { submissionSchema, type CheckedSubmission, type Submission } from '../../../shared/contract/tasks.ts';
import { usage } from '../../../shared/domain/failure.ts';
import { nearestOf } from '../../../shared/domain/nearest.ts';
import type { Later } from '../../../shared/domain/plan.ts';
import { blanksOf, filled } from './blanks.ts';
import { endingsOf } from './file-endings.ts';
import { entriesOf, placeIn, readEntry, type Place, type TextEntry } from './job-text.ts';
import { eachKeys, fieldKeys, laterKeys } from './keys.ts';
import { readFields } from './read-fields.ts';
import { textOf, textsOf } from './typed-values.ts';

export interface JobText {
  readonly text: string;
  /** That its paths are read against. */
  readonly folder: string;
  /** What messages call the text. */
  readonly name?: string | undefined;
  /** Takes the place of the command of its only step. */
  readonly argv?: readonly string[] | undefined;
  /** Of its fields. */
  readonly values?: Readonly<Record<string, string>>;
}

interface ReadStep {
  readonly name: string;
  readonly submission: CheckedSubmission;
  readonly after: string[];
}

export interface ReadJobs {
  /** What several steps belong to. */
  readonly name: string;
  readonly steps: ReadStep[];
  readonly later?: Later;
}

/** Reads a job, or several steps, in YAML or JSON. Throws `bad-input`, naming the line and the key. */
export async function readJobs({ text, folder, name, argv, values = {} }: JobText): Promise<ReadJobs> {
  if (!isAbsolute(folder)) throw usage(`The folder ${folder} is not an absolute path.`, 'Give it from the root.');
  const place = placeIn(name);
  const all = entriesOf(text, place);
  const entries = filled(all, blanksOf(all, place), values, place);
  const steps = entries.find(({ key }) => key === 'steps');
  const beside = entries.filter((entry) => entry !== steps);
  const { submission, later } = await readFields(beside, folder, { place, isStep: false });
  if (steps !== undefined) {
    const own = submission.name ?? (name === undefined ? '' : basename(name, extname(name)));
    if (argv !== undefined)
      throw usage(`${name ?? 'The text'} has several steps.`, 'Say the command of each in the text.');
    return { name: own, steps: await readSteps(steps, entries, folder, place) };
  }
  const said = { cwd: folder, ...submission, ...(argv === undefined ? {} : { argv: [...argv] }) };
  const only = { name: '', submission: checked(said, entries, { place, line: all[0]?.line ?? 1 }), after: [] };
  return { name: '', steps: [only], ...(later === null ? {} : { later }) };
}

/** What a text says of itself. Throws `bad-input` for one that is none of a job. */
export function aboutJobs(text: string): {
  readonly about: string;
  readonly fields: Blank[];
  readonly endings: string[];
} {
  const place = placeIn(undefined);
  const entries = entriesOf(text, place);
  const about = entries.find(({ key }) => key === 'about');
  if (!entries.some(({ key }) => key === 'command' || key === 'steps'))
    throw usage('There is neither a command nor steps in it.', 'Add one, such as: command: echo hello');
  const fields = [...blanksOf(entries, place)];
  return {
    about: about === undefined ? '' : readEntry(about, place, textOf),
    fields,
    endings: endingsOf(entries, fields),
  };
}

/** Keys beside the steps hold for each that does not say otherwise. */
async function readSteps(
  { entries: steps, line }: TextEntry,
  beside: readonly TextEntry[],
  folder: string,
  place: Place,
): Promise<ReadStep[]> {
  const common = beside.filter(({ key }) => key !== 'steps' && key !== 'name');
  const misplaced = common.find(({ key }) => !fieldKeys.has(key) || key === 'after' || key === 'gather');
  if (misplaced !== undefined)
    throw usage(
      `${place(misplaced.line)}: ${misplaced.key} belongs into a step.`,
      'Beside the steps stands what holds for all.',
    );
  if (steps.length === 0)
    throw usage(`${place(line)}: there are no steps.`, 'Give each a name, and below it its command.');
  const all: ReadStep[] = [];
  for (const { key: name, line: own, entries } of steps) {
    if (!followingSchema.shape.name.safeParse(name).success || name === '')
      throw usage(`${place(own)}: a step cannot be called “${name}”.`, 'Begin with a letter.');
    const inherited = common.filter(({ key }) => key === 'env' || !entries.some((entry) => entry.key === key));
    const general = await readFields(inherited, folder, { place, isStep: true });
    const special = await readFields(entries, folder, { place, isStep: true });
    if (special.later !== null)
      throw usage(
        `${place(entries.find(({ key }) => laterKeys.has(key))?.line ?? own)}: ${name} has a time of its own.`,
        'A step begins after others.',
      );
    for (const entry of entries.filter(({ key }) => key === 'after' || key === 'gather'))
      readEntry(entry, place, (followed) => checkFollowed(name, textsOf(followed), steps));
    const { after = [], ...submission } = special.submission;
    const env = { ...general.submission.env, ...submission.env };
    const said = { cwd: folder, ...general.submission, ...submission, env };
    all.push({ name, submission: checked(said, [...entries, ...common], { place, line: own }), after });
  }
  return all;
}

/** Throws `bad-input` for a name that is neither a step's nor a job's. */
function checkFollowed(step: string, followed: readonly string[], steps: readonly TextEntry[]): void {
  const names = steps.map(({ key }) => key);
  const unknown = followed
    .map((text) => text.replace(/:.*/, '').trim())
    .find((name) => !names.includes(name) && !/^(last|\d+)$/.test(name));
  if (unknown === undefined) return;
  const meant = nearestOf(names, unknown);
  throw usage(
    `${step} follows “${unknown}”, and there is no such step.`,
    meant === null ? `Steps are: ${names.join(', ')}.` : `Did you mean “${meant}”?`,
  );
}

/** Holds against the limits of the contract what `entries` said. */
function checked(
  said: Partial<Submission>,
  entries: readonly TextEntry[],
  { place, line }: { readonly place: Place; readonly line: number },
): CheckedSubmission {
  if (said.argv === undefined)
    throw usage(`${place(line)}: there is no command.`, 'Add one, such as: command: echo hello');
  const read = submissionSchema.safeParse(said);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  const path = issue?.path ?? [];
  const wrong = entries.find(({ key }) =>
    eachKeys.has(key)
      ? path[0] === 'each' || path[0] === 'list'
      : path[0] === (key === 'command' ? 'argv' : fieldKeys.get(key)?.name),
  );
  const item = path.at(-1);
  const itemLine = typeof item === 'number' ? wrong?.itemLines?.[item] : undefined;
  throw usage(
    `${place(itemLine ?? wrong?.line ?? line)}: ${fieldWords(path)}: ${issue?.message ?? ''}`,
    'See: skein help submit',
  );
}
