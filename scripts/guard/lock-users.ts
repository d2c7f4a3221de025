import { spawn, type ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { LocalSwarm } from '../swarm/local-swarm.ts';
import type { NodeProcess } from '../swarm/node-process.ts';

const writer = fileURLToPath(new URL('token-writer.ts', import.meta.url));
const skein = fileURLToPath(new URL('../skein.cjs', import.meta.url));
const modes = ['plain', 'deaf', 'daemon'] as const;
const jobsMax = 2;

type WriterMode = (typeof modes)[number];

const randomMode = (random: Random): WriterMode => modes[random.below(modes.length)] ?? 'plain';
const writerArgv = (file: string, machine: string, mode: WriterMode): string[] => [
  ...[process.execPath, writer, file, machine, mode],
];

/** Keeps `skein lock` running on one machine, with a child process that writes for as long as it lives. */
export class LockUser {
  readonly node: NodeProcess;
  readonly #file: string;
  readonly #random: Random;
  #command: ChildProcess | null = null;
  #isStopped = false;
  #mode: WriterMode = 'plain';

  constructor(node: NodeProcess, file: string, random: Random) {
    this.node = node;
    this.#file = file;
    this.#random = random;
    this.#start();
  }

  /** The pid of the `skein lock` command. */
  get command(): number {
    return this.#command?.pid ?? 0;
  }

  get hasDaemon(): boolean {
    return this.#mode === 'daemon';
  }

  stop(): void {
    this.#isStopped = true;
    this.#command?.kill('SIGTERM');
  }

  #start(): void {
    const { name, home } = this.node;
    this.#mode = randomMode(this.#random);
    const program = writerArgv(this.#file, name, this.#mode);
    const args = [skein, '--home', home, 'lock', 'guarded', '--delay', '0', '--', ...program];
    this.#command = spawn(process.execPath, args, { stdio: 'ignore' });
    this.#command.once('exit', () => {
      if (!this.#isStopped) setTimeout(() => this.#isStopped || this.#start(), 200);
    });
  }
}

/** Keeps submitting jobs, so that some task always holds or waits for the separate `tasks` lock. */
export async function submitTasks(
  swarm: LocalSwarm,
  file: string,
  random: Random,
  running: () => boolean,
): Promise<void> {
  let jobs: number[] = [];
  for (; running(); await sleep(1_000)) {
    const node = swarm.nodes.find(({ callable }) => callable);
    if (node === undefined) continue;
    const signal = AbortSignal.timeout(2_000);
    try {
      const { view } = await node.api.tasks.list(undefined, { signal });
      jobs = jobs.filter((id) => view.jobs.some((job) => job.id === id && job.endedAt === null));
      if (jobs.length >= jobsMax) continue;
      const argv = writerArgv(file, 'task', randomMode(random));
      const { job } = await node.api.tasks.submit(
        { argv, cwd: swarm.folder, onlyNamed: true, lock: 'tasks', repeatable: true },
        { signal },
      );
      jobs.push(job);
    } catch {
      // A fault hit this node during the call.
    }
  }
}
