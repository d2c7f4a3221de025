import { SvelteSet } from 'svelte/reactivity';
import { asList } from '../../shared/domain/as-list.ts';
import type { ScheduleTime } from '../../shared/contract/plans.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { parseArrayOption } from '../../shared/contract/each-options.ts';
import type { JobSchedule } from '../../shared/domain/plan.ts';
import { formatArrayOption } from '../../shared/domain/job-field-values.ts';
import { copiedFieldNames, copiedFieldsOf, jobFields, type CopiedFields } from '../../shared/domain/job-fields.ts';
import { taskMemoryMin, type Assigner, type PlacementPolicy } from '../../shared/domain/task.ts';
import { quoteShellCommand } from '../../shared/domain/shell-quote.ts';
import { parseByteSize, toSizeOption } from '../../shared/domain/byte-sizes.ts';
import type { Text } from '../../shared/language/message.ts';
import { formatNumber } from '../format/bytes.ts';
import { argvOf, shellOf, wrappingShell, type Shell, withLiteralBraces } from '../format/shell-line.ts';
import type { PickedEntry } from './chosen-files.ts';
import type { NodeUploadClient } from './browser-upload.svelte.ts';
import { JobInputFiles } from './job-input-files.svelte.ts';
import { t, translated, toEnglishTime } from '../../shared/language/i18n.ts';

export type EachKind = 'once' | 'files' | 'lines' | 'rows' | 'range' | 'messages' | 'machines';

export interface DraftProblem {
  readonly field: string;
  readonly message: string;
}

/** A workflow of several jobs, parsed from text. The form itself holds only one job. */
export interface DraftSteps {
  readonly text: string;
  readonly name: string;
  readonly steps: Parameters<SkeinClient['plans']['follow']>[0]['steps'];
  readonly later?: JobSchedule | undefined;
}

/** The fields that a reload keeps as they are. */
const keptFields = [
  'name',
  'command',
  'chosenShell',
  'cwd',
  'each',
  'globs',
  'lines',
  'rows',
  'hasHeader',
  'queue',
  'numbers',
  'inputs',
  'project',
  'exclude',
  'gitignore',
  'outputs',
  'noOutput',
  'outputFolder',
  'overwrite',
  'resultsTo',
  'env',
  'on',
  'needs',
  'notOn',
  'prefer',
  'assign',
  'policy',
  'priority',
  'newOnly',
  'firstOnly',
  'lock',
  'retries',
  'timeoutMinutes',
  'stopAfter',
  'after',
  'gather',
  'slots',
  'memory',
  'copied',
  'when',
  'time',
  'timeZone',
  'skipMissed',
  'overlap',
  'steps',
  'planId',
  'note',
  'history',
] as const satisfies readonly (keyof SubmitDraft)[];

/** A draft as plain data. */
export interface DraftSnapshot {
  readonly fields: Partial<Pick<SubmitDraft, (typeof keptFields)[number]>>;
  readonly shownOptions: readonly string[];
  readonly ownCwd: string;
  readonly files: Pick<JobInputFiles, 'taken' | 'names'>;
}

/** The state of the submit form. It lives as long as the window, so leaving the page loses nothing. */
export class SubmitDraft {
  name = $state('');
  command = $state('');
  /** The user's choice; null for the shell that the command needs. */
  chosenShell = $state<Shell | null>(null);
  /** Whether the command is written for Windows. */
  isForWindows = $state(false);
  cwd = $state('');
  each = $state<EachKind>('once');
  globs = $state('');
  lines = $state('');
  rows = $state('');
  hasHeader = $state(true);
  queue = $state('');
  /** As on the command line, such as `1-100` or `1,3,5`. */
  numbers = $state('1-10');
  inputs = $state('');
  project = $state.raw<Submission['project']>(undefined);
  exclude = $state('');
  gitignore = $state(false);
  outputs = $state('');
  noOutput = $state(false);
  outputFolder = $state('');
  overwrite = $state(false);
  resultsTo = $state('');
  env = $state('');
  /** The machines that may run the job; empty for any. */
  on = $state.raw<readonly string[]>([]);
  needs = $state('');
  /** One machine in each line, as in `prefer`: a name may have commas. */
  notOn = $state('');
  prefer = $state('');
  assign = $state<Assigner | 'coordinator'>('coordinator');
  policy = $state<PlacementPolicy>('fastest');
  priority = $state<'' | 'low' | 'high'>('');
  newOnly = $state(false);
  firstOnly = $state(false);
  lock = $state('');
  retries = $state(0);
  timeoutMinutes = $state('');
  stopAfter = $state('');
  /** Job ids, separated by commas. */
  after = $state('');
  /** Jobs whose results every task gets. */
  gather = $state('');
  slots = $state(1);
  /** As on the command line, such as `4G`. */
  memory = $state('');
  /** An empty number input sets its field to null, which `copiedFieldsOf` omits. */
  copied = $state<CopiedFields>({});
  when = $state<'now' | ScheduleTime['type']>('now');
  /** As on the command line, such as `day at 02:00`. */
  time = $state('');
  /** The time zone of `time`; empty for the user's. */
  timeZone = $state('');
  skipMissed = $state(false);
  overlap = $state(false);
  /** A workflow, which replaces all the other fields. */
  steps = $state.raw<DraftSteps | null>(null);
  /** The schedule that this draft changes. */
  planId = $state<number | null>(null);

  /** The files dropped or picked for the job's tasks. */
  files = $state.raw(new JobInputFiles());
  /** The value of `cwd` before it was replaced by the folder of the picked files. */
  #ownCwd = '';

  /** The ids of the options that the form shows, in the order in which they were added. */
  readonly shownOptions = new SvelteSet<string>();
  /** What the copy of another machine's job still lacks. */
  note = $state('');

  hasPlaceholders = true;
  /** The commands that were run, for the arrow keys. */
  history: readonly string[] = [];

  readonly shell = $derived(this.chosenShell ?? shellOf(this.command, this.isForWindows));
  readonly argv = $derived(argvOf(this.command, this.shell, this.isForWindows));
  readonly problems = $derived.by(() => findProblems(this));
  readonly submission = $derived.by(() => toSubmission(this));
  readonly plan = $derived.by(() => toSchedule(this));

  /** Fills the form from a job's original submission and its schedule. */
  fill(submission: Submission, schedule?: JobSchedule): void {
    this.clear();
    const { name = '', argv, env = {}, cwd, each = { type: 'once' } } = submission;
    const { retries = 0, timeoutMs, slots = 1, lock = '', policy = 'fastest', priority = '' } = submission;
    const shell = wrappingShell(argv);
    this.command = shell === 'none' ? quoteShellCommand(argv) : (argv.at(-1) ?? '');
    // Unless the job ran in another way than its text suggests, the shell follows the user's edits.
    const isSuggested = [false, true].every((isWindows) => shellOf(this.command, isWindows) === shell);
    this.chosenShell = isSuggested ? null : shell;
    // A name that only repeats the command would be wrong once that is edited, and would show its arguments to every member.
    const repeatsArguments = /\s/.test(name) && argv.join(' ').startsWith(name);
    this.name = repeatsArguments || name === nameOfLine(this.command) ? '' : name;
    this.env = envText({ ...submission.surroundings?.env, ...env });
    this.cwd = cwd;
    this.inputs = (submission.inputs ?? []).join('\n');
    this.exclude = (submission.exclude ?? []).join('\n');
    this.gitignore = submission.gitignore === true;
    this.project = submission.project;
    this.outputs = (submission.outputs ?? []).join('\n');
    this.noOutput = submission.noOutput === true;
    this.outputFolder = submission.outputFolder ?? '';
    this.resultsTo = submission.resultsTo ?? '';
    this.overwrite = submission.overwrite === true;
    this.newOnly = submission.newOnly === true;
    this.firstOnly = submission.firstOnly === true;
    this.on = asList(submission.on);
    this.timeoutMinutes = timeoutMs === undefined ? '' : String(timeoutMs / 60_000);
    Object.assign(this, { retries, slots, lock, priority, policy });
    this.copied = copiedFieldsOf(submission);
    this.memory = submission.memoryBytes === undefined ? '' : toSizeOption(submission.memoryBytes);
    this.assign = submission.assign ?? 'coordinator';
    this.stopAfter = submission.stopAfter ?? '';
    this.after = (submission.after ?? []).join(', ');
    this.gather = (submission.gather ?? []).join(', ');
    this.needs = submission.needs ?? '';
    this.notOn = asList(submission.notOn).join('\n');
    this.prefer = asList(submission.prefer).join('\n');
    this.#fillEach(each);
    if (schedule === undefined) return;
    this.when = schedule.when.type;
    this.time = schedule.when.text;
    this.skipMissed = schedule.missed === 'skip';
    this.overlap = schedule.overlap;
  }

  #fillEach(each: NonNullable<Submission['each']>): void {
    this.each = each.type === 'numbers' ? 'range' : each.type;
    if (each.type === 'files') this.globs = each.globs.join('\n');
    else if (each.type === 'lines') this.lines = each.lines.join('\n');
    else if (each.type === 'rows') {
      this.rows = each.text;
      this.hasHeader = each.header !== false;
    } else if (each.type === 'messages') this.queue = each.queue;
    else if (each.type === 'numbers' || each.type === 'range') this.numbers = formatArrayOption(each);
  }

  snapshot(): DraftSnapshot {
    return {
      fields: Object.fromEntries(keptFields.map((name) => [name, this[name]])),
      shownOptions: [...this.shownOptions],
      ownCwd: this.#ownCwd,
      files: { taken: this.files.taken, names: this.files.names },
    };
  }

  /** Fills a new draft. */
  restore({ fields, shownOptions, ownCwd, files }: DraftSnapshot): void {
    Object.assign(this, fields);
    // Release 0.9 stored each list of machines as one text with commas.
    if (typeof fields.on === 'string') {
      this.on = splitAtCommas(fields.on);
      this.notOn = splitAtCommas(this.notOn).join('\n');
      this.prefer = splitAtCommas(this.prefer).join('\n');
    }
    for (const option of shownOptions) this.shownOptions.add(option);
    this.#ownCwd = ownCwd;
    if (files.taken !== null) this.files.reuse(files.taken, files.names);
  }

  get isEmpty(): boolean {
    const typed = [this.command, this.name, this.globs, this.lines, this.rows, this.env, this.inputs, this.outputs];
    return typed.every((text) => text === '') && this.steps === null && this.files.chosen.length === 0;
  }

  /** Whether the tasks are for the dropped or picked files, rather than for others typed in since. */
  get hasFiles(): boolean {
    return this.each === 'files' && this.files.taken?.folder === this.cwd;
  }

  /** Adds dropped or picked files to the job, one task each. */
  async takeFiles(node: NodeUploadClient, chosen: readonly PickedEntry[]): Promise<void> {
    if (chosen.length === 0) return;
    if (!this.hasFiles && this.files.coming === null) {
      this.leaveFiles(node);
      this.#ownCwd = this.cwd;
    }
    this.each = 'files';
    const { files } = this;
    const taken = await files.take(node, chosen);
    // The files may have been passed to another job in the meantime.
    if (taken !== null && files === this.files) {
      this.each = 'files';
      this.cwd = taken.folder;
      this.globs = taken.files.join('\n');
    }
  }

  /** Makes one task for each of the files, which are ready. */
  useFiles(files: JobInputFiles): void {
    if (files.taken === null) return;
    this.#resetFilePaths();
    this.adoptFiles(files, this.cwd);
    this.each = 'files';
    this.cwd = files.taken.folder;
    this.globs = files.taken.files.join('\n');
  }

  /** Discards the dropped or picked files. */
  leaveFiles({ client }: Pick<NodeUploadClient, 'client'>): void {
    this.#resetFilePaths();
    this.files.leave(client);
    if (this.each === 'files' && this.globs === '') this.each = 'once';
  }

  /** Takes over the files of another form whose job was moved into this one. */
  adoptFiles(files: JobInputFiles, ownCwd: string): void {
    this.files = files;
    this.#ownCwd = ownCwd;
  }

  /** Removes the files from this form and returns them, for use by another job. */
  passFiles(): JobInputFiles {
    const { files } = this;
    this.#resetFilePaths();
    this.files = new JobInputFiles();
    return files;
  }

  #resetFilePaths(): void {
    if (!this.hasFiles) return;
    if (this.files.taken?.results !== null) this.cwd = this.#ownCwd;
    this.globs = '';
  }

  bringsBack(pattern: string): boolean {
    return splitLines(this.outputs).includes(pattern);
  }

  bringBack(pattern: string, on: boolean): void {
    const others = splitLines(this.outputs).filter((output) => output !== pattern);
    this.outputs = [...others, ...(on ? [pattern] : [])].join('\n');
    this.noOutput = false;
  }

  clear(): void {
    this.#resetFilePaths();
    this.files.clear();
    this.steps = this.planId = null;
    this.name = this.command = this.globs = this.lines = this.rows = this.queue = this.inputs = this.outputs = '';
    this.exclude = this.needs = this.notOn = this.prefer = this.stopAfter = this.after = this.gather = '';
    this.outputFolder = this.resultsTo = this.env = this.lock = this.timeoutMinutes = '';
    this.on = [];
    this.each = 'once';
    this.hasHeader = true;
    this.when = 'now';
    this.time = this.timeZone = this.note = '';
    this.skipMissed = this.overlap = false;
    this.chosenShell = null;
    this.assign = 'coordinator';
    this.policy = 'fastest';
    this.priority = '';
    this.newOnly = this.firstOnly = this.overwrite = this.gitignore = this.noOutput = false;
    this.project = undefined;
    this.retries = 0;
    this.slots = 1;
    this.copied = {};
    this.shownOptions.clear();
    this.memory = '';
  }
}

const nameMax = 120;

export const nameOfLine = (line: string): string => line.trim().slice(0, nameMax);

const envText = (env: Readonly<Record<string, string>>): string =>
  Object.entries(env)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');

const splitLines = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

const splitAtCommas = (text: string): string[] => splitLines(text.replaceAll(',', '\n'));

function findProblems(draft: SubmitDraft): readonly DraftProblem[] {
  const problems: DraftProblem[] = [];
  const add = (field: string, message: string): number => problems.push({ field, message });
  if (!draft.argv.ok) add('command', translated(draft.argv.message));
  else if (draft.argv.argv.length === 0) add('command', t('newJob.commandRequired'));
  // It would silently run only the first.
  else if (draft.shell === 'cmd' && draft.command.trim().includes('\n')) add('command', t('newJob.cmdHasOneLine'));
  if (draft.name.trim().length > nameMax) add('name', t('newJob.nameTooLong', { max: nameMax }));
  if (draft.cwd === '') add('cwd', t('newJob.folderRequired'));
  else if (!isAbsolute(draft.cwd)) add('cwd', t('newJob.absolutePathRequired'));
  if (draft.files.isAdding) add('globs', t('newJob.uploadPending'));
  else if (draft.each === 'files' && splitLines(draft.globs).length === 0) add('globs', t('newJob.filesRequired'));
  if (draft.each === 'lines' && linesOf(draft.lines).length === 0) add('lines', t('newJob.linesRequired'));
  if (draft.each === 'lines' && linesOf(draft.lines).length > 100_000)
    add('lines', t('newJob.tooManyLines', { max: formatNumber(100_000) }));
  if (draft.each === 'rows' && draft.rows.trim() === '') add('rows', t('newJob.rowsRequired'));
  if (draft.each === 'messages' && draft.queue.trim() === '') add('queue', t('newJob.queueRequired'));
  if (draft.each === 'range') {
    const range = rangeOf(draft);
    if ('message' in range) add('numbers', translated(range.message));
  }
  for (const entry of splitLines(draft.env))
    if (!/^[^=\s]+=/.test(entry)) add('env', t('newJob.invalidEnvEntry', { entry }));
  for (const name of ['retries', 'slots'] as const) {
    const { least, most } = jobFields[name].kind;
    if (!Number.isInteger(draft[name]) || draft[name] < least || draft[name] > most)
      add(name, t('newJob.outOfRange', { min: least, max: most }));
  }
  for (const name of copiedFieldNames) {
    const { kind } = jobFields[name];
    const given = draft.copied[name];
    if (kind.type !== 'count' || typeof given !== 'number') continue;
    const { least, most } = kind;
    if (!(Number.isInteger(given) && given >= least)) add(name, t('newJob.invalidInteger', { min: least }));
    else if (given > most) add(name, t('newJob.outOfRange', { min: least, max: most }));
  }
  if (draft.memory.trim() !== '' && (parseByteSize(draft.memory) ?? 0) < taskMemoryMin)
    add('memory', t('newJob.invalidSize'));
  if (draft.copied.once === true && draft.retries > 0) add('retries', t('newJob.atMostOnceNoRetries'));
  if (draft.assign === 'balanced' && draft.each === 'messages') add('queue', t('newJob.queueNeedsCoordinator'));
  if (draft.assign === 'balanced' && draft.lock.trim() !== '') add('lock', t('newJob.lockNeedsCoordinator'));
  if (draft.assign === 'balanced' && splitAtCommas(draft.after).length > 0)
    add('after', t('newJob.dependencyNeedsCoordinator'));
  if (draft.when !== 'now' && draft.time.trim() === '')
    add(draft.when, draft.when === 'watch' ? t('newJob.watchPatternRequired') : t('newJob.scheduleRequired'));
  if (draft.timeoutMinutes.trim() !== '' && !(minutesOf(draft) > 0)) add('timeout', t('newJob.invalidMinutes'));
  return problems;
}

/** Accepts a decimal point or comma. */
const minutesOf = ({ timeoutMinutes }: SubmitDraft): number => Number(timeoutMinutes.replace(',', '.'));

/** The job's schedule; null to run now. */
function toSchedule(draft: SubmitDraft): (JobSchedule & { readonly when: ScheduleTime }) | null {
  if (draft.when === 'now') return null;
  const timeZone = draft.timeZone || Intl.DateTimeFormat().resolvedOptions().timeZone;
  return {
    when: { type: draft.when, text: draft.when === 'watch' ? draft.time.trim() : toEnglishTime(draft.time), timeZone },
    missed: draft.skipMissed ? 'skip' : 'run',
    overlap: draft.when === 'every' && draft.overlap,
  };
}

/** An empty last line is the end of the text, not a task. */
const linesOf = (text: string): string[] =>
  text
    .replace(/\n+$/, '')
    .split('\n')
    .filter((line, _index, all) => all.length > 1 || line !== '');

/** Whether a path is absolute on Linux, macOS or Windows. */
const isAbsolute = (path: string): boolean => /^(\/|[A-Za-z]:[\\/]|\\\\)/.test(path);

function toSubmission(draft: SubmitDraft): Submission {
  const timeout = minutesOf(draft);
  const env = Object.fromEntries(
    splitLines(draft.env)
      .filter((entry) => entry.includes('='))
      .map(splitEntry),
  );
  return {
    // The node would name the job after the shell that the user never typed.
    ...given('name', draft.name.trim() || (draft.shell === 'none' ? '' : nameOfLine(draft.command))),
    argv: (draft.argv.ok ? draft.argv.argv : []).map((word) =>
      draft.hasPlaceholders ? word : withLiteralBraces(word, draft.each === 'machines'),
    ),
    env,
    cwd: draft.cwd,
    inputs: splitLines(draft.inputs),
    awaitsWriters: true,
    ...(splitLines(draft.exclude).length === 0 ? {} : { exclude: splitLines(draft.exclude) }),
    ...(draft.project ? { project: draft.project } : {}),
    ...(draft.gitignore ? { gitignore: true } : {}),
    each: draft.when === 'watch' ? { type: 'files', globs: [draft.time.trim()] } : eachOf(draft),
    outputs: draft.noOutput ? [] : splitLines(draft.outputs),
    ...(draft.noOutput ? { noOutput: true } : {}),
    ...given('outputFolder', draft.outputFolder.trim()),
    ...(draft.overwrite ? { overwrite: true } : {}),
    ...given('resultsTo', draft.resultsTo.trim()),
    ...given('lock', draft.lock.trim()),
    ...onOf(draft.on),
    ...given('needs', draft.needs.trim()),
    ...given('stopAfter', draft.stopAfter.trim()),
    ...(splitAtCommas(draft.after).length === 0 ? {} : { after: splitAtCommas(draft.after) }),
    ...(splitAtCommas(draft.gather).length === 0 ? {} : { gather: splitAtCommas(draft.gather) }),
    ...(splitLines(draft.notOn).length === 0 ? {} : { notOn: splitLines(draft.notOn) }),
    ...(splitLines(draft.prefer).length === 0 ? {} : { prefer: splitLines(draft.prefer) }),
    ...(draft.timeoutMinutes.trim() !== '' && timeout > 0 ? { timeoutMs: Math.round(timeout * 60_000) } : {}),
    retries: draft.retries,
    ...(draft.assign === 'coordinator' ? {} : { assign: draft.assign }),
    // Left unset, because the default policy depends on what all machines support.
    ...(draft.policy === 'fastest' || draft.assign === 'decentralized' ? {} : { policy: draft.policy }),
    slots: draft.slots,
    ...copiedFieldsOf(draft.copied),
    ...memoryOf(draft.memory),
    ...(draft.priority === '' ? {} : { priority: draft.priority }),
    ...(draft.newOnly && draft.each !== 'messages' ? { newOnly: true } : {}),
    ...(draft.firstOnly ? { firstOnly: true } : {}),
  };
}

function memoryOf(text: string): Pick<Submission, 'memoryBytes'> {
  const bytes = parseByteSize(text) ?? 0;
  return bytes === 0 ? {} : { memoryBytes: bytes };
}

const onOf = ([first, ...more]: readonly string[]): Pick<Submission, 'on'> =>
  first === undefined ? {} : { on: more.length === 0 ? first : [first, ...more] };

function eachOf(draft: SubmitDraft): NonNullable<Submission['each']> {
  switch (draft.each) {
    case 'once':
      return { type: 'once' };
    case 'files':
      return { type: 'files', globs: splitLines(draft.globs) };
    case 'lines':
      return { type: 'lines', lines: linesOf(draft.lines) };
    case 'rows':
      return { type: 'rows', text: draft.rows, ...(draft.hasHeader ? {} : { header: false }) };
    case 'machines':
      return { type: 'machines' };
    case 'messages':
      return { type: 'messages', queue: draft.queue.trim() };
    case 'range': {
      const range = rangeOf(draft);
      return 'message' in range ? { type: 'once' } : range;
    }
  }
}

/** Parses the numbers into the API's form, or returns the error. */
function rangeOf({ numbers }: SubmitDraft): NonNullable<Submission['each']> | { readonly message: Text } {
  try {
    return parseArrayOption(numbers, t('newJob.numbers'));
  } catch (error) {
    return failureOf(error);
  }
}

const given = <Key extends string>(name: Key, value: string): { [key in Key]?: string } =>
  value === '' ? {} : ({ [name]: value } as { [key in Key]: string });

function splitEntry(entry: string): readonly [string, string] {
  const at = entry.indexOf('=');
  return [entry.slice(0, at), entry.slice(at + 1)];
}
