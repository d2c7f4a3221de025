/**
 * The execute phase of an attempt, which is one try at running a task on this machine. It starts the task's command,
 * connects its streams, and watches it until it ends. The inputs are in place before, and the results are returned after.
 *
 * The phase ends with the process's exit, or with an `AttemptEnd` if something else decides the outcome. A "checkpoint" is a
 * saved copy of the task's state folder, from which a later attempt can continue.
 */
import { join } from 'node:path';
import { ctrlCReason } from '../../../../../shared/domain/attach.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { saveStateMs } from '../../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { removeFile } from '../../../../os/single-files.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { ProcessRequest, RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { expandPlaceholders } from '../../../common/placeholders.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { probedFor } from '../../../files/pieces/file-format.ts';
import { recordDroppedOutput } from '../../../files/task-folders/attempt-folder.ts';
import { moveStdoutTo } from '../../../files/task-folders/paths-inside.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { PortTarget } from '../../../../ports/local-sockets.ts';
import type { AttachedTasks, Attachment } from '../../attach/attached-tasks.ts';
import type { StdinStreams } from '../../inputs/stdin-streams.ts';
import { resolveProcessStdin, StdinSource } from '../../inputs/task-stdin.ts';
import type { Admission } from '../admit/admission.ts';
import type { AttemptContext, AttemptEnd, Launcher, TaskLock, Variables } from '../attempt/attempt-context.ts';
import { broken, notStarted, viewFailed } from '../attempt/attempt-outcomes.ts';
import { Cancellation } from '../attempt/cancellation.ts';
import { endWithoutNetwork } from '../attempt/missed-network.ts';
import { graceMsAfter, PlannedMove } from '../attempt/planned-move.ts';
import { TakenInputs } from '../attempt/taken-inputs.ts';
import { taskCommand } from '../attempt/task-command.ts';
import { fenceVariable, taskEnvironment } from '../attempt/task-environment.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import { Checkpoints, type CheckpointOptions } from './checkpoints.ts';
import { withLocalBehaviour } from './local-behaviour.ts';
import { withTemporaryProfile } from './temporary-profile.ts';
import { runVerified, type VerifiedExit } from './verified-run.ts';
import { windowsScriptFailure } from './windows-script-check.ts';

/** How much of each output stream of an attempt is retained: its start and its end. */
const outputBytesMax = 64 * 1_024 * 1_024;
/** How long a process has after the SIGINT of a Ctrl+C, before it gets SIGTERM. */
const ctrlCMs = 10_000;

/** The dependencies of an attempt's execute phase. */
export interface ExecuteContext extends AttemptContext {
  readonly admission: Pick<Admission, 'refuseBeforeStart' | 'mayMapRoots'>;
  readonly programs: ProgramRegistry;
  readonly runTool: RunTool;
  /** Whether the process helper kills the process when this machine's lease runs out. */
  readonly isLeased: boolean;
  /** Whether the process runs in the sandbox. */
  readonly isConfined: boolean;
  /** How long the process may run, in milliseconds; null without a limit. */
  readonly timeLimit: () => number | null;
  readonly stdin: Pick<StdinStreams, 'of'>;
  readonly attachedTasks: Pick<AttachedTasks, 'add'>;
  /** Where the task listens, if its job has a port. */
  readonly port: PortTarget | null;
  readonly taskFiles: CheckpointOptions['taskFiles'];
}

interface ReadyTask extends PreparedTask {
  readonly launcher: Launcher;
  readonly lock: TaskLock | null;
  readonly variables: Variables;
  /** Keeps the blobs that the attempt fetches from being pruned. Unrelated to `RunningProcess.hold`, which suspends. */
  readonly hold: BlobPin;
}

interface StopSignals {
  /** Aborts when the attempt is stopped. Its reason says why. */
  readonly attemptStopped: AbortSignal;
  /** Aborts then too, and also when the task's lock is lost. */
  readonly stoppedOrLockLost: AbortSignal;
}

/** Starts a task's process and supervises it until it has ended. */
export async function runProcess(
  work: AttemptWork,
  task: ReadyTask,
  context: ExecuteContext,
  attemptStopped: AbortSignal,
): Promise<VerifiedExit | AttemptEnd> {
  const { spec } = work;
  const { manifest, item, lock, variables, hold: blobPin, own, folder, launcher } = task;
  const stoppedOrLockLost = lock === null ? attemptStopped : AbortSignal.any([attemptStopped, lock.lost]);
  stoppedOrLockLost.throwIfAborted();
  const refusal = await context.admission.refuseBeforeStart(work, manifest, item);
  if (refusal !== null) return refusal;

  // The task can pass this number to other systems, so that they can refuse an earlier attempt or holder of the lock.
  const fencingToken = lock?.token ?? work.key.token;
  // Another machine's task runs at idle priority. So does this machine's own, if the other tasks of its job have input
  // files of their own: it must not starve the node, which sends those files to the other machines.
  const isSendingTaskInputs = work.taskCount > 1 && (spec.files?.ownBytes ?? 0) > 0;
  const hasIdlePriority = work.submitter !== context.self || isSendingTaskInputs;
  const baseRequest: ProcessRequest = {
    argv: taskCommand(spec.argv, item),
    cwd: context.folder.work,
    env: {
      ...taskEnvironment(work, task, context.self, fencingToken, context.folder),
      ...variables,
      ...fenceVariable(work, lock),
    },
    stdoutPath: context.folder.stdout,
    stderrPath: context.folder.stderr,
    outputBytesMax: spec.stdoutTo === undefined ? outputBytesMax : Number.MAX_SAFE_INTEGER,
    // A client such as `skein run` reads the output live, from its first byte.
    isFollowed: manifest.isFollowed === true,
    timeoutMs: context.timeLimit(),
    memoryBytes: spec.memoryBytes,
    cores: spec.cores,
    outlivesLease: !context.isLeased,
    yields: hasIdlePriority,
    mayLeaveResultInTmp: work.taskCount === 1 && spec.createdFiles === true && spec.eachMachine !== true,
  };
  const prepared = await folder.prepare(baseRequest, blobPin, stoppedOrLockLost);
  const asLocal = await withLocalBehaviour(spec, task, prepared, {
    mapsRoots: context.admission.mayMapRoots(work),
    isConfined: context.isConfined,
  });
  const request = { ...asLocal, argv: await context.programs.adaptCommand(asLocal.argv, launcher.versionOf) };

  // These matter for a task that converts a piece of a split file. `isWhole` says that it got the whole file after all.
  // `probed` is what the submitter found out about the piece's format when it cut the file.
  const isWhole = filesOf(own).some((file) => file.isWhole);
  const probed = isWhole ? undefined : probedFor(task.manifest, work.key.index);
  // `runVerified` runs the command through the callback. To check a conversion, it may run further commands.
  const { programs, isConfined, logger } = context;
  const run = (ready: ProcessRequest): Promise<VerifiedExit | AttemptEnd> =>
    runVerified(
      {
        spec,
        item,
        isWhole,
        probed,
        request: ready,
        folder: context.folder,
        launcher,
        programs,
        signal: stoppedOrLockLost,
      },
      (command) => supervise(work, task, { ...ready, argv: command }, context, { attemptStopped, stoppedOrLockLost }),
    );
  // A job on every machine may be meant to change the real profile, as by installing an extension.
  if (spec.eachMachine === true) return run(request);
  return withTemporaryProfile(
    request,
    { programs, isOwnTask: work.submitter === context.self, isConfined, logger },
    run,
  );
}

/** Lets several parties suspend one process independently. The process runs only while none of them has suspended it. */
class SharedSuspension {
  readonly #process: RunningProcess;
  readonly #suspendedBy = new Set<RunningProcess>();

  constructor(process: RunningProcess) {
    this.#process = process;
  }

  /** Returns a handle on the process for one party, whose `hold` (suspend or continue) only changes that party's request. */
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

/** Starts one process, waits for its exit and tidies up. */
async function supervise(
  work: AttemptWork,
  task: ReadyTask,
  request: ProcessRequest,
  context: ExecuteContext,
  { attemptStopped, stoppedOrLockLost }: StopSignals,
): Promise<VerifiedExit | AttemptEnd> {
  const { manifest, item, lock, hold: blobPin, folder, launcher, view } = task;
  const { spec } = work;
  const { argv } = request;
  const { state: stateFolder, stdoutTo, interactive } = spec;
  const stdinSource = new StdinSource((reading) => context.stdin.of(work, reading));
  const taskPaths = { ...context.folder, work: folder.path };
  const scriptFailure = await windowsScriptFailure(argv, request.cwd);
  if (scriptFailure !== null) return notStarted(scriptFailure, work, item);
  const scratch = join(taskPaths.root, 'checkpoint');
  const checkpoints =
    stateFolder === undefined
      ? null
      : new Checkpoints(work, { ...context, folder: request.cwd, state: stateFolder, scratch });
  await checkpoints?.restore(blobPin, stoppedOrLockLost);

  const stdin = await resolveProcessStdin(manifest, taskPaths, () => stdinSource.parts());
  const stdinFile = typeof stdin === 'string' ? stdin : null;
  const client =
    manifest.isFollowed === true || interactive !== undefined ? context.attachedTasks.add(work, context.port) : null;
  const streams =
    client !== null && interactive !== undefined ? connectedTo(client, stoppedOrLockLost) : { input: stdin };
  using takenInputs = watchInputs(work, task, argv, context);
  view?.beginCommand(folder.path);
  const started = await launcher.runner.start({
    ...request,
    ...streams,
    ...(interactive === 'terminal' && { hasTerminal: true }),
  });
  if (!started.ok) {
    client?.close();
    return notStarted(started.failure, work, item);
  }
  // The first call reports to the job's log. The second sets the finer status that is only displayed.
  context.progressed('running');
  context.setActivity('running');

  // The process is suspended while the machine's owner needs the machine, and while a checkpoint is taken.
  const suspension = new SharedSuspension(started.value);
  const forMachineOwner = suspension.createHandle();
  const forCheckpoints = suspension.createHandle();
  // A task with a state folder that moves to another machine gets time to save its state, so it must not stay suspended.
  const maySaveState = (): boolean =>
    stateFolder !== undefined && attemptStopped.reason instanceof PlannedMove && lock?.lost.aborted !== true;
  const getsSigint = (): boolean => {
    // A terminal delivers Ctrl+C itself.
    if (interactive === 'terminal') return false;
    if (!stoppedOrLockLost.aborted) return client?.interrupt.signal.reason === ctrlCReason;
    // The lock of a cancelled task passes on after the usual grace period, so its process cannot have longer.
    return lock === null && attemptStopped.reason instanceof Cancellation && attemptStopped.reason.isCtrlC;
  };
  const kill = (): void => {
    forCheckpoints.hold(false);
    if (maySaveState()) forMachineOwner.hold(false);
    const graceMs = maySaveState() ? saveStateMs : graceMsAfter(attemptStopped, launcher.killGraceMs);
    started.value.kill(graceMs, getsSigint() ? ctrlCMs : 0);
  };
  const stopListening = onAnyAbort([attemptStopped, lock?.lost, client?.interrupt.signal], kill);
  const checkpointing = checkpoints?.follow(forCheckpoints, stoppedOrLockLost);
  const stopTracking = launcher.trackProcess(forMachineOwner, argv);
  const exit = { ...(await started.value.exit), ...(takenInputs && { takenInputs }) };
  takenInputs?.[Symbol.dispose]();

  // The task's status now shows that its results are being sent back.
  context.setActivity('returning');
  stopTracking();
  stdinSource.stop();
  // The attempt's folder is retained for its output. Without this, it would also retain each task's piece of a large
  // input.
  if (stdinFile !== null) await succeeds(removeFile(stdinFile));
  const wasInterrupted = client?.interrupt.signal.aborted === true && !stoppedOrLockLost.aborted;
  if (interactive !== undefined) await client?.stream.closeWrite();
  client?.close();
  await folder.commandEnded();
  await recordDroppedOutput(context.folder, exit.dropped, context.logger);
  stopListening();
  await checkpointing;
  if (view !== null && view.failure !== null && !stoppedOrLockLost.aborted) {
    await folder.markReturned();
    return viewFailed(view.failure);
  }

  if (exit.missedNetwork !== undefined && !stoppedOrLockLost.aborted) {
    await folder.markReturned();
    return endWithoutNetwork(exit.missedNetwork, spec, manifest, request.stdoutPath);
  }

  const isDone = !traitsOf(spec).isService && exit.type === 'exited' && exit.exitCode === 0;
  const mayContinueLater = stoppedOrLockLost.aborted ? maySaveState() : !isDone;
  if (mayContinueLater) {
    // `finish` saves a last checkpoint, unless the program failed at once on the checkpoint that it was given. Then the
    // outcome `returned` puts the task back in the queue, and its next attempt gets the checkpoint before.
    const needsPreviousCheckpoint = await checkpoints?.finish(exit, AbortSignal.timeout(saveStateMs));
    if (needsPreviousCheckpoint === true)
      return { outcome: { type: 'returned', reason: english(msg('run.tryingPreviousCheckpoint')) }, outputs: null };
  }

  if (stdoutTo !== undefined && exit.dropped.stdout === 0)
    await moveStdoutTo(taskPaths, expandPlaceholders(stdoutTo, item));
  if (lock?.lost.aborted === true) return retryableFailure(msg('run.lockRevoked', { lock: spec.lock ?? '' }));
  if (exit.type === 'killed' && !attemptStopped.aborted && stdinSource.failure !== null)
    return finalFailure(stdinSource.failure.message);
  // A task that its client interrupted counts as ended by SIGINT.
  return wasInterrupted && exit.type === 'killed' ? { ...exit, type: 'signalled', signal: 'SIGINT' } : exit;
}

/** Null where a file that the task moves cannot get lost, or nothing is deleted on the submitter. */
function watchInputs(
  { spec, submitter, taskCount }: AttemptWork,
  { manifest: { shared }, own, folder }: ReadyTask,
  argv: readonly string[],
  { self, isConfined }: ExecuteContext,
): TakenInputs | null {
  if (isConfined || submitter === self || !returnsFiles(spec)) return null;
  return new TakenInputs(folder.path, { argv, shared, own, taskCount });
}

const retryableFailure = (reason: Text): AttemptEnd => broken(reason, true);
const finalFailure = (reason: Text): AttemptEnd => broken(reason, false);

/** Calls `listener` whenever one of the signals aborts, and at once if one already has. Returns a function that ends this. */
function onAnyAbort(optionalSignals: readonly (AbortSignal | undefined)[], listener: () => void): () => void {
  const signals = optionalSignals.filter((signal) => signal !== undefined);
  for (const signal of signals) signal.addEventListener('abort', listener, { once: true });
  if (signals.some(({ aborted }) => aborted)) listener();
  return () => {
    for (const signal of signals) signal.removeEventListener('abort', listener);
  };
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
