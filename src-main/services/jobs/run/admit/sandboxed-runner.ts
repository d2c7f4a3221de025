import { mkdirSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fail, ok } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { makeTemporaryFolder } from '../../../../os/own-folders.ts';
import type { ProcessRunner } from '../../../../ports/process-runner.ts';
import { temporaryPathIn, type OwnNetwork, type Sandbox, type SandboxNetwork } from '../../../../ports/sandbox.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { namedPathsOf, namedResultsOf } from '../attempt/named-results.ts';
import { startWithTemporaryFolders } from '../attempt/temporary-folders.ts';
import { scratchInTmp } from '../attempt/tool-paths.ts';
import { startRepeatedly } from './repeated-start.ts';
import { withSandboxRemarks } from './sandbox-remarks.ts';

/** `shared` is this machine's network, with its servers. */
export type NetworkAccess = 'none' | 'own' | 'shared';

interface SandboxSetting {
  readonly lendNetwork: (isClosed: boolean) => Promise<OwnNetwork>;
  readonly sandbox: Sandbox;
  /** Skein's home. */
  readonly hidden: string;
  readonly network: NetworkAccess;
  /** Gets the network of the running process, under the root of its folder. */
  readonly networks: Map<string, OwnNetwork>;
}

/** Returns a runner that starts processes in the sandbox, with write access to `folder` only. */
export function sandboxedRunner(
  runner: ProcessRunner,
  folder: Pick<AttemptFolder, 'root' | 'progress'>,
  setting: SandboxSetting,
): Pick<ProcessRunner, 'start'> {
  const { sandbox, hidden } = setting;
  return {
    start: async (request) => {
      using untilEnded = new DisposableStack();
      const network = await networkFor(setting, folder.root, untilEnded);
      // Nothing would show that the process has missed the network.
      if (typeof network !== 'string' && network.entry.length === 0)
        return fail('refused-by-owner', msg('run.noNetworkNamespace'));
      const temporary = join(folder.root, 'tmp');
      const scratchName = request.mayLeaveResultInTmp === true && request.root === undefined ? scratchInTmp : undefined;
      // Synchronous, because the task keeps its slot meanwhile.
      mkdirSync(join(temporary, scratchName ?? ''), { recursive: true, mode: 0o700 });
      const varTemporary = request.root === undefined ? join(folder.root, 'var-tmp') : undefined;
      if (varTemporary !== undefined) mkdirSync(varTemporary, { recursive: true, mode: 0o700 });
      writeFileSync(folder.progress, '', { flag: 'a' });
      // In memory where possible, as programs expect.
      const sharedMemory = await makeTemporaryFolder('task', '/dev/shm').catch(() => temporary);
      const status = join(folder.root, 'sandbox-status');
      const paths = { temporary, varTemporary, scratchName, sharedMemory, files: [folder.progress], hidden, status };
      const folders = [
        { path: temporary, place: temporaryPathIn(request) },
        ...(varTemporary === undefined ? [] : [{ path: varTemporary, place: '/var/tmp' }]),
        ...(sharedMemory === temporary ? [] : [{ path: sharedMemory, place: '/dev/shm' }]),
      ];
      const started = await startWithTemporaryFolders(
        folders,
        () =>
          startRepeatedly(request, {
            start: async (next) => runner.start(await sandbox.confine(next, paths, network)),
            whyUnstarted: (exit) =>
              exit.type === 'exited' && !sandbox.hasStarted(exit.exitCode, status) ? msg('run.sandboxNotSetUp') : null,
          }),
        scratchName === undefined ? namedResultsOf(request.argv) : resultsInTmpOf(request.argv),
      );
      if (!started.ok) return started;
      const lent = untilEnded.move();
      const exit = started.value.exit
        .then((ended) => withSandboxRemarks(ended, request, network))
        .finally(() => lent.dispose());
      return ok({ ...started.value, exit });
    },
  };
}

async function networkFor(
  { lendNetwork, network, networks }: SandboxSetting,
  root: string,
  untilEnded: DisposableStack,
): Promise<SandboxNetwork> {
  if (network === 'shared') return network;
  const own = untilEnded.use(await lendNetwork(network === 'none'));
  if (own.isClosed) return own.entry.length === 0 ? 'none' : own;
  networks.set(root, own);
  untilEnded.defer(() => void networks.delete(root));
  return own;
}

/** Also counts the files at the top of `/tmp` of which the command does not show whether they are scratch files. */
function resultsInTmpOf(argv: readonly string[]): (file: string) => boolean {
  const isNamedResult = namedResultsOf(argv);
  return (file) => isNamedResult(file) || (posix.dirname(file) === '/tmp' && !namedPathsOf(argv).includes(file));
}
