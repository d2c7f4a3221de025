import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Submission } from '../../../shared/contract/submission.ts';
import { movedFileBytesMin } from '../../../src-main/ports/content-store.ts';
import { formSwarm, untilSettled } from '../../swarm/local-swarm.ts';
import { NodeProcess } from '../../swarm/node-process.ts';
import { cpuSecondsOf } from '../resource-usage.ts';

const lanes = 8;
const commandLine = join(import.meta.dirname, '../../skein.cjs');
/** Work that follows an operation, such as cleaning up, is counted for this long. */
const afterwardsMs = 2_000;

/** A swarm of a submitter, which runs no tasks, and a worker. */
export class Pair {
  readonly nodes: readonly [submitter: NodeProcess, worker: NodeProcess];
  readonly #folder: string;
  readonly #environment = { NODE_OPTIONS: '' };
  #jobs = 0;

  constructor(folder: string, program: string) {
    this.#folder = folder;
    const node = (name: string, slots: number): NodeProcess => {
      const home = join(folder, name);
      // As with `skein daemon start`, the node itself appends to its log.
      const inside = ['sh', '-c', 'exec "$@" 2>>"$0"', join(home, 'node.log')];
      const flags = ['--slots', String(slots)];
      return new NodeProcess({ name, home, program, inside, flags, environment: this.#environment });
    };
    this.nodes = [node('submitter', 0), node('worker', lanes)];
  }

  /** Resolves when both nodes know the coordinator. */
  async start(nodeOptions: string): Promise<void> {
    this.#environment.NODE_OPTIONS = nodeOptions;
    for (const node of this.nodes) await node.start();
    if ((await this.nodes[0].api.swarm.overview()).view.swarm === null) await formSwarm(this.nodes, { name: 'aged' });
    await untilSettled(this.nodes);
  }

  async stop(): Promise<void> {
    for (const node of this.nodes.toReversed()) await node.stop();
  }

  /** No two jobs have the same command, input or result. One in five returns no file, and one in twenty fails. */
  async runJobs(count: number): Promise<void> {
    const last = this.#jobs + count;
    const lane = async (at: number): Promise<void> => {
      const cwd = join(this.#folder, `work-${at}`);
      await mkdir(cwd, { recursive: true });
      while (this.#jobs < last) {
        const number = ++this.#jobs;
        await writeFile(join(cwd, 'in.txt'), `input ${number}\n`);
        const rest = number % 20 === 0 ? 'false' : number % 5 === 0 ? 'true' : 'cat in.txt in.txt > out.txt';
        const outputs = number % 5 === 0 ? [] : ['out.txt'];
        const argv = ['sh', '-c', `echo ${number}; ${rest}`];
        await this.#run({ cwd, argv, inputs: ['in.txt'], outputs, newOnly: number % 5 === 1 });
      }
    };
    await Promise.all(Array.from({ length: lanes }, (_, at) => lane(at)));
  }

  runLargeResult(): Promise<void> {
    const argv = ['sh', '-c', `head -c ${movedFileBytesMin} /dev/urandom > large`];
    return this.#run({ cwd: this.#folder, argv, outputs: ['large'] });
  }

  /** Returns the milliseconds that `skein ps` takes on each node. */
  async timePs(): Promise<number[]> {
    const times: number[] = [];
    for (const { home } of this.nodes) {
      const from = performance.now();
      await promisify(execFile)(process.execPath, [commandLine, '--home', home, 'ps']);
      times.push(performance.now() - from);
    }
    return times;
  }

  /** Returns the milliseconds of processor time that each node spends on `work`. */
  async costOf(work: () => Promise<unknown>): Promise<number[]> {
    const read = () =>
      Promise.all(this.nodes.map(async (node) => (node.running ? 1_000 * (await cpuSecondsOf([node.pid])) : 0)));
    const before = await read();
    await work();
    await sleep(afterwardsMs);
    return (await read()).map((ms, at) => ms - (before[at] ?? 0));
  }

  async #run(submission: Submission): Promise<void> {
    const { tasks } = this.nodes[0].api;
    const { job: id } = await tasks.submit({ ...submission, overwrite: true });
    for await (const { view } of await tasks.watchOne({ selector: String(id) }))
      if (view.job.endedAt !== null && (view.job.delivery?.pending ?? 0) === 0) return;
  }
}
