/** Says why the sandbox or its network does not work, and what to do about it. */
import { accessSync, constants } from 'node:fs';
import { english } from '../../../shared/language/message.ts';
import { installRemedy, namespaceRemedy } from '../../os/linux-remedies.ts';
import type { SandboxFlaw } from '../../ports/sandbox.ts';
import type { NetworkProblem } from './task-network.ts';

/** The exit code of the self-test if it could reach too much. No wrapper uses it. */
export const escapedExitCode = 93;
const tunDevice = '/dev/net/tun';

/** `exitCode` is null if the self-test was killed. */
export function flawOfSelfTest(exitCode: number | null, stderr: string): SandboxFlaw {
  const [firstLine = ''] = stderr.split('\n');
  if (exitCode === null) return { reason: 'Its test did not finish. The machine may be too busy.', isAbsent: false };
  if (exitCode === escapedExitCode)
    return { reason: 'A trial program could reach what it should not.', isAbsent: false };
  if (/bwrap: not found|bwrap: No such/.test(stderr))
    return { reason: `It needs bubblewrap. ${english(installRemedy('bubblewrap'))}`, isAbsent: true };
  if (!firstLine.startsWith('bwrap: '))
    return { reason: `Its test could not start: ${firstLine || `exit code ${exitCode}`}`, isAbsent: false };
  return {
    reason: withNamespaceRemedy(`This system does not let bubblewrap work: ${firstLine.slice(7)}`),
    isAbsent: true,
  };
}

export function describeNetworkProblem(problem: NetworkProblem): string {
  const effect = 'Sandboxed tasks have no network';
  if (problem.type === 'no-pasta') return `${effect}, because that needs pasta. ${english(installRemedy('passt'))}`;
  if (problem.type === 'no-resolver')
    return `${effect}, because the list of name servers cannot be read: ${problem.detail}`;
  if (problem.type === 'no-namespace')
    return withNamespaceRemedy(
      `Sandboxed tasks are refused, because no network can be made for them: ${problem.detail}`,
    );
  const tunError = accessErrorOf(tunDevice);
  if (tunError === 'EACCES')
    return `${effect}, because only root may use ${tunDevice}. Most systems allow that to every user: sudo chmod 666 ${tunDevice}`;
  if (tunError !== null)
    return `${effect}, because there is no ${tunDevice}. Run sudo modprobe tun, or start a container with --device ${tunDevice}`;
  return `${effect}, because it could not be set up: ${problem.detail}`;
}

function withNamespaceRemedy(reason: string): string {
  const remedy = namespaceRemedy();
  return remedy === null ? reason : `${reason}. ${english(remedy)}`;
}

function accessErrorOf(path: string): string | null {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return null;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? null;
  }
}
