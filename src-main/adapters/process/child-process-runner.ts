import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';
import { english } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { folderIdentity } from '../../os/folder-identity.ts';
import { nodeExecutable, programFolder } from '../../os/program-files.ts';
import type { Logger } from '../../ports/logger.ts';
import { commandIn } from './command-escaping.ts';
import type { MemoryMeter } from '../../ports/memory-meter.ts';
import type {
  ProcessExit,
  ProcessRequest,
  ProcessRunner,
  ProcessGuard,
  RunningProcess,
} from '../../ports/process-runner.ts';
import { GuardedTrees } from './guarded-trees.ts';
import { readMachineMemory } from './machine-memory.ts';
import { SpawnHelperClient } from './spawn-helper-client.ts';
import { uptimeMs } from './lease-watchdog.ts';
import { killMarked, killTreesNow, treeVariable } from './process-tree.ts';
import type { HelperCommand, HelperReport } from './spawn-messages.ts';
import { forwardedStepBytes } from './forwarded-output.ts';
import { inTerminal } from './terminal-command.ts';

export interface ProcessRunnerOptions {
  /**
   * An existing folder that only one runner uses at a time. Process trees left behind by an earlier run with the same
   * folder, by whichever path, are killed at start-up.
   */
  readonly stateDir: string;
  /** The path of the helper's script; needed when this code is bundled. */
  readonly helperPath?: string;
  /** The Node executable that runs the helper. */
  readonly nodePath?: string;
  readonly logger?: Logger;
}

/** The most stdin bytes in one message to the helper, which has a small heap. */
const inputBytesMax = 256 * 1_024;
/** How long a process gets to exit after its input stream has failed. */
const brokenInputGraceMs = 2_000;
/**
 * If the helper has not acknowledged a kill this long after the grace period, it is considered hung, and all its processes
 * are killed. A busy machine gets more time, unless a lease depends on it.
 */
const killAckTimeoutMs = { leased: 500, otherwise: 5_000 };
const readReplyMs = 50;

/** The limit on concurrent processes, which bounds file descriptors. A machine's capacity is far lower. */
const processesMax = 1_000;

interface ManagedProcess {
  readonly output: (bytes: Buffer) => Promise<void>;
  readonly measured: ProcessRequest['measured'];
  readonly outlivesLease: boolean;
  readonly mark: string;
  readonly started: (result: Result<RunningProcess>) => void;
  readonly ended: (exit: ProcessExit) => void;
  readonly exit: Promise<ProcessExit>;
  pid: number;
  /** Resolves the pending stdin write: true if the process accepted the chunk, false if it has exited. */
  taken: (more: boolean) => void;
  /** The timer that fires if the helper does not acknowledge a kill. */
  unheard?: NodeJS.Timeout;
}

/** The helper's script next to this file: TypeScript when running from source, JavaScript when bundled. */
function helperScript(): string {
  const name = import.meta.url.endsWith('.ts') ? './spawn-helper.ts' : './spawn-helper.js';
  return join(programFolder(import.meta.dirname), name);
}

/** Starts processes through a small helper process, which is replaced if it dies. */
export class ChildProcessRunner implements ProcessRunner, MemoryMeter {
  /** True if it is certain that no process from an earlier run with this state folder is still alive. */
  readonly earlierRunEnded: boolean;
  readonly #options: ProcessRunnerOptions;
  readonly #runPrefix: string;
  readonly #children = new Map<number, ManagedProcess>();
  readonly #guarded: GuardedTrees;
  readonly #memoryListeners = new Set<(machine: MachineMemory) => void>();
  #link: SpawnHelperClient | null = null;
  #lease: { readonly untilMs: number; readonly graceMs: number } | null = null;
  #counter = 0;
  #stopped = false;

  constructor(options: ProcessRunnerOptions) {
    this.#options = options;
    const owner = folderIdentity(options.stateDir);
    this.#runPrefix = `${owner}.${randomBytes(16).toString('hex')}.`;
    // The `lock-` prefix exempts these trees from the clean-up of a run, so that processes they leave on purpose
    // survive.
    this.#guarded = new GuardedTrees(`lock-${this.#runPrefix}`, () => this.#sendLease());
    const leftovers = killMarked(`${owner}.`);
    this.earlierRunEnded = leftovers.isSure;
    if (leftovers.ended > 0)
      options.logger?.warn('ended processes that an earlier run left behind', { count: leftovers.ended });
  }

  /** Guards process trees that others started and that must not outlive this node's lease. */
  get guard(): ProcessGuard {
    return this.#guarded;
  }

  /**
   * Renews the lease: processes may run for another `leftMs()`. Unless it is renewed again, the helper then kills them,
   * even if this process hangs.
   */
  rely(leftMs: () => number, graceMs: number): void {
    // Read the clock first: if this process is paused in between, the lease comes out shorter, never longer.
    const nowMs = uptimeMs();
    this.#lease = { untilMs: nowMs + leftMs(), graceMs };
    if (this.#children.size > 0 || this.#guarded.list.length > 0) this.#sendLease();
  }

  #sendLease(): void {
    if (this.#lease !== null && !this.#stopped) this.#helper().send(...this.#leaseCommands());
  }

  #leaseCommands(): readonly HelperCommand[] {
    return this.#lease === null ? [] : [{ type: 'lease', ...this.#lease, trees: this.#guarded.list }];
  }

  /** Starts the helper ahead of the first process. */
  prepare(): void {
    if (!this.#stopped) this.#helper();
  }

  async start(wanted: ProcessRequest): Promise<Result<RunningProcess>> {
    const entering = { ...wanted, argv: commandIn(wanted.entersFolder, wanted.argv) };
    const request = wanted.hasTerminal === true ? inTerminal(entering) : entering;
    if (this.#stopped) return fail('not-running', msg('run.nodeStopping'));
    if (this.#children.size >= processesMax)
      return fail('limit-reached', msg('run.tooManyProcesses', { max: String(processesMax) }));
    const id = ++this.#counter;
    const mark = `${this.#runPrefix}${String(id)}`;
    const exit = Promise.withResolvers<ProcessExit>();
    const { input } = request;
    const source = typeof input === 'string' ? ({ type: 'file', path: input } as const) : null;
    return new Promise((started) => {
      const taken = (): void => undefined;
      this.#children.set(id, {
        mark,
        started,
        ended: exit.resolve,
        exit: exit.promise,
        pid: 0,
        taken,
        output: this.#forwarder(request),
        measured: request.measured,
        outlivesLease: request.outlivesLease === true,
      });
      this.#helper().sendSoon(...this.#leaseCommands(), {
        ...request,
        type: 'start',
        forwardsOutput: request.output !== undefined,
        id,
        env: { ...request.env, [treeVariable]: mark },
        isFollowed: request.isFollowed ?? false,
        input: source ?? { type: input === undefined ? 'none' : 'fed' },
      });
      if (typeof input === 'object') void this.#feed(id, input);
    });
  }

  acknowledgeOutput(path: string, offset: number): void {
    this.#link?.send({ type: 'heed', path, offset });
  }

  readMemory(): MachineMemory {
    return readMachineMemory();
  }

  onMemorySample(listener: (machine: MachineMemory) => void): () => void {
    this.#memoryListeners.add(listener);
    return () => void this.#memoryListeners.delete(listener);
  }

  #forwarder({ output, stdoutPath }: ProcessRequest): (bytes: Buffer) => Promise<void> {
    let received = 0;
    let acknowledged = 0;
    return async (bytes) => {
      const end = (received += bytes.length);
      await output?.(bytes);
      if (end - acknowledged >= forwardedStepBytes) this.acknowledgeOutput(stdoutPath, (acknowledged = end));
    };
  }

  async #feed(id: number, input: AsyncIterable<Uint8Array>): Promise<void> {
    try {
      for await (const bytes of input) {
        for (let at = 0; at < bytes.length; at += inputBytesMax) {
          if (!(await this.#sendInput(id, bytes.subarray(at, at + inputBytesMax)))) return;
        }
      }
      this.#link?.send({ type: 'input', id, base64: '' });
    } catch (error) {
      if (!this.#children.has(id)) return;
      this.#options.logger?.warn('could not forward standard input to a task', { reason: String(error) });
      this.#link?.send({ type: 'kill', id, graceMs: brokenInputGraceMs });
    }
  }

  /** Resolves to true when the process is ready for more input, or to false if it has exited. */
  #sendInput(id: number, bytes: Uint8Array): Promise<boolean> {
    return new Promise((resolve) => {
      const child = this.#children.get(id);
      if (child === undefined) {
        resolve(false);
        return;
      }
      child.taken = resolve;
      this.#link?.send({ type: 'input', id, base64: Buffer.from(bytes).toString('base64') });
    });
  }

  /** Kills all process trees and stops the helper. Idempotent. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#link?.close();
  }

  #helper(): SpawnHelperClient {
    this.#link ??= new SpawnHelperClient({
      nodePath: this.#options.nodePath ?? nodeExecutable(),
      helperPath: this.#options.helperPath ?? helperScript(),
      markPrefix: this.#runPrefix,
      onReport: (report) => this.#onReport(report),
      onGone: (reason) => this.#onHelperExit(reason),
    });
    return this.#link;
  }

  #kill(id: number, graceMs: number, interruptMs: number): void {
    const child = this.#children.get(id);
    if (child === undefined) return;
    this.#link?.send({ type: 'kill', id, graceMs, interruptMs });
    clearTimeout(child.unheard);
    child.unheard = setTimeout(
      () => {
        // This process may itself have been paused, so allow time to read a pending acknowledgement.
        child.unheard = setTimeout(() => this.#link?.abandon(), readReplyMs);
      },
      interruptMs + graceMs + killAckTimeoutMs[child.outlivesLease ? 'otherwise' : 'leased'],
    );
  }

  #onReport(report: HelperReport): void {
    if (report.type === 'ready') return;
    if (report.type === 'memory') {
      for (const { id, bytes } of report.trees) this.#children.get(id)?.measured?.(bytes);
      for (const listener of this.#memoryListeners) listener(report.machine);
      return;
    }
    const child = this.#children.get(report.id);
    if (child === undefined) return;
    if (report.type === 'started') {
      child.pid = report.pid;
      const kill = (graceMs: number, interruptMs = 0): void => this.#kill(report.id, graceMs, interruptMs);
      const hold = (isHeld: boolean): void => this.#link?.send({ type: 'hold', id: report.id, isHeld });
      const setWaiting = (isWaiting: boolean): void => this.#link?.send({ type: 'waiting', id: report.id, isWaiting });
      child.started(ok({ pid: report.pid, exit: child.exit, kill, hold, setWaiting }));
      return;
    }
    if (report.type === 'output') return void child.output(Buffer.from(report.base64, 'base64'));
    if (report.type === 'taken') {
      child.taken(true);
      return;
    }
    clearTimeout(child.unheard);
    if (report.type === 'ending') return;
    this.#children.delete(report.id);
    child.taken(false);
    if (report.type === 'refused') {
      child.started(fail(report.code, report.message));
      return;
    }
    const { dropped, isSilent, peakBytes, followsOomKill, lostProcess } = report;
    if (dropped.stdout + dropped.stderr > 0)
      this.#options.logger?.warn('output was lost on a full disk', { pid: child.pid, ...dropped });
    child.ended({
      ...report.exit,
      dropped,
      isSilent,
      peakBytes,
      ...(followsOomKill && { followsOomKill }),
      ...(lostProcess && { lostProcess }),
    });
  }

  /** Without the helper no exits are reported, so kill all its processes and report them as killed. */
  #onHelperExit(reason: string): void {
    this.#link = null;
    if (!this.#stopped) this.#options.logger?.error('the helper process that starts tasks exited', { reason });
    const children = [...this.#children.values()];
    this.#children.clear();
    killTreesNow(children.filter((child) => child.pid > 0).map(({ pid, mark }) => ({ pid, mark })));
    killMarked(this.#runPrefix);
    for (const child of children) {
      child.taken(false);
      clearTimeout(child.unheard);
      if (child.pid === 0) child.started(fail('internal', msg('run.helperExited', { reason })));
      else
        child.ended({
          type: 'killed',
          reason: english(msg('run.helperExited', { reason })),
          dropped: { stdout: 0, stderr: 0 },
        });
    }
  }
}
