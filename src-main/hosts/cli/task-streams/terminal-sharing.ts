/**
 * A command that stays in this process's group, as under flock(1). The terminal treats both as one job, so /dev/tty, Ctrl+C,
 * Ctrl+Z, resizing and pipelines work as if the command had been typed by itself. POSIX only.
 */
import { spawn } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { ownGroup, TrackedTree } from '../../../adapters/process/tracked-tree.ts';

/** Whether this process has a controlling terminal, wherever its standard streams lead. */
export function hasTerminal(): boolean {
  if (process.platform === 'win32') return false;
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}

export interface SharedTerminal {
  readonly signal: (name: NodeJS.Signals) => void;
  readonly interrupt: (signal: NodeJS.Signals) => void;
}

export function shareTerminal(
  tree: { readonly pid: number; readonly mark: string },
  exit: Promise<unknown>,
): SharedTerminal {
  const tracked = new TrackedTree(tree);
  let witness = startWitness();
  let isOver = false;
  let isStopped = false;
  // Ctrl+\ is meant for the command.
  const ignore = (): void => undefined;
  process.on('SIGQUIT', ignore);
  void exit.then(() => {
    isOver = true;
    void witness.end();
    process.off('SIGQUIT', ignore);
  });
  return {
    signal(name) {
      isStopped ||= !isOver;
      // A command that exited by itself may leave a daemon behind, which has its own process group.
      const group = isStopped ? undefined : ownGroup();
      if (name === 'SIGKILL') tracked.kill(group);
      else tracked.signal(name, group);
    },
    interrupt(name) {
      if (isOver) return;
      const asked = witness.end();
      witness = startWitness();
      void asked.then((wasSignalled) => {
        if (!wasSignalled && !isOver) tracked.signal(name, ownGroup());
      });
    },
  };
}

/**
 * An idle shell in this process group. Node does not reveal who sent a signal, but one for the whole group, such as Ctrl+C, also
 * kills this shell. Such a signal must not be forwarded: many programs take a second SIGINT for “exit without clean-up”.
 */
function startWitness(): { end(): Promise<boolean> } {
  const shell = spawn('/bin/sh', ['-c', 'trap "" QUIT; read -r _'], { stdio: ['pipe', 'ignore', 'ignore'], cwd: '/' });
  const ended = new Promise<boolean>((resolve) => {
    shell.once('error', () => resolve(false));
    shell.once('exit', (code) => resolve(code === null || code > 128));
  });
  return {
    /** Stops the shell and resolves with whether a signal had already killed it. */
    end() {
      shell.stdin.destroy();
      return ended;
    },
  };
}
