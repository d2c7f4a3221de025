import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Job } from '../../../shared/contract/job-views.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { NodeProcess, until } from '../../swarm/node-process.ts';
import { within } from '../measure.ts';
import { builtNode, profilingEnvironment } from '../skein-under-test.ts';
import type { BenchHost } from './throttled-links.ts';
import type { FilesOptions } from './options.ts';

/** Shell snippet that records the current time as the mtime of a new file per task, at almost no cost. */
const writeTimestamp = ': > "$0/$SKEIN_INDEX"';
const result = 'result';
/** A job that ends without starting its process is noticed within a second. */
const pollsPerStatusRequest = 20;

/** A swarm of one submitter and several workers, each a separate node process. */
export class FileSwarm {
  readonly #swarm: LocalSwarm;
  readonly #limitMs: number;
  #jobs = 0;

  private constructor(swarm: LocalSwarm, limitMs: number) {
    this.#swarm = swarm;
    this.#limitMs = limitMs;
  }

  /** Creates the swarm. The submitter runs on the first host and runs no tasks itself. */
  static async found(
    workers: number,
    { limitMs, profiles }: Pick<FilesOptions, 'limitMs' | 'profiles'>,
    hosts: readonly BenchHost[],
  ): Promise<FileSwarm> {
    const program = await builtNode();
    const machines = ['submitter', ...Array.from({ length: workers }, (_, at) => `worker-${at + 1}`)];
    // The tasks take their results from this computer's disk and leave timestamps on it, which a view would intercept.
    const environment = { ...profilingEnvironment(profiles), SKEIN_VIEW: 'off' };
    const build = (name: string, home: string): NodeProcess => {
      const { address, inside } = hosts[machines.indexOf(name)] ?? { address: '127.0.0.1', inside: [] };
      const flags = ['--listen', address, '--log-level', 'warn', '--slots', '1'];
      return new NodeProcess({ name, home, flags, inside, program, environment });
    };
    const swarm = await LocalSwarm.found({ name: 'files', machines, build });
    const made = new FileSwarm(swarm, limitMs);
    try {
      await made.submitter.api.policy.set({ slots: 0 });
      await made.clear();
      return made;
    } catch (error) {
      await swarm.dispose();
      throw error;
    }
  }

  get submitter(): NodeProcess {
    return this.#node(0);
  }

  /** The worker used by single-worker scenarios. */
  get worker(): NodeProcess {
    return this.#node(1);
  }

  #node(index: number): NodeProcess {
    const node = this.#swarm.nodes[index];
    if (node === undefined) throw new Error(`there is no machine ${index}`);
    return node;
  }

  /** The folder that inputs are submitted from and results are delivered to. */
  get folder(): string {
    return join(this.#swarm.folder, 'work');
  }

  /** Removes everything from `folder`. */
  async clear(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true });
    await mkdir(this.folder);
  }

  /** Returns the seconds from submission until the task starts on the worker. `input` is a name in `folder`. */
  timeToStart(input: string): Promise<number> {
    return this.#timeToStart(input, { on: this.worker.name }, 1);
  }

  /** Like `timeToStart`, for a job with one task per worker; measures until the last task starts. */
  timeToStartEverywhere(input: string): Promise<number> {
    const workers = this.#swarm.nodes.slice(1).map(({ name }) => name);
    return this.#timeToStart(input, { each: { type: 'machines' }, on: workers }, workers.length);
  }

  /** Runs a task for each matching file. Returns the seconds from submission until the first one started. */
  async timeToFirstTask(glob: string): Promise<number> {
    const timestamps = await this.#createTimestampFolder();
    const script = [`${writeTimestamp} && cmp "$1" "$2/$1"`, timestamps, '{file}', this.folder];
    const from = Date.now();
    await this.#waitForEnd(
      await this.#submit(script, { each: { type: 'files', globs: [glob] }, mayReadInPlace: true }),
    );
    const starts = await Promise.all((await readdir(timestamps)).map((name) => stat(join(timestamps, name))));
    return (Math.min(...starts.map(({ mtimeMs }) => mtimeMs)) - from) / 1_000;
  }

  async #timeToStart(input: string, where: Pick<Submission, 'on' | 'each'>, tasks: number): Promise<number> {
    const timestamps = await this.#createTimestampFolder();
    // A start counts only if the input is complete. With several workers, a full comparison would slow those still
    // downloading.
    const check = tasks === 1 ? 'diff -r "$1" "$2"' : 'test -e "$1"';
    const script = [`${writeTimestamp} && ${check}`, timestamps, input, join(this.folder, input)];
    const from = Date.now();
    const job = await this.#submit(script, { ...where, inputs: [input] });
    const started = await this.#waitForLastTimestamp(timestamps, tasks, job);
    const ended = await this.#waitForEnd(job);
    if (ended.where.length !== tasks) throw new Error(`${tasks} tasks ran on ${ended.where.length} machines`);
    return (started - from) / 1_000;
  }

  /**
   * Runs a task that moves `name` out of `folder` as its result. Returns the seconds from the task's end until the
   * result has fully arrived in `folder`.
   */
  async timeToResult(name: string): Promise<number> {
    const path = join(this.folder, name);
    const whole = await sizeOrEntryCount(path);
    const timestamps = await this.#createTimestampFolder();
    // In `folder`, it would be sent as an input, and the submitter would have the result's bytes already.
    const aside = await mkdtemp(join(this.#swarm.folder, 'aside-'));
    await rename(path, join(aside, result));
    const where = { on: this.worker.name, outputs: [result] };
    const job = await this.#submit([`mv "$1"/* . && ${writeTimestamp}`, timestamps, aside], where);
    const ended = await this.#waitForLastTimestamp(timestamps, 1, job);
    const arrived = await until(
      'the result',
      this.#limitMs,
      async () => ((await sizeOrEntryCount(join(this.folder, result))) === whole ? Date.now() : null),
      5,
    );
    await this.#waitForEnd(job);
    return (arrived - ended) / 1_000;
  }

  /** Creates a folder for the timestamp files of one job's tasks. */
  async #createTimestampFolder(): Promise<string> {
    const folder = join(this.#swarm.folder, 'moments', String(this.#jobs++));
    await mkdir(folder, { recursive: true });
    return folder;
  }

  async #submit(script: readonly string[], rest: Omit<Submission, 'argv' | 'cwd'>): Promise<number> {
    const submission = { argv: ['/bin/sh', '-c', ...script], cwd: this.folder, ...rest };
    return (await within(this.#limitMs, 'the submission', this.submitter.api.tasks.submit(submission))).job;
  }

  /** Returns the time of the last task's timestamp. Throws if the job ends without it. */
  async #waitForLastTimestamp(timestamps: string, tasks: number, job: number): Promise<number> {
    let polls = 0;
    const found = await until('the program', this.#limitMs, async () => {
      const names = await readdir(timestamps);
      if (names.length < tasks) {
        // Ask for the status rarely, because replying takes the node's time during the transfer.
        if (++polls % pollsPerStatusRequest !== 0) return null;
        const { endedAt, reason } = await this.#fetchJob(job);
        return endedAt === null ? null : reason;
      }
      return Math.max(
        ...(await Promise.all(names.map((name) => stat(join(timestamps, name))))).map((one) => one.mtimeMs),
      );
    });
    if (typeof found === 'string') throw new Error(found);
    return found;
  }

  /** Waits until all tasks have ended and their results are delivered. */
  async #waitForEnd(job: number): Promise<Job> {
    const ended = await until('the job to end', this.#limitMs, async () => {
      const found = await this.#fetchJob(job);
      return found.endedAt !== null && (found.delivery?.pending ?? 0) === 0 ? found : null;
    });
    if (ended.counts.succeeded !== ended.taskCount) throw new Error(ended.reason);
    return ended;
  }

  async #fetchJob(job: number): Promise<Job> {
    const { view } = await this.submitter.api.tasks.show({ selector: String(job), limit: 1 });
    return view.job;
  }

  dispose(): Promise<void> {
    return this.#swarm.dispose();
  }
}

/** Returns a file's size or a folder's number of entries. Result files get their names only once they are complete. */
async function sizeOrEntryCount(path: string): Promise<number> {
  const found = await stat(path);
  return found.isDirectory() ? (await readdir(path)).length : found.size;
}
