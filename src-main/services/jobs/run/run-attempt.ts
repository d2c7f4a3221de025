import { isDeferred, returnsFiles } from '../../../../shared/domain/created-files.ts';
import { fail, FailureError, type Failure } from '../../../../shared/domain/failure.ts';
import type { FencingToken, LockName, NodeId } from '../../../../shared/domain/ids.ts';
import {
  taskResourcesLevel,
  saveStateMs,
  type AttemptOutcome,
  type JobManifest,
  type JobSpec,
  type StagedEntry,
  type TaskItem,
} from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { missingExecutableLevel } from '../../../core/levels/feature-levels.ts';
import type { AttemptProgress, OutputSummary } from '../../../core/tasks/commands.ts';
import { executableNameOf } from '../../../core/tasks/job.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ProcessExit, ProcessRunner, RunningProcess } from '../../../ports/process-runner.ts';
import type { ExecutableCheck } from '../../../ports/executable-lookup.ts';
import type { ExecutableVersionProbe } from '../../../ports/executable-version.ts';
import { isDiskFailure } from '../../common/file-failure.ts';
import { findUnsupportedPath } from '../../files/manifests/portable-paths.ts';
import { filesOf, summarizeEntries } from '../../files/manifests/staged-entries.ts';
import { isInLeftoverSample, recordLeftoverFiles } from '../../files/task-folders/leftover-files.ts';
import { isWorthReusing, type TaskInputs } from '../../files/task-folders/work-folders.ts';
import {
  recordDroppedOutput,
  storeCreatedFiles,
  storeOutputs,
  type AttemptFolder,
  type StoredOutputs,
} from '../../files/task-folders/attempt-folder.ts';
import { taskEnvironment } from './task-environment.ts';
import { adaptInputsToPlatform } from './adapt-inputs.ts';
import { taskCommand } from './task-command.ts';
import { windowsScriptFailure } from './windows-script-check.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { expandPattern, elementsOf, expandPlaceholders } from '../../common/placeholders.ts';
import { findMissingExecutable } from './required-executables.ts';
import { missingExecutableHint, namesInstalledExecutable } from './executable-name.ts';
import { StdinSource, resolveProcessStdin } from '../task-stdin.ts';
import { sharedMemoryLimitMessage, memoryLimitMessage } from './memory-limit-messages.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import type { Clock } from '../../../ports/clock.ts';
import { moveStdoutTo } from '../../files/task-folders/paths-inside.ts';
import type { HeldFiles } from '../../files/transfer/held-files.ts';
import { Checkpoints } from './checkpoints.ts';
import { PlannedMove } from './planned-move.ts';

/** How much of each output stream of an attempt is retained: its start and its end. */
const outputBytesMax = 64 * 1_024 * 1_024;
/** How long a failed attempt waits for the submitter to take its partial outputs. */
const partialUploadTimeoutMs = 60_000;

type Variables = Readonly<Record<string, string>>;

/** What an attempt needs from the machine it runs on. */
export interface AttemptContext {
  readonly self: NodeId;
  readonly folder: AttemptFolder;
  readonly killGraceMs: number;
  /** Whether the process helper kills the process when this machine's lease runs out. */
  readonly isLeased: boolean;
  /** Why the machine owner's current policy rejects this task and its inputs; null if it may run. */
  refusal(manifest: JobManifest, item: TaskItem): string | null;
  /** Why the machine is currently unavailable for other members' tasks; null if the task may start. */
  rest(): Promise<string | null>;
  /**
   * Tracks a process's progress, and suspends it when the machine's owner needs the machine. Returns a function that
   * ends the tracking.
   */
  trackProcess(program: RunningProcess, argv: readonly string[]): () => void;
  /** The time limit in milliseconds; null for none. */
  timeLimit(work: AttemptWork): number | null;
  /** How many tasks of the same job are known to have succeeded. */
  succeeded(): number;
  /** The feature level of the swarm. */
  level(): number;
  readonly store: ContentStore;
  readonly held: Pick<HeldFiles, 'put' | 'latestCheckpoint'>;
  readonly clock: Clock;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** Whether the process runs in the sandbox and sees nothing outside its folder. */
  readonly isConfined: boolean;
  /** Whether the submitter runs on Windows. */
  readonly isFromWindows: boolean;
  readonly hasProgram: ExecutableCheck;
  /** The jobs whose executable was found on this machine. If it disappears later, the next task's start fails. */
  readonly jobsWithProgram: WeakSet<JobSpec>;
  readonly versionOf: ExecutableVersionProbe;
  fetchManifest(work: AttemptWork, signal: AbortSignal): Promise<JobManifest>;
  fetchFiles(work: AttemptWork, files: readonly StagedEntry[], signal: AbortSignal): Promise<void>;
  /** Creates the work folder and stages the inputs in it. */
  prepareFolder(inputs: TaskInputs): Promise<void>;
  /** Runs `program` once the lock is granted to this attempt. */
  underLock<Value>(
    work: AttemptWork,
    name: LockName,
    signal: AbortSignal,
    program: (lock: TaskLock) => Promise<Value>,
  ): Promise<Value>;
  /** Runs `program` once this machine has capacity for the task, with the variables that select its graphics cards. */
  withCapacity<Value>(
    work: AttemptWork,
    signal: AbortSignal,
    program: (variables: Variables) => Promise<Value>,
  ): Promise<Value>;
  /** Uploads the outputs and resolves once the submitter has them on disk. Until then they are held here. */
  deliver(work: AttemptWork, outputs: StoredOutputs, hold: BlobPin, signal: AbortSignal): Promise<OutputSummary>;
  /**
   * Standard input that is streamed while the process runs, until `signal` aborts. Throws a FailureError if the source
   * is gone.
   */
  streamedStdin(work: AttemptWork, signal: AbortSignal): AsyncIterable<Uint8Array>;
  progressed(state: AttemptProgress['state']): void;
  readonly logger: Logger;
}

export interface TaskLock {
  readonly token: FencingToken;
  /** Aborts when the lock is lost. */
  readonly lost: AbortSignal;
}

export interface AttemptEnd {
  readonly outcome: AttemptOutcome;
  readonly outputs: OutputSummary | null;
  /** The process is known to have printed nothing and to have left no uncollected files. */
  readonly isQuiet?: boolean;
  /** The failure that kept the attempt from starting or from delivering its outputs. */
  readonly failure?: Failure;
}

/**
 * Runs one attempt, from fetching its inputs to delivering its outputs. Expected failures are returned as outcomes, not
 * thrown. `signal` stops it early.
 */
export async function runAttempt(work: AttemptWork, context: AttemptContext, signal: AbortSignal): Promise<AttemptEnd> {
  const hold = context.store.hold();
  try {
    const manifest = await context.fetchManifest(work, signal);
    const item = taskItemAt(manifest, work.key.index);
    if (item === undefined) return broken(msg('run.noSuchElement', { index: work.key.index }), false);
    const sent = [...manifest.shared, ...item.inputs];
    const invalidReason = findUnsupportedPath(sent);
    if (invalidReason !== null) return broken(msg('run.cannotCreateFiles', { reason: invalidReason }), true);
    const missing = await findMissingExecutable(work.spec, context);
    if (missing !== null) return missingRequirement(missing);
    if (
      sent.length > 0 &&
      !inputsIncludeExecutable(work.spec, sent) &&
      (await isExecutableMissing(work, item, context))
    )
      return notStarted(executableNotFound(work), work, item, context);
    hold.keep(filesOf(sent).map((file) => file.hash));
    await context.fetchFiles(work, sent, signal);
    const files = await adaptInputsToPlatform(
      { submitter: work.submitter, shared: manifest.shared, own: item.inputs },
      context,
    );
    const inputs = [...files.shared, ...files.own];
    // A work folder that can be reused from an ended task only becomes free together with its slot.
    const reusesFolder = isWorthReusing(manifest.shared);
    if (!reusesFolder) await context.prepareFolder(files);
    let startedAt = 0;
    const exit = await context.withCapacity(work, signal, async (variables) => {
      const program = (lock: TaskLock | null): Promise<ProcessExit | AttemptEnd> => {
        startedAt = Date.now();
        return runProcess(work, { manifest, item, lock, variables, hold }, context, signal);
      };
      if (reusesFolder) await context.prepareFolder(files);
      return work.spec.lock === null ? program(null) : context.underLock(work, work.spec.lock, signal, program);
    });
    if ('outcome' in exit) return exit;
    const mayHaveLeft =
      exit.type === 'exited' && exit.exitCode === 0 && !returnsFiles(work.spec) && work.spec.handOn === undefined;
    const isAsked = mayHaveLeft && isInLeftoverSample(work.key.index, context.succeeded());
    const hasLeft = isAsked && (await recordLeftoverFiles(context.folder, { ...context, inputs }));
    const end = await returnOutputs(work, { item, inputs, exit, hold, startedAt }, context, signal);
    return { ...end, isQuiet: exit.isSilent === true && !hasLeft };
  } catch (error) {
    if (signal.aborted) return broken(msg('run.attemptStopped', { reason: String(signal.reason) }), true);
    if (error instanceof FailureError)
      return { ...broken(error.failure.message, mayWorkElsewhere(error.failure)), failure: error.failure };
    throw error;
  } finally {
    hold.release();
  }
}

interface PreparedTask {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly lock: TaskLock | null;
  readonly variables: Variables;
  readonly hold: BlobPin;
}

async function runProcess(
  work: AttemptWork,
  { manifest, item, lock, variables, hold }: PreparedTask,
  context: AttemptContext,
  signal: AbortSignal,
): Promise<ProcessExit | AttemptEnd> {
  const { spec } = work;
  const stop = lock === null ? signal : AbortSignal.any([signal, lock.lost]);
  stop.throwIfAborted();
  // Waiting for files, a lock or a slot may have taken hours, so the owner's policy is checked again.
  const refusal = context.refusal(manifest, item);
  if (refusal !== null) return { outcome: { type: 'rejected', reason: refusal }, outputs: null };
  const rest = await context.rest();
  if (rest !== null) return broken(rest, true);
  const input = new StdinSource((reading) => context.streamedStdin(work, reading));
  const argv = taskCommand(spec.argv, item);
  const unusable = await windowsScriptFailure(argv, context.folder.work);
  if (unusable !== null) return notStarted(unusable, work, item, context);
  const { state, stdoutTo } = spec;
  const checkpoints =
    state === undefined ? null : new Checkpoints(work, { ...context, folder: context.folder.work, state });
  await checkpoints?.restore(hold, stop);
  const started = await context.runner.start({
    input: await resolveProcessStdin(manifest, context.folder, () => input.parts()),
    argv,
    cwd: context.folder.work,
    env: { ...taskEnvironment(work, item, context.self, lock?.token ?? work.key.token, context.folder), ...variables },
    stdoutPath: context.folder.stdout,
    stderrPath: context.folder.stderr,
    outputBytesMax: stdoutTo === undefined ? outputBytesMax : Number.MAX_SAFE_INTEGER,
    isFollowed: manifest.isFollowed === true,
    timeoutMs: context.timeLimit(work),
    memoryBytes: spec.memoryBytes,
    cores: spec.cores,
    outlivesLease: !context.isLeased,
    yields: work.submitter !== context.self,
  });
  if (!started.ok) return notStarted(started.failure, work, item, context);
  context.progressed('running');
  const maySave = (): boolean =>
    state !== undefined && signal.reason instanceof PlannedMove && lock?.lost.aborted !== true;
  const kill = (): void => {
    if (maySave()) started.value.hold(false);
    started.value.kill(maySave() ? saveStateMs : context.killGraceMs);
  };
  const causes = lock === null ? [signal] : [signal, lock.lost];
  for (const cause of causes) cause.addEventListener('abort', kill, { once: true });
  if (stop.aborted) kill();
  const saving = checkpoints?.follow(started.value.exit, stop);
  const stopTracking = context.trackProcess(started.value, argv);
  const exit = await started.value.exit;
  stopTracking();
  input.stop();
  await recordDroppedOutput(context.folder, exit.dropped, context.logger);
  for (const cause of causes) cause.removeEventListener('abort', kill);
  await saving;
  const willRestart = spec.keepRunning === true && exit.type === 'exited' && exit.exitCode === 0;
  if (willRestart || (maySave() && exit.type === 'killed' && exit.isGraceful === true))
    await checkpoints?.finish(AbortSignal.timeout(saveStateMs));
  if (stdoutTo !== undefined) await moveStdoutTo(context.folder, expandPlaceholders(stdoutTo, item));
  if (lock?.lost.aborted === true) return broken(msg('run.lockRevoked', { lock: spec.lock ?? '' }), true);
  if (exit.type === 'killed' && !signal.aborted && input.failure !== null) return broken(input.failure.message, false);
  return exit;
}

interface EndedProcess {
  readonly item: TaskItem;
  readonly inputs: readonly StagedEntry[];
  readonly exit: ProcessExit;
  readonly hold: BlobPin;
  readonly startedAt: number;
}

async function returnOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: AttemptContext,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  const outcome = outcomeOf(ended.exit, work.spec, signal, context.level());
  const good = outcome.type === 'exited' && outcome.exitCode === 0;
  const { handOn } = work.spec;
  if (outcome.type === 'broken' || !(returnsFiles(work.spec) || (handOn !== undefined && good)))
    return { outcome, outputs: null };
  const isNamed = work.spec.outputs.length > 0;
  if (isNamed) context.progressed('uploading');
  if (!good) {
    await returnPartialOutputs(work, ended, context, signal);
    return { outcome, outputs: null };
  }
  const outputs = await collectOutputs(work, ended, context, true);
  if (!outputs.ok) {
    const { code, message } = outputs.failure;
    if (isDiskFailure(outputs.failure)) throw new FailureError(outputs.failure);
    // A process that succeeds without producing its outputs would do the same on any machine.
    const isItsOwn = code === 'not-found' || code === 'limit-reached' || code === 'not-authorised';
    if (isItsOwn && handOn !== 'only') await returnPartialOutputs(work, ended, context, signal);
    return broken(message, !isItsOwn && mayWorkElsewhere(outputs.failure));
  }
  if (handOn !== undefined) {
    const { entries } = outputs.value;
    // The submitter has to be there for the next step anyway, so its own results need no second copy.
    const copies = work.submitter === context.self ? 0 : 1;
    const list = await context.held.put(work, entries, {
      kind: 'intermediate',
      workMs: 0,
      copies,
      hold: ended.hold,
      signal,
    });
    if (handOn === 'only') return { outcome, outputs: { manifest: list, ...summarizeEntries(entries) } };
  }
  if (!isNamed) {
    // The log does not say which tasks of a long job have results, so its submitter expects a list from each.
    const { entries, remarks } = outputs.value;
    if (entries.length + remarks.length === 0 && !isLongJob(work)) return { outcome, outputs: null };
    context.progressed('uploading');
  }
  return { outcome, outputs: await context.deliver(work, outputs.value, ended.hold, signal) };
}

/**
 * Uploads whatever outputs a failed process left, best effort and with a timeout. Errors here do not change the
 * outcome.
 */
async function returnPartialOutputs(
  work: AttemptWork,
  ended: EndedProcess,
  context: AttemptContext,
  signal: AbortSignal,
): Promise<void> {
  try {
    const outputs = await collectOutputs(work, ended, context, false);
    const within = AbortSignal.any([signal, AbortSignal.timeout(partialUploadTimeoutMs)]);
    if (
      !outputs.ok ||
      outputs.value.entries.length === 0 ||
      isDeferred(work.spec, summarizeEntries(outputs.value.entries))
    )
      return;
    await context.deliver(work, outputs.value, ended.hold, within);
  } catch (error) {
    context.logger.info('what a failed task left was not brought back', { job: work.key.job, reason: String(error) });
  }
}

const collectOutputs = (
  { spec }: AttemptWork,
  { item, inputs, hold, startedAt }: EndedProcess,
  { folder, store, level, isConfined }: AttemptContext,
  complete: boolean,
): ReturnType<typeof storeOutputs> => {
  const options = { store, hold, level: level(), inputs, startedAt };
  if (spec.createdFiles === true) return storeCreatedFiles(folder, options);
  const patterns = elementsOf(item).flatMap((element) =>
    spec.outputs.map((pattern) => expandPattern(pattern, element)),
  );
  return storeOutputs(folder, patterns, { ...options, complete, isConfined });
};

function outcomeOf(exit: ProcessExit, spec: JobSpec, signal: AbortSignal, level: number): AttemptOutcome {
  const { peakBytes = 0 } = exit;
  const peak = peakBytes === 0 || level < taskResourcesLevel ? {} : { peakBytes };
  switch (exit.type) {
    case 'exited':
      return { type: 'exited', exitCode: exit.exitCode, ...peak };
    case 'signalled':
      return { type: 'signalled', signal: exit.signal, ...peak };
    case 'over-memory':
      return exit.isShared
        ? broken(sharedMemoryLimitMessage(exit.tookBytes), true).outcome
        : broken(memoryLimitMessage(exit.tookBytes, spec.memoryBytes), false).outcome;
    case 'timed-out':
      return { type: 'timed-out' };
    case 'killed':
      return {
        type: 'broken',
        reason: msg('run.attemptStopped', { reason: exit.reason ?? String(signal.reason) }),
        retryable: true,
      };
  }
}

const broken = (
  reason: string,
  retryable: boolean,
): AttemptEnd & { readonly outcome: { readonly type: 'broken' } } => ({
  outcome: { type: 'broken', reason: reason.slice(0, 400), retryable },
  outputs: null,
});

/** The outcome when this machine lacks a required executable. It is retryable, because other machines may have it. */
const missingRequirement = (reason: string): AttemptEnd => ({
  outcome: { ...broken(reason, true).outcome, exitCode: 127 },
  outputs: null,
});

/**
 * The outcome for an executable that is missing or may not be executed, with a shell's exit code (127 or 126). Other
 * machines may have it.
 */
function notStarted(
  { code, message }: Failure,
  { spec }: AttemptWork,
  item: TaskItem,
  context: AttemptContext,
): AttemptEnd {
  const exitCode = code === 'not-found' ? 127 : code === 'not-authorised' || code === 'bad-input' ? 126 : undefined;
  if (exitCode === undefined) return broken(message, true);
  const isElsewhere =
    code !== 'bad-input' && namesInstalledExecutable(spec.argv, item) && context.level() >= missingExecutableLevel;
  const { outcome } = broken(`${message}${exitCode === 127 ? missingExecutableHint(spec.argv) : ''}`, isElsewhere);
  return { outcome: { ...outcome, exitCode }, outputs: null };
}

/** Windows searches the task's folder for an executable first, with or without its extension. */
function inputsIncludeExecutable(spec: JobSpec, inputs: readonly StagedEntry[]): boolean {
  const name = `${executableNameOf(spec).toLowerCase()}.`;
  return process.platform === 'win32' && inputs.some(({ path }) => `${path.toLowerCase()}.`.startsWith(name));
}

/** Checked before the inputs are fetched, which may take long. */
async function isExecutableMissing(work: AttemptWork, item: TaskItem, context: AttemptContext): Promise<boolean> {
  const { argv } = work.spec;
  const found = context.jobsWithProgram;
  if (found.has(work.spec) || !namesInstalledExecutable(argv, item)) return false;
  const { PATH } = taskEnvironment(work, item, context.self, work.key.token, context.folder);
  if (await context.hasProgram(argv[0] ?? '', PATH)) found.add(work.spec);
  return !found.has(work.spec);
}

const executableNotFound = ({ spec }: AttemptWork): Failure =>
  fail('not-found', msg('run.programMissing', { program: executableNameOf(spec) })).failure;

/** An unreadable manifest fails on every machine; an absent submitter or a full disk does not. */
function mayWorkElsewhere(failure: Failure): boolean {
  return failure.code !== 'bad-input' && failure.code !== 'malformed';
}
