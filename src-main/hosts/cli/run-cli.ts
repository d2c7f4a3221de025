import { Command, CommanderError, Help, Option } from 'commander';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { homeFolder } from '../home-folder.ts';
import {
  createContext,
  outputFormats,
  usage,
  type CliContext,
  type OutputFormat,
  type CliEnvironment,
} from './cli-context.ts';
import type { ActionFactory } from './command-action.ts';
import { addCommands, mayNeedMajority } from './command-registry.ts';
import { exitCodeOf, exitCodes } from './exit-codes.ts';
import { printFailure } from './terminal/failure-output.ts';
import { suggestCommand } from './help/command-suggestions.ts';
import { withRequestTimeout } from './arguments/request-timeout.ts';
import { choosePaint } from './terminal/terminal-colours.ts';
import { warnIfNoMajority } from './terminal/wait-notice.ts';

interface GlobalFlags {
  readonly home?: string;
  readonly json?: boolean;
  readonly format?: string;
  readonly headers?: boolean;
}

const helpWidthMax = 100;

/** Runs one CLI invocation and returns its exit code. Never throws. */
export async function runCli(world: CliEnvironment): Promise<number> {
  if (world.argv.join() === '--version') return runCli({ ...world, argv: ['version'] });
  const { before, command } = splitAtDashes(world.argv);
  let exitCode: number = exitCodes.done;
  let context: CliContext | null = null;
  const program = createProgram(world);
  const run: ActionFactory =
    (action) =>
    async (...args) => {
      const owner = args.at(-1) as Command;
      const own = (context = createContext(world, { ...contextOptions(world, program.opts<GlobalFlags>()), command }));
      type Action = (context: CliContext, flags: object, ...rest: unknown[]) => Promise<number>;
      const unwatch = mayNeedMajority(program.args) ? warnIfNoMajority(context) : undefined;
      const act = () => (action as unknown as Action)(own, owner.opts(), ...args.slice(0, -2));
      exitCode = await withRequestTimeout(own, owner, act).finally(unwatch);
    };
  try {
    const { operands, unknown } = program.parseOptions([...before]);
    await addCommands(program, run, operands[0]);
    inheritSettings(program);
    const named = commandNamed(program, operands);
    await prepareHelp(program, operands, unknown);
    const takesCommand = named.usage().includes('-- COMMAND');
    await program.parseAsync([...(takesCommand ? before : world.argv)], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return exitCodes.done;
    // A command group invoked without a subcommand has already printed its help.
    if (error instanceof CommanderError && error.code === 'commander.help') return exitCodes.usage;
    const failure = failureFrom(error, context);
    printFailure(world, failure, wantsJson(before));
    return exitCodeOf(failure);
  } finally {
    (context as CliContext | null)?.close();
  }
}

/**
 * Chooses between the short and the complete help; commander still decides whether any help is printed. Their texts are
 * loaded only if the arguments may ask for them.
 */
async function prepareHelp(program: Command, operands: readonly string[], rest: readonly string[]): Promise<void> {
  // `-h` may also end a group of short flags, as in `-th`.
  const mayBeShort = operands.length === 0 || rest.some((word) => /^-\w*h$/.test(word));
  if (mayBeShort && !rest.includes('--help')) (await import('./help/short-help.ts')).useShortHelp(program);
  else if (rest.includes('--help') || operands[0] === 'help')
    (await import('./help/complete-help.ts')).useCompleteHelp(program);
}

/** Finds the innermost subcommand that the operands name. Throws if one is unknown, for which commander would show help. */
function commandNamed(parent: Command, operands: readonly string[], depth = 0): Command {
  const word = operands[depth];
  if (word === undefined) return parent;
  const child = parent.commands.find((command) => [command.name(), ...command.aliases()].includes(word));
  if (child !== undefined) return commandNamed(child, operands, depth + 1);
  if (parent.commands.length === 0 || parent.registeredArguments.length > 0) return parent;
  throw usage(`there is no command “${operands.slice(0, depth + 1).join(' ')}”`, suggestCommand(parent, word));
}

/**
 * Splits at the first `--`. The rest is left unparsed: it is the command to run if the usage shows one, and plain
 * arguments otherwise.
 */
function splitAtDashes(argv: readonly string[]): { before: readonly string[]; command: readonly string[] | null } {
  const at = argv.indexOf('--');
  return at < 0 ? { before: argv, command: null } : { before: argv.slice(0, at), command: argv.slice(at + 1) };
}

function createProgram(world: CliEnvironment): Command {
  const program = new Command('skein');
  program
    .description('Share work across the machines you already own.')
    .usage('COMMAND [options]')
    .option('--home <dir>', 'Skein’s data folder (or set SKEIN_HOME)')
    .option('--json', 'print JSON (one document per line for streams)')
    .addOption(new Option('-o, --format <format>', 'output format').choices([...outputFormats]))
    .option('--no-headers', 'omit table headers')
    .helpCommand(false)
    .helpOption('-h, --help', 'show help: -h is short, --help is complete')
    .configureHelp({ subcommandTerm })
    .addHelpText('after', '\nWith --timeout 5s, a command gives up even if the node does not answer.')
    .addHelpText(
      'after',
      'Run “skein COMMAND -h” for a command’s examples and common options,\nor “skein COMMAND --help” for all of them.',
    )
    .showHelpAfterError(false)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => void world.stdout.write(text),
      writeErr: (text) => void world.stderr.write(text),
      // Suppress commander's own error output; `printFailure` prints all errors, as text or JSON.
      outputError: () => undefined,
      getOutHelpWidth: () => Math.min(world.stdout.columns ?? 80, helpWidthMax),
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    });
  // `commandNamed` has checked the operands.
  program.allowExcessArguments().action(() => program.outputHelp());
  return program;
}

/** The top-level help lists names only, so that each command fits on one line. */
function subcommandTerm(command: Command): string {
  const isTopLevel = command.parent?.parent === null;
  return isTopLevel ? [command.name(), ...command.aliases()].join(', ') : new Help().subcommandTerm(command);
}

/** Copies the parent's commander settings to all subcommands, which do not inherit them automatically. */
function inheritSettings(parent: Command): void {
  for (const child of parent.commands) {
    child.copyInheritedSettings(parent).helpCommand(false).allowExcessArguments(false);
    for (const option of child.options) refuseSecondValue(option);
    inheritSettings(child);
  }
}

/** Flags that name something. Whoever gives two machines, locks or files means both, whereas a later setting overrides an earlier one. */
const namingFlags = /<(machine|job|queue|file|path|glob|pattern|command|url)>|--(saved|lock|needs|state|text|when) </;

function refuseSecondValue(option: Option): void {
  if (option.parseArg !== undefined || option.variadic || !namingFlags.test(option.flags)) return;
  option.argParser((value, before: string | undefined) => {
    if (before === undefined || before === value) return value;
    throw usage(
      `--${option.name()} is given more than once, but takes only one value`,
      `Give either “${before}” or “${value}”.`,
    );
  });
}

function contextOptions(world: CliEnvironment, flags: GlobalFlags) {
  const requested = outputFormats.find((known) => known === flags.format);
  const format: OutputFormat = flags.json === true ? 'json' : (requested ?? 'table');
  return {
    home: homeFolder(flags.home, world.env),
    format,
    headers: flags.headers !== false,
    paint: choosePaint(world.env, world.stdout.isTTY === true && format === 'table'),
  };
}

function failureFrom(error: unknown, context: CliContext | null): Failure {
  if (error instanceof FailureError) return error.failure;
  if (error instanceof CommanderError) {
    const [what = '', ...rest] = error.message.replace(/^error: /, '').split('\n');
    const hint = rest.join(' ').replace(/^\(|\)$/g, '');
    return { code: 'bad-input', message: what, hint: hint === '' ? 'See: skein help' : hint };
  }
  if (context !== null) return context.failureOf(error);
  return { code: 'internal', message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}

/** Scans the raw arguments, so that a flag parsing error is also reported in the requested format. */
function wantsJson(argv: readonly string[]): boolean {
  return argv.some(
    (word, at) =>
      word === '--json' ||
      word === '-ojson' ||
      word === '--format=json' ||
      (word === 'json' && (argv[at - 1] === '-o' || argv[at - 1] === '--format')),
  );
}
