/** Runs the command of a task with `--verify` between the checks for its program. */
import { randomUUID } from 'node:crypto';
import { appendFile, readFile, stat, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { FailureError, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { JobSpec, TaskItem } from '../../../../../shared/domain/task.ts';
import { english, phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { readVerifyMark } from '../../../../formats/verify-mark.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { removeFile } from '../../../../os/single-files.ts';
import type { ProcessExit, ProcessRequest } from '../../../../ports/process-runner.ts';
import { expandPlaceholders, placeholdersIn } from '../../../common/placeholders.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realPath } from '../../../files/paths/real-path.ts';
import { reject, type Conversion, type ProbeOutput } from '../../../programs/conversion.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { AttemptEnd, Launcher } from '../attempt/attempt-context.ts';
import { wrapNonUtf8Arguments } from '../attempt/non-utf8-arguments.ts';
import { quotedCommand } from '../attempt/task-command.ts';

export type VerifiedExit = ProcessExit & {
  /** Why the task has failed although its command has not. */
  readonly flaw?: Text;
  readonly remarks?: readonly Text[];
  /** None of the task's files is returned. */
  readonly hasNoResult?: boolean;
};

/** The packets of a film of many hours fit into the first part of this. */
const probeBytesMax = 512 * 1_024 ** 2;

/** Ends a verifier when one of its processes has decided the outcome. */
class ProcessEnded extends Error {
  readonly end: ProcessExit | AttemptEnd;

  constructor(end: ProcessExit | AttemptEnd) {
    super();
    this.end = end;
  }
}

interface VerifiedTask extends Pick<Conversion, 'probed'> {
  /** It has the whole file, although it is marked as a piece. */
  readonly isWhole?: boolean;
  readonly spec: JobSpec;
  readonly item: TaskItem;
  readonly request: ProcessRequest;
  readonly launcher: Launcher;
  readonly programs: ProgramRegistry;
  readonly signal: AbortSignal;
}

export async function runVerified(
  task: VerifiedTask,
  runCommand: (argv: readonly string[]) => Promise<ProcessExit | AttemptEnd>,
): Promise<VerifiedExit | AttemptEnd> {
  const { spec, item, request, programs, launcher } = task;
  const unit = readVerifyMark(item.named).unit;
  const verifier = programs.get(spec.argv[0])?.verify;
  const output = spec.outputs[0];
  // The owner's rules have approved the file only if the command names it.
  if (!unit || !verifier || !output || !item.file || !placeholdersIn(spec.argv).includes('file'))
    return runCommand(request.argv);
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
      // A command with a name that is not UTF-8 has been wrapped in a shell.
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
    // A job lists only its first remarks.
    await succeeds(appendFile(request.stderrPath, remarks.map((text) => `skein: ${english(text)}\n`).join('')));
    return { ...exit, remarks, isSilent: false };
  } catch (error) {
    if (error instanceof ProcessEnded) return 'outcome' in error.end ? error.end : { ...error.end, hasNoResult: true };
    if (error instanceof FailureError && error.failure.code === 'bad-input')
      return { ...exit, flaw: error.failure.message };
    throw error;
  }
}

/** The node reads these files outside the sandbox, so no link may lead it out of the folder. */
async function locate(folder: string, path: string): Promise<string> {
  const real = await realPath(join(folder, path));
  if (
    real !== null &&
    pathWithin((await realPath(folder)) ?? folder, real) !== null &&
    (await stat(toFsPath(real))).isFile()
  )
    return real;
  return reject(msg('verify.noFile', { path: readableName(posix.normalize(path)) }));
}

async function hasFeature(task: VerifiedTask, program: string, feature: string): Promise<boolean> {
  const missing = await task.programs.missingFeatures({ program, features: [feature] }, async (argv, suffices) => {
    const stored = await task.launcher.storedOutput(argv, task.request.env['PATH'] ?? '');
    return stored !== null && suffices(stored) ? stored : ((await probe(task, argv))?.stdout ?? null);
  });
  return missing.length === 0;
}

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
  // 126 and 127 mean that this machine cannot start the program, which is no fault of the file.
  return [126, 127].includes(exit.exitCode) ? null : { exitCode: exit.exitCode, stdout, stderr };
}

/** An empty stream has no file. */
const readOutput = (path: string): Promise<string> =>
  readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
