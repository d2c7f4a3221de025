/** Runs Spin, the C compiler and the generated verifier, each in its own process group, and leaves no process behind. */
import { spawn } from 'node:child_process';

const outputCharsMax = 1_000_000;
const killGraceMs = 2_000;

export interface ModelProcessResult {
  readonly exitCode: number | null;
  readonly output: string;
  readonly seconds: number;
  /** Why the process was killed: the time limit or `killModelProcesses`. Null if it exited by itself. */
  readonly stopped: 'time limit' | 'interrupted' | null;
}

const leaders = new Set<number>();
let ending = false;

/**
 * Kills all running process groups and prevents new ones from starting. The groups do not receive Ctrl+C, so signal
 * handlers must call this.
 */
export function killModelProcesses(): void {
  ending = true;
  for (const leader of leaders) signalGroup(leader, 'SIGKILL');
}

/** If the executable cannot be started, the result has exit code 127. */
export function runModelProcess(
  program: string,
  args: readonly string[],
  folder: string,
  timeoutMs: number,
): Promise<ModelProcessResult> {
  if (ending) return Promise.resolve({ exitCode: null, output: '', seconds: 0, stopped: 'interrupted' });
  const startedAt = performance.now();
  return new Promise((resolve) => {
    // A compiler starts several processes, and any that survived would keep the output pipe open.
    const child = spawn(program, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    const leader = child.pid;
    if (leader !== undefined) leaders.add(leader);
    let output = '';
    let timedOut = false;
    const take = (chunk: Buffer): void => {
      if (output.length < outputCharsMax) output += chunk.toString('utf8');
    };
    const end = (exitCode: number | null): void => {
      clearTimeout(timer);
      if (leader !== undefined) leaders.delete(leader);
      const stopped = ending ? 'interrupted' : timedOut ? 'time limit' : null;
      resolve({ exitCode, output, seconds: (performance.now() - startedAt) / 1_000, stopped });
    };
    // Send SIGINT first, so that the verifier prints how far it got.
    const timer = setTimeout(() => {
      timedOut = true;
      signalGroup(leader, 'SIGINT');
      setTimeout(() => signalGroup(leader, 'SIGKILL'), killGraceMs).unref();
    }, timeoutMs);
    child.stdout.on('data', take);
    child.stderr.on('data', take);
    child.on('error', (error) => {
      output += error.message;
      end(127);
    });
    child.on('close', end);
  });
}

function signalGroup(leader: number | undefined, signal: NodeJS.Signals): void {
  if (leader === undefined || !leaders.has(leader)) return;
  try {
    process.kill(-leader, signal);
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error) || error.code !== 'ESRCH') throw error;
  }
}
