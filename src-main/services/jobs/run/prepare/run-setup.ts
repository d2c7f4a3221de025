/** Runs the command of `--setup` in a workspace. */
import { join } from 'node:path';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { chainCmdLines } from '../../../../windows/cmd-quoting.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { createFolderInside } from '../../../files/task-folders/paths-inside.ts';
import type { AttemptEnd } from '../attempt/attempt-context.ts';
import { broken, outcomeOf } from '../attempt/attempt-outcomes.ts';
import { graceMsAfter } from '../attempt/planned-move.ts';
import type { EnteredEnvironment } from './attempt-environment.ts';
import type { PrepareContext } from './prepare-context.ts';

/** Ends an attempt whose set-up did not succeed. */
export class SetupError extends Error {
  readonly end: AttemptEnd;

  constructor(end: AttemptEnd) {
    super('setup-failed');
    this.end = end;
  }
}

interface Setup {
  readonly command: string;
  /** The workspace's folder, and the subfolder in which the command runs. */
  readonly folder: string;
  readonly setupDir: string;
  readonly environment: EnteredEnvironment | null;
  /** Describes the task's own process. */
  readonly request: ProcessRequest;
  readonly signal: AbortSignal;
}

/** A shell's exit codes for a program that has crashed. */
const crashCodes: Readonly<Record<string, number>> = { SIGILL: 132, SIGABRT: 134, SIGSEGV: 139 };

/** Until they are retried, the other tasks of a job fail here at once, instead of repeating its set-up a thousand times. */
const failedSetups = new WeakMap<
  JobSpec,
  { readonly error: SetupError; readonly round: number; readonly tasks: Set<number> }
>();

/** Throws a SetupError if it fails. */
export async function runSetup(work: AttemptWork, setup: Setup, context: PrepareContext): Promise<void> {
  const { spec, key, round = 0 } = work;
  const earlier = failedSetups.get(spec);
  if (earlier?.round === round && !earlier.tasks.has(key.index)) {
    earlier.tasks.add(key.index);
    throw earlier.error;
  }
  failedSetups.delete(spec);
  const run = (): Promise<void> => runCommand(work, setup, context);
  await (setup.environment?.lease.setUp(run) ?? run());
}

async function runCommand(work: AttemptWork, setup: Setup, context: PrepareContext): Promise<void> {
  const { spec, key, round = 0 } = work;
  const { command, folder, request, signal } = setup;
  const { launcher } = setup.environment ?? context;
  // Standard output is for the command alone.
  const argv =
    process.platform === 'win32'
      ? ['cmd', '/c', `(${chainCmdLines(command)}) 1>&2`]
      : ['sh', '-ec', `exec >&2; ${command}`];
  const cwd = await subfolder(folder, setup.setupDir);
  signal.throwIfAborted();
  const started = unwrapResult(
    await launcher.runner.start({
      ...request,
      argv,
      cwd,
      folders: [folder],
      timeoutMs: null,
      outputBytesMax: Number.MAX_SAFE_INTEGER,
    }),
  );
  context.progressed('running');
  const kill = (): void => started.kill(graceMsAfter(signal, launcher.killGraceMs));
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();
  const exit = await started.exit.finally(launcher.trackProcess(started, argv));
  signal.removeEventListener('abort', kill);
  const exitCode =
    exit.type === 'exited' ? exit.exitCode : exit.type === 'signalled' ? crashCodes[exit.signal] : undefined;
  if (exitCode === undefined)
    throw new SetupError({ outcome: outcomeOf(exit, spec, signal, context.level()), outputs: null });

  if (exitCode === 0) return;
  const { outcome } = broken(msg('run.setupFailed', { exitCode, task: `${key.job}.${key.index}` }), false);
  const error = new SetupError({
    outcome: canAt(context.level()).setupFailures ? { ...outcome, inSetup: true } : outcome,
    outputs: null,
  });
  failedSetups.set(spec, { error, round, tasks: new Set([key.index]) });
  throw error;
}

/** Creates it if it is missing. */
export async function subfolder(folder: string, path: string): Promise<string> {
  if (path !== '.') await createFolderInside(folder, path);
  return join(folder, path);
}
