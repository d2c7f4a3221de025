import { closeSync, openSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { bindingFor } from './core-binding.ts';
import type { Tree } from '../../ports/process-runner.ts';
import { lowerPriority, lowerSession } from './low-priority.ts';
import { preferAsOomVictim } from './oom-score.ts';
import { memoryWatch, type WatchedMemory } from './memory-watch.ts';
import { membersOf, ProcessTable, signal, signalTree, treeVariable } from './process-tree.ts';
import { withoutDashedPath } from './program-names.ts';
import { ProgramOutput } from './program-output.ts';
import { quickStart } from './quick-start.ts';
import { RunningLimit } from './running-limit.ts';
import type { HelperExit, HelperReport, StartOrder } from './spawn-messages.ts';
import { startByNode, type StartedProgram } from './started-program.ts';
import { isJobRunning, killJob } from '../../windows/job-object.ts';
import { firstLine } from '../../windows/launch.ts';

/** After a timeout the program may tidy up this long before it is ended. */
const timeoutGraceMs = 2_000;
/** Between two looks for stragglers, and how many looks before one is given up as beyond our rights. */
const sweepPauseMs = 20;
const sweepsMax = 100;
/**
 * To tell of a program, listen to it and watch it costs as much as to start it. After one that ended in silence within this
 * time, all that waits as long.
 */
const unwatchedMs = 40;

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

const quick = quickStart();
quick?.adoptOrphans();

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

let lastSilentEndMs = -Infinity;

/** One program and everything that grows from it, from start to `ended`. */
export class HelperChild {
  readonly tree: Tree;
  /** Resolves after its last report. */
  readonly over: Promise<void>;
  readonly #child: StartedProgram;
  readonly #order: StartOrder;
  readonly #report: Report;
  readonly #sinceMs = performance.now();
  #output: ProgramOutput | null = null;
  #memory: WatchedMemory | null = null;
  #ending: HelperExit | null = null;
  #exited = false;
  #isHeld = false;
  #limit: RunningLimit | null = null;
  #killer: NodeJS.Timeout | undefined;

  private constructor(child: StartedProgram, tree: Tree, order: StartOrder, report: Report) {
    this.#child = child;
    this.tree = tree;
    this.#order = order;
    this.#report = report;
    liveTrees.add(tree);
    this.over = this.#follow();
  }

  get outlivesLease(): boolean {
    return this.#order.outlivesLease === true;
  }

  /** Starts the program; reports `started` or `refused`. */
  static async start(order: StartOrder, report: Report): Promise<HelperChild | null> {
    let input: number | null = null;
    let endUse = (): void => undefined;
    try {
      const binding = bindingFor({ ...order, argv: withoutDashedPath(order.argv) });
      endUse = binding.use();
      input = order.input.type === 'file' ? openSync(order.input.path, 'r') : null;
      const stdin = input ?? (order.input.type === 'fed' ? 'pipe' : 'ignore');
      const program = {
        argv: binding.argv,
        cwd: order.cwd,
        env: order.env,
        stdin,
        processors: binding.processors,
      } as const;
      const child = await (quick?.start(program) ?? startByNode(program));
      if (order.yields === true) lowerPriority(child, quick);
      const started = new HelperChild(child, { pid: child.pid, mark: order.env[treeVariable] ?? '' }, order, report);
      void started.over.finally(endUse).finally(child.closeJob);
      return started;
    } catch (error) {
      endUse();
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
    this.#output?.heed(path, offset);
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

  async #follow(): Promise<void> {
    // A program need not read its input to the end.
    this.#child.stdin?.on('error', () => undefined);
    const mayWait = quick !== null && this.#sinceMs - lastSilentEndMs < unwatchedMs;
    const unwatched = mayWait ? setTimeout(() => this.#watch(), unwatchedMs) : undefined;
    if (!mayWait) this.#watch();
    if (this.#order.timeoutMs !== null) {
      this.#limit = new RunningLimit(this.#order.timeoutMs, () => this.kill(timeoutGraceMs, { type: 'timed-out' }));
    }
    const own = await this.#child.exit;
    this.#exited = true;
    this.#limit?.count(false);
    clearTimeout(unwatched);
    clearTimeout(this.#killer);
    this.#memory?.stop();
    await this.#finish(this.#ending ?? own);
  }

  /** `isGone`: it has ended, with all that it started. */
  #watch(isGone = false): ProgramOutput {
    const order = this.#order;
    this.#report({ type: 'started', id: order.id, pid: this.tree.pid });
    this.#output = new ProgramOutput(this.#child.outputs(isGone), order);
    if (this.#child.isOver()) return this.#output;
    if (order.yields === true) lowerSession(this.#child);
    preferAsOomVictim(this.#child);
    const limits = { bytes: order.memoryBytes ?? Infinity, sharedBytes: order.part?.memoryBytes ?? Infinity };
    this.#memory = memoryWatch.watch(this.tree, limits, (tookBytes, isShared) =>
      this.kill(0, { type: 'over-memory', tookBytes, isShared }),
    );
    return this.#output;
  }

  async #finish(exit: HelperExit): Promise<void> {
    const isGone = quick?.mayHaveOrphans() === false;
    const output = this.#output ?? this.#watch(isGone);
    if (!isGone) await this.#endStragglers();
    liveTrees.delete(this.tree);
    const { dropped, isSilent } = await output.end();
    this.#child.stdin?.destroy();
    const nowMs = performance.now();
    lastSilentEndMs = isSilent && nowMs - this.#sinceMs < unwatchedMs ? nowMs : -Infinity;
    const peakBytes = this.#memory?.peakBytes ?? 0;
    this.#report({ type: 'ended', id: this.#order.id, exit, dropped, isSilent, peakBytes });
  }

  /** The program is over, so is its tree: what it left running would use the machine behind its owner's back. */
  async #endStragglers(): Promise<void> {
    if (process.platform === 'win32') return this.#emptyJob();
    signalTree(this.tree, 'SIGKILL', []);
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const processes = await scan();
      if (membersOf(this.tree, processes).length === 0) return;
      signalTree(this.tree, 'SIGKILL', processes);
      await pause(sweepPauseMs);
    }
  }

  /** Killing is asynchronous on Windows, and files stay locked until it is done. */
  async #emptyJob(): Promise<void> {
    for (let sweep = 0; sweep < sweepsMax && isJobRunning(this.tree.mark); sweep++) {
      killJob(this.tree.mark);
      await pause(sweepPauseMs);
    }
  }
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
  } else if (code === 'ENOENT' && program.includes('/') && /^#!.*\r$/s.test(firstLine(resolve(order.cwd, program)))) {
    // Saved on Windows: the system has looked for an interpreter whose name ends with a carriage return.
    const message = `${program} has Windows line ends; save it with LF`;
    report({ type: 'refused', id: order.id, code: 'bad-input', message });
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
    // The command is at fault, not this machine: see `launchOf`.
    const failure = code === 'ENOEXEC' && process.platform === 'win32' ? 'bad-input' : 'internal';
    report({ type: 'refused', id: order.id, code: failure, message: `cannot start ${program}: ${reason}` });
  }
}
