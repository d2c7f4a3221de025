import { basename, extname, isAbsolute } from 'node:path';
import { formatFieldPath } from '../../../shared/contract/input-errors.ts';
import type { SavedJob, TemplateField } from '../../../shared/contract/job-files.ts';
import { stepsMax, workflowStepSchema } from '../../../shared/contract/plans.ts';
import { submissionSchema, type CheckedSubmission, type Submission } from '../../../shared/contract/submission.ts';
import { findClosestWord } from '../../../shared/domain/did-you-mean.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { checkJobFileSize } from '../../../shared/domain/job-file-size.ts';
import type { JobSchedule } from '../../../shared/domain/plan.ts';
import { programNameIn } from '../../../shared/domain/program-use.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { entryAsString, entryAsStrings } from './entry-values.ts';
import { eachKeys, fieldKeys, scheduleKeys } from './job-file-keys.ts';
import { blamePasting, likelyMistakes } from './likely-mistakes.ts';
import { withoutFixedFolder } from './portable-job.ts';
import { readFields } from './read-fields.ts';
import { fillTemplateFields, parseTemplateFields } from './template-fields.ts';
import { lineLocatorFor, parseJobFileEntries, readEntry, type JobFileEntry, type LineLocator } from './yaml-entries.ts';

export interface JobFileSource {
  readonly text: string;
  /** The folder against which the file's relative paths are resolved. */
  readonly folder: string;
  /** `folder` takes the place of an absolute `cwd`. */
  readonly replacesCwd?: boolean | undefined;
  /** The file's name in error messages. */
  readonly name?: string | undefined;
  /** Overrides the command; allowed only for a file with a single job. */
  readonly argv?: readonly string[] | undefined;
  /** The values for the file's template fields. */
  readonly values?: Readonly<Record<string, string>>;
}

interface ParsedStep {
  readonly name: string;
  readonly submission: CheckedSubmission;
  readonly after: string[];
}

export interface ParsedJobs {
  /** The workflow's name, if there are several steps. */
  readonly name: string;
  readonly steps: ParsedStep[];
  readonly later?: JobSchedule;
  readonly warnings?: Text[];
}

/** Parses a job or workflow from YAML or JSON. Throws `bad-input`, naming the line and the key. */
export async function parseJobFile(source: JobFileSource): Promise<ParsedJobs> {
  checkJobFileSize(source.text, source.name);
  return parseJobs(source).catch((error: unknown) => blamePasting(source.text, lineLocatorFor(source.name), error));
}

async function parseJobs({
  text: given,
  folder,
  replacesCwd,
  name,
  argv,
  values = {},
}: JobFileSource): Promise<ParsedJobs> {
  if (!isAbsolute(folder)) throw usageError(msg('jobFile.folderNotAbsolute', { folder }), msg('jobFile.giveFullPath'));
  const place = lineLocatorFor(name);
  const text = replacesCwd === true ? withoutFixedFolder(given, name) : given;
  const all = parseJobFileEntries(text, place);
  const entries = fillTemplateFields(all, parseTemplateFields(all, place), values, place);
  const steps = entries.find(({ key }) => key === 'steps');
  const topLevel = entries.filter((entry) => entry !== steps);
  const { submission, later } = await readFields(topLevel, folder, { place, isStep: false });
  const warnings = likelyMistakes(text, all, place);
  const common = { ...(later !== null && { later }), ...(warnings.length > 0 && { warnings }) };
  if (steps !== undefined) {
    const own = submission.name ?? (name === undefined ? '' : basename(name, extname(name)));
    if (argv !== undefined)
      throw usageError(
        msg('jobFile.severalSteps', { name: name ?? msg('jobFile.theText') }),
        msg('jobFile.commandPerStep'),
      );
    return { name: own, steps: await readSteps(steps, entries, folder, place), ...common };
  }
  const fields = { cwd: folder, ...submission, ...(argv === undefined ? {} : { argv: [...argv] }) };
  const only = {
    name: '',
    submission: validateSubmission(fields, entries, { place, line: all[0]?.line ?? 1 }),
    after: [],
  };
  return { name: '', steps: [only], ...common };
}

/** Returns a job file's description, template fields and input extensions. Throws `bad-input` if the text is not a job. */
export function describeJobFile(text: string): Omit<SavedJob, 'name' | 'text' | 'by' | 'at'> {
  const place = lineLocatorFor(undefined);
  const entries = parseJobFileEntries(text, place);
  if (!entries.some(({ key }) => key === 'command' || key === 'steps'))
    throw usageError(msg('jobFile.noCommandOrSteps'), msg('jobFile.addCommand'));
  const textOf = (wanted: string): string | undefined => {
    const entry = entries.find(({ key }) => key === wanted);
    return entry && readEntry(entry, place, entryAsString);
  };
  const uses = entries.find(({ key }) => key === 'uses');
  const patterns = inputPatternsOf(entries);
  const fields = parseTemplateFields(entries, place).map((field) =>
    patterns.some((pattern) => pattern.includes(`{${field.name}}`)) ? { ...field, selectsFiles: true } : field,
  );
  return {
    title: textOf('title'),
    about: textOf('about') ?? '',
    fields,
    takesFiles: patterns.length > 0,
    endings: inputExtensionsOf(patterns, fields),
    ...(uses && { programs: readEntry(uses, place, entryAsStrings).map(programNameIn) }),
  };
}

/** Parses a workflow's steps. Top-level keys are defaults for every step that does not override them. */
async function readSteps(
  { entries: steps, line }: JobFileEntry,
  topLevel: readonly JobFileEntry[],
  folder: string,
  place: LineLocator,
): Promise<ParsedStep[]> {
  const common = topLevel.filter(({ key }) => key !== 'steps' && key !== 'name' && !scheduleKeys.has(key));
  const misplaced = common.find(({ key }) => !fieldKeys.has(key) || key === 'after' || key === 'gather');
  if (misplaced !== undefined)
    throw usageError(
      msg('jobFile.keyBelongsInStep', { place: place(misplaced.line), key: misplaced.key }),
      msg('jobFile.topLevelIsShared'),
    );
  if (steps.length === 0) throw usageError(msg('jobFile.noSteps', { place: place(line) }), msg('jobFile.nameEachStep'));
  if (steps.length > stepsMax)
    throw usageError(msg('jobFile.tooManySteps', { place: place(line), max: stepsMax }), msg('jobFile.omitFields'));
  const all: ParsedStep[] = [];
  for (const { key: name, line: own, entries } of steps) {
    if (!workflowStepSchema.shape.name.safeParse(name).success || name === '')
      throw usageError(msg('jobFile.invalidStepName', { place: place(own), name }), msg('jobFile.startWithLetter'));
    const inherited = common.filter(({ key }) => key === 'env' || !entries.some((entry) => entry.key === key));
    const general = await readFields(inherited, folder, { place, isStep: true });
    const special = await readFields(entries, folder, { place, isStep: true });
    if (special.later !== null)
      throw usageError(
        msg('jobFile.stepWithSchedule', {
          place: place(entries.find(({ key }) => scheduleKeys.has(key))?.line ?? own),
          name,
        }),
        msg('jobFile.stepsFollowSteps'),
      );
    for (const entry of entries.filter(({ key }) => ['after', 'gather', 'each-result'].includes(key)))
      readEntry(entry, place, (dependencies) => checkDependencies(name, entryAsStrings(dependencies), steps));
    const { after = [], ...submission } = special.submission;
    const env = { ...general.submission.env, ...submission.env };
    const fields = { cwd: folder, ...general.submission, ...submission, env };
    all.push({ name, submission: validateSubmission(fields, [...entries, ...common], { place, line: own }), after });
  }
  return all;
}

/** Throws `bad-input` for a dependency that names neither a step nor a job. */
function checkDependencies(step: string, dependencies: readonly string[], steps: readonly JobFileEntry[]): void {
  const names = steps.map(({ key }) => key);
  const unknown = dependencies
    .map((text) => text.replace(/:.*/, '').trim())
    .find((name) => !names.includes(name) && !/^(last|\d+)$/.test(name));
  if (unknown === undefined) return;
  const suggestion = findClosestWord(names, unknown);
  throw usageError(
    msg('jobFile.unknownStep', { step, unknown }),
    suggestion === null
      ? msg('jobFile.stepList', { names: names.join(', ') })
      : msg('jobFile.didYouMean', { suggestion }),
  );
}

/** Validates a submission against the API schema, reporting an error at the line of the responsible entry. */
function validateSubmission(
  fields: Partial<Submission>,
  entries: readonly JobFileEntry[],
  { place, line }: { readonly place: LineLocator; readonly line: number },
): CheckedSubmission {
  if (fields.argv === undefined)
    throw usageError(msg('jobFile.noCommand', { place: place(line) }), msg('jobFile.addCommand'));
  const read = submissionSchema.safeParse(fields);
  if (read.success) return read.data;
  const [issue] = read.error.issues;
  const path = issue?.path ?? [];
  const invalidEntry = entries.find(({ key }) =>
    eachKeys.has(key)
      ? path[0] === 'each' || path[0] === 'list'
      : path[0] === (key === 'command' ? 'argv' : fieldKeys.get(key)?.name),
  );
  const item = path.at(-1);
  const itemLine = typeof item === 'number' ? invalidEntry?.itemLines?.[item] : undefined;
  throw usageError(
    phrase`${place(itemLine ?? invalidEntry?.line ?? line)}: ${formatFieldPath(path)}: ${issue?.message ?? ''}`,
    msg('jobFile.seeSubmitHelp'),
  );
}

/** A job's `each-file` patterns. For a workflow, the first step with `each-file` counts. */
function inputPatternsOf(entries: readonly JobFileEntry[]): readonly string[] {
  const steps = entries.find((entry) => entry.key === 'steps')?.entries ?? [];
  return [entries, ...steps.map((step) => step.entries)]
    .flatMap((section) => section.find((entry) => entry.key === 'each-file') ?? [])
    .slice(0, 1)
    .flatMap(entryAsStrings);
}

/** The file extensions that the patterns match, with fields at their defaults. */
function inputExtensionsOf(patterns: readonly string[], templateFields: readonly TemplateField[]): string[] {
  const defaults = new Map(templateFields.map(({ name, value }) => [name, value ?? '']));
  const filled = patterns.map((pattern) =>
    pattern.replace(/\{([\p{L}\p{N}_-]+)\}/gu, (whole, name: string) => defaults.get(name) ?? whole),
  );
  return [...new Set(filled.flatMap(extensionsIn))];
}

/** Returns `jpg` and `png` for `*.{jpg,png}`, and nothing for a pattern that matches any extension. */
function extensionsIn(pattern: string): readonly string[] {
  const [, several, one] = /\.(?:\{([\p{L}\p{N},]+)\}|([\p{L}\p{N}]+))$/u.exec(pattern) ?? [];
  return (several?.split(',') ?? (one === undefined ? [] : [one])).map((extension) => extension.toLowerCase());
}
