/**
 * Crash test: repeatedly kills one of three node processes with SIGKILL at random moments, under lock and task load.
 * Checks what the clients saw: no acknowledged task is lost, no result is accepted twice, no two clients hold the lock
 * at once, and tokens only increase.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { seededRandom, type Random } from '../../src-main/core/machine/random.ts';
import { buildNodeBundle } from '../build/build-desktop.ts';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { until, type NodeProcess } from '../swarm/node-process.ts';

const lock = 'crash-test';
/** Each kill hits a holder or a waiter. With the default lock delay of 15 s, the lock would hardly ever be held. */
const lockDelayMs = 500;
const tasksPerJob = 3;
/** Submitters wait while this many jobs are unfinished. */
const jobsPendingMax = 200;
const settleMs = 300_000;
const pollTimeoutMs = 5_000;
const log = (line: string): void => void process.stdout.write(`${line}\n`);

/** What the clients observed, recorded outside the nodes. */
class Ledger {
  readonly grants: { token: number; from: number; to: number; who: string }[] = [];
  readonly jobs: number[] = [];
  readonly violations: string[] = [];

  /** Grants must not overlap in time, and later ones must have larger tokens. */
  checkLocks(): void {
    const ordered = this.grants.toSorted((left, right) => left.from - right.from);
    ordered.forEach((grant, index) => {
      const previous = ordered[index - 1];
      if (previous === undefined) return;
      if (grant.from < previous.to)
        this.violations.push(
          `two holders: #${previous.token} of ${previous.who} until ${previous.to}, #${grant.token} of ${grant.who} from ${grant.from}`,
        );
      if (grant.token <= previous.token) this.violations.push(`token #${grant.token} after #${previous.token}`);
    });
  }
}

/** Repeatedly acquires the lock, holds it briefly and releases it while the test runs. */
async function useLock(node: NodeProcess, ledger: Ledger, random: Random, running: () => boolean): Promise<void> {
  while (running()) {
    if (!node.running) {
      await sleep(50);
      continue;
    }
    const abort = new AbortController();
    try {
      const request = { name: lock, label: 'crash test', delayMs: lockDelayMs };
      const events = await node.api.locks.hold(request, { signal: abort.signal });
      for await (const event of events) {
        if (event.type === 'waiting') continue;
        if (event.type === 'lost') break;
        const grant = { token: event.token, from: performance.now(), to: Number.POSITIVE_INFINITY, who: node.name };
        ledger.grants.push(grant);
        // A holder learns of its node's death from the closed connection, so its hold ends there.
        const gone = new Promise<void>((resolve) => {
          const timer = setInterval(() => {
            if (node.running) return;
            clearInterval(timer);
            resolve();
          }, 1);
          abort.signal.addEventListener('abort', () => clearInterval(timer));
        });
        await Promise.race([sleep(5 + random.below(40)), gone]);
        grant.to = performance.now();
        break;
      }
    } catch {
      // This client's node was killed and will be restarted.
      await sleep(20);
    } finally {
      abort.abort();
    }
  }
}

/** Submits small jobs. Every acknowledged job must succeed. */
async function submitJobs(node: NodeProcess, jobs: FollowedJobs, cwd: string, running: () => boolean): Promise<void> {
  while (running()) {
    if (node.running && jobs.count < jobsPendingMax) {
      try {
        const { job } = await node.api.tasks.submit({
          name: 'crash',
          argv: [process.execPath, '-e', ''],
          cwd,
          each: { type: 'range', from: 1, to: tasksPerJob },
        });
        jobs.add(job);
      } catch {
        // The submission was not acknowledged, so the job may or may not run.
      }
    }
    await sleep(500);
  }
}

/**
 * Acknowledged jobs that have not been seen to end. They are polled during the run, because nodes forget the oldest
 * finished jobs.
 */
class FollowedJobs {
  readonly #ledger: Ledger;
  #pending: number[] = [];
  #polling = 0;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  get count(): number {
    return this.#pending.length + this.#polling;
  }

  add(job: number): void {
    this.#ledger.jobs.push(job);
    this.#pending.push(job);
  }

  /** Polls every pending job once, and checks those that have ended. */
  async poll(node: NodeProcess): Promise<void> {
    const pending = this.#pending;
    this.#pending = [];
    this.#polling = pending.length;
    for (const job of pending) {
      if (!(await this.#hasEnded(node, job))) this.#pending.push(job);
      this.#polling -= 1;
    }
  }

  async #hasEnded(node: NodeProcess, job: number): Promise<boolean> {
    try {
      const { view } = await node.api.tasks.show(
        { selector: String(job) },
        { signal: AbortSignal.timeout(pollTimeoutMs) },
      );
      if (view.job.endedAt === null) return false;
      this.#check(job, view);
      return true;
    } catch {
      // The node was killed during the call or is lagging. The job is polled again later.
      return false;
    }
  }

  #check(job: number, view: Awaited<ReturnType<NodeProcess['api']['tasks']['show']>>['view']): void {
    const { violations } = this.#ledger;
    if (view.job.counts.succeeded !== tasksPerJob)
      violations.push(`job ${job} ended with ${view.job.counts.succeeded} of ${tasksPerJob} succeeded`);
    for (const task of view.tasks) {
      const accepted = task.attempts.filter(({ state }) => state === 'succeeded').length;
      if (accepted !== 1) violations.push(`task ${job}.${task.index} has ${accepted} accepted results`);
    }
  }

  /** Waits for the remaining jobs, which must end soon once the kills have stopped. */
  async finish(node: NodeProcess): Promise<void> {
    await until('every acknowledged job to end', settleMs, async () => {
      await this.poll(node);
      return this.#pending.length === 0 ? true : null;
    }).catch(() => {
      for (const job of this.#pending) this.#ledger.violations.push(`acknowledged job ${job} did not end`);
    });
  }
}

/** Polls the jobs through any running node while the kills go on. */
async function followJobs(nodes: readonly NodeProcess[], jobs: FollowedJobs, running: () => boolean): Promise<void> {
  while (running()) {
    const node = nodes.find((each) => each.running);
    if (node !== undefined) await jobs.poll(node);
    await sleep(500);
  }
}

async function main(): Promise<number> {
  const { values } = parseArgs({ options: { kills: { type: 'string', default: '100' }, seed: { type: 'string' } } });
  const kills = Number(values.kills);
  const seed = Number(values.seed ?? Date.now() % 1_000_000);
  if (!Number.isInteger(kills) || kills < 1 || kills > 10_000 || !Number.isInteger(seed)) {
    process.stderr.write('usage: npm run test:crash -- [--kills 1..10000] [--seed N]\n');
    return 2;
  }
  log(`crash test: kills=${kills} seed=${seed}`);
  const random = seededRandom(seed);
  const ledger = new Ledger();
  const jobs = new FollowedJobs(ledger);
  const swarm = await LocalSwarm.found({
    name: 'crash',
    machines: ['one', 'two', 'three'],
    flags: ['--session-ttl-ms', '3000', '--log-level', 'warn'],
    slots: 2,
    program: process.env['SKEIN_TEST_NODE'] ?? (await buildNodeBundle(join(import.meta.dirname, '../../.cache/crash'))),
  });
  try {
    const cwd = join(swarm.folder, 'empty');
    await mkdir(cwd);
    let running = true;
    const alive = (): boolean => running;
    const clients = [
      ...swarm.nodes.map((node, index) => useLock(node, ledger, seededRandom(seed + index + 1), alive)),
      ...swarm.nodes.map((node) => submitJobs(node, jobs, cwd, alive)),
      followJobs(swarm.nodes, jobs, alive),
    ];
    for (let kill = 1; kill <= kills; kill++) {
      await sleep(200 + random.below(1_200));
      const victim = swarm.nodes[random.below(swarm.nodes.length)];
      if (victim === undefined) continue;
      await victim.kill();
      await sleep(random.below(600));
      await victim.start();
      if (kill % 10 === 0)
        log(`  ${kill} kills, ${ledger.grants.length} grants, ${ledger.jobs.length} acknowledged jobs`);
    }
    running = false;
    await Promise.all(clients);
    await swarm.settled();
    const [observer] = swarm.nodes;
    if (observer !== undefined) await jobs.finish(observer);
    ledger.checkLocks();
  } finally {
    await swarm.dispose();
  }
  for (const violation of ledger.violations.slice(0, 20)) log(`VIOLATION ${violation}`);
  log(
    `crash: kills=${kills} grants=${ledger.grants.length} jobs=${new Set(ledger.jobs).size} violations=${ledger.violations.length} seed=${seed}`,
  );
  return ledger.violations.length === 0 && ledger.jobs.length > 0 && ledger.grants.length > 0 ? 0 : 1;
}

const code = await main().catch((error: unknown) => {
  process.stderr.write(`crash test: ${error instanceof Error ? error.message : String(error)}\n`);
  return 1;
});
// After a failure clients may still wait for nodes that are gone.
process.exit(code);
