import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import { OutdatedNodeError, type NodeProcess } from '../../../../shared/contract/supported-node.ts';
import { backoffMs } from '../../../../shared/domain/backoff.ts';
import type { Failure } from '../../../../shared/domain/failure.ts';
import { t } from '../../../../shared/language/i18n.ts';
import { connectToNode, type NodeConnection } from '../../cli/connection/node-connection.ts';
import { homeFiles } from '../../home-folder.ts';
import { extractNodeFlags } from '../../node-flags.ts';
import { isProcessAlive } from '../../process-alive.ts';
import type { BundledCli } from './bundled-cli.ts';

/** How often to poll for a node that someone else starts. */
const pollMs = 1_000;
const restartBackoff = { firstMs: 500, longestMs: 8_000 };
const crashesMax = 6;
/** A node that ran this long resets the count of crashes. */
const stableMs = 60_000;
/** How many starts may fail because another node is just starting or stopping on the home. */
const contestedStartsMax = 10;

export type NodeState =
  /** `outdated`: a node runs, but is too old for this app. */
  | { readonly kind: 'starting' | 'restarting' | 'stopped' | 'outdated' }
  | { readonly kind: 'running'; readonly client: SkeinClient; readonly process: NodeProcess }
  | { readonly kind: 'failed'; readonly failure: Failure };

export interface NodeSupervisorOptions {
  readonly home: string;
  readonly flags: readonly string[];
  readonly commandLine: Pick<BundledCli, 'run'>;
  readonly onState: (state: NodeState) => void;
}

/**
 * Keeps the app attached to the node of its home. It starts a node if there is none, and again after a crash, but not after an
 * orderly stop. The node is a daemon, not a child: it survives the app.
 */
export class NodeSupervisor {
  readonly #options: NodeSupervisorOptions;
  #flags: readonly string[];
  #state: NodeState = { kind: 'starting' };
  #connection: NodeConnection | null = null;
  #shouldStart = true;
  #crashes = 0;
  #contestedStarts = 0;
  #hasStartedNode = false;
  #isDetached = false;

  constructor(options: NodeSupervisorOptions) {
    this.#options = options;
    this.#flags = options.flags;
  }

  get state(): NodeState {
    return this.#state;
  }

  get client(): SkeinClient | null {
    return this.#state.kind === 'running' ? this.#state.client : null;
  }

  get hasStartedNode(): boolean {
    return this.#hasStartedNode;
  }

  /** Runs until `detach`. */
  async supervise(): Promise<void> {
    while (!this.#isDetached) {
      const connection = await this.#connect().catch((error: unknown) => this.#fail(failureOf(error)));
      await (connection === null ? sleep(pollMs) : this.#monitor(connection));
    }
  }

  /** Starts a node that was stopped or has failed. An outdated one that still runs is reported again. */
  start(): void {
    if (!['stopped', 'failed', 'outdated'].includes(this.#state.kind)) return;
    this.#shouldStart = true;
    this.#crashes = 0;
    this.#contestedStarts = 0;
    this.#setState({ kind: 'starting' });
  }

  async stop(): Promise<void> {
    await this.#options.commandLine.run('daemon', 'stop');
  }

  async restart(): Promise<void> {
    await Promise.all([this.#connection?.closed, this.stop()]);
    this.start();
  }

  detach(): void {
    this.#isDetached = true;
    this.#connection?.close();
  }

  async #connect(): Promise<NodeConnection | null> {
    const { home, commandLine } = this.#options;
    try {
      return await connectToNode(home);
    } catch (error) {
      if (error instanceof OutdatedNodeError) return this.#reportOutdated(error);
      if (failureOf(error).code !== 'not-running') throw error;
    }
    if (this.#state.kind === 'outdated') this.#setState({ kind: 'stopped' });
    if (!this.#shouldStart) return null;
    try {
      await commandLine.run('daemon', 'start', ...this.#flags);
    } catch (error) {
      if (isHomeLocked(home) && ++this.#contestedStarts <= contestedStartsMax) return null;
      throw error;
    }
    this.#hasStartedNode = true;
    return connectToNode(home);
  }

  async #monitor(connection: NodeConnection): Promise<void> {
    const { client } = connection;
    const since = performance.now();
    this.#connection = connection;
    this.#shouldStart = false;
    this.#contestedStarts = 0;
    try {
      const process = await client.host.process();
      // A restart keeps the flags of the node that it replaces.
      this.#flags = extractNodeFlags(process.args);
      this.#setState({ kind: 'running', client, process });
    } catch (error) {
      console.warn('the node did not answer:', error);
      connection.close();
    }
    await connection.closed;
    this.#connection = null;
    if (this.#isDetached) return;
    // An orderly stop removes the control file before it closes connections.
    if (!existsSync(join(this.#options.home, homeFiles.control))) return this.#setState({ kind: 'stopped' });
    this.#crashes = performance.now() - since >= stableMs ? 1 : this.#crashes + 1;
    if (this.#crashes >= crashesMax) {
      const hint = t('desktop.logLocation', { path: join(this.#options.home, homeFiles.log) });
      return void this.#fail({
        code: 'internal',
        message: t('desktop.crashedRepeatedly', { count: crashesMax }),
        hint,
      });
    }
    this.#shouldStart = true;
    this.#setState({ kind: 'restarting' });
    await sleep(backoffMs(restartBackoff, this.#crashes));
  }

  #reportOutdated({ process }: OutdatedNodeError): null {
    this.#shouldStart = false;
    if (process !== null) this.#flags = extractNodeFlags(process.args);
    if (this.#state.kind !== 'outdated') this.#setState({ kind: 'outdated' });
    return null;
  }

  #fail(failure: Failure): null {
    this.#shouldStart = false;
    if (this.#state.kind !== 'failed') this.#setState({ kind: 'failed', failure });
    return null;
  }

  #setState(state: NodeState): void {
    this.#state = state;
    if (!this.#isDetached) this.#options.onState(state);
  }
}

function isHomeLocked(home: string): boolean {
  try {
    return isProcessAlive(Number.parseInt(readFileSync(join(home, homeFiles.lock), 'utf8'), 10));
  } catch {
    return false;
  }
}
