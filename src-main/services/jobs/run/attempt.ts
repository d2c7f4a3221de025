import { isDeferred, returnsFiles } from '../../../../shared/domain/created-files.ts';
import { fail, FailureError, type Failure } from '../../../../shared/domain/failure.ts';
import type { FencingToken, LockName, NodeId } from '../../../../shared/domain/ids.ts';
import {
  roomLevel,
  type AttemptOutcome,
  type JobManifest,
  type JobSpec,
  type StagedEntry,
  type TaskItem,
} from '../../../../shared/domain/task.ts';
import { lackingLevel } from '../../../core/levels/feature-levels.ts';
import type { AttemptProgress, OutputSummary } from '../../../core/tasks/commands.ts';
import { programOf } from '../../../core/tasks/job.ts';
import { isLong } from '../../../core/tasks/long-jobs.ts';
import type { ContentHold, ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ProcessExit, ProcessRunner, RunningProcess } from '../../../ports/process-runner.ts';
import type { ProgramSearch } from '../../../ports/program-search.ts';
import type { ProgramVersion } from '../../../ports/program-version.ts';
import { isDiskFailure } from '../../common/file-failure.ts';
import { whyNotHeld } from '../../files/foreign-names.ts';
import { filesOf, sizeOf } from '../../files/staged-entries.ts';
import { isAmongFirst, noteLeft } from '../../files/left-files.ts';
import { isWorthHanding, type TaskInputs } from '../../files/work-folders.ts';
import {
  noteDropped,
  storeCreatedFiles,
  storeOutputs,
  type AttemptFolder,
  type Outputs,
} from '../../files/attempt-folder.ts';
import { taskEnvironment } from './environment.ts';
import { localInputs } from './local-inputs.ts';
import { taskCommand } from './task-command.ts';
import { windowsScriptFailure } from './windows-scripts.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { expandPattern } from '../../common/placeholders.ts';
import { missingProgram } from './needed-programs.ts';
import { adviceOn, isOfMachine } from './programs.ts';
import { InputSource, programInput } from '../standard-input.ts';
import { tooMuchLent, tooMuchMemory } from './too-much-memory.ts';
import { itemOf } from '../../files/long-list.ts';

/** Kept of each output stream of one attempt: its beginning and its end. */
const outputBytesMax = 64 * 1_024 * 1_024;
/** How long a failure may wait for the submitter to take what the program left. */
const remainsMs = 60_000;

/** What an attempt needs of the machine it runs on. */
export interface AttemptSurroundings {
  readonly self: NodeId;
  readonly folder: AttemptFolder;
  readonly killGraceMs: number;
  /** The process helper kills the program when this machine's lease runs out. */
  readonly isLeased: boolean;
  /** Why the owner of this machine does not let the work run, as of now, on what its task is given; null when it may. */
  refusal(manifest: JobManifest, item: TaskItem): string | null;
  /** Why it has to wait, because the machine does not work for others just now; null when it may begin. */
  rest(): Promise<string | null>;
  /** Has a program make room for the owner of this machine, and follows how far it is, until what this answers is called. */
  attend(program: RunningProcess, argv: readonly string[]): () => void;
  /** In milliseconds; null for none. */
  timeLimit(work: AttemptWork): number | null;
  /** So many tasks of its job are known to have succeeded. */
  succeeded(): number;
  /** The feature level of the swarm. */
  level(): number;
  readonly store: ContentStore;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** What it starts sees nothing beside its folder. */
  readonly isConfined: boolean;
  /** The submitter runs on Windows. */
  readonly isFromWindows: boolean;
  readonly hasProgram: ProgramSearch;
  /** Those whose program this machine was seen to have. Should it go, the start of the next task tells. */
  readonly jobsWithProgram: WeakSet<JobSpec>;
  readonly versionOf: ProgramVersion;
  fetchManifest(work: AttemptWork, signal: AbortSignal): Promise<JobManifest>;
  fetchFiles(work: AttemptWork, files: readonly StagedEntry[], signal: AbortSignal): Promise<void>;
  /** Makes the folder, with the inputs in it. */
  prepareFolder(inputs: TaskInputs): Promise<void>;
  /** Runs `program` once the lock is granted to this attempt. */
  underLock<Value>(
    work: AttemptWork,
    name: LockName,
    signal: AbortSignal,
    program: (lock: TaskLock) => Promise<Value>,
  ): Promise<Value>;
  /** Runs `program` when this machine has room for the task. */
  whenRoom<Value>(work: AttemptWork, signal: AbortSignal, program: () => Promise<Value>): Promise<Value>;
  /** Resolves once the submitter has the files on its disk; until then they are held here. */
  deliver(work: AttemptWork, outputs: Outputs, hold: ContentHold, signal: AbortSignal): Promise<OutputSummary>;
  /** Standard input that is given while the program runs, until `signal` aborts. Throws a FailureError when it is gone. */
  fedInput(work: AttemptWork, signal: AbortSignal): AsyncIterable<Uint8Array>;
  progressed(state: AttemptProgress['state']): void;
  readonly logger: Logger;
}

export interface TaskLock {
  readonly token: FencingToken;
  /** Aborts when it is taken away. */
  readonly lost: AbortSignal;
}

export interface AttemptEnd {
  readonly outcome: AttemptOutcome;
  readonly outputs: OutputSummary | null;
  /** Its program is known to have printed nothing, and left no files that nobody asked for. */
  readonly isQuiet?: boolean;
  /** What kept it from starting or delivering. */
  readonly failure?: Failure;
}

/** Runs one attempt from its files to its delivered outputs. Never throws for what the world does; `signal` ends it early. */
export async function runAttempt(
  work: AttemptWork,
  around: AttemptSurroundings,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  const hold = around.store.hold();
  try {
    const manifest = await around.fetchManifest(work, signal);
    const item = itemOf(manifest, work.key.index);
    if (item === undefined) return broken(`The list of tasks has no element ${work.key.index}.`, false);
    const sent = [...manifest.shared, ...item.inputs];
    const odd = whyNotHeld(sent);
    if (odd !== null) return broken(`Its files cannot lie here: ${odd}.`, true);
    const missing = await missingProgram(work.spec, around);
    if (missing !== null) return lacking(missing);
    if (sent.length > 0 && !bringsProgram(work.spec, sent) && (await isLacking(work, item, around)))
      return notStarted(noProgram(work), work, item, around);
    hold.keep(filesOf(sent).map((file) => file.hash));
    await around.fetchFiles(work, sent, signal);
    const files = await localInputs({ submitter: work.submitter, shared: manifest.shared, own: item.inputs }, around);
    const inputs = [...files.shared, ...files.own];
    // A folder that an ended task hands on comes free when a slot does.
    const isHanded = isWorthHanding(manifest.shared);
    if (!isHanded) await around.prepareFolder(files);
    let startedAt = 0;
    const program = (lock: TaskLock | null): Promise<ProcessExit | AttemptEnd> => {
      startedAt = Date.now();
      return runProgram(work, { manifest, item, lock }, around, signal);
    };
    const exit = await around.whenRoom(work, signal, async () => {
      if (isHanded) await around.prepareFolder(files);
      return work.spec.lock === null ? program(null) : around.underLock(work, work.spec.lock, signal, program);
    });
    if ('outcome' in exit) return exit;
    const mayHaveLeft = exit.type === 'exited' && exit.exitCode === 0 && !returnsFiles(work.spec);
    const isAsked = mayHaveLeft && isAmongFirst(work.key.index, around.succeeded());
    const hasLeft = isAsked && (await noteLeft(around.folder, { ...around, inputs }));
    const end = await bringBack(work, { item, inputs, exit, hold, startedAt }, around, signal);
    return { ...end, isQuiet: exit.isSilent === true && !hasLeft };
  } catch (error) {
    if (signal.aborted) return broken(`The attempt was stopped: ${String(signal.reason)}`, true);
    if (error instanceof FailureError)
      return { ...broken(error.failure.message, mayWorkElsewhere(error.failure)), failure: error.failure };
    throw error;
  } finally {
    hold.release();
  }
}

async function runProgram(
  work: AttemptWork,
  { manifest, item, lock }: { readonly manifest: JobManifest; readonly item: TaskItem; readonly lock: TaskLock | null },
  around: AttemptSurroundings,
  signal: AbortSignal,
): Promise<ProcessExit | AttemptEnd> {
  const { spec } = work;
  const stop = lock === null ? signal : AbortSignal.any([signal, lock.lost]);
  stop.throwIfAborted();
  // Files, a lock or a free slot may have taken hours: the owner may have thought better of it.
  const refusal = around.refusal(manifest, item);
  if (refusal !== null) return { outcome: { type: 'rejected', reason: refusal }, outputs: null };
  const rest = await around.rest();
  if (rest !== null) return broken(rest, true);
  const input = new InputSource((reading) => around.fedInput(work, reading));
  const argv = taskCommand(spec.argv, item);
  const unusable = await windowsScriptFailure(argv, around.folder.work);
  if (unusable !== null) return notStarted(unusable, work, item, around);
  const started = await around.runner.start({
    input: await programInput(manifest, around.folder, () => input.parts()),
    argv,
    cwd: around.folder.work,
    env: taskEnvironment(work, item, around.self, lock?.token ?? work.key.token, around.folder),
    stdoutPath: around.folder.stdout,
    stderrPath: around.folder.stderr,
    outputBytesMax,
    isFollowed: manifest.isFollowed === true,
    timeoutMs: around.timeLimit(work),
    memoryBytes: spec.memoryBytes,
    cores: spec.cores,
    outlivesLease: !around.isLeased,
    yields: work.submitter !== around.self,
  });
  if (!started.ok) return notStarted(started.failure, work, item, around);
  around.progressed('running');
  const kill = (): void => started.value.kill(around.killGraceMs);
  stop.addEventListener('abort', kill, { once: true });
  if (stop.aborted) kill();
  const endAttending = around.attend(started.value, argv);
  const exit = await started.value.exit;
  endAttending();
  input.stop();
  await noteDropped(around.folder, exit.dropped, around.logger);
  stop.removeEventListener('abort', kill);
  if (lock?.lost.aborted === true) return broken(`The lock ${spec.lock ?? ''} was taken away.`, true);
  if (exit.type === 'killed' && !signal.aborted && input.failure !== null) return broken(input.failure.message, false);
  return exit;
}

interface Ended {
  readonly item: TaskItem;
  readonly inputs: readonly StagedEntry[];
  readonly exit: ProcessExit;
  readonly hold: ContentHold;
  readonly startedAt: number;
}

async function bringBack(
  work: AttemptWork,
  ended: Ended,
  around: AttemptSurroundings,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  const outcome = outcomeOf(ended.exit, work.spec, signal, around.level());
  const good = outcome.type === 'exited' && outcome.exitCode === 0;
  if (outcome.type === 'broken' || !returnsFiles(work.spec)) return { outcome, outputs: null };
  const isNamed = work.spec.outputs.length > 0;
  if (isNamed) around.progressed('uploading');
  if (!good) {
    await bringRemains(work, ended, around, signal);
    return { outcome, outputs: null };
  }
  const outputs = await outputsOf(work, ended, around, true);
  if (!outputs.ok) {
    const { code, message } = outputs.failure;
    if (isDiskFailure(outputs.failure)) throw new FailureError(outputs.failure);
    // A program that ended well without its results does so everywhere.
    const isItsOwn = code === 'not-found' || code === 'limit-reached' || code === 'not-authorised';
    if (isItsOwn) await bringRemains(work, ended, around, signal);
    return broken(message, !isItsOwn && mayWorkElsewhere(outputs.failure));
  }
  if (!isNamed) {
    // The log does not say which tasks of a long job have results, so its submitter expects a list from each.
    const { entries, remarks } = outputs.value;
    if (entries.length + remarks.length === 0 && !isLong(work)) return { outcome, outputs: null };
    around.progressed('uploading');
  }
  return { outcome, outputs: await around.deliver(work, outputs.value, ended.hold, signal) };
}

/** What a program that failed has left of its outputs. Its failure is what counts: trouble with them changes nothing, nor waits long. */
async function bringRemains(
  work: AttemptWork,
  ended: Ended,
  around: AttemptSurroundings,
  signal: AbortSignal,
): Promise<void> {
  try {
    const outputs = await outputsOf(work, ended, around, false);
    const within = AbortSignal.any([signal, AbortSignal.timeout(remainsMs)]);
    if (!outputs.ok || outputs.value.entries.length === 0 || isDeferred(work.spec, sizeOf(outputs.value.entries)))
      return;
    await around.deliver(work, outputs.value, ended.hold, within);
  } catch (error) {
    around.logger.info('what a failed task left was not brought back', { job: work.key.job, reason: String(error) });
  }
}

const outputsOf = (
  { spec }: AttemptWork,
  { item, inputs, hold, startedAt }: Ended,
  { folder, store, level, isConfined }: AttemptSurroundings,
  complete: boolean,
): ReturnType<typeof storeOutputs> => {
  const options = { store, hold, level: level(), inputs, startedAt };
  if (spec.createdFiles === true) return storeCreatedFiles(folder, options);
  const patterns = spec.outputs.map((pattern) => expandPattern(pattern, item));
  return storeOutputs(folder, patterns, { ...options, complete, isConfined });
};

function outcomeOf(exit: ProcessExit, spec: JobSpec, signal: AbortSignal, level: number): AttemptOutcome {
  const { peakBytes = 0 } = exit;
  const peak = peakBytes === 0 || level < roomLevel ? {} : { peakBytes };
  switch (exit.type) {
    case 'exited':
      return { type: 'exited', exitCode: exit.exitCode, ...peak };
    case 'signalled':
      return { type: 'signalled', signal: exit.signal, ...peak };
    case 'over-memory':
      return exit.isShared
        ? broken(tooMuchLent(exit.tookBytes), true).outcome
        : broken(tooMuchMemory(exit.tookBytes, spec.memoryBytes), false).outcome;
    case 'timed-out':
      return { type: 'timed-out' };
    case 'killed':
      return {
        type: 'broken',
        reason: `The attempt was stopped: ${exit.reason ?? String(signal.reason)}`,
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

/** The job goes to other machines: these may have what it needs. */
const lacking = (reason: string): AttemptEnd => ({
  outcome: { ...broken(reason, true).outcome, exitCode: 127 },
  outputs: null,
});

/** A program that is not there, or may not be executed, has the exit code of a shell. Other machines may have it. */
function notStarted(
  { code, message }: Failure,
  { spec }: AttemptWork,
  item: TaskItem,
  around: AttemptSurroundings,
): AttemptEnd {
  const exitCode = code === 'not-found' ? 127 : code === 'not-authorised' || code === 'bad-input' ? 126 : undefined;
  if (exitCode === undefined) return broken(message, true);
  const isElsewhere = code !== 'bad-input' && isOfMachine(spec.argv, item) && around.level() >= lackingLevel;
  const { outcome } = broken(`${message}${exitCode === 127 ? adviceOn(spec.argv) : ''}`, isElsewhere);
  return { outcome: { ...outcome, exitCode }, outputs: null };
}

/** Windows looks for a program in the folder of the task first, with or without its extension. */
function bringsProgram(spec: JobSpec, inputs: readonly StagedEntry[]): boolean {
  const name = `${programOf(spec).toLowerCase()}.`;
  return process.platform === 'win32' && inputs.some(({ path }) => `${path.toLowerCase()}.`.startsWith(name));
}

/** Looked for before any file is fetched, which may take long. */
async function isLacking(work: AttemptWork, item: TaskItem, around: AttemptSurroundings): Promise<boolean> {
  const { argv } = work.spec;
  const found = around.jobsWithProgram;
  if (found.has(work.spec) || !isOfMachine(argv, item)) return false;
  const { PATH } = taskEnvironment(work, item, around.self, work.key.token, around.folder);
  if (await around.hasProgram(argv[0] ?? '', PATH)) found.add(work.spec);
  return !found.has(work.spec);
}

const noProgram = ({ spec }: AttemptWork): Failure =>
  fail('not-found', `there is no program ${programOf(spec)} on this machine`).failure;

/** A list that cannot be read is the same everywhere. A submitter that is away, or a full disk, is not. */
function mayWorkElsewhere(failure: Failure): boolean {
  return failure.code !== 'bad-input' && failure.code !== 'malformed';
}
