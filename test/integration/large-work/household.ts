import { mkdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../../scripts/swarm/node-process.ts';
import { UserShell } from '../docs/user-shell.ts';

type SwarmOptions = Partial<Parameters<typeof LocalSwarm.found>[0]>;

/** The shared swarms of a test process, by their options. The process runs one file at a time. */
const withSwarms = test.extend('swarms', { scope: 'worker' }, ({}, { onCleanup }) => {
  const swarms = new Map<string, LocalSwarm>();
  onCleanup(async () => void (await Promise.all(swarms.values().map((swarm) => swarm.dispose()))));
  return swarms;
});

/** Real nodes for the tests of one file, and a user's shell on the first. Stopped machines return after each test. */
export const household = (machines: string[], options: SwarmOptions = {}) =>
  householdOf(
    () => LocalSwarm.found({ name: 'home', machines, ...options }),
    (swarm) => swarm.dispose(),
  );

/**
 * Like `household`, but later files use the same nodes, which then need not start and warm up again. The tests must leave members
 * and settings as they found them, and cannot count on job numbers. Their jobs and plans are ended for them.
 */
export const sharedHousehold = (machines: string[], { slots = 2, keepsSandbox = false } = {}) =>
  householdOf(async (swarms) => {
    const options = { name: 'home', machines, slots, keepsSandbox };
    const key = JSON.stringify(options);
    const swarm = swarms.get(key) ?? (await LocalSwarm.found(options));
    swarms.set(key, swarm);
    return swarm;
  }, endAllWork);

/**
 * A shared household whose machines have views: ada is the user's, bob has a sandbox, and cy has none. Each has its own home, and
 * ada's is that of the shell.
 */
export const householdWithViews = () => {
  const userHome = join(tmpdir(), `skein-user-views-${process.pid}`);
  const build = (name: string, home: string) => {
    const HOME = name === 'ada' ? userHome : `${home}-owner`;
    mkdirSync(HOME, { recursive: true });
    return new NodeProcess({ name, home, flags: ['--slots', '2'], environment: { HOME, SKEIN_VIEW: 'on' } });
  };
  const acquire = async (swarms: Map<string, LocalSwarm>) => {
    const options = { name: 'home', machines: ['ada', 'bob', 'cy'], keepsSandbox: true, build };
    const swarm = swarms.get('views') ?? (await LocalSwarm.found(options));
    swarms.set('views', swarm);
    await swarm.nodes[2]?.api.sandbox.set({ on: false, network: false });
    return swarm;
  };
  return householdOf(acquire, endAllWork, userHome);
};

async function endAllWork(swarm: LocalSwarm): Promise<void> {
  for (const { api } of swarm.nodes) {
    for (const { id } of (await api.plans.list()).view.plans) await api.plans.remove({ selector: String(id) });
    const unfinished = (await api.tasks.list()).view.jobs.filter(({ endedAt }) => endedAt === null);
    for (const { id } of unfinished) await api.tasks.cancel({ selector: String(id) });
  }
}

function householdOf(
  acquire: (shared: Map<string, LocalSwarm>) => Promise<LocalSwarm>,
  release: (swarm: LocalSwarm) => Promise<void>,
  userHome?: string,
) {
  let swarm: LocalSwarm;
  let shell: UserShell;
  const machine = (name?: string) =>
    swarm.nodes.find((node) => name === undefined || node.name === name) ?? expect.unreachable(name);
  const ready = () =>
    until(
      'all machines to take work',
      60_000,
      async () => (await machine().api.peers.list()).view.peers.every(({ available }) => available) || null,
    );
  withSwarms.beforeAll(async ({ swarms }) => {
    [swarm, shell] = await Promise.all([acquire(swarms), UserShell.create(userHome)]);
    await ready();
  }, 120_000);
  afterEach(async () => {
    shell.stopAll();
    await Promise.all(swarm.nodes.filter(({ callable }) => !callable).map(restart));
    await ready();
  }, 120_000);
  afterAll(async () => {
    await release(swarm);
    await rm(shell.home, { recursive: true, force: true, maxRetries: 5 });
  }, 60_000);
  const tasksOf = async (selector: string) => (await machine().api.tasks.show({ selector })).view.tasks;
  return {
    machine,
    tasksOf,
    /** Waits until a task of the job runs on a live machine other than `except`, and returns that machine. */
    workerOf: (job: string, except = '') =>
      until('a running task', 60_000, async () => {
        const running = (await tasksOf(job)).flatMap(({ attempts }) =>
          attempts.filter(({ state }) => state === 'running'),
        );
        return (
          running.map(({ node }) => machine(node.name)).find((node) => node.running && node.name !== except) ?? null
        );
      }),
    /** A new folder. `sh` runs a script in it, fails if any command does, and returns the trimmed output. */
    async folder(files: Record<string, string> = {}) {
      const cwd = await shell.folderWith(files);
      return {
        cwd,
        env: { ...shell.environment, SKEIN_HOME: machine().home },
        sh: async (script: string) => (await shell.run(script, cwd, machine().home)).trim(),
      };
    },
  };
}

/** A test can end as soon as it sees that a node's socket has closed, which is before the killed process has exited. */
async function restart(node: NodeProcess): Promise<void> {
  await node.kill();
  await node.start();
}
