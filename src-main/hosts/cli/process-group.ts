import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { constants } from 'node:os';
import type { Readable, Writable } from 'node:stream';
import { exitCodes } from './exit-codes.ts';
import { hasTerminal, shareTerminal } from './terminal-sharing.ts';
import { withMarkDescriptor } from '../../adapters/process/tracked-tree.ts';
import { containTree, killedExitCode, killTree } from '../../windows/job-object.ts';
import { launchOf } from '../../windows/launch.ts';

export interface GroupExit {
  readonly code: number;
  /** True when a signal ended it, whoever sent it. */
  readonly signalled: boolean;
  /** Why it could not start; empty when it did. */
  readonly problem: string;
}

/** A program with everything it starts, so that all of it can be stopped. */
export interface ProcessGroup {
  /** Number of its first process. On POSIX systems that is also the group's, unless it shares the terminal. */
  readonly pid: number | undefined;
  /** The exit code as a shell would give it: 128 and the signal for one that was killed, 126 or 127 for one that cannot start. */
  readonly exit: Promise<GroupExit>;
  /** Null unless they are piped. */
  readonly input: Writable | null;
  readonly output: Readable | null;
  signal(signal: NodeJS.Signals): void;
  /** Passes on an interrupt that this process received, unless the program received it too, as with Ctrl+C. */
  interrupt(): void;
  /** Asks the whole group to end and kills it after `graceMs`. */
  stop(graceMs: number): void;
}

export interface GroupRequest {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Its input and output are the caller's, not those of this process. */
  readonly isPiped?: boolean;
  /** The mark by which the node knows the program's tree, and on Windows finds its job object. */
  readonly mark?: string | undefined;
}

/**
 * Starts a program in a group of its own, which on Windows is a job object. A program that is not piped stays in this process's
 * group if there is a terminal: Node can start a group only together with a session, and a new session has no /dev/tty.
 */
export function startGroup(request: GroupRequest): ProcessGroup {
  const sharesTerminal = request.isPiped !== true && hasTerminal();
  const mark = request.mark ?? randomUUID();
  let child: ChildProcess;
  try {
    const { file, args, ...quoting } = launchOf(request.argv, request.cwd, request.env);
    const start = (stdio: StdioOptions): ChildProcess =>
      spawn(file, args, {
        ...quoting,
        cwd: request.cwd,
        env: request.env,
        stdio,
        // A server may have no console to share. Under a lock, the program may be one whose windows are wanted.
        windowsHide: request.isPiped === true,
        detached: process.platform !== 'win32' && !sharesTerminal,
      });
    if (sharesTerminal) child = withMarkDescriptor(mark, start);
    else child = start(request.isPiped === true ? ['pipe', 'pipe', 'inherit'] : 'inherit');
  } catch (error) {
    const exit = Promise.resolve(notStarted(request, error as NodeJS.ErrnoException));
    const nothing = (): void => undefined;
    return { pid: undefined, exit, input: null, output: null, signal: nothing, interrupt: nothing, stop: nothing };
  }
  const tree = child.pid === undefined ? null : { pid: child.pid, mark };
  const closeJob = tree === null ? null : containTree(tree);
  let over = false;
  const exit = new Promise<GroupExit>((resolve) => {
    child.once('error', (error: NodeJS.ErrnoException) => {
      over = true;
      resolve(notStarted(request, error));
    });
    child.once('exit', (code, signal) => {
      over = true;
      closeJob?.();
      resolve({
        code: code ?? 128 + (signal === null ? 0 : constants.signals[signal]),
        signalled: signal !== null || (process.platform === 'win32' && code === killedExitCode),
        problem: '',
      });
    });
  });
  const shared = sharesTerminal && tree !== null ? shareTerminal(tree, exit) : null;
  const signal = (name: NodeJS.Signals): void => {
    if (shared !== null) shared.signal(name);
    else if (process.platform !== 'win32') signalGroup(child, name);
    else if (tree !== null && !over) killTree(tree);
  };
  return {
    pid: child.pid,
    exit,
    input: child.stdin,
    output: child.stdout,
    signal,
    interrupt: shared?.interrupt ?? (() => signal('SIGINT')),
    stop(graceMs) {
      signal('SIGTERM');
      // The first process may end while others of its group go on, so the last word goes to the group in any case.
      const timer = setTimeout(() => signal('SIGKILL'), over ? 0 : graceMs);
      void exit.then(() => {
        clearTimeout(timer);
        signal('SIGKILL');
      });
    },
  };
}

function notStarted({ argv: [program = ''] }: GroupRequest, { code, message }: NodeJS.ErrnoException): GroupExit {
  return code === 'ENOENT'
    ? { code: exitCodes.runNotFound, signalled: false, problem: `there is no program “${program}”` }
    : { code: exitCodes.runCannotExecute, signalled: false, problem: `“${program}” cannot be started: ${message}` };
}

function signalGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') child.kill(signal); // ESRCH: nothing of the group is left.
  }
}
