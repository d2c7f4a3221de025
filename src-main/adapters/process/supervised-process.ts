import { closeSync, openSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { english, type Text } from '../../../shared/language/message.ts';
import { chooseCpuAffinity } from './cpu-affinity.ts';
import type { ProcessTreeRef } from '../../ports/process-runner.ts';
import { lateSweepMs, sweepLater } from './late-sweep.ts';
import { waitForLateWriters } from './late-writers.ts';
import { lowerPriority, lowerSession } from './low-priority.ts';
import { preferAsOomVictim } from './oom-score.ts';
import { memoryWatch, type WatchedMemory } from './memory-watch.ts';
import { membersOf, ProcessTable, signal, signalTree, stopUntilScanned, treeVariable } from './process-tree.ts';
import { withoutDashedPath } from './command-escaping.ts';
import { OutputCapture } from './output-capture.ts';
import { createPosixSpawner } from './posix-spawn.ts';
import { PausableTimeout } from './pausable-timeout.ts';
import type { HelperExit, HelperReport, StartProcessCommand } from './spawn-messages.ts';
import { spawnWithNode, type SpawnedProcess } from './spawned-process.ts';
import { isJobRunning, jobMembers, killJob } from '../../windows/job-object.ts';
import { firstLine } from '../../windows/resolve-command.ts';
import { msg } from '../../../shared/language/msg.ts';

/** How long a process that timed out gets to clean up before it is killed. */
const timeoutGraceMs = 2_000;
/**
 * The pause between scans for leftover processes. After `sweepsMax` scans they are assumed to be beyond our
 * permissions.
 */
const sweepPauseMs = 20;
const sweepsMax = 100;
/**
 * Reporting and monitoring a process costs as much as starting it. So after a process has exited within this time
 * without output, that work is deferred by this time for the next ones.
 */
const watchDelayMs = 40;
/**
 * A sandbox's first process outlives the command by the few milliseconds that its mounts take to go. Waiting up to this long for it
 * is cheaper than to search for what the command has left.
 */
const orphanExitMs = 20;

type Report = (report: HelperReport) => void;
type Scan = ReturnType<ProcessTable['scan']>;

/** One scan of the process table, shared by all callers in the same tick, because each scan takes a few milliseconds. */
let nextScan: Promise<Scan> | null = null;
const table = new ProcessTable();
const liveTrees = new Set<ProcessTreeRef>();
function scan(): Promise<Scan> {
  nextScan ??= new Promise((resolve) => {
    setImmediate(() => {
      nextScan = null;
      resolve(table.scan(liveTrees));
    });
  });
  return nextScan;
}

const spawner = createPosixSpawner();
spawner?.adoptOrphans();

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

let lastSilentExitMs = -Infinity;

/** One process and its descendants, supervised by the spawn helper from the start to the `ended` report. */
export class SupervisedProcess {
  readonly tree: ProcessTreeRef;
  /** Resolves after the process's last report. */
  readonly finished: Promise<void>;
  readonly #child: SpawnedProcess;
  readonly #command: StartProcessCommand;
  readonly #report: Report;
  readonly #sinceMs = performance.now();
  #output: OutputCapture | null = null;
  #memory: WatchedMemory | null = null;
  #killReason: HelperExit | null = null;
  #killAtMs = Infinity;
  #hasSentSigterm = false;
  #exited = false;
  #isSuspended = false;
  #isWaiting = false;
  /** Suspended processes that a signal to the tree may not reach. */
  readonly #stoppedDescendants: number[] = [];
  #limit: PausableTimeout | null = null;
  #killTimer: NodeJS.Timeout | undefined;

  private constructor(child: SpawnedProcess, tree: ProcessTreeRef, command: StartProcessCommand, report: Report) {
    this.#child = child;
    this.tree = tree;
    this.#command = command;
    this.#report = report;
    liveTrees.add(tree);
    this.finished = this.#supervise();
  }

  get outlivesLease(): boolean {
    return this.#command.outlivesLease === true;
  }

  /** The tree's memory at the latest poll; null before the first. */
  get residentBytes(): number | null {
    return this.#exited ? 0 : (this.#memory?.residentBytes ?? null);
  }

  /** Starts the process, and reports `started` or `refused`. */
  static async start(command: StartProcessCommand, report: Report): Promise<SupervisedProcess | null> {
    let input: number | null = null;
    let releaseCpus = (): void => undefined;
    try {
      const binding = chooseCpuAffinity({ ...command, argv: withoutDashedPath(command.argv) });
      releaseCpus = binding.use();
      input = command.input.type === 'file' ? openSync(command.input.path, 'r') : null;
      const stdin = input ?? (command.input.type === 'fed' ? 'pipe' : 'ignore');
      const program = {
        argv: binding.argv,
        cwd: command.cwd,
        env: command.env,
        stdin,
        processors: binding.processors,
      } as const;
      const child = await (spawner?.start(program) ?? spawnWithNode(program));
      if (command.yields === true) lowerPriority(child, spawner);
      const started = new SupervisedProcess(
        child,
        { pid: child.pid, mark: command.env[treeVariable] ?? '' },
        command,
        report,
      );
      void started.finished.finally(releaseCpus).finally(child.closeJob);
      return started;
    } catch (error) {
      releaseCpus();
      refuse(command, error, report);
      return null;
    } finally {
      if (input !== null) closeSync(input);
    }
  }

  /** Writes a chunk to stdin; an empty chunk closes it. If the write fails, no further input is requested. */
  writeInput(bytes: Buffer): void {
    const { stdin } = this.#child;
    if (bytes.length === 0) stdin?.end();
    else
      stdin?.write(bytes, (error) => {
        if (error === null || error === undefined) this.#report({ type: 'taken', id: this.#command.id });
      });
  }

  /** Records that a reader of the output file `path` has read everything before `offset`. */
  acknowledgeOutput(path: string, offset: number): void {
    this.#output?.acknowledge(path, offset);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. With `interruptMs`, SIGINT comes that long before SIGTERM. */
  kill(graceMs: number, reason: HelperExit = { type: 'killed' }, interruptMs = 0): void {
    // A later call can only shorten the grace period, as when a lease ends while the program is saving its state.
    if (this.#exited || performance.now() + interruptMs + graceMs >= this.#killAtMs) return;
    const isFirst = this.#killReason === null;
    this.#killReason ??= reason;
    this.#killAtMs = performance.now() + interruptMs + graceMs;
    clearTimeout(this.#killTimer);
    if (!isFirst || interruptMs <= 0) return this.#terminate(graceMs);
    this.#signal('SIGINT');
    this.#killTimer = setTimeout(() => this.#terminate(graceMs), interruptMs);
  }

  #terminate(graceMs: number): void {
    if (graceMs <= 0) {
      this.#signal('SIGKILL');
      return;
    }
    if (!this.#hasSentSigterm) this.#signal('SIGTERM');
    this.#hasSentSigterm = true;
    this.#killTimer = setTimeout(() => this.#signal('SIGKILL'), graceMs);
  }

  /** Suspends or resumes the process tree. Ignored once the tree is being killed, so that it can exit. */
  setSuspended(isHeld: boolean): void {
    if (this.#isSuspended === isHeld || this.#exited || this.#killReason !== null || process.platform === 'win32')
      return;
    this.#isSuspended = isHeld;
    this.#limit?.setRunning(!isHeld && !this.#isWaiting);
    if (isHeld) void this.#suspendAll();
    else this.#signal('SIGCONT');
  }

  setWaiting(isWaiting: boolean): void {
    if (this.#exited || this.#killReason !== null) return;
    this.#isWaiting = isWaiting;
    this.#limit?.setRunning(!isWaiting && !this.#isSuspended);
  }

  /** Sends SIGSTOP to the tree's members until a scan finds no new ones. */
  async #suspendAll(): Promise<void> {
    const suspended = new Set<number>();
    signal(-this.tree.pid, 'SIGSTOP');
    for (let sweep = 0; sweep < sweepsMax; sweep++) {
      const members = membersOf(this.tree, await scan()).map(({ pid }) => pid);
      if (!this.#isSuspended || this.#exited || this.#killReason !== null) return;
      const others = members.filter((pid) => !suspended.has(pid));
      if (others.length === 0) return;
      for (const pid of others) {
        if (process.platform === 'darwin') this.#stoppedDescendants.push(pid);
        signal(pid, 'SIGSTOP');
        suspended.add(pid);
      }
    }
  }

  #signal(name: NodeJS.Signals): void {
    // Children first, so that a shell does not see its command stopped.
    for (const pid of this.#stoppedDescendants.splice(0).reverse()) signal(pid, name === 'SIGKILL' ? name : 'SIGCONT');
    if (this.#exited) return;
    if (process.platform !== 'darwin') return signalTree(this.tree, name, table.scan(liveTrees));
    if (name === 'SIGKILL') stopUntilScanned(this.tree);
    // When a lease ends, all trees are signalled at once and share one run of `ps`.
    void scan().then((processes) => signalTree(this.tree, name, processes));
  }

  async #supervise(): Promise<void> {
    // A process may exit without reading all its input.
    this.#child.stdin?.on('error', () => undefined);
    const mayWait = spawner !== null && this.#sinceMs - lastSilentExitMs < watchDelayMs;
    const watchTimer = mayWait ? setTimeout(() => this.#watch(), watchDelayMs) : undefined;
    if (!mayWait) this.#watch();
    if (this.#command.timeoutMs !== null) {
      this.#limit = new PausableTimeout(this.#command.timeoutMs, () =>
        this.kill(timeoutGraceMs, { type: 'timed-out' }),
      );
    }
    const exited = await this.#child.exit;
    if (this.#killReason === null) await spawner?.awaitOrphansIn(this.tree.pid, orphanExitMs);
    clearTimeout(watchTimer);
    const own = exited.type === 'exited' && (await this.#leavesWriter()) ? { ...exited, killedWriter: true } : exited;
    this.#exited = true;
    this.#limit?.setRunning(false);
    clearTimeout(this.#killTimer);
    this.#memory?.stop();
    const exit = this.#killReason ?? own;
    const isGraceful = own.type === 'exited' && own.exitCode === 0 && process.platform !== 'win32';
    await this.#finish(exit.type === 'killed' && isGraceful ? { ...exit, isGraceful } : exit);
  }

  /** Waits for the processes that finish the exited one's work, under the same limits. Returns whether one is still writing. */
  async #leavesWriter(): Promise<boolean> {
    const { awaitsWritersIn: folder, input } = this.#command;
    if (folder === undefined || this.#killReason !== null || spawner?.mayHaveOrphans() === false) return false;
    const { tree } = this;
    const members = async (): Promise<readonly number[]> => {
      if (this.#killReason !== null) return [];
      return process.platform === 'win32' ? jobMembers(tree.mark) : membersOf(tree, await scan()).map(({ pid }) => pid);
    };
    const outcome = await waitForLateWriters({
      folder,
      members,
      mayHaveMembers: () => (process.platform === 'win32' ? jobMembers(tree.mark).length > 0 : signal(-tree.pid, 0)),
      mark: tree.mark,
      ranMs: performance.now() - this.#sinceMs,
      output: this.#output ?? this.#watch(),
      hasInput: input.type === 'fed',
      isSuspended: () => this.#isSuspended,
    });
    return outcome === 'writing';
  }

  /**
   * Reports the start, and begins capturing output and watching memory. `isGone` means that the whole tree has already
   * exited.
   */
  #watch(isGone = false): OutputCapture {
    const command = this.#command;
    this.#report({ type: 'started', id: command.id, pid: this.tree.pid });
    this.#output = new OutputCapture(this.#child.outputs(isGone), command, (bytes) =>
      this.#report({ type: 'output', id: command.id, base64: bytes.toString('base64') }),
    );
    if (this.#child.hasExited()) return this.#output;
    if (command.yields === true) lowerSession(this.#child);
    preferAsOomVictim(this.#child);
    const limits = { bytes: command.memoryBytes ?? Infinity, sharedBytes: command.part?.memoryBytes ?? Infinity };
    this.#memory = memoryWatch.watch(this.tree, limits, (tookBytes, isShared) =>
      this.kill(0, { type: 'over-memory', tookBytes, isShared }),
    );
    return this.#output;
  }

  async #finish(exit: HelperExit): Promise<void> {
    const isGone = spawner?.mayHaveOrphans() === false;
    const output = this.#output ?? this.#watch(isGone);
    if (!isGone) await this.#killStragglers();
    liveTrees.delete(this.tree);
    const { dropped, isSilent } = await output.finish();
    this.#child.stdin?.destroy();
    const nowMs = performance.now();
    lastSilentExitMs = isSilent && nowMs - this.#sinceMs < watchDelayMs ? nowMs : -Infinity;
    const peakBytes = this.#memory?.peakBytes ?? 0;
    const followsOomKill = (exit.type !== 'exited' || exit.exitCode !== 0) && memoryWatch.followsOomKill();
    const lostProcess = this.#memory?.lostProcess() === true;
    this.#report({
      type: 'ended',
      id: this.#command.id,
      exit,
      dropped,
      isSilent,
      peakBytes,
      followsOomKill,
      lostProcess,
    });
  }

  /** Kills what the exited process left running, which would otherwise use the machine without its owner's knowledge. */
  async #killStragglers(): Promise<void> {
    if (process.platform === 'win32') return this.#emptyJob();
    signalTree(this.tree, 'SIGKILL', []);
    const isShort = this.#killReason === null && performance.now() - this.#sinceMs < lateSweepMs;
    if (process.platform === 'darwin' && isShort && this.outlivesLease) return sweepLater(this.tree.mark);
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

function refuse(command: StartProcessCommand, error: unknown, report: Report): void {
  const code = error instanceof Error && 'code' in error ? error.code : '';
  const reason = error instanceof Error ? error.message : String(error);
  const program = command.argv[0] ?? '';
  const folderExists = statSync(command.cwd, { throwIfNoEntry: false })?.isDirectory() ?? false;
  const refuseAs = (kind: Extract<HelperReport, { type: 'refused' }>['code'], message: Text): void =>
    report({ type: 'refused', id: command.id, code: kind, message: english(message) });
  if (!folderExists) {
    refuseAs('internal', msg('run.workingFolderMissing', { cwd: command.cwd }));
  } else if (code === 'ENOENT' && program.includes('/') && /^#!.*\r$/s.test(firstLine(resolve(command.cwd, program)))) {
    // The script was saved on Windows, so the kernel looked for an interpreter whose name ends in a carriage return.
    refuseAs('bad-input', msg('run.windowsLineEndings', { program }));
  } else if (code === 'ENOENT') {
    refuseAs('not-found', msg('run.programMissing', { program }));
  } else if (code === 'EACCES' || code === 'EPERM') {
    refuseAs('not-authorised', msg('run.programNotExecutable', { program, reason }));
  } else if (code === 'UNKNOWN') {
    // Node has no code for the errors of Windows' application control.
    refuseAs('internal', msg('run.mayBeBlocked', { program, reason }));
  } else {
    // The command is at fault, not this machine: see `resolveSpawnArguments`.
    const isBadCommand = code === 'ENOEXEC' && process.platform === 'win32';
    refuseAs(isBadCommand ? 'bad-input' : 'internal', msg('run.cannotStart', { program, reason }));
  }
}
