import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { ownProgram } from '../../../shared/domain/accept-limits.ts';
import { allowedCharsMax, resultsWord, type AllowedCommand } from '../../../shared/domain/allowed-commands.ts';
import { usage } from '../../../shared/domain/failure.ts';
import { startsOthers } from '../../../shared/domain/starter-programs.ts';
import { blanksOf, filled } from '../job-files/blanks.ts';
import { entriesOf, placeIn, type TextEntry } from '../job-files/job-text.ts';
import { wordsOf } from '../job-files/typed-values.ts';
import { wordingOf } from '../jobs/submit/wording.ts';

/** What a job is repeated for, as far as that changes its command. A table changes nothing: its columns have names. */
const repeated: Readonly<Record<string, CheckedSubmission['each']>> = {
  'each-file': { type: 'files', globs: [] },
  'each-line': { type: 'lines', lines: [] },
  'each-message': { type: 'messages', queue: '' },
  'each-machine': { type: 'machines' },
  array: { type: 'range', from: 1, to: 1, step: 1 },
};

/**
 * The commands of a saved job, one for each of its steps, with those blanks left open that give nobody more than the command shows. The
 * others keep their usual values. Throws `bad-input` where a command cannot be allowed as it is, with the reason.
 */
export async function commandsOf(name: string, text: string): Promise<readonly AllowedCommand[]> {
  const place = placeIn(name);
  const entries = entriesOf(text, place);
  const blanks = blanksOf(entries, place);
  const raw = stepsIn(entries).map((step) => wordsOf(commandIn(step)));
  const numbers = blanks.filter(({ name: blank, value }) => isNumber(blank, value, raw)).map((blank) => blank.name);
  const words = blanks.flatMap(({ name: blank }) =>
    !numbers.includes(blank) && raw.every((argv) => isOwnArgument(blank, argv)) ? [blank] : [],
  );
  const given = new Map([...numbers, ...words].map((blank) => [blank, `{${blank}}`]));
  for (const { name: blank, value } of blanks) {
    if (given.has(blank) || value !== null) continue;
    if (raw.some((argv) => argv.some((word) => word.includes(`{${blank}}`))))
      refuse(
        name,
        `whoever fills in “${blank}” could have it run anything`,
        `Give “${blank}” a default, which it then keeps here.`,
      );
    given.set(blank, '');
  }
  const steps = stepsIn(filled(entries, blanks, Object.fromEntries(given), place));
  const commands = steps.map((step) => {
    const argv = checkedArgv(name, step);
    const isOpen = (blank: string): boolean => argv.some((word) => word.includes(`{${blank}}`));
    const input = step.some(({ key }) => key === 'each-message');
    return { name, argv, numbers: numbers.filter(isOpen), words: words.filter(isOpen), input };
  });
  if (JSON.stringify(commands).length > allowedCharsMax)
    refuse(
      name,
      'its command is too long to be told to all machines',
      'Put a part of it into a program of this machine.',
    );
  return commands;
}

/** The keys of each step, with those beside the steps that it does not have itself. */
function stepsIn(entries: readonly TextEntry[]): readonly (readonly TextEntry[])[] {
  const steps = entries.find(({ key }) => key === 'steps');
  const beside = entries.filter((entry) => entry !== steps);
  return steps === undefined
    ? [beside]
    : steps.entries.map(({ entries: own }) => [
        ...own,
        ...beside.filter(({ key }) => key === 'env' || !own.some((entry) => entry.key === key)),
      ]);
}

const commandIn = (step: readonly TextEntry[]): TextEntry =>
  step.find(({ key }) => key === 'command') ?? { key: 'command', value: [], entries: [], line: 1 };

/** Digits that end where the text around them goes on. */
const isNumber = (blank: string, value: string | null, commands: readonly (readonly string[])[]): boolean =>
  /^\d{1,15}$/.test(value ?? '') &&
  commands.every(([program = '', ...words]) => {
    const ends = words.flatMap((word) => word.split(`{${blank}}`).slice(1));
    return !program.includes(`{${blank}}`) && !ends.some((end) => /^[\d{]/.test(end));
  });

/** Of a program that starts others any word may be one of these. */
const isOwnArgument = (blank: string, [program = '', ...words]: readonly string[]): boolean =>
  !program.includes(`{${blank}}`) &&
  words.every((word) => !word.includes(`{${blank}}`) || (word === `{${blank}}` && !startsOthers(program)));

function checkedArgv(name: string, step: readonly TextEntry[]): readonly string[] {
  const said = wordsOf(commandIn(step));
  const each = step.flatMap(({ key }) => repeated[key] ?? [])[0] ?? { type: 'once' };
  const isTable = step.some(({ key }) => key === 'each-row');
  if (step.some(({ key }) => key === 'env'))
    refuse(name, 'it sets variables, which can have any program load other code', 'Choose its program instead.');
  // An owner who reads a command has to see all of it, in the order in which it stands.
  if (said.some((word) => /[^\P{C}\n\t]/u.test(word)))
    refuse(name, 'there are characters in its command that nobody sees', 'Choose its program instead.');
  const results = said.filter((word) => word.includes(resultsWord));
  if (results.some((word) => word !== resultsWord))
    refuse(
      name,
      'the names of results become part of a text in its command, and mean there what its program makes of them',
      `Give them as arguments of their own: sh -c 'cat "$@" > all.txt' sh {results}`,
    );
  if (results.length > 1)
    refuse(name, 'it names the results twice, and nobody could tell where they end', 'Name them once.');
  const argv = isTable ? said : wordingOf({ argv: said, outputs: [], env: {}, each }, null).argv;
  const [program] = argv;
  if (program === undefined) throw usage(`“${name}” has no command.`, 'See what is in it: skein saved NAME');
  if (!ownProgram(program).ok)
    refuse(
      name,
      `${program} comes with the files of the job, and whoever submits it chooses what is in them`,
      'Install the program on this machine, and have the job call it by its name.',
    );
  return argv;
}

function refuse(name: string, why: string, hint: string): never {
  throw usage(`“${name}” cannot be allowed: ${why}.`, hint);
}
