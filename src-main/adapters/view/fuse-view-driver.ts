import { fail, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { FileView, ViewDriver, ViewFlaw, ViewRequest } from '../../ports/file-view.ts';
import type { RunTool } from '../../ports/helper-process.ts';
import { runSelfTest } from './self-test.ts';
import { ServerConnection, type StartServer } from './server-connection.ts';

export interface FuseViewOptions {
  readonly startServer: StartServer;
  readonly runTool: RunTool;
}

/** A server without views is stopped after this long, to free its memory. */
const idleMs = 60_000;

/** Views on Linux, through FUSE. One server process, started on demand, has one mount with a folder for each view. */
export class FuseViewDriver implements ViewDriver {
  readonly #options: FuseViewOptions;
  #connection: ServerConnection | null = null;
  #idleTimer: NodeJS.Timeout | undefined;
  /** Set between `endWaiting` and `resume`. */
  #sleepFailure: Failure | null = null;
  #isStopped = false;

  constructor(options: FuseViewOptions) {
    this.#options = options;
  }

  async flaw(): Promise<ViewFlaw | null> {
    if (process.platform !== 'linux') return { reason: msg('fuse.linuxOnly'), isAbsent: true };
    const connection = await this.#connect();
    if (connection === null) return { reason: msg('fuse.ended'), isAbsent: false };
    return (await connection.flaw()) ?? runSelfTest((request) => this.open(request), this.#options.runTool);
  }

  async open(request: ViewRequest): Promise<Result<FileView>> {
    if (process.platform !== 'linux') return fail('precondition-failed', msg('fuse.linuxOnly'));
    return (await this.#connect())?.open(request) ?? fail('cancelled', msg('fuse.ended'));
  }

  async endWaiting(failure: Failure): Promise<void> {
    this.#sleepFailure = failure;
    await this.#connection?.endWaiting(failure);
  }

  resume(): void {
    this.#sleepFailure = null;
    this.#connection?.resume();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#idleTimer);
    // A new server removes the mount of one that has died.
    if (this.#connection?.hasDied) this.#connection = new ServerConnection(this.#options.startServer, () => undefined);
    await this.#connection?.stop();
  }

  async #connect(): Promise<ServerConnection | null> {
    // The last server must have left the mount point before the next one uses it.
    if (this.#connection?.isUsable === false) await this.#connection.exited;
    if (this.#isStopped) return null;
    if (this.#connection?.isUsable !== true) {
      this.#connection = new ServerConnection(this.#options.startServer, () => this.#stopWhenIdle());
      if (this.#sleepFailure !== null) void this.#connection.endWaiting(this.#sleepFailure);
    }
    this.#stopWhenIdle();
    return this.#connection;
  }

  #stopWhenIdle(): void {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => void (this.#connection?.isIdle && this.#connection.stop()), idleMs).unref();
  }
}
