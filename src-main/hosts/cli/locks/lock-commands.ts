import { basename } from 'node:path';
import type { Command } from 'commander';
import { publicProgramOf } from '../../../../shared/domain/hidden-command.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { acquirePersistentLock, type LockRequest } from '../../operations/acquire-lock.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { holdAndRun } from './run-under-lock.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { quoteShellArgument, quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import { addBarrierCommand } from './barrier-command.ts';
import { addLockViewCommands } from './lock-view-commands.ts';

interface HoldFlags {
  readonly wait: boolean;
  readonly try?: boolean;
  readonly timeout?: string;
  readonly label?: string;
  readonly shared?: boolean;
  readonly slots?: string;
  readonly also?: readonly string[];
  readonly delay?: string;
  readonly untilReleased?: boolean;
}

const labelCharsMax = 200;
const tokenMax = Number.MAX_SAFE_INTEGER;

const exitCodeHelp = `
Exits with the command’s exit code, or with 5 if the lock was lost, for example
because it could not be renewed in time. In that case the command is stopped
before anyone else can acquire the lock.`;

/** Adds `skein lock`: running a command under a lock, inspecting locks and releasing them. */
export function addLockCommands(program: Command, run: ActionFactory): void {
  // Commander parses the flags of `lock acquire NAME` as those of its parent `lock NAME`, which declares the same ones.
  const hold = run((context, _flags: object, name: string | undefined) =>
    holdLock(context, lock.opts<HoldFlags>(), name),
  );
  const lock = program
    .command('lock')
    .description('run a command while holding a swarm-wide lock')
    .usage('NAME [options] -- COMMAND… | SUBCOMMAND')
    .addHelpText('after', exitCodeHelp)
    .hook('preAction', warnOfIgnoredFlags);
  addHoldFlags(lock.argument('[name]', 'lock name')).action(hold);
  addHoldFlags(
    lock
      .command('acquire')
      .alias('hold')
      .argument('<name>', 'lock name')
      .description(
        'like “skein lock NAME”, but NAME may also be a word such as “list”. With --until-released and no command, hold the lock until “skein lock release”',
      )
      .summary('run a command under a lock, or hold the lock until released')
      .usage('NAME [options] -- COMMAND…'),
  ).action(hold);
  addHoldFlags(
    lock
      .command('try')
      .argument('<name>', 'lock name')
      .description('like acquire, but fail immediately (exit code 6) if the lock is not available')
      .summary('like acquire, but fail at once if the lock is held')
      .usage('NAME [options] -- COMMAND…'),
  ).action(
    run((context, _flags: object, name: string) => holdLock(context, { ...lock.opts<HoldFlags>(), try: true }, name)),
  );
  addRequestFlags(
    lock
      .command('latch')
      .argument('<name>', 'latch name')
      .description('keep one copy of a command running in the swarm; a machine that loses the lock waits for it again')
      .summary('keep one copy of a command running in the swarm')
      .usage('NAME [options] -- COMMAND…'),
  ).action(run((context, _flags: object, name: string) => runUnderLock(context, lock.opts<HoldFlags>(), name, true)));
  addBarrierCommand(lock, run);
  addLockViewCommands(lock, run);
  addReleaseCommands(lock, run);
}

/** Every subcommand accepts the flags of `lock NAME`, but uses only those that it lists. */
function warnOfIgnoredFlags(lock: Command, command: Command): void {
  for (const option of lock.options) {
    const isGiven = lock.getOptionValueSource(option.attributeName()) === 'cli';
    if (isGiven && !command.options.some(({ long }) => long === option.long))
      lock.configureOutput().writeErr?.(`skein: ${option.long} has no effect on “lock ${command.name()}”.\n`);
  }
}

function addReleaseCommands(lock: Command, run: ActionFactory): void {
  lock
    .command('release')
    .argument('<names...>', 'lock names')
    .description('release locks that this machine took with “acquire --until-released”')
    .summary('release locks that were taken with --until-released')
    .option('--force', 'release another holder’s lock; needs --token and --reason')
    .option('--token <n>', 'the holder’s fencing token, from skein lock show')
    .option('--reason <text>', 'reason, visible to other members')
    .action(run((context, flags: ReleaseFlags, names: string[]) => release(context, flags, names)));
  lock
    .command('force')
    .argument('<name>', 'lock name')
    .description('take a lock away from its holder; a command that runs under it is stopped')
    .summary('take a lock away from its holder')
    .requiredOption('--token <n>', 'the holder’s fencing token, from skein lock show')
    .requiredOption('--reason <text>', 'reason, visible to other members')
    .action(run((context, flags: ReleaseFlags, name: string) => release(context, { ...flags, force: true }, [name])));
  lock
    .command('downgrade')
    .argument('[name]', 'lock name (default: the lock that this command runs under)')
    .description('turn an exclusive lock into a shared one')
    .option('--token <n>', 'fencing token (default: that of the enclosing “skein lock”)')
    .action(run(downgrade));
}

const addHoldFlags = (command: Command): Command =>
  addRequestFlags(command).option(
    '--until-released',
    'run no command, and hold the lock until “skein lock release” or “skein lock force”, even while this machine is off',
  );

function addRequestFlags(command: Command): Command {
  return command
    .option('--no-wait', 'fail immediately if the lock is held')
    .option('--try', 'same as --no-wait')
    .option('--timeout <duration>', 'maximum time to wait')
    .option('--label <text>', 'label shown to others (default: the program)')
    .option('--shared', 'take a shared (read) lock')
    .option('--slots <n>', 'use the lock as a semaphore with n permits; all users must give the same number')
    .option('--also <names...>', 'also acquire these locks, all or none')
    .option('--delay <duration>', 'how long the lock stays unavailable after it is lost (default: 15s)');
}

async function holdLock(context: CliContext, flags: HoldFlags, name: string | undefined): Promise<number> {
  if (name === undefined)
    throw usage('a lock name is required', 'Use: skein lock NAME -- COMMAND…, or skein lock list');
  if (flags.untilReleased === true) return acquirePersistent(context, parseRequest(flags, name));
  return runUnderLock(context, flags, name, false);
}

function runUnderLock(context: CliContext, flags: HoldFlags, name: string, isLatch: boolean): Promise<number> {
  const request = parseRequest(flags, name);
  const argv = requireCommand(context, name);
  // The label goes into the consensus log, which every member reads.
  const label = flags.label ?? basename(publicProgramOf(argv[0] ?? '')).slice(0, labelCharsMax);
  return holdAndRun(context, { ...request, label }, { argv, isLatch });
}

function requireCommand(context: CliContext, name: string): readonly string[] {
  if (context.command !== null && context.command.length > 0) return context.command;
  throw usage(
    `there is no command to run under the lock “${name}”`,
    `Put it after “--”, such as: skein lock ${quoteShellArgument(name)} -- make install`,
  );
}

function parseRequest(flags: HoldFlags, name: string): LockRequest {
  if (flags.shared === true && flags.slots !== undefined)
    throw usage('--shared and --slots cannot be used together', 'A semaphore has no readers and writers.');
  const permits = parseIntegerOption('--slots', flags.slots, 1, 1_000);
  return {
    name,
    label: flags.label,
    wait: flags.wait && flags.try !== true,
    waitMs: flags.timeout === undefined ? undefined : parseDuration(flags.timeout, '--timeout'),
    also: [...(flags.also ?? [])],
    mode: permits !== undefined ? 'permit' : flags.shared === true ? 'shared' : 'exclusive',
    permits: permits ?? 1,
    delayMs: flags.delay === undefined ? undefined : parseDuration(flags.delay, '--delay'),
  };
}

async function acquirePersistent(context: CliContext, request: LockRequest): Promise<number> {
  if (context.command !== null)
    throw usage(
      '--until-released cannot be used with a command',
      'Remove either the command after “--” or --until-released.',
    );
  const { token, names } = await acquirePersistentLock(reconnectorOf(context), request, new AbortController().signal);
  if (context.outJson('LockAcquired', { names, token })) return exitCodes.done;
  context.out(String(token));
  context.note(`Held with token ${token} until: skein lock release ${quoteShellCommand(names)} --token ${token}`);
  return exitCodes.done;
}

interface ReleaseFlags {
  readonly force?: boolean;
  readonly token?: string;
  readonly reason?: string;
}

async function release(context: CliContext, flags: ReleaseFlags, names: readonly string[]): Promise<number> {
  const token = parseIntegerOption('--token', flags.token, 1, tokenMax);
  const [name = '', ...more] = names;
  if (token === undefined)
    throw usage('a release needs --token', `See the token with: skein lock show ${quoteShellArgument(name)}`);
  const { client } = await context.node();
  if (flags.force !== true) {
    const { released } = await client.locks.release({ names: [...names], token });
    if (!context.outJson('Released', { names, token, released })) context.note(`Released ${names.join(', ')}.`);
    return exitCodes.done;
  }
  if (flags.reason === undefined || more.length > 0) {
    throw usage(
      'taking a lock from its holder needs --force, --token and --reason, one lock at a time',
      `Its holder may still be working. See skein lock list, then: skein lock release ${quoteShellArgument(name)} --force --token N --reason TEXT`,
    );
  }
  const { released } = await client.locks.forceRelease({ name, token, reason: flags.reason });
  if (context.outJson('Released', { name, token, released })) return exitCodes.done;
  context.note(`Released “${name}” from its holder with token ${token}.`);
  // The release stands even if the lock cannot be shown.
  const after = await client.locks.show({ name }).catch(() => null);
  if (after !== null) context.note(after.view.status.text);
  return exitCodes.done;
}

async function downgrade(
  context: CliContext,
  flags: { readonly token?: string },
  nameArgument: string | undefined,
): Promise<number> {
  const name = nameArgument ?? context.world.env['SKEIN_LOCK'];
  const token = parseIntegerOption('--token', flags.token ?? context.world.env['SKEIN_FENCING_TOKEN'], 1, tokenMax);
  if (name === undefined || token === undefined)
    throw usage('a lock name and token are required', 'Run it inside “skein lock NAME -- COMMAND…”, or name both.');
  const { client } = await context.node();
  const { downgraded } = await client.locks.downgrade({ name, token });
  if (!context.outJson('Downgraded', { name, token, downgraded }))
    context.note(`“${name}” is now shared with other readers.`);
  return exitCodes.done;
}
