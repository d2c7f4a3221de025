import { Readable } from 'node:stream';
import { Option, type Command } from 'commander';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { FailureError, type Failure } from '../../../../shared/domain/failure.ts';
import { Cancellation, unlessAborted } from '../../operations/cancellation.ts';
import type { CliContext } from '../cli-context.ts';

/** These ask no node, or have their own use for `--timeout` in all their subcommands. */
const exempt = /^(help|version|completion|run|service|uninstall|recover)$/;
const withTimeout = new WeakSet<Command>();

/** Gives `--timeout` to every command that has none. The program's help describes it once. */
export function addRequestTimeouts(parent: Command): void {
  for (const command of parent.commands.filter((each) => !exempt.test(each.name()))) {
    if (command.commands.length > 0) addRequestTimeouts(command);
    else if (!command.options.some(({ long }) => long === '--timeout'))
      withTimeout.add(command.addOption(new Option('--timeout <duration>', 'give up after this long').hideHelp()));
  }
}

/** Runs a command's action, and fails when the `--timeout` of a request ends. */
export async function withRequestTimeout(
  context: CliContext,
  command: Command,
  action: () => Promise<number>,
): Promise<number> {
  const { timeout } = command.optsWithGlobals<{ timeout?: string }>();
  if (timeout === undefined || !withTimeout.has(command)) return action();
  const deadline = new Cancellation(undefined);
  deadline.abortAfter(parseDuration(timeout, '--timeout'), () => {
    // Input that is still being read would keep this process alive.
    if (context.world.stdin instanceof Readable) context.world.stdin.destroy();
    return new FailureError(timeoutFailure(timeout, command, context));
  });
  return unlessAborted(action(), deadline.signal).finally(() => deadline.detach());
}

function timeoutFailure(timeout: string, command: Command, context: CliContext): Failure {
  if (context.hasSentWrite())
    return {
      code: 'unknown-outcome',
      message: `the request was not confirmed within ${timeout}, and may still take effect`,
      hint: 'Look whether it has before you repeat it.',
    };
  // For `mail send`, the exit code of a timeout means that the message is in the outbox.
  return command.name() === 'send'
    ? { code: 'not-running', message: `the node did not answer within ${timeout}, so nothing was sent` }
    : { code: 'timed-out', message: `timed out after ${timeout}` };
}
