/**
 * Runs a task's command under its program's verifier, if the job has `--verify`. The verifier checks the input and the
 * result; this file gives it the means to start the command and its own probe processes.
 */
import { randomUUID } from 'node:crypto';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { FailureError, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobSpec, TaskItem } from '../../../../../shared/domain/task.ts';
import { isMessage, isSameText, phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { isPublicJob } from '../../../../core/tasks/job.ts';
import { readVerifyMark } from '../../../../formats/verify-mark.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { removeFile } from '../../../../os/single-files.ts';
import type { ProcessExit, ProcessRequest } from '../../../../ports/process-runner.ts';
import { expandPlaceholders, placeholdersIn } from '../../../common/placeholders.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realPath } from '../../../files/paths/real-path.ts';
import { recordRemarks, type AttemptFolder } from '../../../files/task-folders/attempt-folder.ts';
import { reject, type Conversion, type ProbeOutput } from '../../../programs/conversion.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { AttemptEnd, Launcher } from '../attempt/attempt-context.ts';
import { notExecutableExitCode, notFoundExitCode } from '../attempt/attempt-outcomes.ts';
import { wrapNonUtf8Arguments } from '../attempt/non-utf8-arguments.ts';
import type { TakenInputs } from '../attempt/taken-inputs.ts';
import { quotedCommand } from '../attempt/task-command.ts';

export type VerifiedExit = ProcessExit & {
  /** Why the task has failed although its command has not. */
  readonly flaw?: Text;
  /** None of the task's files is returned. */
  readonly hasNoResult?: boolean;
  /** Set if the process could write outside its folder, on another machine than its submitter. */
  readonly takenInputs?: Pick<TakenInputs, 'among'>;
};

/** The limit for a probe's output. It is large enough for a list of all packets in a film of many hours. */
const probeBytesMax = 512 * 1_024 ** 2;

/** Thrown through the verifier when the command or a probe has ended in a way that decides the attempt's outcome. */
class ProcessEnded extends Error {
  readonly end: ProcessExit | AttemptEnd;

  constructor(end: ProcessExit | AttemptEnd) {
    super();
    this.end = end;
  }
}

interface VerifiedTask extends Pick<Conversion, 'probed'> {
  /** Whether the task got the whole file, although it is marked as a piece. */
  readonly isWhole?: boolean;
  readonly spec: JobSpec;
  readonly item: TaskItem;
  readonly request: ProcessRequest;
  readonly folder: AttemptFolder;
  readonly launcher: Launcher;
  readonly programs: ProgramRegistry;
  readonly signal: AbortSignal;
}

/** Calls `runCommand` directly if the task is not to be verified. */
export async function runVerified(
  task: VerifiedTask,
  runCommand: (argv: readonly string[]) => Promise<ProcessExit | AttemptEnd>,
): Promise<VerifiedExit | AttemptEnd> {
  const { spec, item, request, programs, launcher } = task;
  const unit = readVerifyMark(item.named).unit;
  const verifier = programs.get(spec.argv[0])?.verify;
  const output = spec.outputs[0];
  // The verifier reads the input file, and the owner's rules have approved that file only if the command names it.
  const namesFile = (): boolean => placeholdersIn(spec.argv).includes('file');
  if (!unit || !verifier || !output || !item.file || !namesFile()) return runCommand(request.argv);

  const name = readableName(item.file);
  const remarks: Text[] = [];
  let isDamaged = false;
  let exit: VerifiedExit = { type: 'exited', exitCode: 0, dropped: { stdout: 0, stderr: 0 }, hasNoResult: true };
  const conversion: Conversion = {
    source: `./${item.file}`,
    result: `./${posix.normalize(expandPlaceholders(output, item))}`,
    isPiece: unit === 'piece' && task.isWhole !== true,
    probed: task.probed,
    locate: (path) => locate(request.cwd, path),
    probe: (argv) => probe(task, argv),
    versionOf: launcher.versionOf,
    hasFeature: (program, feature) => hasFeature(task, program, feature),
    remark: (text) => remarks.push(phrase`${name}: ${text}`),
    damaged: (reason) => {
      if (unit !== 'damaged-file') reject(msg('verify.mayAllow', { reason }));
      if (!isDamaged) conversion.remark(msg('verify.allowed', { reason }));
      isDamaged = true;
    },
    addFile: async (extension, bytes) => {
      const path = `./.skein-${randomUUID()}.${extension}`;
      await writeFile(join(request.cwd, path), bytes, { flag: 'wx' });
      return path;
    },
    run: async (adapt) => {
      task.signal.throwIfAborted();
      // A command with arguments that are not UTF-8 has been wrapped in a shell, but `adapt` needs the plain command.
      const argv =
        request.argv[0] === spec.argv[0]
          ? request.argv
          : await programs.adaptCommand(quotedCommand(spec.argv, item, 'never'), launcher.versionOf);
      const end = await runCommand(adapt ? wrapNonUtf8Arguments(await adapt(argv)) : request.argv);
      if ('outcome' in end || end.type !== 'exited' || end.exitCode !== 0) throw new ProcessEnded(end);
      exit = end;
      return readOutput(request.stderrPath);
    },
  };

  try {
    await verifier(conversion);
    if (remarks.length === 0) return exit;
    // A job's status lists only its first remarks, so each task also keeps its own.
    await succeeds(recordRemarks(task.folder, remarks));
    return { ...exit, remarks: [...(exit.remarks ?? []), ...remarks], isSilent: false };
  } catch (error) {
    if (error instanceof ProcessEnded) return 'outcome' in error.end ? error.end : { ...error.end, hasNoResult: true };
    if (!(error instanceof FailureError) || error.failure.code !== 'bad-input') throw error;
    const { message } = error.failure;
    const flaw = isPublicJob(spec) ? message : withoutQuotedOutput(message);
    if (isSameText(flaw, message)) return { ...exit, flaw };
    await succeeds(recordRemarks(task.folder, [phrase`${damageIn(message) ?? message}`]));
    return { ...exit, flaw, isSilent: false };
  }
}

/** The damage that a flaw reports, without the advice, which the window words differently from the command line. */
const damageIn = (flaw: Text): Text | number | undefined =>
  isMessage(flaw) && flaw.form.type === 'catalog' && flaw.form.id === 'verify.mayAllow'
    ? flaw.form.values['reason']
    : undefined;

/** A flaw becomes the task's reason in the log, which every member reads. */
function withoutQuotedOutput(flaw: Text | number): Text {
  if (!isMessage(flaw)) return String(flaw);
  const { form } = flaw;
  if (form.type !== 'catalog') return flaw;
  if (form.id === 'verify.damaged') return msg('verify.damagedBriefly');
  const reason = damageIn(flaw);
  return reason === undefined ? flaw : msg('verify.mayAllow', { reason: withoutQuotedOutput(reason) });
}

/**
 * Resolves the path of a file in the task's folder, or rejects the conversion. The node reads the file outside the
 * sandbox, so a link must not lead out of the folder.
 */
async function locate(folder: string, path: string): Promise<string> {
  const real = await realPath(join(folder, path));
  if (real !== null) {
    const realFolder = (await realPath(folder)) ?? folder;
    const isInside = pathWithin(realFolder, real) !== null;
    if (isInside && (await stat(toFsPath(real))).isFile()) return real;
  }
  return reject(msg('verify.noFile', { path: readableName(posix.normalize(path)) }));
}

async function hasFeature(task: VerifiedTask, program: string, feature: string): Promise<boolean> {
  const missing = await task.programs.missingFeatures({ program, features: [feature] }, async (argv, suffices) => {
    const stored = await task.launcher.storedOutput(argv, task.request.env['PATH'] ?? '');
    if (stored !== null && suffices(stored)) return stored;
    const probed = await probe(task, argv);
    return probed?.stdout ?? null;
  });
  return missing.length === 0;
}

/** Runs one of the verifier's own commands and returns its output; null if this machine cannot start it. */
async function probe(
  { request, launcher, signal }: VerifiedTask,
  argv: readonly string[],
): Promise<ProbeOutput | null> {
  signal.throwIfAborted();
  if (!(await launcher.hasProgram(argv[0] ?? '', request.env['PATH']))) return null;
  const stdoutPath = `${request.stdoutPath}-probe`;
  const stderrPath = `${request.stderrPath}-probe`;
  const started = unwrapResult(
    await launcher.runner.start({
      ...request,
      stdoutPath,
      stderrPath,
      outputBytesMax: probeBytesMax,
      isFollowed: false,
      appendsOutput: false,
      argv: wrapNonUtf8Arguments(argv),
      // A probe says nothing about the memory that the job's command needs.
      measured: () => undefined,
    }),
  );
  const kill = (): void => started.kill(0);
  signal.addEventListener('abort', kill, { once: true });
  if (signal.aborted) kill();
  const stopTracking = launcher.trackProcess(started, argv);
  const exit = await started.exit;
  stopTracking();
  signal.removeEventListener('abort', kill);

  const [stdout, stderr] = await Promise.all([readOutput(stdoutPath), readOutput(stderrPath)]);
  await Promise.all([stdoutPath, stderrPath, `${stdoutPath}.order`].map(removeFile));
  if (exit.type !== 'exited' || exit.dropped.stdout > 0) throw new ProcessEnded(exit);
  // A program that cannot be started on this machine says nothing about the file.
  if (exit.exitCode === notExecutableExitCode || exit.exitCode === notFoundExitCode) return null;
  return { exitCode: exit.exitCode, stdout, stderr };
}

/** Reads an output stream's file, which does not exist if the process wrote nothing to that stream. */
const readOutput = (path: string): Promise<string> =>
  readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
