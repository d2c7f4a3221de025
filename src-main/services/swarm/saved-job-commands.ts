import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { parseLocalExecutable } from '../../../shared/domain/accept-limits.ts';
import { allowedCharsMax, resultsPlaceholder, type AllowedCommand } from '../../../shared/domain/allowed-commands.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { isCommandLauncher } from '../../../shared/domain/command-launchers.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseTemplateFields, fillTemplateFields } from '../job-files/template-fields.ts';
import { parseJobFileEntries, lineLocatorFor, type JobFileEntry } from '../job-files/yaml-entries.ts';
import { entryAsArgv } from '../job-files/entry-values.ts';
import { buildCommandTemplate } from '../jobs/submit/parse/command-template.ts';
import { literalTemplate } from '../jobs/submit/parse/literal-template.ts';

/** The `each` mode for every job file key that affects the command. `each-row` is absent because its columns are named. */
const eachByKey: Readonly<Record<string, CheckedSubmission['each']>> = {
  'each-file': { type: 'files', globs: [] },
  'each-line': { type: 'lines', lines: [] },
  'each-message': { type: 'messages', queue: '' },
  'each-machine': { type: 'machines' },
  array: { type: 'range', from: 1, to: 1, step: 1 },
};

/**
 * Returns the commands of a saved job, one per step. Parameters stay open if no value for them could do more than the
 * command shows; the others are fixed to their defaults. Throws `bad-input`, with the reason, if a command cannot be
 * allowed as it is.
 */
export async function deriveSavedJobCommands(name: string, text: string): Promise<readonly AllowedCommand[]> {
  const location = lineLocatorFor(name);
  const entries = parseJobFileEntries(text, location);
  const blanks = parseTemplateFields(entries, location);
  const raw = resolveSteps(entries).map((step) => entryAsArgv(commandEntry(step)));
  const numbers = blanks
    .filter(({ name: blank, value }) => isNumericParameter(blank, value, raw))
    .map((blank) => blank.name);
  const words = blanks.flatMap(({ name: blank }) =>
    !numbers.includes(blank) && raw.every((argv) => isOwnArgument(blank, argv)) ? [blank] : [],
  );
  const substitutions = new Map([...numbers, ...words].map((blank) => [blank, `{${blank}}`]));
  for (const { name: blank, value } of blanks) {
    if (substitutions.has(blank) || value !== null) continue;
    if (raw.some((argv) => argv.some((word) => word.includes(`{${blank}}`))))
      refuse(name, msg('swarm.fieldRunsAnything', { field: blank }), msg('swarm.giveFieldDefault', { field: blank }));
    substitutions.set(blank, '');
  }
  const steps = resolveSteps(fillTemplateFields(entries, blanks, Object.fromEntries(substitutions), location));
  const commands = steps.map((step) => {
    const argv = checkedArgv(name, step);
    const isOpen = (blank: string): boolean => argv.some((word) => word.includes(`{${blank}}`));
    const input = step.some(({ key }) => key === 'each-message');
    return { name, argv, numbers: numbers.filter(isOpen), words: words.filter(isOpen), input };
  });
  if (JSON.stringify(commands).length > allowedCharsMax)
    refuse(name, msg('swarm.commandTooLong'), msg('swarm.moveIntoScript'));
  return commands;
}

/** Returns each step's keys, plus the top-level keys that it does not override. */
function resolveSteps(entries: readonly JobFileEntry[]): readonly (readonly JobFileEntry[])[] {
  const steps = entries.find(({ key }) => key === 'steps');
  const topLevel = entries.filter((entry) => entry !== steps);
  return steps === undefined
    ? [topLevel]
    : steps.entries.map(({ entries: own }) => [
        ...own,
        ...topLevel.filter(({ key }) => key === 'env' || !own.some((entry) => entry.key === key)),
      ]);
}

const commandEntry = (step: readonly JobFileEntry[]): JobFileEntry =>
  step.find(({ key }) => key === 'command') ?? { key: 'command', value: [], entries: [], line: 1 };

/**
 * Whether a parameter's default is a number, and every use of it is outside the executable and followed by something
 * other than a digit or parameter.
 */
const isNumericParameter = (blank: string, value: string | null, commands: readonly (readonly string[])[]): boolean =>
  /^\d{1,15}$/.test(value ?? '') &&
  commands.every(([program = '', ...words]) => {
    const ends = words.flatMap((word) => word.split(`{${blank}}`).slice(1));
    return !program.includes(`{${blank}}`) && !ends.some((end) => /^[\d{]/.test(end));
  });

/**
 * Whether a parameter is only used as a whole argument, and never of an executable that starts other programs, where
 * any argument could name one.
 */
const isOwnArgument = (blank: string, [program = '', ...words]: readonly string[]): boolean =>
  !program.includes(`{${blank}}`) &&
  words.every((word) => !word.includes(`{${blank}}`) || (word === `{${blank}}` && !isCommandLauncher(program)));

function checkedArgv(name: string, step: readonly JobFileEntry[]): readonly string[] {
  const commandArgs = entryAsArgv(commandEntry(step));
  const each = step.flatMap(({ key }) => eachByKey[key] ?? [])[0] ?? { type: 'once' };
  const isTable = step.some(({ key }) => key === 'each-row');
  if (step.some(({ key }) => key === 'env'))
    refuse(name, msg('swarm.setsEnvironment'), msg('swarm.allowProgramInstead'));
  // Reject invisible and reordering characters: an owner reviewing a command must see all of it, in its real order.
  if (commandArgs.some((word) => /[^\P{C}\n\t]/u.test(word)))
    refuse(name, msg('swarm.invisibleCharacters'), msg('swarm.allowProgramInstead'));
  const results = commandArgs.filter((word) => word.includes(resultsPlaceholder));
  if (results.some((word) => word !== resultsPlaceholder))
    refuse(
      name,
      msg('swarm.resultsInString'),
      msg('swarm.passAsArguments', { example: `sh -c 'cat "$@" > all.txt' sh {results}` }),
    );
  if (results.length > 1) refuse(name, msg('swarm.resultsUsedTwice'), msg('swarm.useResultsOnce'));
  const input = { argv: commandArgs, outputs: [], env: {}, each };
  const hasList = each.type !== 'once' || step.some(({ key }) => key === 'each' || key === 'replicas');
  const { argv } = isTable ? input : hasList ? buildCommandTemplate(input, null) : literalTemplate(input);
  const [program] = argv;
  if (program === undefined) throw usageError(msg('swarm.savedJobHasNoCommand', { name }), msg('swarm.showSavedJob'));
  if (!parseLocalExecutable(program).ok)
    refuse(name, msg('swarm.programIsInput', { program }), msg('swarm.installProgram'));
  return argv;
}

function refuse(name: string, why: Text, hint: Text): never {
  throw usageError(msg('swarm.cannotAllow', { name, why }), hint);
}
