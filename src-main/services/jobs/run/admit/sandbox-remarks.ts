import { stat } from 'node:fs/promises';
import { quoteShellArgument } from '../../../../../shared/domain/shell-quote.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessExit, ProcessRequest } from '../../../../ports/process-runner.ts';
import type { SandboxNetwork } from '../../../../ports/sandbox.ts';
import { notExecutableExitCode, notFoundExitCode } from '../attempt/attempt-outcomes.ts';
import { isShellLine } from '../attempt/executable-name.ts';

/**
 * Says how the sandbox may have made a process fail, which the process itself cannot know. This is decided by its exit and by
 * what the sandbox withheld, never by what it printed.
 */
export async function sandboxRemarks(
  exit: ProcessExit,
  { argv, root, stderrPath }: ProcessRequest,
  network: SandboxNetwork,
): Promise<Text[]> {
  if (exit.type !== 'exited' || exit.exitCode === 0) return [];
  if (exit.exitCode === notFoundExitCode && isShellLine(argv))
    return [msg('run.useShell', { program: quoteShellArgument(argv[0] ?? '') })];
  if (exit.exitCode === notExecutableExitCode || exit.exitCode === notFoundExitCode)
    return [msg('run.notStartedInSandbox')];
  if (typeof network !== 'string' && network.hasFailedToConnect())
    return [network.flaw === null ? msg('run.connectionFailedInSandbox') : msg('run.sandboxLacksNetwork')];
  // An exit code without an error message is an answer, such as that of `test` or `grep`.
  if (await isEmpty(stderrPath)) return [];

  const remarks: Text[] = [];
  // In a view, the process has the submitter's files in place of the owner's.
  const hasView = root !== undefined;
  if (!hasView) remarks.push(msg('run.failedInSandbox'));
  if (network === 'none') remarks.push(msg('run.sandboxLacksNetwork'));
  return remarks;
}

/** Many programs take a server that they cannot reach for an empty one, as `curl -s` does in a pipeline. */
export function remarksOnSuccess(exit: ProcessExit, network: SandboxNetwork): Text[] {
  if (exit.type !== 'exited' || exit.exitCode !== 0 || typeof network === 'string') return [];
  return network.flaw !== null && network.hasFailedToConnect() ? [msg('run.succeededWithoutNetwork')] : [];
}

/** The file of a stream to which nothing was written may not exist. */
const isEmpty = (path: string): Promise<boolean> =>
  stat(path).then(
    ({ size }) => size === 0,
    () => true,
  );
