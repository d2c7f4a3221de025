import { rm } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { UserShell } from '../docs/user-shell.ts';

/** Real nodes for the tests of one file, and a user's shell on the first. Stopped machines return after each test. */
export function household(machines: string[], options: Partial<Parameters<typeof LocalSwarm.found>[0]> = {}) {
  let swarm: LocalSwarm;
  let shell: UserShell;
  const machine = (name = machines[0]) => swarm.nodes.find((node) => node.name === name) ?? expect.unreachable(name);
  const ready = () =>
    until(
      'all machines to take work',
      60_000,
      async () => (await machine().api.peers.list()).view.peers.every(({ available }) => available) || null,
    );
  beforeAll(async () => {
    [swarm, shell] = await Promise.all([LocalSwarm.found({ name: 'home', machines, ...options }), UserShell.create()]);
    await ready();
  }, 120_000);
  afterEach(async () => {
    shell.stopAll();
    await Promise.all(swarm.nodes.filter(({ callable }) => !callable).map(restart));
    await ready();
  }, 120_000);
  afterAll(async () => {
    await swarm.dispose();
    await rm(shell.home, { recursive: true, force: true });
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
