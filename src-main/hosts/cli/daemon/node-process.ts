import { spawn, execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { open, readFile, stat, statfs, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { FailureError, isFailure, failureError, type Failure } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { timeZoneFailure } from '../../../os/local-time-zone.ts';
import { stopHandleInheritance } from '../../../windows/handle-inheritance.ts';
import { homeFiles, homeActions } from '../../home-folder.ts';
import { makeHome } from '../../make-home.ts';
import { isProcessAlive } from '../../process-alive.ts';
import { rootFolder } from '../../working-folder.ts';
import type { CliContext } from '../cli-context.ts';
import { controlRequest } from '../connection/control-request.ts';
import { ownPackage } from './own-package.ts';
import { saveStateMs } from '../../../../shared/domain/task.ts';
import { refuseTakenNames } from '../../taken-names.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import { isHome } from '../../../os/own-layout.ts';

const startTimeoutMs = 30_000;
/** For a process whose exit is noticed at once. A virus scanner or a clone's many files can make its start slow. */
const watchedStartTimeoutMs = 80_000;
const stopTimeoutMs = 20_000 + 2 * saveStateMs;
const pollEveryMs = 50;
const logTailBytes = 2_000;
/** With less free disk space than this, the node cannot even write its log. */
const freeBytesMin = 64 * 1_024;

/** The node's entry point: the source file in a checkout, so that a stale build is never used, otherwise the built file. */
export function nodeEntryPoint(): string {
  const { folder } = ownPackage() ?? { folder: import.meta.dirname };
  const candidates = ['src-main/hosts/node/main.ts', 'out/node/main.js'].map((path) => join(folder, path));
  const found = candidates.find((path) => existsSync(path));
  if (found === undefined) {
    throw failureError('not-found', `the node executable is missing: ${candidates[1] ?? ''}`, 'Install Skein again.');
  }
  return found;
}

function warnOfTimeZone(context: CliContext): void {
  const failure = timeZoneFailure(context.world.env);
  if (failure !== null)
    context.note(context.paint('warn', `The node uses UTC: ${english(failure.message)}. ${english(failure.hint)}`));
}

/** Runs the node in the foreground with inherited stdio and returns its exit code. Ctrl+C reaches it directly. */
export function runNode(context: CliContext, args: readonly string[]): Promise<number> {
  warnOfTimeZone(context);
  const json = context.format === 'json' ? ['--json'] : [];
  const child = spawn(process.execPath, [nodeEntryPoint(), ...args, ...json], {
    cwd: rootFolder(),
    stdio: 'inherit',
    env: context.world.env,
  });
  // A terminal sends Ctrl+C to both processes, so just wait for the node to exit. Any other signal may have reached
  // only this process.
  const unhook = context.world.onInterrupt((signal = 'SIGINT') => {
    if (signal === 'SIGTERM' || context.world.stdin.isTTY !== true) child.kill('SIGTERM');
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => {
      unhook();
      resolve(code ?? 1);
    });
  });
}

/** Has the node's program act on the home while no node runs on it. Returns its failure, if any. */
export function actOnHome({ home, world }: CliContext, action: keyof typeof homeActions): Promise<Failure | null> {
  return new Promise((resolve) => {
    const options = { cwd: rootFolder(), env: world.env, windowsHide: true };
    execFile(process.execPath, [nodeEntryPoint(), homeActions[action], home], options, (error, stdout) => {
      const reported = parseJson(stdout);
      resolve(error && (isFailure(reported) ? reported : { code: 'internal', message: error.message }));
    });
  });
}

export interface StartedNode {
  readonly pid: number;
  /** A one-time URL that signs in the first browser to open it. */
  readonly address: string;
}

/** Starts the node as a detached process and waits until it responds. If it does not, throws with the tail of its log. */
export async function startNodeInBackground(
  context: CliContext,
  args: readonly string[],
  env = context.world.env,
): Promise<StartedNode> {
  const running = await runningNode(context.home);
  if (running !== null) {
    throw failureError(
      'already-exists',
      `a node already runs on ${context.home} (process ${String(running['pid'])})`,
      'Use it, or stop it first: skein daemon stop',
    );
  }
  warnOfTimeZone(context);
  refuseTakenNames(context.home);
  // The node checks this too, but by then its log would lie among the user's files.
  const hasOtherFiles = !isHome(context.home) && (await readdir(context.home).catch(() => [])).length > 0;
  const refusal = hasOtherFiles ? await actOnHome(context, 'checkNames') : null;
  if (refusal !== null) throw new FailureError(refusal);
  await makeHome(context.home);
  const logPath = join(context.home, homeFiles.log);
  const log = await open(logPath, 'a', 0o600);
  const logStart = (await log.stat()).size;
  // On Windows, the node could not tell inherited handles from its own in order to close them.
  stopHandleInheritance();
  const child = spawn(process.execPath, [nodeEntryPoint(), ...args], {
    cwd: rootFolder(),
    detached: true,
    windowsHide: true,
    stdio: ['ignore', log.fd, log.fd],
    env,
  });
  const ended = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(`it ended with ${signal ?? `code ${code ?? 1}`}`));
  });
  const settled = new AbortController();
  try {
    const problem = await Promise.race([
      waitUntilReady(context.home, ({ pid }) => pid === (child.pid ?? 0), settled.signal),
      ended,
    ]);
    if (problem !== null) throw await startFailure(problem, logPath, logStart);
  } finally {
    settled.abort();
    await log.close();
    child.unref();
  }
  // The node has the terminal's access. That is certain while it lasts, whereas a launch agent must be granted its own.
  if (process.platform === 'darwin' && context.format !== 'json')
    context.note(
      'macOS may cut the node off from the local network when you quit this terminal app. To run it on its own: skein service on',
    );
  const { address } = await controlRequest(context.home, 'POST', '/control/ui-address');
  return { pid: child.pid ?? 0, address: String(address) };
}

type NodeStatus = Readonly<Record<string, unknown>>;

export const runningNode = (home: string): Promise<NodeStatus | null> =>
  controlRequest(home, 'GET', '/control/status').catch(() => null);

/**
 * Waits until a node accepted by `isExpected` responds on the control socket. Returns null on success, otherwise a
 * description of the problem.
 */
export async function waitUntilReady(
  home: string,
  isExpected: (status: NodeStatus) => boolean = () => true,
  settled?: AbortSignal,
): Promise<string | null> {
  const timeoutMs = settled === undefined ? startTimeoutMs : watchedStartTimeoutMs;
  const deadline = performance.now() + timeoutMs;
  while (performance.now() < deadline && settled?.aborted !== true) {
    const status = await runningNode(home);
    if (status !== null && isExpected(status)) return null;
    await pause();
  }
  return `it did not answer within ${timeoutMs / 1_000} s`;
}

async function startFailure(problem: string, logPath: string, logStart: number): Promise<FailureError> {
  const written = await readFile(logPath, 'utf8').catch(() => '');
  const tail = Buffer.from(written).subarray(logStart).toString('utf8').trim().slice(-logTailBytes);
  if (tail === '' && (await isFull(dirname(logPath)))) {
    return failureError(
      'limit-reached',
      `the node did not start: no space is left on the disk of ${dirname(logPath)}, not even for its log`,
      'Free some space and try again.',
    );
  }
  return failureError(
    'internal',
    `the node did not start: ${problem}${tail === '' ? '' : `\n${tail}`}`,
    `Its log is ${logPath}. To see it start: skein daemon run`,
  );
}

async function isFull(folder: string): Promise<boolean> {
  const disk = await statfs(folder).catch(() => null);
  return disk !== null && disk.bavail * disk.bsize < freeBytesMin;
}

/** Stops the node, and waits until it has released its home's lock file, which is its last action. Throws `timed-out`. */
export async function stopNode(home: string, status: NodeStatus): Promise<void> {
  await controlRequest(home, 'POST', '/control/stop');
  const pid = Number(status['pid']);
  const deadline = performance.now() + stopTimeoutMs;
  while (performance.now() < deadline) {
    const claimed = await stat(join(home, homeFiles.lock)).catch(() => null);
    if (claimed === null || !isProcessAlive(pid)) return;
    await pause();
  }
  throw failureError(
    'timed-out',
    `the node (process ${pid}) did not stop within ${stopTimeoutMs / 1_000} s`,
    'Check its log, or kill that process.',
  );
}

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, pollEveryMs));
