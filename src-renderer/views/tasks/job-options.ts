import type { ScheduleTime } from '../../../shared/contract/plans.ts';
import { jobFields, type CopiedFields } from '../../../shared/domain/job-fields.ts';
import { t, wordsForOption } from '../../../shared/language/i18n.ts';
import type { EachKind } from '../../state/draft-fields.svelte.ts';
import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';
import { assignerChoices, policyLabels } from './strategy-labels.ts';

export type ListKind = Exclude<EachKind, 'once' | 'files' | 'machines'>;

interface Value<Type> {
  readonly get: () => Type;
  readonly set: (value: Type) => void;
}

interface Choice {
  readonly value: string;
  readonly word: string;
  readonly about?: string;
}

type Control =
  | ({ readonly type: 'text'; readonly isMultiline: boolean } & Value<string>)
  | ({ readonly type: 'machines'; readonly takesRequirements: boolean } & Value<string>)
  | ({ readonly type: 'count'; readonly least: number; readonly most?: number } & Value<number | undefined>)
  | ({ readonly type: 'choice'; readonly choices: readonly Choice[] } & Value<string>)
  | ({ readonly type: 'switch' } & Value<boolean>)
  | { readonly type: 'list'; readonly kind: ListKind }
  | { readonly type: 'schedule' };

/** How an option is edited, and where the draft keeps it. */
interface Binding {
  readonly control: Control;
  /** Whether the option differs from its default. */
  readonly isSet: () => boolean;
  readonly reset: () => void;
  /** Sets the value that adding the option implies. */
  readonly turnOn?: () => void;
}

interface Details {
  readonly hint?: string;
  readonly placeholder?: string;
  /** Whether the option means something for the job as it is. One that has a value is shown regardless. */
  readonly applies?: () => boolean;
}

/** An input of the job form that is hidden until it is added or has a value. */
export interface JobOption extends Binding, Details {
  /** The field that a `DraftProblem` names. The search finds it too, for those who know the command line. */
  readonly id: string;
  readonly label: string;
}

export interface OptionGroup {
  readonly title: string;
  readonly options: readonly JobOption[];
}

type KeysOf<Owner, Type> = { [Key in keyof Owner]-?: NonNullable<Owner[Key]> extends Type ? Key : never }[keyof Owner];

const option = (id: string, label: string, binding: Binding, details: Details = {}): JobOption => ({
  id,
  label,
  ...binding,
  ...details,
});

const text = (value: Value<string>, isMultiline = false): Binding => ({
  control: { type: 'text', isMultiline, ...value },
  isSet: () => value.get() !== '',
  reset: () => value.set(''),
});

const machines = (value: Value<string>, { takesRequirements = false } = {}): Binding => ({
  ...text(value),
  control: { type: 'machines', takesRequirements, ...value },
});

const count = (value: Value<number | undefined>, range: { least: number; most?: number }, usual?: number): Binding => ({
  control: { ...range, type: 'count', ...value },
  // An emptied number input gives null.
  isSet: () => (value.get() ?? undefined) !== usual,
  reset: () => value.set(usual),
});

const toggle = (value: Value<boolean>): Binding => ({
  control: { type: 'switch', ...value },
  isSet: value.get,
  reset: () => value.set(false),
  turnOn: () => value.set(true),
});

const choice = <Name extends string>(
  value: Value<Name>,
  usual: NoInfer<Name>,
  choices: readonly Choice[],
): Binding => ({
  control: { type: 'choice', choices, get: value.get, set: (chosen) => value.set(chosen as Name) },
  isSet: () => value.get() !== usual,
  reset: () => value.set(usual),
});

/** The options of the job form, in the order in which “Add option” lists them. */
export function jobOptions(draft: SubmitDraft): readonly OptionGroup[] {
  const field = <Key extends keyof SubmitDraft>(key: Key): Value<SubmitDraft[Key]> => ({
    get: () => draft[key],
    set: (value) => (draft[key] = value),
  });
  const copiedText = (key: KeysOf<CopiedFields, string>): Binding =>
    text({ get: () => draft.copied[key] ?? '', set: (value) => (draft.copied[key] = value) });
  const copiedTexts = (key: KeysOf<CopiedFields, string[]>, separator: ' ' | '\n'): Binding =>
    text(
      {
        get: () => draft.copied[key]?.join(separator) ?? '',
        set: (value) => (draft.copied[key] = value.split(separator).filter((part) => part.trim() !== '')),
      },
      separator === '\n',
    );
  const copiedCount = (key: KeysOf<CopiedFields, number>): Binding =>
    count({ get: () => draft.copied[key], set: (value) => (draft.copied[key] = value) }, jobFields[key].kind);
  const copiedSwitch = (key: KeysOf<CopiedFields, boolean>): Binding =>
    toggle({ get: () => draft.copied[key] === true, set: (on) => (draft.copied[key] = on) });
  const requiredCount = (key: 'retries' | 'slots', usual: number): Binding =>
    count({ get: () => draft[key], set: (value) => (draft[key] = value ?? usual) }, jobFields[key].kind, usual);
  const list = (kind: ListKind): Binding => ({
    control: { type: 'list', kind },
    isSet: () => draft.each === kind,
    reset: () => (draft.each = 'once'),
    turnOn: () => (draft.each = kind),
  });
  const schedule = (kind: ScheduleTime['type']): Binding => ({
    control: { type: 'schedule' },
    isSet: () => draft.when === kind,
    reset: () => (draft.when = 'now'),
    turnOn: () => (draft.when = kind),
  });
  const project = toggle({
    get: () => draft.project !== undefined,
    set: (on) => (draft.project = on ? { workdir: '.' } : undefined),
  });
  const priorities = [
    { value: 'high', word: t('newJob.priorityHigh') },
    { value: '', word: t('newJob.priorityNormal') },
    { value: 'low', word: t('newJob.priorityLow') },
  ];
  const policies = Object.entries(policyLabels()).map(([value, word]) => ({ value, word }));
  const hasManyTasks = (): boolean => draft.each !== 'once';

  return [
    {
      title: t('newJob.howOften'),
      options: [
        option('lines', t('newJob.eachLine'), list('lines')),
        option('rows', t('newJob.eachRow'), list('rows'), { hint: t('newJob.rowsFormats') }),
        option('numbers', t('newJob.numbers'), list('range')),
        option('queue', t('newJob.eachMessage'), list('messages')),
        option('matrix', t('newJob.matrix'), copiedTexts('matrix', '\n'), { placeholder: 'lr=0.1,0.01\nseed=1-5' }),
        option('split', t('newJob.splitBy'), copiedText('split'), { placeholder: '30s, 20pages, 100M' }),
        option('batch', t('newJob.batch'), copiedCount('batch')),
        option('asWritten', t('newJob.asWritten'), copiedSwitch('asWritten')),
        option('newOnly', t('newJob.onlyNew'), toggle(field('newOnly')), {
          applies: () => hasManyTasks() && draft.each !== 'messages',
        }),
        option('firstOnly', t('newJob.onlyFirst'), toggle(field('firstOnly')), { applies: () => false }),
      ],
    },
    {
      title: t('common.when'),
      options: [
        option('every', t('newJob.schedule'), schedule('every'), { hint: t('newJob.scheduleHint') }),
        option('at', t('newJob.onceLater'), schedule('at'), { hint: t('newJob.onceLaterHint') }),
        option('watch', t('newJob.forNewFiles'), schedule('watch'), { hint: t('newJob.forNewFilesHint') }),
        option('after', t('newJob.beginAfterJob'), text(field('after')), { placeholder: t('newJob.afterPlaceholder') }),
        option('priority', t('common.priority'), choice(field('priority'), '', priorities)),
        option('atOnce', t('newJob.tasksAtOnce'), copiedCount('atOnce'), {
          hint: t('newJob.parallelHint'),
          placeholder: t('newJob.parallelPlaceholder'),
        }),
        option('lock', t('common.lock'), text(field('lock')), { hint: t('newJob.lockHint') }),
      ],
    },
    {
      title: t('newJob.files'),
      options: [
        option('inputs', t('newJob.sharedInputs'), text(field('inputs'), true), { placeholder: 'settings.json' }),
        option('project', t('newJob.sendAsProject'), project),
        option('onlyNamed', t('newJob.sendOnlyNamed'), copiedSwitch('onlyNamed')),
        option('exclude', t('newJob.doNotSend'), text(field('exclude'), true), {
          hint: t('newJob.excludeHint'),
          placeholder: 'node_modules',
        }),
        option('gitignore', t('newJob.useGitignore'), toggle(field('gitignore'))),
        option('gather', t('newJob.resultsOfJob'), text(field('gather')), {
          hint: t('newJob.resultsOfJobHint', { placeholder: '{results}' }),
          placeholder: t('newJob.resultsOfJobPlaceholder'),
        }),
        option('outputs', t('newJob.bringBack'), text(field('outputs'), true), {
          placeholder: t('newJob.allOutputs'),
          applies: () => !draft.noOutput,
        }),
        option('noOutput', t('newJob.noOutputs'), toggle(field('noOutput'))),
        option('stdoutTo', t('newJob.stdoutTo'), copiedText('stdoutTo'), { placeholder: '{stem}.txt' }),
        option('overwrite', t('newJob.overwrite'), toggle(field('overwrite'))),
        option(
          'apply',
          t('newJob.keepOriginals'),
          toggle({
            get: () => draft.copied.apply === false,
            set: (on) => (draft.copied.apply = on ? false : undefined),
          }),
          { hint: t('newJob.keepOriginalsHint') },
        ),
        option('allowDamaged', t('newJob.allowDamaged'), copiedSwitch('allowDamaged'), {
          applies: () => Boolean(draft.copied.verify),
        }),
        option('private', t('newJob.private'), copiedSwitch('private')),
        option('public', t('newJob.public'), copiedSwitch('public')),
      ],
    },
    {
      title: t('common.where'),
      options: [
        option('needs', t('newJob.itNeeds'), text(field('needs')), {
          placeholder: 'gpu, ram>=8G, os=linux, tag:studio, ffmpeg>=6',
        }),
        option('prefer', t('newJob.prefer'), machines(field('prefer'), { takesRequirements: true }), {
          hint: t('newJob.preferHint'),
        }),
        option('notOn', t('common.neverOn'), machines(field('notOn'))),
        option('realHome', t('newJob.realHome'), copiedSwitch('realHome'), { hint: t('newJob.realHomeHint') }),
        option('memory', t('common.memoryPerTask'), text(field('memory')), {
          hint: t('newJob.atMost'),
          placeholder: t('newJob.memoryPlaceholder'),
        }),
        option('cores', t('common.coresPerTask'), copiedCount('cores'), { placeholder: t('newJob.coresPlaceholder') }),
        option('gpus', t('newJob.gpus'), copiedCount('gpus')),
        option('slots', t('common.slotsPerTask'), requiredCount('slots', 1)),
        option('assign', t('newJob.whoAssigns'), choice(field('assign'), 'coordinator', assignerChoices()), {
          hint: t('newJob.whoAssignsHint'),
        }),
        option('policy', t('newJob.chooseBy'), choice(field('policy'), 'fastest', policies), {
          applies: () => draft.assign !== 'decentralized',
        }),
      ],
    },
    {
      title: t('newJob.ifItFails'),
      options: [
        option('retries', t('common.retries'), requiredCount('retries', 0)),
        option('timeout', t('newJob.timeoutLabel'), text(field('timeoutMinutes')), {
          placeholder: t('newJob.noLimit'),
        }),
        option('timeoutUsual', t('newJob.relativeTimeoutLabel'), copiedCount('timeoutUsual'), {
          placeholder: '5',
          applies: hasManyTasks,
        }),
        option('stopAfter', t('newJob.haltLabel'), text(field('stopAfter')), {
          placeholder: t('newJob.haltPlaceholder'),
          applies: hasManyTasks,
        }),
        option('repeatable', t('newJob.repeatable'), copiedSwitch('repeatable'), { hint: t('newJob.repeatableHint') }),
        option('once', t('newJob.atMostOnce'), copiedSwitch('once'), { hint: t('newJob.atMostOnceHint') }),
        option('race', t('newJob.race'), copiedSwitch('race')),
      ],
    },
    {
      title: t('newJob.programTitle'),
      options: [
        option('env', t('common.environment'), text(field('env'), true), { placeholder: t('newJob.envPlaceholder') }),
        option('with', t('newJob.packages'), copiedTexts('with', ' '), { placeholder: 'ffmpeg python=3.12 numpy' }),
        option('solveAgain', t('newJob.solveAgain'), copiedSwitch('solveAgain'), {
          applies: () => Boolean(draft.copied.with?.length || draft.copied.download),
        }),
        option('setup', t('newJob.setup'), copiedText('setup'), { placeholder: 'npm ci' }),
        option('state', t('newJob.stateFolder'), copiedText('state'), { placeholder: 'checkpoints' }),
        option('keepRunning', t('newJob.keepRunning'), copiedSwitch('keepRunning')),
        option('replicas', t('newJob.replicas'), copiedCount('replicas')),
        option('port', t('newJob.port'), copiedCount('port')),
      ],
    },
    {
      title: t('newJob.whenItEnds'),
      options: [
        option('onEnd', t('newJob.onEnd'), copiedText('onEnd')),
        option('webhook', t('newJob.webhook'), copiedText('webhook'), { placeholder: 'https://' }),
        option('resultsTo', t('newJob.notifyQueue'), text(field('resultsTo')), { placeholder: t('newJob.itsName') }),
      ],
    },
  ];
}

/** Lower-case words, in which “ä”, “ae” and “a” are the same. */
const wordsOf = (text: string): readonly string[] =>
  text
    .toLowerCase()
    .normalize('NFD')
    .replaceAll(/\p{M}|(?<=[aou])e/gu, '')
    .match(/[\p{L}\d]+/gu) ?? [];

/** The longest ending, as in “lists” or “tägliche”, that a typed word may add to one of an option's words. */
const endingMax = 3;

/** The options that apply to the job and have every typed word, in their texts or among their other words. */
export function findOptions(groups: readonly OptionGroup[], typed: string): readonly OptionGroup[] {
  const words = wordsOf(typed);
  const otherWords = (id: string): readonly string[] => wordsForOption(id).flatMap(wordsOf);
  const isMeant = (id: string, word: string): boolean =>
    otherWords(id).some((other) => word.startsWith(other) && word.length <= other.length + endingMax);
  const matches = ({ id, label, hint, placeholder, control }: JobOption): boolean => {
    const choices = control.type === 'choice' ? control.choices.map(({ word }) => word) : [];
    const searched = wordsOf([id, label, hint, placeholder, ...choices, ...otherWords(id)].join(' ')).join(' ');
    return words.every((word) => searched.includes(word) || isMeant(id, word));
  };
  // Enter takes the first match, so an option's name and its other words count more than its examples.
  const score = ({ id, label }: JobOption): number => {
    if (wordsOf(id).join('') === words.join('')) return 3;
    if (words.every((word) => isMeant(id, word))) return 2;
    const name = wordsOf(`${id} ${label}`).join(' ');
    return Number(words.every((word) => name.includes(word)));
  };
  const bestScore = ({ options }: OptionGroup): number => Math.max(...options.map(score));
  return groups
    .map(({ title, options }) => ({
      title,
      options: options
        .filter((each) => each.applies?.() !== false && matches(each))
        .sort((one, other) => score(other) - score(one)),
    }))
    .filter(({ options }) => options.length > 0)
    .sort((one, other) => bestScore(other) - bestScore(one));
}
