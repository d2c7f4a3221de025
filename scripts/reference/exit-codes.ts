/** The page of exit codes and error codes. */
import { failureCodes, type FailureCode } from '../../shared/domain/failure.ts';
import { exitCodeOf, exitCodes, exitCodesHelp, isRetryable } from '../../src-main/hosts/cli/exit-codes.ts';
import { failureStatus } from '../../src-main/hosts/node/failure-status.ts';
import { blocks, code, plain, table } from './markdown.ts';

const meanings: Readonly<Record<FailureCode, string>> = {
  'bad-input': 'an argument, flag, file or request is invalid',
  'not-found': 'the job, machine, key or other object does not exist',
  'not-a-member': 'the machine is not a member of the swarm',
  'not-authorised': 'the machine or user lacks the permission',
  'no-quorum': 'a majority of the voters cannot be reached',
  'no-coordinator': 'no coordinator is available',
  'timed-out': 'the operation did not finish in time',
  'unknown-outcome': 'the operation may or may not have taken effect',
  'precondition-failed': 'a required condition does not hold, such as an expected revision or token',
  'refused-by-owner': 'the settings of the other machine do not allow it',
  'peer-unreachable': 'the other machine cannot be reached',
  'already-exists': 'the object already exists, or the node is already running',
  'limit-reached': 'a limit on size or number was exceeded',
  'disk-full': 'there is not enough disk space',
  'disk-failed': 'a file could not be read or written',
  corrupt: 'stored or transferred data is damaged',
  'unsupported-version': 'a machine or a stored file has an incompatible version',
  malformed: 'a message or record could not be decoded',
  'invitation-malformed': 'the text is not a valid invitation',
  'invitation-expired': 'the invitation has expired',
  'invitation-used': 'the invitation has been used up',
  'invitation-wrong-secret': 'the secret in the invitation is wrong',
  'invitation-foreign': 'the machine or swarm that answered does not match the invitation',
  'invitation-denied': 'the request to join was denied',
  'port-in-use': 'another process is using the port',
  cancelled: 'the operation was cancelled or interrupted',
  'not-running': 'the node is not running, or is shutting down',
  internal: 'an unexpected error',
  'task-failed': 'a program has asked for the result of a task or job that has not succeeded',
  'results-pending': 'a job of `after` may still change the files; wait for it, or use `plans.follow`',
  'needs-answer': 'the user has to say which files travel; the hint names the flags or the command that answer',
};

/** Matches one code in `skein help exit-codes`, with any continuation lines. */
const entry = /^ +(\d+) {2,}(.+(?:\n {6,}\D.*)*)$/gm;

export function exitCodesPage(): string {
  const entries = [...exitCodesHelp.matchAll(entry)];
  const rows = Object.values(exitCodes).map((exitCode) => {
    const meaning = entries.find(([, listed]) => Number(listed) === exitCode)?.[2];
    if (meaning === undefined) throw new Error(`skein help exit-codes does not list ${exitCode}`);
    return [String(exitCode), plain(meaning)];
  });
  const [, ...notes] = exitCodesHelp
    .replace(entry, '')
    .trim()
    .split(/\n{2,}/);
  return blocks(
    '## Exit codes',
    table(['code', 'meaning'], rows),
    ...notes.map(plain),
    '## Error codes',
    'The [API and the client libraries](../programs.md) report these codes. With `--json`, the command line prints an ' +
      '`error` object to standard error, with `code` (in upper case, such as `NOT_FOUND`), `message`, `retryable` and an ' +
      'optional `hint`. Retryable means that the same command may succeed later, and that a write has not happened. ' +
      'A call of a service that timed out may have been carried out.',
    table(
      ['code', 'meaning', 'exit code', 'HTTP status', 'retryable'],
      failureCodes.map((name) => {
        const failure = { code: name, message: '' };
        const numbers = [exitCodeOf(failure), failureStatus[name]].map(String);
        return [code(name), meanings[name], ...numbers, isRetryable(failure) ? 'yes' : 'no'];
      }),
    ),
  );
}
