import type { PlanTime } from '../../shared/contract/plans.ts';
import type { Submission } from '../../shared/contract/tasks.ts';
import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { numbersOf } from '../../shared/contract/typed-each.ts';
import type { Later, MissedRuns } from '../../shared/domain/plan.ts';
import { arrayText } from '../../shared/domain/typed-fields.ts';
import { fileDefaults, jobFields } from '../../shared/domain/job-fields.ts';
import { taskMemoryMin, type PlacementPolicy } from '../../shared/domain/task.ts';
import { shellWords } from '../../shared/domain/shell-words.ts';
import { bytesIn, typedSize } from '../../shared/domain/sizes.ts';
import { splitCommandLine } from '../../shared/domain/split-words.ts';
import { formatNumber } from '../format/bytes.ts';
import type { Chosen } from './chosen-files.ts';
import type { NodeLine } from './handover.svelte.ts';
import { JobFiles } from './job-files.svelte.ts';
import { t, translated, understood } from '../../shared/language/words.ts';

export type EachKind = 'once' | 'files' | 'lines' | 'rows' | 'range' | 'messages' | 'machines';

export interface DraftProblem {
  readonly field: string;
  readonly message: string;
}

/** Several jobs, one after the other, as a text says them. The form has room for one. */
export interface DraftSteps {
  readonly text: string;
  readonly name: string;
  readonly steps: Parameters<SkeinClient['plans']['follow']>[0]['steps'];
}

/** The submit form as typed. It lives as long as the window, so leaving the page loses nothing. */
export class SubmitDraft {
  name = $state('');
  command = $state('');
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
  exclude = $state('');
  gitignore = $state(false);
  outputs = $state('');
  noOutput = $state(false);
  outputFolder = $state('');
  overwrite = $state(false);
  resultsTo = $state('');
  env = $state('');
  /** A machine, or several with commas. */
  on = $state('');
  needs = $state('');
  /** Names of machines, with commas. */
  notOn = $state('');
  prefer = $state('');
  /** The last two are no policies of the coordinator: the machines take the tasks themselves, or this one gives them out. */
  policy = $state<PlacementPolicy | 'decentralized' | 'balanced'>('fastest');
  priority = $state<'' | 'low' | 'high'>('');
  private = $state(false);
  newOnly = $state(false);
  firstOnly = $state(false);
  lock = $state('');
  retries = $state(0);
  timeoutMinutes = $state('');
  stopAfter = $state('');
  /** Numbers of jobs, with commas. */
  after = $state('');
  /** Jobs whose results every task gets. */
  gather = $state('');
  slots = $state(1);
  /** As on the command line, such as `4G`. */
  memory = $state('');
  cores = $state<number | null>(null);
  once = $state(false);
  timeoutUsual = $state<number | null>(null);
  /** Null: as many as there is room for. */
  atOnce = $state<number | null>(null);
  when = $state<'now' | PlanTime['type']>('now');
  /** As on the command line, such as `day at 02:00`. */
  time = $state('');
  skipMissed = $state(false);
  overlap = $state(false);
  /** In place of all the others. */
  steps = $state.raw<DraftSteps | null>(null);

  /** What was dropped or chosen for its tasks. */
  files = $state.raw(new JobFiles());
  /** What `cwd` was before files from a browser had a folder. */
  #ownCwd = '';

  readonly argv = $derived(splitCommandLine(this.command));
  readonly problems = $derived.by(() => findProblems(this));
  readonly submission = $derived.by(() => toSubmission(this));
  readonly plan = $derived.by(() => toPlan(this));

  /** Fills the form with what the swarm knows of a job. */
  fillFrom(source: {
    argv: readonly string[];
    name: string;
    outputs: readonly string[];
    env: Readonly<Record<string, string>>;
    retries: number;
    timeoutMs: number | null;
    slots: number;
    cores?: number | undefined;
    memoryBytes?: number | undefined;
    atOnce?: number | undefined;
    once?: boolean | undefined;
    timeoutUsual?: number | undefined;
    lock: string | null;
    policy: PlacementPolicy;
    priority?: 'low' | 'high' | undefined;
    private?: boolean | undefined;
    assign?: 'decentralized' | 'balanced' | undefined;
    stopAfter?: string | undefined;
    needs?: string | undefined;
    notOn?: readonly { readonly name: string }[] | undefined;
    prefer?: readonly string[] | undefined;
  }): void {
    this.name = source.name;
    this.command = shellWords(source.argv);
    this.outputs = source.outputs.join('\n');
    this.env = envText(source.env);
    this.retries = source.retries;
    this.timeoutMinutes = source.timeoutMs === null ? '' : String(source.timeoutMs / 60_000);
    this.slots = source.slots;
    this.cores = source.cores ?? null;
    this.memory = source.memoryBytes === undefined ? '' : typedSize(source.memoryBytes);
    this.atOnce = source.atOnce ?? null;
    this.once = source.once === true;
    this.timeoutUsual = source.timeoutUsual ?? null;
    this.lock = source.lock ?? '';
    this.policy = source.assign ?? source.policy;
    this.priority = source.priority ?? '';
    this.private = source.private === true;
    this.stopAfter = source.stopAfter ?? '';
    this.needs = source.needs ?? '';
    this.notOn = (source.notOn ?? []).map(({ name }) => name).join(', ');
    this.prefer = (source.prefer ?? []).join(', ');
  }

  /** Fills the form with a job as it was asked for, and when it is to run. */
  fill(asked: Submission, later?: Later): void {
    this.clear();
    const { name = '', argv, env = {}, cwd, each = { type: 'once' } } = asked;
    const { retries = 0, timeoutMs, slots = 1, lock = '', policy = 'fastest', priority = '' } = asked;
    this.name = name;
    this.command = shellWords(argv);
    this.env = envText(env);
    this.cwd = cwd;
    this.inputs = (asked.inputs ?? []).join('\n');
    this.exclude = (asked.exclude ?? []).join('\n');
    this.gitignore = asked.gitignore === true;
    this.outputs = (asked.outputs ?? []).join('\n');
    this.noOutput = asked.noOutput === true;
    this.outputFolder = asked.outputFolder ?? '';
    this.resultsTo = asked.resultsTo ?? '';
    this.overwrite = asked.overwrite === true;
    this.newOnly = asked.newOnly === true;
    this.firstOnly = asked.firstOnly === true;
    this.on = [asked.on ?? []].flat().join(', ');
    this.timeoutMinutes = timeoutMs === undefined ? '' : String(timeoutMs / 60_000);
    Object.assign(this, { retries, slots, lock, priority, private: asked.private === true });
    this.cores = asked.cores ?? null;
    this.memory = asked.memoryBytes === undefined ? '' : typedSize(asked.memoryBytes);
    this.atOnce = asked.atOnce ?? null;
    this.once = asked.once === true;
    this.timeoutUsual = asked.timeoutUsual ?? null;
    this.policy = asked.assign ?? policy;
    this.stopAfter = asked.stopAfter ?? '';
    this.after = (asked.after ?? []).join(', ');
    this.gather = (asked.gather ?? []).join(', ');
    this.needs = asked.needs ?? '';
    this.notOn = [asked.notOn ?? []].flat().join(', ');
    this.prefer = [asked.prefer ?? []].flat().join(', ');
    this.#fillEach(each);
    if (later === undefined) return;
    this.when = later.when.type;
    this.time = later.when.text;
    this.skipMissed = later.missed === 'skip';
    this.overlap = later.overlap;
  }

  #fillEach(each: NonNullable<Submission['each']>): void {
    this.each = each.type === 'numbers' ? 'range' : each.type;
    if (each.type === 'files') this.globs = each.globs.join('\n');
    else if (each.type === 'lines') this.lines = each.lines.join('\n');
    else if (each.type === 'rows') [this.rows, this.hasHeader] = [each.text, each.header !== false];
    else if (each.type === 'messages') this.queue = each.queue;
    else if (each.type === 'numbers' || each.type === 'range') this.numbers = arrayText(each);
  }

  /** The tasks are about the files that were dropped or chosen, and not about others that somebody has typed since. */
  get hasFiles(): boolean {
    return this.each === 'files' && this.files.taken?.folder === this.cwd;
  }

  /** Takes files that were dropped or chosen: one task each. */
  async takeFiles(node: NodeLine, chosen: readonly Chosen[]): Promise<void> {
    if (chosen.length === 0) return;
    this.leaveFiles(node);
    this.each = 'files';
    const { files } = this;
    const taken = await files.take(node, chosen);
    // Another job may have them meanwhile.
    if (taken === null || files !== this.files) return;
    this.#ownCwd = this.cwd;
    this.cwd = taken.folder;
    this.globs = taken.files.join('\n');
  }

  /** Its tasks are not about them after all. */
  leaveFiles({ client }: Pick<NodeLine, 'client'>): void {
    this.#forgetPlaces();
    this.files.leave(client);
  }

  /** Takes over files from another form, whose job this one has now. */
  adoptFiles(files: JobFiles, ownCwd: string): void {
    this.files = files;
    this.#ownCwd = ownCwd;
  }

  /** Hands them to whoever runs another job with them. */
  passFiles(): JobFiles {
    const { files } = this;
    this.#forgetPlaces();
    this.files = new JobFiles();
    return files;
  }

  #forgetPlaces(): void {
    if (!this.hasFiles) return;
    if (this.files.taken?.results !== null) this.cwd = this.#ownCwd;
    this.globs = '';
  }

  bringsBack(pattern: string): boolean {
    return listOf(this.outputs).includes(pattern);
  }

  bringBack(pattern: string, on: boolean): void {
    const others = listOf(this.outputs).filter((output) => output !== pattern);
    this.outputs = [...others, ...(on ? [pattern] : [])].join('\n');
    this.noOutput = false;
  }

  clear(): void {
    this.#forgetPlaces();
    this.files.clear();
    this.steps = null;
    this.name = this.command = this.globs = this.lines = this.rows = this.queue = this.inputs = this.outputs = '';
    this.exclude = this.needs = this.notOn = this.prefer = this.stopAfter = this.after = this.gather = '';
    this.outputFolder = this.resultsTo = this.env = this.on = this.lock = this.timeoutMinutes = '';
    this.each = 'once';
    this.hasHeader = true;
    this.when = 'now';
    this.time = '';
    this.skipMissed = this.overlap = false;
    this.policy = 'fastest';
    this.priority = '';
    this.private = this.newOnly = this.firstOnly = this.overwrite = this.gitignore = this.noOutput = false;
    this.retries = 0;
    this.slots = 1;
    this.atOnce = this.timeoutUsual = this.cores = null;
    this.memory = '';
    this.once = false;
  }
}

const envText = (env: Readonly<Record<string, string>>): string =>
  Object.entries(env)
    .map(([name, value]) => `${name}=${value}`)
    .join('\n');

const listOf = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

const namesOf = (text: string): string[] => listOf(text.replaceAll(',', '\n'));

function findProblems(draft: SubmitDraft): readonly DraftProblem[] {
  const problems: DraftProblem[] = [];
  const add = (field: string, message: string): number => problems.push({ field, message });
  if (!draft.argv.ok) add('command', translated(draft.argv.message));
  else if (draft.argv.argv.length === 0) add('command', t`Say which program to run.`);
  if (draft.cwd === '') add('cwd', t`Name the folder that paths are read against.`);
  else if (!isAbsolute(draft.cwd)) add('cwd', t`Give the whole path, from the root of the disk.`);
  if (draft.files.coming !== null) add('globs', t`The files are still on their way here.`);
  else if (draft.each === 'files' && listOf(draft.globs).length === 0)
    add('globs', t`Name at least one file or pattern, such as *.png.`);
  if (draft.each === 'lines' && linesOf(draft.lines).length === 0) add('lines', t`Give at least one line.`);
  if (draft.each === 'lines' && linesOf(draft.lines).length > 100_000)
    add('lines', t`At most ${formatNumber(100_000)} lines fit here. For more: skein submit --each-line FILE`);
  if (draft.each === 'rows' && draft.rows.trim() === '')
    add('rows', t`Give the names of the columns and at least one row.`);
  if (draft.each === 'messages' && draft.queue.trim() === '') add('queue', t`Name the queue.`);
  if (draft.each === 'range') {
    const range = rangeOf(draft);
    if ('message' in range) add('numbers', translated(range.message));
  }
  for (const entry of listOf(draft.env)) if (!/^[^=\s]+=/.test(entry)) add('env', t`“${entry}” is not NAME=value.`);
  for (const name of ['retries', 'slots'] as const) {
    const { least, most } = jobFields[name].kind;
    if (!Number.isInteger(draft[name]) || draft[name] < least || draft[name] > most)
      add(name, t`Between ${least} and ${most}.`);
  }
  for (const name of ['atOnce', 'timeoutUsual', 'cores'] as const) {
    const { least } = jobFields[name].kind;
    const given = draft[name];
    if (given !== null && !(Number.isInteger(given) && given >= least))
      add(name, t`A whole number from ${least} on, or nothing.`);
  }
  if (draft.memory.trim() !== '' && (bytesIn(draft.memory) ?? 0) < taskMemoryMin)
    add('memory', t`A size such as 4G or 500 MB, or nothing.`);
  if (draft.once && draft.retries > 0) add('retries', t`What never runs twice has no tries after a failure.`);
  if (draft.policy === 'balanced' && draft.each === 'messages')
    add('queue', t`Messages of a queue need the coordinator: choose by something else than balance.`);
  if (draft.policy === 'balanced' && draft.lock.trim() !== '')
    add('lock', t`A lock needs the coordinator: leave it out, or choose by something else than balance.`);
  if (draft.policy === 'balanced' && namesOf(draft.after).length > 0)
    add('after', t`Waiting for a job needs the coordinator: leave it out, or choose by something else than balance.`);
  if (draft.when !== 'now' && draft.time.trim() === '') add('time', t`Say when it is to run, such as day at 02:00.`);
  if (draft.timeoutMinutes.trim() !== '' && !(minutesOf(draft) > 0))
    add('timeout', t`A number of minutes above 0, or nothing.`);
  return problems;
}

/** As typed with a point or a comma. */
const minutesOf = ({ timeoutMinutes }: SubmitDraft): number => Number(timeoutMinutes.replace(',', '.'));

/** When it runs, by the clock of whoever fills in the form; null for now. */
function toPlan(draft: SubmitDraft): {
  readonly when: PlanTime;
  readonly missed: MissedRuns;
  readonly overlap: boolean;
} | null {
  if (draft.when === 'now') return null;
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  return {
    when: { type: draft.when, text: understood(draft.time), timeZone },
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

/** A path from a root, on any of the three systems. */
const isAbsolute = (path: string): boolean => /^(\/|[A-Za-z]:[\\/]|\\\\)/.test(path);

function toSubmission(draft: SubmitDraft): Submission {
  const timeout = minutesOf(draft);
  const env = Object.fromEntries(
    listOf(draft.env)
      .filter((entry) => entry.includes('='))
      .map(splitEntry),
  );
  return {
    ...given('name', draft.name.trim()),
    argv: draft.argv.ok ? [...draft.argv.argv] : [],
    env,
    cwd: draft.cwd,
    inputs: listOf(draft.inputs),
    ...fileDefaults,
    ...(listOf(draft.exclude).length === 0 ? {} : { exclude: listOf(draft.exclude) }),
    ...(draft.gitignore ? { gitignore: true } : {}),
    each: eachOf(draft),
    outputs: draft.noOutput ? [] : listOf(draft.outputs),
    ...(draft.noOutput ? { noOutput: true } : {}),
    ...given('outputFolder', draft.outputFolder.trim()),
    ...(draft.overwrite ? { overwrite: true } : {}),
    ...given('resultsTo', draft.resultsTo.trim()),
    ...given('lock', draft.lock.trim()),
    ...onOf(namesOf(draft.on)),
    ...given('needs', draft.needs.trim()),
    ...given('stopAfter', draft.stopAfter.trim()),
    ...(namesOf(draft.after).length === 0 ? {} : { after: namesOf(draft.after) }),
    ...(namesOf(draft.gather).length === 0 ? {} : { gather: namesOf(draft.gather) }),
    ...(namesOf(draft.notOn).length === 0 ? {} : { notOn: namesOf(draft.notOn) }),
    ...(namesOf(draft.prefer).length === 0 ? {} : { prefer: namesOf(draft.prefer) }),
    ...(draft.timeoutMinutes.trim() !== '' && timeout > 0 ? { timeoutMs: Math.round(timeout * 60_000) } : {}),
    retries: draft.retries,
    ...(draft.policy === 'decentralized' || draft.policy === 'balanced'
      ? { assign: draft.policy }
      : // What is usual depends on what every machine understands.
        draft.policy === 'fastest'
        ? {}
        : { policy: draft.policy }),
    slots: draft.slots,
    ...(draft.cores === null ? {} : { cores: draft.cores }),
    ...memoryOf(draft.memory),
    ...(draft.once ? { once: true } : {}),
    ...(draft.timeoutUsual === null ? {} : { timeoutUsual: draft.timeoutUsual }),
    ...(draft.atOnce === null ? {} : { atOnce: draft.atOnce }),
    ...(draft.priority === '' ? {} : { priority: draft.priority }),
    ...(draft.private ? { private: true } : {}),
    ...(draft.newOnly && draft.each !== 'messages' ? { newOnly: true } : {}),
    ...(draft.firstOnly ? { firstOnly: true } : {}),
  };
}

function memoryOf(typed: string): Pick<Submission, 'memoryBytes'> {
  const bytes = bytesIn(typed) ?? 0;
  return bytes === 0 ? {} : { memoryBytes: bytes };
}

const onOf = ([first, ...more]: readonly string[]): Pick<Submission, 'on'> =>
  first === undefined ? {} : { on: more.length === 0 ? first : [first, ...more] };

function eachOf(draft: SubmitDraft): NonNullable<Submission['each']> {
  switch (draft.each) {
    case 'once':
      return { type: 'once' };
    case 'files':
      return { type: 'files', globs: listOf(draft.globs) };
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

/** The numbers as the contract takes them, or what is wrong with them. */
function rangeOf({ numbers }: SubmitDraft): NonNullable<Submission['each']> | { readonly message: string } {
  try {
    return numbersOf(numbers, t`Numbers`);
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
