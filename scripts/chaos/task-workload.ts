import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { JobDetail } from '../../shared/contract/job-views.ts';
import { AckLedger, type ObservedItem } from '../../test/checkers/ack-ledger.ts';
import { findSystemTool } from '../tools/system-tools.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { isDefinite } from './outcomes.ts';

const tasksPerJob = 2;
/** Limit on unfinished jobs. More would only test the queue. */
const openJobsMax = 10;
const callMs = 10_000;
const noopExecutable = findSystemTool('true');
const argv = noopExecutable === null ? [process.execPath, '-e', ''] : [noopExecutable];

/**
 * Task workload: submits small jobs and follows each to its end during the run, because nodes forget the oldest
 * finished jobs. Every acknowledged job must end, with exactly one accepted result per task.
 */
export class TaskWorkload {
  readonly ledger = new AckLedger();
  readonly #machines: readonly ChaosMachine[];
  readonly #recorder: ChaosRecorder;
  readonly #cwd: string;
  readonly #open = new Set<number>();
  /** Submissions in flight, each of which may still become an open job. */
  #submitting = 0;
  readonly #found: ObservedItem[] = [];

  constructor(options: { machines: readonly ChaosMachine[]; story: ChaosRecorder; cwd: string }) {
    this.#machines = options.machines;
    this.#recorder = options.story;
    this.#cwd = options.cwd;
  }

  get openCount(): number {
    return this.#open.size + this.#submitting;
  }

  async submit(machine: ChaosMachine, random: Random, running: () => boolean): Promise<void> {
    while (running()) {
      if (machine.awake && this.#open.size < openJobsMax) await this.#submitOne(machine);
      await sleep(300 + random.below(700));
    }
  }

  async #submitOne(machine: ChaosMachine): Promise<void> {
    const operation = {
      client: machine.name,
      kind: 'submit',
      key: 'jobs',
      arguments: { tasks: tasksPerJob },
      start: this.#recorder.now,
    };
    this.#submitting++;
    try {
      const { job } = await machine.node.api.tasks.submit(
        { name: 'chaos', argv, cwd: this.#cwd, each: { type: 'range', from: 1, to: tasksPerJob }, retries: 20 },
        { signal: AbortSignal.timeout(callMs) },
      );
      this.#open.add(job);
      this.ledger.acknowledge(String(job), this.#recorder.now);
      this.#recorder.operations.push({ ...operation, result: { job }, end: this.#recorder.now });
    } catch (error) {
      this.#recorder.log(`a job of ${machine.name} was not acknowledged: ${String(error).slice(0, 150)}`);
      if (!isDefinite(error)) this.#recorder.operations.push({ ...operation, result: null, end: null });
    } finally {
      this.#submitting--;
    }
  }

  /** Polls the open jobs through a random running machine while `until()` returns true. */
  async follow(random: Random, until: () => boolean): Promise<void> {
    while (until()) {
      for (const job of [...this.#open]) {
        const awake = this.#machines.filter((machine) => machine.awake);
        const machine = awake[random.below(Math.max(1, awake.length))];
        if (machine === undefined || !until()) break;
        await this.#pollJob(machine, job);
      }
      await sleep(200);
    }
  }

  async #pollJob(machine: ChaosMachine, job: number): Promise<void> {
    try {
      const input = { selector: String(job) };
      const { view } = await machine.node.api.tasks.show(input, { signal: AbortSignal.timeout(callMs) });
      if (view.job.endedAt === null) return;
      this.#open.delete(job);
      this.#checkEndedJob(view);
    } catch (error) {
      // The machine is killed, suspended or lagging. The next poll picks a machine again.
      if (machine.awake)
        this.#recorder.log(`${machine.name} does not tell of job ${job}: ${String(error).slice(0, 150)}`);
    }
  }

  #checkEndedJob({ job, tasks }: JobDetail): void {
    const completions = tasks.map(({ attempts }) => attempts.filter(({ state }) => state === 'succeeded').length);
    this.#found.push({ id: String(job.id), state: job.state, completions: Math.max(...completions, 0) });
    if (job.counts.succeeded === tasksPerJob && completions.every((count) => count === 1)) return;
    const ends = tasks.flatMap(({ index, attempts }) =>
      attempts.map(({ number, outcome, state }) => `${index}#${number} ${state}: ${outcome}`),
    );
    this.#recorder.violation(
      `job ${job.id} ended as ${job.state} (${JSON.stringify(job.counts)}): ${ends.join('; ').slice(0, 500)}`,
    );
  }

  /** Lists acknowledged jobs that were lost, completed twice or have not ended. */
  problems(): string[] {
    const open = [...this.#open].map((job) => `job ${job}, acknowledged, has not ended`);
    const live = [...this.#open].map((job): ObservedItem => ({ id: String(job), state: 'open', completions: 0 }));
    return [...open, ...this.ledger.problems([...this.#found, ...live]).map((problem) => `job ${problem}`)];
  }
}
