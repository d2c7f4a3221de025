/** Runs the command of `--setup` in a workspace. */
import { join } from 'node:path';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessExit, ProcessRequest } from '../../../../ports/process-runner.ts';
import { chainCmdLines } from '../../../../windows/cmd-quoting.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { createFolderInside } from '../../../files/task-folders/paths-inside.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, leftInHomeOutcome, outcomeOf, rejected } from '../attempt/attempt-outcomes.ts';
import { rejectedForNetwork } from '../attempt/missed-network.ts';
import { graceMsAfter } from '../attempt/planned-move.ts';
import type { EnteredEnvironment } from './attempt-environment.ts';
import type { PrepareContext } from './prepare-context.ts';

/** Ends an attempt whose set-up did not succeed. */
export class SetupError extends Error {
  readonly end: AttemptEnd;
  readonly failureRemarks: readonly Text[];

  constructor(end: AttemptEnd, failureRemarks: readonly Text[] = []) {
    super('setup-failed');
    this.end = end;
    this.failureRemarks = failureRemarks;
  }
}

interface Setup {
  readonly command: string;
  /** The workspace's folder. */
  readonly folder: string;
  /** The subfolder in which the command runs. */
  readonly setupDir: string;
  readonly environment: EnteredEnvironment | null;
  /** Describes the task's own process. */
  readonly request: ProcessRequest;
  readonly signal: AbortSignal;
}

/** A shell's exit codes for a program that has crashed. */
const crashCodes: Readonly<Record<string, number>> = { SIGILL: 132, SIGABRT: 134, SIGSEGV: 139 };

interface FailedSetup {
  readonly error: SetupError;
  /** The job's round of retries in which the set-up failed. */
  readonly round: number;
  /** The indices of the tasks that have failed with this error. If one of them comes again, it is a retry. */
  readonly tasks: Set<number>;
}

/**
 * The last failed set-up of each job. The job's other tasks fail at once with the same error, instead of each repeating
 * the set-up. Only a retry runs it again.
 */
const failedSetups = new WeakMap<JobSpec, FailedSetup>();

/**
 * Runs the set-up, unless it has just failed for another task of the job. Throws a SetupError in both cases of failure.
 */
export async function runSetup(work: AttemptWork, setup: Setup, context: PrepareContext): Promise<void> {
  const { spec, key, round = 0 } = work;
  const earlier = failedSetups.get(spec);
  if (earlier?.round === round && !earlier.tasks.has(key.index)) {
    earlier.tasks.add(key.index);
    throw earlier.error;
  }
  failedSetups.delete(spec);
  const run = (): Promise<void> => runCommand(work, setup, context);
  if (setup.environment === null) await run();
  else await setup.environment.lease.setUp(run);
}

async function runCommand(work: AttemptWork, setup: Setup, context: PrepareContext): Promise<void> {
  const { spec, key, round = 0 } = work;
  const { command, folder, request, signal } = setup;
  const { launcher } = setup.environment ?? context;
  // The set-up's output goes to standard error, because standard output is reserved for the task's own command.
  const argv =
    process.platform === 'win32'
      ? ['cmd', '/c', `(${chainCmdLines(command)}) 1>&2`]
      : ['sh', '-ec', `exec >&2; ${command}`];
  const cwd = await ensureSubfolder(folder, setup.setupDir);
  signal.throwIfAborted();
  const start = await launcher.runner.start({
    ...request,
    argv,
    cwd,
    folders: [folder],
    timeoutMs: null,
    outputBytesMax: Number.MAX_SAFE_INTEGER,
  });
  if (!start.ok && start.failure.code === 'refused-by-owner') throw new SetupError(rejected(start.failure.message));
  const started = unwrapResult(start);
  context.progressed('running');
  const kill = (): void => started.kill(graceMsAfter(signal, launcher.killGraceMs));
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  const exit = await started.exit.finally(launcher.trackProcess(started, argv));
  signal.removeEventListener('abort', kill);

  if (exit.missedNetwork !== undefined) throw new SetupError(rejectedForNetwork());
  const exitCode = shellExitCodeOf(exit);
  if (exitCode === undefined) throw new SetupError({ outcome: outcomeOf(exit, spec, signal), outputs: null });

  const { leftInHome = [], failureRemarks } = exit;
  if (exitCode === 0 && leftInHome.length === 0) return;
  const outcome =
    exitCode === 0
      ? leftInHomeOutcome(leftInHome)
      : broken(msg('run.setupFailed', { exitCode, task: `${key.job}.${key.index}` }), false).outcome;
  const error = new SetupError({ outcome: { ...outcome, inSetup: true }, outputs: null }, failureRemarks);
  failedSetups.set(spec, { error, round, tasks: new Set([key.index]) });
  throw error;
}

/** The exit code that a shell would report if the process exited or crashed; undefined if it was stopped from outside. */
function shellExitCodeOf(exit: ProcessExit): number | undefined {
  if (exit.type === 'exited') return exit.exitCode;
  return exit.type === 'signalled' ? crashCodes[exit.signal] : undefined;
}

/** Returns the full path of a subfolder, which is created if it is missing. */
export async function ensureSubfolder(folder: string, path: string): Promise<string> {
  if (path !== '.') await createFolderInside(folder, path);
  return join(folder, path);
}
