/** The page of commands and flags, read from the commander program. */
import { Command, Help } from 'commander';
import type { CliEnvironment } from '../../src-main/hosts/cli/cli-context.ts';
import { addCommands } from '../../src-main/hosts/cli/command-registry.ts';
import { useCompleteHelp } from '../../src-main/hosts/cli/help/complete-help.ts';
import { runCli } from '../../src-main/hosts/cli/run-cli.ts';
import { blocks, code, plain, table, textBlock } from './markdown.ts';

const help = new Help();

/** Returns the command line with all its commands and without their actions. */
export async function loadProgram(): Promise<Command> {
  const program = new Command('skein');
  await addCommands(program, () => async () => undefined, undefined);
  useCompleteHelp(program);
  return program;
}

/** The help text of a command's long flag, as Markdown. Throws if there is no such flag. */
export function describeFlag(program: Command, path: string, flag: string): string {
  const command = withDescendants(program).find((each) => pathOf(each) === path);
  const option = command?.options.find(({ long }) => long === flag);
  if (option === undefined) throw new Error(`${path} has no flag ${flag}`);
  return plain(help.optionDescription(option));
}

export async function commandsPage(program: Command): Promise<string> {
  const groups = [
    ...help.groupItems([...program.commands], subcommandsOf(program), (each) => each.helpGroup() || 'All commands'),
  ].map(([heading, commands]) => ({ title: plain(heading.replace(/:$/, '')), commands }));
  return blocks(
    'To see the same text in a terminal, run `skein COMMAND --help`. `skein COMMAND -h` shows only examples and the common flags.',
    table(
      ['group', 'commands'],
      groups.map(({ title, commands }) => [title, commands.map((each) => linkTo(each)).join(', ')]),
    ),
    '## Global flags',
    'Every command accepts these flags.',
    table(['flag', 'description'], await globalFlags()),
    ...groups.flatMap(({ title, commands }) => [`## ${title}`, ...commands.flatMap(withDescendants).map(section)]),
  );
}

const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

const linkTo = (command: Command): string => `[${command.name()}](#${pathOf(command).replaceAll(' ', '-')})`;

/** The visible subcommands, without the `help` command that commander would add. */
const subcommandsOf = (command: Command): Command[] =>
  help.visibleCommands(command).filter((each) => command.commands.includes(each));

const withDescendants = (command: Command): Command[] => [command, ...subcommandsOf(command).flatMap(withDescendants)];

function section(command: Command): string {
  const path = pathOf(command);
  const [summary = '', ...details] = command.description().split('\n\n');
  const options = help.visibleOptions(command).filter((option) => command.options.includes(option));
  const optionGroups = help.groupItems([...command.options], options, (option) => option.helpGroupHeading ?? '');
  const aliases = command.aliases().map(code).join(', ');
  return blocks(
    `${command.parent?.parent ? '####' : '###'} ${path}`,
    plain(summary)
      .replace(/^./, (first) => first.toUpperCase())
      .replace(/(?<=[^.])$/, '.'),
    textBlock(`${path} ${options.length === 0 ? command.usage().replace(/\[options] ?/, '') : command.usage()}`.trim()),
    aliases === '' ? '' : `Alias: ${aliases}`,
    ...details.map(helpBlock),
    table(
      ['argument', 'description'],
      help.visibleArguments(command).map((each) => [code(each.name()), plain(help.argumentDescription(each))]),
    ),
    ...[...optionGroups].flatMap(([heading, group]) => [
      heading === '' ? '' : `**${plain(heading.replace(/:$/, ''))}**`,
      table(
        ['flag', 'description'],
        group.map((option) => [code(option.flags), plain(help.optionDescription(option))]),
      ),
    ]),
    table(
      ['subcommand', 'description'],
      subcommandsOf(command).map((each) => [linkTo(each), plain(help.subcommandDescription(each))]),
    ),
    helpBlock(additionalHelp(command)),
  );
}

/** Help with indented examples keeps its layout; other help becomes ordinary paragraphs. */
const helpBlock = (text: string): string =>
  /^ /m.test(text) ? textBlock(text) : blocks(...text.split(/\n{2,}/).map(plain));

/** The text from `addHelpText`. Commander has no getter for it, so this prints the help with an empty main part. */
function additionalHelp(command: Command): string {
  let text = '';
  command.configureHelp({ formatHelp: () => '' });
  command.configureOutput({ writeOut: (part) => void (text += part) }).outputHelp();
  return text.replace(/^\n+/, '').trimEnd();
}

/** `runCli` adds the global flags itself, so they are read from its help at a fixed width. */
async function globalFlags(): Promise<string[][]> {
  let text = '';
  const output = { columns: 100, write: (part: string) => void (text += part) };
  await runCli({ argv: ['--help'], env: {}, stdout: output, stderr: output } as unknown as CliEnvironment);
  const rows = [...text.matchAll(/^ {2}(-.+?) {2,}(.+(?:\n {4,}.+)*)$/gm)];
  if (rows.length === 0) throw new Error(`skein --help lists no flags:\n${text}`);
  return rows.map(([, flags = '', description = '']) => [code(flags), plain(description)]);
}
