/** Finds misspelt placeholders, lists that the command does not use, and GNU Parallel's syntax. */
import { findClosestWord } from '../../../../../shared/domain/did-you-mean.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { pathPlaceholders, placeholdersIn } from '../../../common/placeholders.ts';
import type { FilePlaceholder } from '../../../programs/planning.ts';
import { parseDimensions } from '../parse/combinations.ts';
import { formatPlaceholders } from '../parse/command-template.ts';
import { findColumn } from '../parse/table-parser.ts';
import type { ResolvedJob } from '../plan/submission-plan.ts';
import type { Mistake } from './mistake.ts';
import { namesInCode } from './names-in-code.ts';

export function commandMistakes(job: ResolvedJob, ofPrograms: readonly FilePlaceholder[]): readonly Mistake[] {
  const { asked, submission } = job;
  const isForElements = submission.each.type !== 'once' && submission.each.type !== 'machines';
  // A program that plans the tasks brings placeholders of its own, which are not known yet.
  const hasKnownPlaceholders =
    (isForElements || submission.matrix !== undefined) && projectProgramOf(submission) === undefined;
  return [
    ...leadingAssignment(asked.argv),
    ...argumentLists(asked.argv),
    ...(hasKnownPlaceholders ? unknownPlaceholders(job, ofPrograms) : []),
    ...unusedLists(job),
  ];
}

/** Only a shell takes this for a variable. As a program's name, every member would see its value. */
function leadingAssignment([program = '']: readonly string[]): readonly Mistake[] {
  const name = /^([A-Za-z_]\w*)=/.exec(program)?.[1];
  if (name === undefined) return [];
  return [{ problem: msg('submit.startsWithVariable', { name }), remedy: msg('submit.startWithEnv', { name }) }];
}

function argumentLists(argv: readonly string[]): readonly Mistake[] {
  if (argv.some((word) => /(?:\b|_)(?:parallel|parset)(?:\s|$)/.test(word))) return [];
  const separator = argv.slice(0, -1).find((word) => /^:{3,4}\+?$/.test(word));
  if (separator === undefined) return [];
  return [
    { problem: msg('submit.noArgumentLists', { separator }), remedy: msg('submit.useList', { placeholder: '{x}' }) },
  ];
}

function unusedLists({ submission, template }: ResolvedJob): readonly Mistake[] {
  const { argv, outputs, env, unusedElement } = template;
  const used = placeholdersIn([...argv, ...outputs, ...Object.values(env)]);
  const mistakes = parseDimensions(submission.matrix)
    .map(({ name }) => name)
    .filter((name) => !used.includes(name))
    .map((name) => ({
      problem: msg('submit.listUnused', { placeholder: `{${name}}` }),
      remedy: msg('submit.useListOrArray', { placeholder: `{${name}}` }),
    }));
  // A task over files is given only its own, so its script can find it without its name.
  const namesItsResults = submission.each.type === 'files' && placeholdersIn(outputs).length > 0;
  const readsIndex = argv.some((word) => word.includes('SKEIN_INDEX'));
  if (unusedElement === undefined || namesItsResults || readsIndex) return mistakes;
  const remedy = msg('submit.useListOrArray', { placeholder: unusedElement });
  return [...mistakes, { problem: msg('submit.elementUnused', { element: unusedElement }), remedy }];
}

/** Other braces, as in JSON, `{a,b}` or `{ …; }`, cannot be meant as a placeholder. */
const mayBePlaceholder = (name: string): boolean => /^(?:[\p{L}_][\p{L}\p{N}_ -]*|\d+|[#%])$/u.test(name);

function unknownPlaceholders(job: ResolvedJob, ofPrograms: readonly FilePlaceholder[]): readonly Mistake[] {
  const { asked, submission, table } = job;
  const texts = [...asked.argv, ...submission.outputs];
  const values = Object.values(submission.env);
  const ownNames = [...(table?.columns ?? []), ...parseDimensions(submission.matrix).map(({ name }) => name)];
  const builtIn = builtInNames(job, ofPrograms);
  const known = [...ownNames.filter((name) => name !== ''), ...builtIn];
  const isKnown = (name: string): boolean =>
    known.includes(name) || name === 'results' || (table !== null && findColumn(table, name) !== null);
  const used = new Set(placeholdersIn([...texts, ...values]));
  const unusedOwnNames = ownNames.filter((name) => !used.has(name));
  const inCode = namesInCode(asked.argv);

  const isMistake = (name: string): boolean => {
    if (inCode.has(name)) return isSwapOf(known, name) || (name.length > 3 && closestOf(unusedOwnNames, name) !== null);
    const isWholeWord = [...texts, ...values].some((text) => text.split(/\s+/).includes(`{${name}}`));
    // Within a word, a number may be a regular expression's count.
    if (isWholeWord || /^\d+$/.test(name)) return isWholeWord;
    if (name === '#' || name === '%' || closestOf(known, name) !== null) return true;
    return ownNames.length > 0 && placeholdersIn(texts).includes(name);
  };
  return [...used]
    .filter((name) => mayBePlaceholder(name) && !isKnown(name) && isMistake(name))
    .map((name) => ({
      problem: msg('submit.unknownPlaceholder', { placeholder: `{${name}}` }),
      remedy: remedyFor(name, known),
    }));
}

function builtInNames(
  { submission: { each } }: ResolvedJob,
  ofPrograms: readonly FilePlaceholder[],
): readonly string[] {
  switch (each.type) {
    case 'files':
      return [
        'file',
        'name',
        'stem',
        'ext',
        'index',
        ...Object.keys(pathPlaceholders('')),
        ...ofPrograms.map(({ name }) => name),
      ];
    case 'lines':
    case 'messages':
      return ['line', 'index'];
    default:
      return ['index'];
  }
}

function remedyFor(name: string, known: readonly string[]): Mistake['remedy'] {
  if (name === '#' || name === '%') return msg('submit.useIndex', { placeholder: '{index}' });
  const meant = closestOf(known, name);
  return meant === null
    ? msg('submit.placeholderList', formatPlaceholders(known.filter(mayBePlaceholder)))
    : msg('submit.meantPlaceholder', { placeholder: `{${meant}}` });
}

/** Any name of one or two letters is close to any other. */
function closestOf(names: readonly string[], typed: string): string | null {
  const candidates = names.filter((name) => name.length > 2);
  const closest = findClosestWord(
    candidates.map((name) => name.toLowerCase()),
    typed.toLowerCase(),
  );
  return candidates.find((name) => name.toLowerCase() === closest) ?? null;
}

/** Whether two letters of one of the names have changed places. In code, other near misses are ordinary words, such as `next` or `files`. */
function isSwapOf(names: readonly string[], typed: string): boolean {
  const lettersOf = (word: string): string => word.split('').sort().join('');
  return (
    closestOf(
      names.filter((name) => lettersOf(name) === lettersOf(typed)),
      typed,
    ) !== null
  );
}
