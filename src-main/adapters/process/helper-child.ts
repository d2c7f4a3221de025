import { spawn } from 'node:child_process';
import { closeSync, openSync, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { isMainThread } from 'node:worker_threads';
import { bindingFor } from './core-binding.ts';
import { KeptOutput } from './kept-output.ts';
import { OutputOrder } from './output-order.ts';
import type { Tree } from '../../ports/process-runner.ts';
import { lowerPriority } from './low-priority.ts';
import { memoryWatch, type WatchedMemory } from './memory-watch.ts';
import { membersOf, ProcessTable, signal, signalTree, treeVariable } from './process-tree.ts';
import { quickStart, type StartedProgram } from './quick-start.ts';
import { RunningLimit } from './running-limit.ts';
import type { HelperExit, HelperReport, StartOrder } from './spawn-messages.ts';

/** After a timeout the program may tidy up this long before it is ended. */
const timeoutGraceMs = 2_000;
/** Between two looks for stragglers, and how many looks before one is given up as beyond our rights. */
const sweepPauseMs = 20;
const sweepsMax = 100;
/** Output pipes close when the tree is gone; one that stays open this long is cut. */
const pipeCloseMs = 2_000;

type Report = (report: HelperReport) => void;
type Scan = ReturnType<ProcessTable['look']>;

/** One look at the process table for everybody who asks in the same turn: each look costs some milliseconds. */
let nextScan: Promise<Scan> | null = null;
const table = new ProcessTable();
const liveTrees = new Set<Tree>();
function scan(): Promise<Scan> {
  nextScan ??= new Promise((resolve) => {
    setImmediate(() => {
      nextScan = null;
      resolve(table.look(liveTrees));
    });
  });
  return nextScan;
}

/** Starts by the threads of the desktop app hear of no signals. */
const quick = isMainThread ? quickStart() : null;
quick?.adoptOrphans();

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** One program and everything that grows from it, from start to `ended`. */
export class HelperChild {
  readonly tree: Tree;
  readonly #child: StartedProgram;
  readonly #order: StartOrder;
  readonly #report: Report;
  readonly #outputs: readonly KeptOutput[];
  readonly #written: OutputOrder;
  readonly #memory: WatchedMemory;
  #ending: HelperExit | null = null;
  #exited = false;
  #isHeld = false;
  #limit: RunningLimit | null = null;
  #killer: NodeJS.Timeout | undefined;

  private constructor(child: StartedProgram, tree: Tree, order: StartOrder, report: Report) {
    this.#child = child;
    this.tree = tree;
    this.#outputs = [order.stdoutPath, order.stderrPath].map(
      (path) => new KeptOutput(path, order.outputBytesMax, order.isFollowed),
    );
    this.#written = new OutputOrder(`${order.stdoutPath}.order`);
    this.#order = order;
    this.#report = report;
    liveTrees.add(tree);
    const limits = { bytes: order.memoryBytes ?? Infinity, sharedBytes: order.part?.memoryBytes ?? Infinity };
    this.#memory = memoryWatch.watch(tree, limits, (tookBytes, isShared) =>
      this.kill(0, { type: 'over-memory', tookBytes, isShared }),
    );
  }

  get outlivesLease(): boolean {
    return this.#order.outlivesLease === true;
  }

  /** Starts the program; reports `started` or `refused`. `onEnd` follows the last report of a started one. */
  static start(order: StartOrder, report: Report, onEnd: () => void): HelperChild | null {
    let input: number | null = null;
    try {
      const binding = bindingFor(order);
      input = order.input.type === 'file' ? openSync(order.input.path, 'r') : null;
      const child = startProgram(
        { ...order, argv: binding.argv },
        input ?? (order.input.type === 'fed' ? 'pipe' : 'ignore'),
      );
      child.on('error', (error) => {
        // Later errors are failed signals; only a program that never started has no process id.
        if (child.pid === undefined) refuse(order, error, report);
      });
      if (child.pid === undefined) return null;
      const tree = { pid: child.pid, mark: order.env[treeVariable] ?? '' };
      const started = new HelperChild(child, tree, order, report);
      if (order.yields === true) lowerPriority(child.pid, () => started.#exited);
      report({ type: 'started', id: order.id, pid: child.pid });
      const endUse = binding.use();
      started.#follow(() => {
        endUse();
        onEnd();
      });
      return started;
    } catch (error) {
      refuse(order, error, report);
      return null;
    } finally {
      if (input !== null) closeSync(input);
    }
  }

  /** Passes on a part of the input. A program that reads no more, or is over, is asked for nothing further. */
  give(bytes: Buffer): void {
    const { stdin } = this.#child;
    if (bytes.length === 0) stdin?.end();
    else
      stdin?.write(bytes, (error) => {
        if (error === null || error === undefined) this.#report({ type: 'taken', id: this.#order.id });
      });
  }

  /** A reader of the output file `path` has everything before `offset`. */
  heed(path: string, offset: number): void {
    this.#outputs.find((output) => output.path === path)?.heed(offset);
  }

  kill(graceMs: number, why: HelperExit = { type: 'killed' }): void {
    if (this.#exited || this.#ending !== null) return;
    this.#ending = why;
    if (graceMs <= 0) {
      this.#signal('SIGKILL');
      return;
    }
    this.#signal('SIGTERM');
    this.#killer = setTimeout(() => this.#signal('SIGKILL'), graceMs);
  }

  /** Stops the tree where it is, or lets it go on. One that is to end goes on for that. */
  hold(isHeld: boolean): void {
    if (this.#isHeld === isHeld || this.#exited || this.#ending !== null || process.platform === 'win32') return;
    this.#isHeld = isHeld;
    this.#limit?.count(!isHeld);
    if (isHeld) void this.#holdAll();
    else this.#signal('SIGCONT');
  }

  /** Until a look at the processes shows nobody who was started meanwhile. */
  async #holdAll(): Promise<void> {
    const held = new Set<number>();
    signal(-this.tree.pid, 'SIGSTOP');
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const members = membersOf(this.tree, await scan());
      if (!this.#isHeld || this.#exited || this.#ending !== null) return;
      const others = members.filter(({ pid }) => !held.has(pid));
      if (others.length === 0) return;
      for (const { pid } of others) {
        signal(pid, 'SIGSTOP');
        held.add(pid);
      }
    }
  }

  #signal(name: NodeJS.Signals): void {
    if (!this.#exited) signalTree(this.tree, name, table.look(liveTrees));
  }

  #follow(onEnd: () => void): void {
    const { stdin, stdout, stderr } = this.#child;
    // A program need not read its input to the end.
    stdin?.on('error', () => undefined);
    const closed = Promise.all([stdout, stderr].map((stream, at) => follow(stream, this.#outputs[at], this.#written)));
    if (this.#order.timeoutMs !== null) {
      this.#limit = new RunningLimit(this.#order.timeoutMs, () => this.kill(timeoutGraceMs, { type: 'timed-out' }));
    }
    this.#child.once('exit', (code, signalName) => {
      const own: HelperExit =
        code === null ? { type: 'signalled', signal: signalName ?? 'SIGKILL' } : { type: 'exited', exitCode: code };
      const exit = this.#ending ?? own;
      this.#exited = true;
      this.#limit?.count(false);
      clearTimeout(this.#killer);
      this.#memory.stop();
      void this.#finish(closed, exit).finally(onEnd);
    });
  }

  async #finish(closed: Promise<unknown>, exit: HelperExit): Promise<void> {
    await this.#endStragglers();
    liveTrees.delete(this.tree);
    // What a reader holds up is still in the pipe.
    do await Promise.race([closed, pause(pipeCloseMs)]);
    while (this.#outputs.some((output) => output.isHeld));
    this.#child.stdin?.destroy();
    this.#child.stdout?.destroy();
    this.#child.stderr?.destroy();
    const [stdout = 0, stderr = 0] = this.#outputs.map((output) => output.close());
    this.#written.close();
    this.#report({
      type: 'ended',
      id: this.#order.id,
      exit,
      dropped: { stdout, stderr },
      isSilent: this.#outputs.every((output) => output.writtenBytes === 0),
      peakBytes: this.#memory.peakBytes,
    });
  }

  /** The program is over, so is its tree: what it left running would use the machine behind its owner's back. */
  async #endStragglers(): Promise<void> {
    if (process.platform === 'win32' || quick?.mayHaveOrphans() === false) return;
    signalTree(this.tree, 'SIGKILL', []);
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const processes = await scan();
      if (membersOf(this.tree, processes).length === 0) return;
      signalTree(this.tree, 'SIGKILL', processes);
      await pause(sweepPauseMs);
    }
  }
}

function startProgram({ argv, cwd, env }: StartOrder, stdin: number | 'pipe' | 'ignore'): StartedProgram {
  const [program, ...args] = argv;
  if (program === undefined) throw new Error('no program was named');
  return (
    quick?.start({ argv, cwd, env, stdin }) ??
    spawn(program, args, {
      cwd,
      env,
      stdio: [stdin, 'pipe', 'pipe'],
      detached: process.platform !== 'win32',
      windowsHide: true,
    })
  );
}

function refuse(order: StartOrder, error: unknown, report: Report): void {
  const code = error instanceof Error && 'code' in error ? error.code : '';
  const reason = error instanceof Error ? error.message : String(error);
  const program = order.argv[0] ?? '';
  const folderExists = statSync(order.cwd, { throwIfNoEntry: false })?.isDirectory() ?? false;
  if (!folderExists) {
    report({
      type: 'refused',
      id: order.id,
      code: 'internal',
      message: `the working folder ${order.cwd} does not exist`,
    });
  } else if (code === 'ENOENT') {
    report({
      type: 'refused',
      id: order.id,
      code: 'not-found',
      message: `there is no program ${program} on this machine`,
    });
  } else if (code === 'EACCES' || code === 'EPERM') {
    report({
      type: 'refused',
      id: order.id,
      code: 'not-authorised',
      message: `${program} may not be executed here (${reason})`,
    });
  } else {
    report({ type: 'refused', id: order.id, code: 'internal', message: `cannot start ${program}: ${reason}` });
  }
}

function follow(stream: Readable | null, output: KeptOutput | undefined, order: OutputOrder): Promise<void> {
  return new Promise((resolve) => {
    if (stream === null || output === undefined) {
      resolve();
      return;
    }
    stream.on('data', (chunk: Buffer) => {
      order.turnTo(output);
      if (output.write(chunk, () => stream.resume())) stream.pause();
    });
    // A broken pipe only means that no more output comes.
    stream.on('error', () => resolve());
    stream.on('close', () => resolve());
  });
}
