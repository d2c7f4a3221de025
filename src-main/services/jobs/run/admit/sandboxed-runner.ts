import { mkdirSync, writeFileSync } from 'node:fs';
import { appendFile, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { ok } from '../../../../../shared/domain/failure.ts';
import { quoteShellArgument } from '../../../../../shared/domain/shell-quote.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { makeTemporaryFolder } from '../../../../os/own-folders.ts';
import type { ProcessExit, ProcessRequest, ProcessRunner } from '../../../../ports/process-runner.ts';
import { temporaryPathIn, type Sandbox } from '../../../../ports/sandbox.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { notExecutableExitCode, notFoundExitCode } from '../attempt/attempt-outcomes.ts';
import { isShellLine } from '../attempt/executable-name.ts';
import { namedPathsOf, namedResultsOf } from '../attempt/named-results.ts';
import { startWithTemporaryFolders } from '../attempt/temporary-folders.ts';
import { scratchInTmp } from '../attempt/tool-paths.ts';

/**
 * The longest standard error that gets a note about the sandbox. Longer output may be split into several files, of
 * which the first must not grow.
 */
const annotatedBytesMax = 1_024 * 1_024;

interface SandboxSetting {
  readonly sandbox: Sandbox;
  /** Skein's home. */
  readonly hidden: string;
  readonly network: boolean;
}

/** Returns a runner that starts processes in the sandbox, with write access to `folder` only. */
export function sandboxedRunner(
  runner: ProcessRunner,
  folder: Pick<AttemptFolder, 'root' | 'progress'>,
  { sandbox, hidden, network }: SandboxSetting,
): Pick<ProcessRunner, 'start'> {
  return {
    start: async (request) => {
      const temporary = join(folder.root, 'tmp');
      const scratchName = request.mayLeaveResultInTmp === true && request.root === undefined ? scratchInTmp : undefined;
      // Synchronous, because the task keeps its slot meanwhile.
      mkdirSync(join(temporary, scratchName ?? ''), { recursive: true, mode: 0o700 });
      writeFileSync(folder.progress, '', { flag: 'a' });
      // In memory where possible, as programs expect.
      const sharedMemory = await makeTemporaryFolder('task', '/dev/shm').catch(() => temporary);
      const paths = { temporary, scratchName, sharedMemory, files: [folder.progress], hidden };
      const folders = [
        { path: temporary, place: temporaryPathIn(request) },
        ...(sharedMemory === temporary ? [] : [{ path: sharedMemory, place: '/dev/shm' }]),
      ];
      const started = await startWithTemporaryFolders(
        folders,
        async () => runner.start(await sandbox.confine(request, paths, network)),
        scratchName === undefined ? namedResultsOf(request.argv) : resultsInTmpOf(request.argv),
      );
      if (!started.ok) return started;
      const exit = started.value.exit.then(async (processExit) => {
        await succeeds(mentionSandbox(processExit, request));
        return processExit;
      });
      return ok({ ...started.value, exit });
    },
  };
}

/** Also counts the files at the top of `/tmp` of which the command does not show whether they are scratch files. */
function resultsInTmpOf(argv: readonly string[]): (file: string) => boolean {
  const isNamedResult = namedResultsOf(argv);
  return (file) => isNamedResult(file) || (posix.dirname(file) === '/tmp' && !namedPathsOf(argv).includes(file));
}

/**
 * Appends a note to a failed process's stderr, because it cannot know that the sandbox hides an interpreter, library or
 * file.
 */
async function mentionSandbox(exit: ProcessExit, { argv, stderrPath }: ProcessRequest): Promise<void> {
  if (exit.type !== 'exited' || exit.exitCode === 0) return;
  const { size } = await stat(stderrPath);
  if (size === 0 || size > annotatedBytesMax) return;
  if (exit.exitCode === notFoundExitCode && isShellLine(argv)) {
    const hint = msg('run.useShell', { program: quoteShellArgument(argv[0] ?? '') });
    return appendFile(stderrPath, `skein: ${english(hint)}\n`);
  }
  // Job summaries quote the last unindented line, so the note is indented unless it explains the failure itself.
  const note =
    exit.exitCode === notExecutableExitCode || exit.exitCode === notFoundExitCode
      ? 'skein: a program could not be found or started in the sandbox of the task’s machine, which hides most of the owner’s files'
      : '  skein: this task ran in the sandbox of its machine, which hides most of the owner’s files';
  await appendFile(stderrPath, `${note}\n`);
}
