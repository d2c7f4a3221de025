import { EventEmitter } from 'node:events';
import { Help, type Command, type HelpContext } from 'commander';
import { commandPath, descendantsOf } from './command-tree.ts';
import { examplesOf } from './examples.ts';
import { commonCommands, commonFlagsOf, flagSummaryOf } from './short-help-entries.ts';

type Row = readonly [term: string, description: string];

const width = 80;
const examplesMax = 4;

const help = new Help();
help.prepareContext({ helpWidth: width });

/** Makes every command print its short help whenever commander would print the complete one. */
export function useShortHelp(program: Command): void {
  for (const command of [program, ...descendantsOf(program)]) {
    // Replacing only `formatHelp` would still print the texts of `addHelpText`.
    command.outputHelp = (context?: HelpContext | ((text: string) => string)) => {
      const { writeOut, writeErr } = command.configureOutput();
      const write = typeof context === 'object' && context.error ? writeErr : writeOut;
      const sections = command === program ? programSections(program) : commandSections(command);
      write?.(`${sections.filter((section) => section !== '').join('\n\n')}\n`);
    };
  }
}

function programSections(program: Command): string[] {
  const rowsOf = (name: string): Row[] =>
    program.commands.filter((command) => command.name() === name).map(subcommandRow);
  const groups = Object.entries(commonCommands);
  const termWidth = widestTerm(groups.flatMap(([, names]) => names.flatMap(rowsOf)));
  return [
    ...introduction(program),
    ...groups.map(([heading, names]) => table(heading, names.flatMap(rowsOf), termWidth)),
    exampleList(examplesOf(program)),
    [
      'Run “skein COMMAND -h” for a command’s examples and common options.',
      `Run “skein --help” for all ${program.commands.length} commands, and for options such as --json.`,
    ].join('\n'),
  ];
}

function commandSections(command: Command): string[] {
  const examples = examplesOf(command);
  const flags = commonFlagsOf(command);
  const flagCount = command.options.filter(({ hidden }) => !hidden).length;
  const hasMoreDetails =
    examples.length > examplesMax ||
    flags.some((flag) => flagSummaryOf(command, flag) !== undefined) ||
    (command instanceof EventEmitter && command.listenerCount('afterHelp') > 0);
  const omitted = flags.length < flagCount ? `all ${flagCount} options` : hasMoreDetails ? 'more details' : null;
  return [
    ...introduction(command),
    exampleList(examples.slice(0, examplesMax)),
    table(
      'Arguments:',
      help.visibleArguments(command).map((argument) => [argument.name(), help.argumentDescription(argument)]),
    ),
    commonFlagTable('Options:', command),
    table('Commands:', command.commands.map(subcommandRow)),
    omitted === null ? '' : `Run “skein ${commandPath(command)} --help” for ${omitted}.`,
  ];
}

/** The command's common flags, each with its short description. */
export function commonFlagTable(heading: string, command: Command): string {
  return table(
    heading,
    commonFlagsOf(command).map((flag) => [flag.flags, flagSummaryOf(command, flag) ?? help.optionDescription(flag)]),
  );
}

const introduction = (command: Command): string[] => [
  `Usage: ${help.commandUsage(command)}`,
  help.boxWrap(command.description(), width),
];

const subcommandRow = (command: Command): Row => [command.name(), help.subcommandDescription(command)];

const exampleList = (examples: readonly string[]): string => ['Examples:', ...examples].join('\n  ');

const widestTerm = (rows: readonly Row[]): number => Math.max(...rows.map(([term]) => term.length));

function table(heading: string, rows: readonly Row[], termWidth = widestTerm(rows)): string {
  if (rows.length === 0) return '';
  return [heading, ...rows.map(([term, description]) => help.formatItem(term, termWidth, description, help))].join(
    '\n',
  );
}
