/**
 * Lends networks to sandboxed processes. Starting one costs more than a short task, so a submitter's next process gets it again. Nothing
 * stays in it, because a sandbox ends with all its processes.
 */
import { execFile } from 'node:child_process';
import type { NetworkRequest, NetworkUse, OwnNetwork } from '../../ports/sandbox.ts';
import type { NetworkCounters } from './network-counters.ts';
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

  async lend(request: NetworkRequest): Promise<OwnNetwork> {
    const pool = request.user === null ? null : JSON.stringify(request);
    const lent = (pool !== null && this.#takeIdle(pool)) || (await this.#start(request));
    const { network } = lent;
    const { entry, resolver, problem, pastaNeed } = network;
    const before = network.counters();
    return {
      entry,
      resolver,
      pastaNeed,
      isClosed: request.isClosed,
      flaw: problem && this.#describe(problem),
      use: () => useSince(before, network, request),
      connect: (...address) => network.connect(...address),
      [Symbol.dispose]: () => (pool === null ? network.stop() : this.#keep(pool, lent)),
    };
  }

  #takeIdle(pool: string): Lendable | null {
    const idle = this.#idle.get(pool) ?? new Set();
    for (const lendable of idle) {
      idle.delete(lendable);
      clearTimeout(lendable.expiry);
      if (lendable.network.isWhole && performance.now() - lendable.startedAt < ageMsMax) return lendable;
      lendable.network.stop();
    }
    return null;
  }

  #keep(pool: string, lendable: Lendable): void {
    lendable.network.endConnections();
    const idle = this.#idle.getOrInsertComputed(pool, () => new Set()).add(lendable);
    lendable.expiry = setTimeout(() => {
      idle.delete(lendable);
      lendable.network.stop();
    }, idleMs).unref();
  }

  async #start(request: NetworkRequest): Promise<Lendable> {
    return {
      startedAt: performance.now(),
      network: await TaskNetwork.start((entry) => this.#check(entry), request),
    };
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

function useSince(before: NetworkCounters, network: TaskNetwork, { isClosed }: NetworkRequest): NetworkUse {
  const now = network.counters();
  const grew = (name: keyof NetworkCounters): boolean => now[name] > before[name];
  // A network that works may still have no route for one of the two versions of IP.
  const lack = isClosed || network.problem !== null ? 'from-start' : network.isWhole ? undefined : 'midway';
  return {
    missed: grew('noRoutes') ? lack : undefined,
    // If another machine refuses, the reset is not this namespace's.
    wasRefusedLocally: grew('failed') && grew('resets') && !network.wasEntered,
  };
}
