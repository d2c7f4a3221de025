import { join } from 'node:path';
import { saveStateMs, type JobManifest, type TaskItem } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { removeFile } from '../../../os/single-files.ts';
import type { BlobPin } from '../../../ports/content-store.ts';
import type { ProcessExit, ProcessRequest } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { expandPlaceholders } from '../../common/placeholders.ts';
import { succeeds } from '../../common/succeeds.ts';
import { claimStrayFiles, recordDroppedOutput } from '../../files/task-folders/attempt-folder.ts';
import { moveStdoutTo } from '../../files/task-folders/paths-inside.ts';
import type { TaskInputs } from '../../files/task-folders/work-folders.ts';
import type { Attachment } from '../attach/attached-tasks.ts';
import { resolveProcessStdin, StdinSource } from '../task-stdin.ts';
import type { AttemptContext, AttemptEnd, TaskLock, Variables } from './attempt-context.ts';
import { broken, notStarted } from './attempt-outcomes.ts';
import { Checkpoints } from './checkpoints.ts';
import { graceMsAfter, PlannedMove } from './planned-move.ts';
import { ProcessHolders } from './process-holders.ts';
import { taskCommand } from './task-command.ts';
import { taskEnvironment } from './task-environment.ts';
import type { TaskWorkspace } from './task-workspace.ts';
import { runVerified, type VerifiedExit } from './verified-run.ts';
import { windowsScriptFailure } from './windows-script-check.ts';

/** How much of each output stream of an attempt is retained: its start and its end. */
const outputBytesMax = 64 * 1_024 * 1_024;

interface PreparedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly lock: TaskLock | null;
  readonly variables: Variables;
  readonly hold: BlobPin;
  readonly files: TaskInputs;
  readonly workspace: TaskWorkspace | undefined;
}

/** Starts a task's process and supervises it until it has ended. */
export async function runProcess(
  work: AttemptWork,
  task: PreparedTask,
  context: AttemptContext,
  signal: AbortSignal,
): Promise<VerifiedExit | AttemptEnd> {
  const { spec } = work;
  const { manifest, item, lock, variables, hold, files, workspace } = task;
  const stop = lock === null ? signal : AbortSignal.any([signal, lock.lost]);
  stop.throwIfAborted();
  // Waiting for files, a lock or a slot may have taken hours, so the owner's policy is checked again.
  const refusal = context.refusal(manifest, item);
  if (refusal !== null) return { outcome: { type: 'rejected', reason: english(refusal) }, outputs: null };
  const rest = await context.rest();
  if (rest !== null) return broken(rest, true);
  const argv = await context.programs.adaptCommand(taskCommand(spec.argv, item), context.versionOf);
  const plain: ProcessRequest = {
    argv,
    cwd: context.folder.work,
    env: { ...taskEnvironment(work, item, context.self, lock?.token ?? work.key.token, context.folder), ...variables },
    stdoutPath: context.folder.stdout,
    stderrPath: context.folder.stderr,
    outputBytesMax: spec.stdoutTo === undefined ? outputBytesMax : Number.MAX_SAFE_INTEGER,
    isFollowed: manifest.isFollowed === true,
    timeoutMs: context.timeLimit(work),
    memoryBytes: spec.memoryBytes,
    cores: spec.cores,
    outlivesLease: !context.isLeased,
    // A submitter's own tasks must not starve the node that sends the other machines their inputs.
    yields: work.submitter !== context.self || (work.taskCount > 1 && (spec.files?.ownBytes ?? 0) > 0),
  };
  const request = (await workspace?.enter(files, plain, hold, stop)) ?? plain;
  return runVerified({ spec, item, request, context, signal: stop }, (command) =>
    supervise(work, task, { ...request, argv: command }, context, { signal, stop }),
  );
}

/** `stop` aborts with `signal`, and also when the task's lock is lost. */
async function supervise(
  work: AttemptWork,
  { manifest, item, lock, hold, workspace }: PreparedTask,
  request: ProcessRequest,
  context: AttemptContext,
  { signal, stop }: { readonly signal: AbortSignal; readonly stop: AbortSignal },
): Promise<ProcessExit | AttemptEnd> {
  const { spec } = work;
  const { argv } = request;
  const { state, stdoutTo, interactive } = spec;
  const input = new StdinSource((reading) => context.streamedStdin(work, reading));
  const folder = workspace === undefined ? context.folder : { ...context.folder, work: workspace.folder };
  const unusable = await windowsScriptFailure(argv, request.cwd);
  if (unusable !== null) return notStarted(unusable, work, item, context);
  const scratch = join(folder.root, 'checkpoint');
  const checkpoints =
    state === undefined ? null : new Checkpoints(work, { ...context, folder: request.cwd, state, scratch });
  await checkpoints?.restore(hold, stop);

  const stdin = await resolveProcessStdin(manifest, folder, () => input.parts());
  const client = manifest.isFollowed === true || interactive !== undefined ? context.attached.add(work) : null;
  const streams = client !== null && interactive !== undefined ? connectedTo(client, stop) : { input: stdin };
  const started = await context.runner.start({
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
  const holders = new ProcessHolders(started.value);
  const [forOwner, forCheckpoints] = [holders.add(), holders.add()];
  const maySave = (): boolean =>
    state !== undefined && signal.reason instanceof PlannedMove && lock?.lost.aborted !== true;
  const kill = (): void => {
    forCheckpoints.hold(false);
    if (maySave()) forOwner.hold(false);
    started.value.kill(maySave() ? saveStateMs : graceMsAfter(signal, context.killGraceMs));
  };
  const causes = [signal, lock?.lost, client?.interrupt.signal].filter((cause) => cause !== undefined);
  for (const cause of causes) cause.addEventListener('abort', kill, { once: true });
  if (causes.some(({ aborted }) => aborted)) kill();
  const saving = checkpoints?.follow(forCheckpoints, stop);
  const stopTracking = context.trackProcess(forOwner, argv);
  const exit = await started.value.exit;
  context.setActivity('returning');
  stopTracking();
  input.stop();
  // The attempt's folder stays for its output, and would keep every piece of a large file.
  if (typeof stdin === 'string') await succeeds(removeFile(stdin));
  const wasInterrupted = client?.interrupt.signal.aborted === true && !stop.aborted;
  if (interactive !== undefined) await client?.stream.closeWrite();
  client?.close();
  await workspace?.unlink();
  claimStrayFiles(context.folder);
  await recordDroppedOutput(context.folder, exit.dropped, context.logger);
  for (const cause of causes) cause.removeEventListener('abort', kill);
  await saving;
  const isDone = !traitsOf(spec).isService && exit.type === 'exited' && exit.exitCode === 0;
  const mayContinue = stop.aborted ? maySave() : !isDone;
  if (mayContinue && (await checkpoints?.finish(exit, AbortSignal.timeout(saveStateMs))) === true)
    return { outcome: { type: 'returned', reason: english(msg('run.tryingPreviousCheckpoint')) }, outputs: null };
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
