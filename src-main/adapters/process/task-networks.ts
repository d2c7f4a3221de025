/**
 * Lends networks to sandboxed processes. Starting one costs more than a short task, so a submitter's next process gets it again. Nothing
 * stays in it, because a sandbox ends with all its processes.
 */
import { execFile } from 'node:child_process';
import type { OwnNetwork } from '../../ports/sandbox.ts';
import { runShell, TaskNetwork, type NetworkProblem } from './task-network.ts';

const idleMs = 10_000;
/** A network has the addresses and name servers that the machine had at its start. */
const ageMsMax = 60_000;
const checkMsMax = 60_000;

interface Lendable {
  readonly network: TaskNetwork;
  readonly startedAt: number;
  expiry?: NodeJS.Timeout;
}

export class TaskNetworks {
  readonly #idle = new Map<string, Set<Lendable>>();
  readonly #describe: (problem: NetworkProblem) => string;
  #canBeEntered = false;

  constructor(describe: (problem: NetworkProblem) => string) {
    this.#describe = describe;
  }

  /** Null for a new network that nobody gets afterwards. */
  async lend(user: string | null): Promise<OwnNetwork> {
    const lent = (user !== null && this.#takeIdle(user)) || (await this.#start());
    const { network } = lent;
    const { entry, resolver, problem } = network;
    const failuresBefore = network.failedConnections();
    return {
      entry,
      resolver,
      flaw: problem && this.#describe(problem),
      hasFailedToConnect: () => network.failedConnections() > failuresBefore,
      connect: (...address) => network.connect(...address),
      [Symbol.dispose]: () => (user === null ? network.stop() : this.#keep(user, lent)),
    };
  }

  #takeIdle(user: string): Lendable | null {
    const idle = this.#idle.get(user) ?? new Set();
    for (const lendable of idle) {
      idle.delete(lendable);
      clearTimeout(lendable.expiry);
      if (lendable.network.isWhole && performance.now() - lendable.startedAt < ageMsMax) return lendable;
      lendable.network.stop();
    }
    return null;
  }

  #keep(user: string, lendable: Lendable): void {
    lendable.network.endConnections();
    const idle = this.#idle.getOrInsertComputed(user, () => new Set()).add(lendable);
    lendable.expiry = setTimeout(() => {
      idle.delete(lendable);
      lendable.network.stop();
    }, idleMs).unref();
  }

  async #start(): Promise<Lendable> {
    return { startedAt: performance.now(), network: await TaskNetwork.start((entry) => this.#check(entry)) };
  }

  /** A system may allow a sandbox, but none inside another namespace. */
  #check([program = '', ...entry]: readonly string[]): Promise<string | null> {
    if (this.#canBeEntered) return Promise.resolve(null);
    const sandbox = ['bwrap', '--unshare-all', '--share-net', '--dev', '/dev', ...runShell, ':'];
    return new Promise((resolve) => {
      execFile(program, [...entry, ...sandbox], { timeout: checkMsMax }, (error, _, stderr) => {
        this.#canBeEntered = error === null;
        resolve(error && (stderr || error.message));
      });
    });
  }
}
