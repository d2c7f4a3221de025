/** The execute phase of an attempt: starts the task's command, connects its streams, and watches it until it ends. */
import { join } from 'node:path';
import { saveStateMs } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { removeFile } from '../../../../os/single-files.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { ProcessExit, ProcessRequest, RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { probedFor } from '../../../files/pieces/file-format.ts';
import { claimStrayFiles, recordDroppedOutput } from '../../../files/task-folders/attempt-folder.ts';
import { moveStdoutTo } from '../../../files/task-folders/paths-inside.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { AttachedTasks, Attachment } from '../../attach/attached-tasks.ts';
import type { StdinStreams } from '../../inputs/stdin-streams.ts';
import { resolveProcessStdin, StdinSource } from '../../inputs/task-stdin.ts';
import type { Admission } from '../admit/admission.ts';
import type { AttemptContext, AttemptEnd, Launcher, TaskLock, Variables } from '../attempt/attempt-context.ts';
import { broken, notStarted } from '../attempt/attempt-outcomes.ts';
import { graceMsAfter, PlannedMove } from '../attempt/planned-move.ts';
import { taskCommand } from '../attempt/task-command.ts';
import { taskEnvironment } from '../attempt/task-environment.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import { Checkpoints, type CheckpointOptions } from './checkpoints.ts';
import { runVerified, type VerifiedExit } from './verified-run.ts';
import { windowsScriptFailure } from './windows-script-check.ts';

/** How much of each output stream of an attempt is retained: its start and its end. */
const outputBytesMax = 64 * 1_024 * 1_024;

/** The dependencies of an attempt's execute phase. */
export interface ExecuteContext extends AttemptContext {
  readonly admission: Pick<Admission, 'refuseBeforeStart'>;
  readonly programs: ProgramRegistry;
  /** Whether the process helper kills the process when this machine's lease runs out. */
  readonly isLeased: boolean;
  /** How long the process may run, in milliseconds; null without a limit. */
  readonly timeLimit: () => number | null;
  readonly stdin: Pick<StdinStreams, 'of'>;
  readonly attachedTasks: Pick<AttachedTasks, 'add'>;
  readonly taskFiles: CheckpointOptions['taskFiles'];
}

interface ReadyTask extends PreparedTask {
  readonly launcher: Launcher;
  readonly lock: TaskLock | null;
  readonly variables: Variables;
  readonly hold: BlobPin;
}

/** Starts a task's process and supervises it until it has ended. */
export async function runProcess(
  work: AttemptWork,
  task: ReadyTask,
  context: ExecuteContext,
  signal: AbortSignal,
): Promise<VerifiedExit | AttemptEnd> {
  const { spec } = work;
  const { manifest, item, lock, variables, hold, files, workspace, launcher } = task;
  const stop = lock === null ? signal : AbortSignal.any([signal, lock.lost]);
  stop.throwIfAborted();
  const refusal = await context.admission.refuseBeforeStart(work, manifest, item);
  if (refusal !== null) return refusal;

  const argv = await context.programs.adaptCommand(taskCommand(spec.argv, item), launcher.versionOf);
  const baseRequest: ProcessRequest = {
    argv,
    cwd: context.folder.work,
    env: { ...taskEnvironment(work, item, context.self, lock?.token ?? work.key.token, context.folder), ...variables },
    stdoutPath: context.folder.stdout,
    stderrPath: context.folder.stderr,
    outputBytesMax: spec.stdoutTo === undefined ? outputBytesMax : Number.MAX_SAFE_INTEGER,
    isFollowed: manifest.isFollowed === true,
    timeoutMs: context.timeLimit(),
    memoryBytes: spec.memoryBytes,
    cores: spec.cores,
    outlivesLease: !context.isLeased,
    // A submitter's own tasks must not starve the node that sends the other machines their inputs.
    yields: work.submitter !== context.self || (work.taskCount > 1 && (spec.files?.ownBytes ?? 0) > 0),
  };
  const request = (await workspace?.enter(files, baseRequest, hold, stop)) ?? baseRequest;

  const isWhole = filesOf(files.own).some((file) => file.isWhole);
  const probed = isWhole ? undefined : probedFor(task.manifest, work.key.index);
  return runVerified(
    { spec, item, isWhole, probed, request, launcher, programs: context.programs, signal: stop },
    (command) => supervise(work, task, { ...request, argv: command }, context, { signal, stop }),
  );
}

/** Lets several parties suspend one process independently. The process runs only while none of them has suspended it. */
class SharedSuspension {
  readonly #process: RunningProcess;
  readonly #suspendedBy = new Set<RunningProcess>();

  constructor(process: RunningProcess) {
    this.#process = process;
  }

  /** Returns a handle on the process for one party, whose `hold` only changes that party's request. */
  createHandle(): RunningProcess {
    const hold = (suspends: boolean): void => {
      const wasSuspended = this.#suspendedBy.size > 0;
      if (suspends) this.#suspendedBy.add(handle);
      else this.#suspendedBy.delete(handle);
      const isSuspended = this.#suspendedBy.size > 0;
      if (isSuspended !== wasSuspended) this.#process.hold(isSuspended);
    };
    const handle = { ...this.#process, hold };
    return handle;
  }
}

/**
 * Starts one process, waits for its exit and tidies up. `signal` aborts when the attempt is stopped. `stop` aborts then
 * too, and also when the task's lock is lost.
 */
async function supervise(
  work: AttemptWork,
  { manifest, item, lock, hold, workspace, launcher }: ReadyTask,
  request: ProcessRequest,
  context: ExecuteContext,
  { signal, stop }: { readonly signal: AbortSignal; readonly stop: AbortSignal },
): Promise<ProcessExit | AttemptEnd> {
  const { spec } = work;
  const { argv } = request;
  const { state, stdoutTo, interactive } = spec;
  const input = new StdinSource((reading) => context.stdin.of(work, reading));
  const folder = workspace === undefined ? context.folder : { ...context.folder, work: workspace.folder };
  const scriptFailure = await windowsScriptFailure(argv, request.cwd);
  if (scriptFailure !== null) return notStarted(scriptFailure, work, item, context);
  const scratch = join(folder.root, 'checkpoint');
  const checkpoints =
    state === undefined ? null : new Checkpoints(work, { ...context, folder: request.cwd, state, scratch });
  await checkpoints?.restore(hold, stop);

  const stdin = await resolveProcessStdin(manifest, folder, () => input.parts());
  const client = manifest.isFollowed === true || interactive !== undefined ? context.attachedTasks.add(work) : null;
  const streams = client !== null && interactive !== undefined ? connectedTo(client, stop) : { input: stdin };
  const started = await launcher.runner.start({
    ...request,
    ...streams,
    ...(interactive === 'terminal' && { hasTerminal: true }),
  });
  if (!started.ok) {
    client?.close();
    return notStarted(started.failure, work, item, context);
  }
  context.progressed('running');
  context.setActivity('running');

  const suspension = new SharedSuspension(started.value);
  const forOwner = suspension.createHandle();
  const forCheckpoints = suspension.createHandle();
  // A task with a state folder that moves to another machine is resumed, and gets time to save its state.
  const maySaveState = (): boolean =>
    state !== undefined && signal.reason instanceof PlannedMove && lock?.lost.aborted !== true;
  const kill = (): void => {
    forCheckpoints.hold(false);
    if (maySaveState()) forOwner.hold(false);
    started.value.kill(maySaveState() ? saveStateMs : graceMsAfter(signal, launcher.killGraceMs));
  };
  const killSignals = [signal, lock?.lost, client?.interrupt.signal].filter((killSignal) => killSignal !== undefined);
  for (const killSignal of killSignals) killSignal.addEventListener('abort', kill, { once: true });
  if (killSignals.some(({ aborted }) => aborted)) kill();
  const checkpointing = checkpoints?.follow(forCheckpoints, stop);
  const stopTracking = launcher.trackProcess(forOwner, argv);
  const exit = await started.value.exit;

  context.setActivity('returning');
  stopTracking();
  input.stop();
  // The attempt's folder is retained for its output. Without this, it would also retain each task's piece of a large
  // input.
  if (typeof stdin === 'string') await succeeds(removeFile(stdin));
  const wasInterrupted = client?.interrupt.signal.aborted === true && !stop.aborted;
  if (interactive !== undefined) await client?.stream.closeWrite();
  client?.close();
  await workspace?.removeLinks();
  claimStrayFiles(context.folder);
  await recordDroppedOutput(context.folder, exit.dropped, context.logger);
  for (const killSignal of killSignals) killSignal.removeEventListener('abort', kill);
  await checkpointing;

  const isDone = !traitsOf(spec).isService && exit.type === 'exited' && exit.exitCode === 0;
  const mayContinueLater = stop.aborted ? maySaveState() : !isDone;
  if (mayContinueLater) {
    const fallsBack = await checkpoints?.finish(exit, AbortSignal.timeout(saveStateMs));
    if (fallsBack === true)
      return { outcome: { type: 'returned', reason: english(msg('run.tryingPreviousCheckpoint')) }, outputs: null };
  }

  if (stdoutTo !== undefined && exit.dropped.stdout === 0)
    await moveStdoutTo(folder, expandPlaceholders(stdoutTo, item));
  if (lock?.lost.aborted === true) return broken(msg('run.lockRevoked', { lock: spec.lock ?? '' }), true);
  if (exit.type === 'killed' && !signal.aborted && input.failure !== null) return broken(input.failure.message, false);
  // Unlike a cancelled task, an interrupted one returns its files.
  return wasInterrupted && exit.type === 'killed' ? { ...exit, type: 'signalled', signal: 'SIGINT' } : exit;
}

/** The standard streams of an interactive task. When its client has gone, the process is interrupted. */
function connectedTo(
  { stream, interrupt, close }: Attachment,
  stop: AbortSignal,
): Pick<ProcessRequest, 'input' | 'output'> {
  stop.addEventListener('abort', close, { once: true });
  if (stop.aborted) close();
  async function* input(): AsyncGenerator<Uint8Array> {
    yield* stream.chunks;
    interrupt.abort();
  }
  return { input: input(), output: (bytes) => stream.write(bytes) };
}
