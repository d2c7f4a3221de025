import { quoteShellArgument } from '../../../../../shared/domain/shell-quote.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessExit, ProcessRequest } from '../../../../ports/process-runner.ts';
import type { NetworkUse, SandboxNetwork } from '../../../../ports/sandbox.ts';
import { notExecutableExitCode, notFoundExitCode } from '../attempt/attempt-outcomes.ts';
import { isShellLine } from '../attempt/executable-name.ts';
import { isEmptyOutput } from '../attempt/missed-network.ts';

/**
 * Adds how the sandbox may have changed the result of a process, which the process itself cannot know. This is decided by its exit and
 * by what the sandbox withheld, never by what it printed.
 */
export async function withSandboxRemarks(
  exit: ProcessExit,
  request: ProcessRequest,
  network: SandboxNetwork,
): Promise<ProcessExit> {
  const use = typeof network === 'string' ? null : network.use();
  if (use?.missed !== undefined && exit.type !== 'killed') return { ...exit, missedNetwork: use.missed };
  if (exit.type !== 'exited') return exit;
  if (exit.exitCode !== 0)
    return { ...exit, failureRemarks: await remarksOnFailure(exit.exitCode, request, network, use) };
  // A test suite may skip what needs its database. The kernel's counters do not tell that from waiting for a server of its own.
  return use?.wasRefusedLocally === true ? { ...exit, remarks: [msg('run.succeededWithoutLocalhost')] } : exit;
}

async function remarksOnFailure(
  exitCode: number,
  { argv, root, stderrPath }: ProcessRequest,
  network: SandboxNetwork,
  use: NetworkUse | null,
): Promise<Text[]> {
  if (exitCode === notFoundExitCode && isShellLine(argv))
    return [msg('run.useShell', { program: quoteShellArgument(argv[0] ?? '') })];
  if (exitCode === notExecutableExitCode || exitCode === notFoundExitCode) return [msg('run.notStartedInSandbox')];
  if (use?.wasRefusedLocally === true) return [msg('run.connectionFailedInSandbox')];
  // An exit code without an error message is an answer, such as that of `test` or `grep`.
  if (await isEmptyOutput(stderrPath)) return [];

  const remarks: Text[] = [];
  // In a view, the process has the submitter's files in place of the owner's.
  const hasView = root !== undefined;
  if (!hasView) remarks.push(msg('run.failedInSandbox'));
  if (network === 'none') remarks.push(msg('run.sandboxLacksNetwork'));
  return remarks;
}
