import { Readable } from 'node:stream';
import type { Command } from 'commander';
import { parseDuration } from '../../../shared/domain/duration.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { Cancellation, unlessAborted } from '../operations/cancellation.ts';
import type { CliContext } from './cli-context.ts';

/** The commands that programs use, as far as they have no other use for `--timeout`. */
const reads = new Set([
  ...[
    'skein status',
    'skein ps',
    'skein show',
    'skein services',
    'kv get',
    'kv range',
    'kv watch',
    'lock list',
    'lock show',
  ],
  ...[
    'queue list',
    'queue show',
    'queue peek',
    'topic list',
    'topic sub',
    'mail list',
    'mail peek',
    'dht get',
    'dht list',
  ],
]);
const writes = new Set([
  ...['skein cancel', 'kv put', 'kv cas', 'kv delete', 'kv txn', 'lock release', 'lock force', 'lock downgrade'],
  ...[
    'queue put',
    'queue retry',
    'queue purge',
    'topic pub',
    'mail send',
    'mail withdraw',
    'mail clear',
    'dht put',
    'dht rm',
  ],
]);

const nameOf = (command: Command): string => `${command.parent?.name()} ${command.name()}`;
const isRequest = (command: Command): boolean => reads.has(nameOf(command)) || writes.has(nameOf(command));

export function addRequestTimeouts(program: Command): void {
  for (const command of program.commands.flatMap((each) => [each, ...each.commands]).filter(isRequest))
    command.option('--timeout <duration>', 'give up after this long, even if the node does not answer');
}

/** Runs a command's action, and fails when the `--timeout` of a request ends. */
export async function withRequestTimeout(
  context: CliContext,
  command: Command,
  action: () => Promise<number>,
): Promise<number> {
  const { timeout } = command.optsWithGlobals<{ timeout?: string }>();
  if (timeout === undefined || !isRequest(command)) return action();
  const deadline = new Cancellation(undefined);
  deadline.abortAfter(parseDuration(timeout, '--timeout'), () => {
    // Input that is still being read would keep this process alive.
    if (context.world.stdin instanceof Readable) context.world.stdin.destroy();
    return new FailureError(timeoutFailure(timeout, writes.has(nameOf(command)) && context.hasConnected()));
  });
  return unlessAborted(action(), deadline.signal).finally(() => deadline.detach());
}

const timeoutFailure = (timeout: string, mayHaveWritten: boolean): Failure =>
  mayHaveWritten
    ? {
        code: 'unknown-outcome',
        message: `the request was not confirmed within ${timeout}, and may still take effect`,
        hint: 'Look whether it has before you repeat it.',
      }
    : { code: 'timed-out', message: `timed out after ${timeout}` };
