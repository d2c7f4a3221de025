import { fileURLToPath } from 'node:url';
import type { SkeinClient } from '../../shared/contract/client.ts';
import { buildNodeBundle } from '../build/build-desktop.ts';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { NodeProcess, until } from '../swarm/node-process.ts';
import {
  keyCount,
  valueBytes,
  type LockContender,
  type SystemUnderTest,
  type FailoverSubject,
} from './system-under-test.ts';
import { logProgress } from './measure.ts';

const connections = 8;

let built: Promise<string> | null = null;

/** Returns the path of the single-file node bundle that the desktop app ships. Built once per run. */
export function builtNode(): Promise<string> {
  built ??= buildNodeBundle(fileURLToPath(new URL('../../.cache/bench-node', import.meta.url)));
  return built;
}

const value = 'v'.repeat(valueBytes);
let sequence = 0;

/** Writes one key through the replicated log and waits for the acknowledgement. */
export async function replicatedWrite(api: SkeinClient, signal?: AbortSignal): Promise<void> {
  const key = `bench/k${sequence++ % keyCount}`;
  await api.kv.put({ key, value }, signal === undefined ? {} : { signal });
}

/** A lock contender that uses the public API. It holds the lock for as long as its event stream is open. */
export function contenderOf(api: SkeinClient, name: string): LockContender {
  return {
    async acquire() {
      const abort = new AbortController();
      const events = await api.locks.hold({ name, label: 'bench' }, { signal: abort.signal });
      for (;;) {
        const next = await events.next();
        if (next.done === true) throw new Error(`the wait for ${name} ended without a grant`);
        if (next.value.type === 'granted') return { events, abort };
      }
    },
    async release(held) {
      const { events, abort } = held as { events: AsyncGenerator; abort: AbortController };
      abort.abort();
      await events.return(undefined).catch(() => undefined);
    },
  };
}

/** Starts a swarm of three node processes on loopback with default timers. */
async function createBenchSwarm(): Promise<LocalSwarm> {
  const program = await builtNode();
  const flags = ['--log-level', 'warn', '--slots', '2'];
  return LocalSwarm.found({
    name: 'bench',
    machines: ['one', 'two', 'three'],
    build: (name, home) => new NodeProcess({ name, home, flags, program }),
    say: logProgress,
  });
}

export async function startSkein(): Promise<SystemUnderTest & { readonly swarm: LocalSwarm }> {
  const swarm = await createBenchSwarm();
  const coordinator = await swarm.coordinator();
  const clients = await Promise.all(Array.from({ length: connections }, () => coordinator.openClient()));
  const apiOf = (client: number): SkeinClient => (clients[client % connections] as (typeof clients)[number]).api;
  return {
    swarm,
    name: 'Skein',
    facts: {
      server:
        'three node processes as built for the desktop app, all voters, default timers, every write synced before its acknowledgement',
      client: `the public contract over ${connections} lean lines of the control socket (JSON over a WebSocket), to the coordinator`,
      caveats: [],
    },
    serverCount: swarm.nodes.length,
    pids: () => swarm.running().map((node) => node.pid),
    write: (client) => replicatedWrite(apiOf(client)),
    read: (client) => apiOf(client).kv.get({ key: `bench/k${client % keyCount}` }),
    contenders: (lock, count) =>
      Promise.resolve(Array.from({ length: count }, (_, client) => contenderOf(apiOf(client), lock))),
    failover: failoverOf(swarm),
    stop: async () => {
      for (const client of clients) client.close();
      await swarm.dispose();
    },
  };
}

export function failoverOf(swarm: LocalSwarm): FailoverSubject {
  const nodeAt = (server: number): NodeProcess => {
    const node = swarm.nodes[server];
    if (node === undefined) throw new Error(`there is no server ${server}`);
    return node;
  };
  const clients = new Map<number, ReturnType<NodeProcess['openClient']>>();
  /** Returns a dedicated API connection to the server's current process. */
  const apiAt = async (server: number): Promise<SkeinClient> => {
    const { pid } = nodeAt(server);
    const client = clients.get(pid) ?? nodeAt(server).openClient();
    clients.set(pid, client);
    return (await client).api;
  };
  return {
    leader: async () => swarm.nodes.indexOf(await swarm.coordinator()),
    async sendSignal(server, signal) {
      const node = nodeAt(server);
      if (signal === 'SIGSTOP') node.freeze(true);
      else if (signal === 'SIGKILL') await node.kill();
      else void node.stop();
    },
    probe: async (server, timeoutMs) => replicatedWrite(await apiAt(server), AbortSignal.timeout(timeoutMs)),
    async restore(server, signal) {
      const node = nodeAt(server);
      if (signal === 'SIGSTOP') node.freeze(false);
      else {
        await until('the stopped node to be gone', 15_000, () => Promise.resolve(node.running ? null : true));
        await node.start();
      }
      await swarm.settled();
    },
  };
}

/** The environment that makes a node write a CPU profile into `folder` when it exits. */
export const profilingEnvironment = (folder: string | null): Record<string, string> =>
  folder === null ? {} : { NODE_OPTIONS: `--cpu-prof --cpu-prof-dir=${folder}` };
