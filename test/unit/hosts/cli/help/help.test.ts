import { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addCommands } from '../../../../../src-main/hosts/cli/command-registry.ts';
import { commandPath, descendantsOf } from '../../../../../src-main/hosts/cli/help/command-tree.ts';
import { examples, examplesOf } from '../../../../../src-main/hosts/cli/help/examples.ts';
import {
  commonFlags,
  commonFlagsOf,
  flagSummaries,
} from '../../../../../src-main/hosts/cli/help/short-help-entries.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
beforeAll(async () => {
  cli = await cliHarness(null);
});
afterAll(() => cli.stop());

/** All commands, with actions that only report which command was chosen. */
async function loadProgram(onAction: (command: Command) => void = () => undefined): Promise<Command> {
  const program = new Command('skein').option('--json').exitOverride();
  const action = async (...args: unknown[]): Promise<void> => onAction(args.at(-1) as Command);
  await addCommands(program, () => action, undefined);
  return program;
}

const program = await loadProgram();
const commands = new Map(descendantsOf(program).map((command) => [commandPath(command), command]));

/** The indented lines below a heading. */
const section = (text: string, heading: string): string[] =>
  new RegExp(`^${heading}:\\n((?: .*\\n)+)`, 'm').exec(text)?.[1]?.trimEnd().split('\n') ?? [];

const overlongLines = (text: string): string[] => text.split('\n').filter((line) => line.length > 80);

/** The arguments that a shell line passes to `skein`, up to any `--`, redirection or comment. */
function argumentsOf(example: string): string[] {
  const words = (example.match(/'[^']*'|[^\s()]+/g) ?? []).map((word) => word.replace(/^'(.*)'$/, '$1'));
  const own = words.slice(words.indexOf('skein') + 1);
  const end = own.findIndex((word) => ['--', '<', '>', '|', '#'].includes(word));
  return end < 0 ? own : own.slice(0, end);
}

describe.each([...commands])('skein %s', (path, command) => {
  const words = path.split(' ');
  const flags = command.options.filter(({ hidden }) => !hidden);

  it('shows usage, an example and at most 15 flags with -h, each on one line of at most 80 columns', async () => {
    const { code, out, err } = await cli.skein([...words, '-h']);
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(new RegExp(`^Usage: skein ${path}[ |]`));
    expect(section(out, 'Examples')[0]).toContain(`skein ${path}`);
    expect(overlongLines(out)).toEqual([]);
    const shown = section(out, 'Options');
    expect(shown.length).toBeLessThanOrEqual(15);
    const wrapped = [...shown, ...section(out, 'Commands')].filter((line) => line.startsWith('   '));
    expect(wrapped, 'add a summary to the command, or for a flag to help/short-help-entries.ts').toEqual([]);
    expect(shown.length === flags.length || out.endsWith(`--help” for all ${flags.length} options.\n`)).toBe(true);
  });

  it('shows every flag, example and subcommand with --help', async () => {
    const { code, out, err } = await cli.skein([...words, '--help']);
    expect([code, err]).toEqual([0, '']);
    const expected = [
      ...flags.map((flag) => `\n  ${flag.flags} `),
      ...examplesOf(command).map((example) => `\n  ${example}\n`),
      ...command.commands.map((child) => `\n  ${child.name()}`),
    ];
    expect(expected.filter((text) => !out.includes(text))).toEqual([]);
  });

  it('has examples that parse and run this command or one of its subcommands', async () => {
    for (const example of examplesOf(command)) {
      const chosen: string[] = [];
      const parser = await loadProgram((each) => chosen.push(commandPath(each)));
      await parser.parseAsync(argumentsOf(example), { from: 'user' });
      expect({ example, chosen }).toEqual({ example, chosen: [expect.stringMatching(`^${path}( |$)`)] });
    }
  });
});

it('has no examples, common flags or summaries for commands and flags that do not exist', () => {
  const has = (path: string, flag: string): boolean => {
    const command = commands.get(path);
    return command !== undefined && commonFlagsOf(command).some(({ long }) => long === flag);
  };
  expect([
    ...[...Object.keys(examples), ...flagSummaries.flatMap((entry) => entry.commands)].filter(
      (path) => path !== '' && !commands.has(path),
    ),
    ...Object.entries(commonFlags).flatMap(([path, names]) => names.split(' ').filter((flag) => !has(path, flag))),
    ...flagSummaries.flatMap((entry) =>
      Object.keys(entry.flags).filter((flag) => !entry.commands.some((path) => has(path, flag))),
    ),
  ]).toEqual([]);
});

it.each([[[]], [['-h']], [['--json']]])('lists twelve commands and says how to see all: %j', async (argv) => {
  const { code, out, err } = await cli.skein(argv);
  expect([code, err]).toEqual([0, '']);
  expect([...section(out, 'Get started'), ...section(out, 'Run jobs')]).toHaveLength(12);
  expect(overlongLines(out)).toEqual([]);
  expect(out).toMatch(/Run “skein --help” for all \d+ commands, and for options such as --json\.\n$/);
});

it.each([
  [['help'], ['--help']],
  [
    ['submit', '-h', '--help'],
    ['submit', '--help'],
  ],
  [
    ['run', '-th'],
    ['run', '-h'],
  ],
  [
    ['run', 'ls', '-h'],
    ['run', '-h'],
  ],
  [
    ['run', '-h', '--', 'ls', '--help'],
    ['run', '-h'],
  ],
  [
    ['peer', 'ls', '-h'],
    ['peer', 'list', '-h'],
  ],
])('prints the same for %j as for %j', async (argv, same) => {
  expect(await cli.skein(argv)).toEqual(await cli.skein(same));
});

it('names --help only if it has more to say', async () => {
  expect((await cli.skein(['version', '-h'])).out).not.toContain('--help');
  expect((await cli.skein(['fetch', '-h'])).out).toMatch(/Run “skein fetch --help” for more details\.\n$/);
});

it.each([[['run', '--', 'ls', '-h']], [['here', '--', 'du', '-h']], [['run', '--name', '-h', '--', 'ls']]])(
  'prints no help if -h belongs to the user’s command or is a value: %j',
  async (argv) => {
    const result = await cli.skein(argv);
    expect(result.out).toBe('');
    expect(result).toEqual(await cli.skein(argv.map((word) => (word === '-h' ? '-l' : word))));
  },
);

it('prints the help of a group without a subcommand to standard error, with exit code 2', async () => {
  expect(await cli.skein(['peer'])).toEqual({ code: 2, out: '', err: expect.stringContaining('Usage: skein peer') });
});
