import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { VirtualNetwork } from '../chaos/virtual-network.ts';
import { until, type NodeProcess } from '../swarm/node-process.ts';

/** The machine whose process holds the lock, and the pid of the `skein lock` command that started that process. */
export interface GuardedHolder {
  readonly index: number;
  readonly node: NodeProcess;
  readonly command: number;
}

export interface HolderFault {
  /** The fault leaves no process that could find and kill a daemonised child of the lock holder. */
  readonly missesDaemons?: boolean;
  /** Whether the lock holder should survive the fault unaffected. */
  readonly isHarmless?: boolean;
  run(holder: GuardedHolder, ttlMs: number, random: Random): Promise<void>;
}

const startsMax = 5;
const helperWithinMs = 30_000;
const commandGraceMs = 2_000;

/**
 * Returns the pids of a node's spawn helpers, its only direct children. There is one, and a second once spawns queue
 * up.
 */
const helpersOf = ({ pid }: NodeProcess): number[] =>
  readdirSync('/proc').flatMap((name) => {
    try {
      const status = readFileSync(`/proc/${Number(name)}/stat`, 'latin1');
      return status.slice(status.lastIndexOf(')') + 2).split(' ')[1] === String(pid) ? Number(name) : [];
    } catch {
      return []; // Not a process, or one that has just exited.
    }
  });

function signal(pids: readonly number[], name: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, name);
    } catch {
      // The process has already exited.
    }
  }
}

/** Restarts a node with retries, because on a busy machine it may not become ready in time. */
async function startAgain(node: NodeProcess): Promise<void> {
  for (let start = 1; ; start++) {
    try {
      await node.start();
      return;
    } catch (error) {
      if (start === startsMax) throw error;
      process.stdout.write(`  ${String(error)}\n`);
      await node.kill();
    }
  }
}

async function suspendFor(pids: readonly number[], forMs: number): Promise<void> {
  signal(pids, 'SIGSTOP');
  await sleep(forMs);
  signal(pids, 'SIGCONT');
}

/** Returns the faults to inject into a lock holder, by name. With `network`, they include disconnecting its machine. */
export function holderFaults(network: VirtualNetwork | null): ReadonlyMap<string, HolderFault> {
  const killNode = async ({ node }: GuardedHolder, random: Random): Promise<void> => {
    await node.kill();
    await sleep(random.below(1_000));
    await startAgain(node);
  };
  const faults: Record<string, HolderFault> = {
    'node stopped': { run: ({ node }, ttlMs) => suspendFor([node.pid], 1.5 * ttlMs) },
    'node stopped for a moment': { isHarmless: true, run: ({ node }, ttlMs) => suspendFor([node.pid], 0.2 * ttlMs) },
    'node stopped, command killed': {
      run: async (holder, ttlMs) => {
        const over = suspendFor([holder.node.pid], 1.5 * ttlMs);
        signal([holder.command], 'SIGKILL');
        await over;
      },
    },
    'node killed': { run: (holder, _ttlMs, random) => killNode(holder, random) },
    'node and command killed': {
      run: async (holder, _ttlMs, random) => {
        signal([holder.command], 'SIGKILL');
        await killNode(holder, random);
      },
    },
    'command killed': { run: async ({ command }) => signal([command], 'SIGKILL') },
    'command stopped': { isHarmless: true, run: ({ command }, ttlMs) => suspendFor([command], 1.5 * ttlMs) },
    'command interrupted': { run: async ({ command }) => signal([command], 'SIGTERM') },
    'helper killed': {
      isHarmless: true,
      run: async ({ node }) => {
        const killed = helpersOf(node);
        signal(killed, 'SIGKILL');
        const isReplaced = (): boolean => helpersOf(node).some((pid) => !killed.includes(pid));
        await until('another helper', helperWithinMs, () => Promise.resolve(isReplaced() || null));
      },
    },
    'helper and node killed': {
      missesDaemons: true,
      run: async (holder, _ttlMs, random) => {
        signal(helpersOf(holder.node), 'SIGKILL');
        await holder.node.kill();
        // Only the `skein lock` command is left to kill the holder, and it allows a grace period first.
        await sleep(commandGraceMs);
        await killNode(holder, random);
      },
    },
  };
  if (network === null) return new Map(Object.entries(faults));
  const cutOff = async ({ index }: GuardedHolder, forMs: number): Promise<void> => {
    network.setLink(index, 'down');
    await sleep(forMs);
    network.setLink(index, 'up');
  };
  faults['machine cut off'] = { run: (holder, ttlMs) => cutOff(holder, 1.5 * ttlMs) };
  faults['machine cut off for a moment'] = { isHarmless: true, run: (holder, ttlMs) => cutOff(holder, 0.1 * ttlMs) };
  faults['machine cut off, helper stopped'] = {
    run: async (holder, ttlMs) => {
      await Promise.all([cutOff(holder, 1.5 * ttlMs), suspendFor(helpersOf(holder.node), 1.5 * ttlMs)]);
    },
  };
  return new Map(Object.entries(faults));
}
