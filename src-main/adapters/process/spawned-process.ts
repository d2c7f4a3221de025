import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { resolveSpawnArguments } from '../../windows/resolve-command.ts';
import { containTree } from '../../windows/job-object.ts';
import { skipShims, withoutInstallerDialog } from './mac-tool-shims.ts';
import { treeVariable } from './process-tree.ts';

export interface SpawnSpec {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** An open file descriptor, a new pipe, or no input. */
  readonly stdin: number | 'pipe' | 'ignore';
  /** On Windows, the CPUs to which the job object pins the process. */
  readonly processors?: readonly number[];
}

export type ExitStatus =
  { readonly type: 'exited'; readonly exitCode: number } | { readonly type: 'signalled'; readonly signal: string };

/** A started process. It leads its own session on platforms that have sessions. */
export interface SpawnedProcess {
  readonly pid: number;
  readonly stdin: Writable | null;
  readonly exit: Promise<ExitStatus>;
  /** On Windows, releases its job object, which kills whatever is left in it. */
  readonly closeJob?: () => void;
  /** Once this is true, the pid may have been reused. */
  hasExited(): boolean;
  /**
   * Returns stdout and stderr; call it only once. If `isGone` (the whole tree has exited), may return null when there
   * was no output.
   */
  outputs(isGone: boolean): readonly [Readable, Readable] | null;
}

/** Starts a process with `child_process.spawn`. Rejects with a system error that has a `code`. */
export function spawnWithNode({ argv, cwd, env, stdin, processors }: SpawnSpec): Promise<SpawnedProcess> {
  return new Promise((resolve, reject) => {
    const { file, args, ...quoting } = resolveSpawnArguments(argv, cwd, env);
    const program = skipShims(file, env['PATH']);
    if (program === null) throw Object.assign(new Error(`there is no program ${file}`), { code: 'ENOENT' });
    const child = spawn(program, args, {
      ...quoting,
      cwd,
      env: withoutInstallerDialog(env),
      stdio: [stdin, 'pipe', 'pipe'],
      detached: process.platform !== 'win32',
      windowsHide: true,
    });
    child.on('error', reject);
    const { pid, stdout, stderr } = child;
    if (pid === undefined || stdout === null || stderr === null) return;
    // The process is already running, so put it in its job object at once, before starting any other.
    const closeJob = containTree({ pid, mark: env[treeVariable] ?? '' }, processors);
    const exit = new Promise<ExitStatus>((ended) =>
      child.once('exit', (exitCode, signal) =>
        ended(exitCode === null ? { type: 'signalled', signal: signal ?? 'SIGKILL' } : { type: 'exited', exitCode }),
      ),
    );
    const hasExited = (): boolean => child.exitCode !== null || child.signalCode !== null;
    resolve({ pid, stdin: child.stdin, exit, closeJob, hasExited, outputs: () => [stdout, stderr] });
  });
}
