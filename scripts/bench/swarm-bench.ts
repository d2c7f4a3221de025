/**
 * Measures a swarm of three node processes on this machine through their public API, fsync on, and prints one JSON
 * document. Clients, coordinator and voters share the cores, so client cost is part of every number.
 */
import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { until, type NodeProcess } from '../swarm/node-process.ts';
import { measureFailovers } from './failover.ts';
import { hostInfo } from './host-info.ts';
import { runLoad, logProgress, round, summarise } from './measure.ts';
import { lockWorkload } from './workloads.ts';
import { replicatedWrite, startSkein } from './skein-under-test.ts';
import { readProcessUsage } from './resource-usage.ts';

/** Durations and sizes for each part of the benchmark. */
export interface SwarmBenchPlan {
  readonly loadMs: number;
  readonly tasks: number;
  readonly kills: number;
  readonly stagedBytes: number;
  readonly idleMs: number;
}

export const quickBenchPlan: SwarmBenchPlan = {
  loadMs: 2_000,
  tasks: 500,
  kills: 3,
  stagedBytes: 128 * 1_024 * 1_024,
  idleMs: 5_000,
};
export const fullBenchPlan: SwarmBenchPlan = {
  loadMs: 15_000,
  tasks: 5_000,
  kills: 20,
  stagedBytes: 1_024 * 1_024 * 1_024,
  idleMs: 30_000,
};

async function runTasks(node: NodeProcess, cwd: string, argv: readonly string[], count: number) {
  const from = performance.now();
  const { job } = await node.api.tasks.submit({
    name: 'bench',
    argv: [...argv],
    cwd,
    each: { type: 'range', from: 1, to: count },
  });
  const detail = await until(
    'the tasks to end',
    600_000,
    async () => {
      const { view } = await node.api.tasks.show({ selector: String(job), limit: 1 });
      return view.job.endedAt === null ? null : view;
    },
    20,
  );
  const seconds = (performance.now() - from) / 1_000;
  if (detail.job.counts.succeeded !== count)
    throw new Error(`only ${detail.job.counts.succeeded} of ${count} tasks succeeded: ${detail.job.reason}`);
  return { tasks: count, seconds: round(seconds), perSecond: Math.round(count / seconds) };
}

/**
 * Times a remote task that needs one large input file, from submission to its end. This covers hashing, sending,
 * verifying, storing and staging the file.
 */
async function stageFile(submitter: NodeProcess, worker: NodeProcess, cwd: string, bytes: number) {
  const path = join(cwd, 'large.bin');
  await writeFile(path, randomBytes(bytes));
  const from = performance.now();
  const { job } = await submitter.api.tasks.submit({
    name: 'stage',
    argv: ['/bin/true'],
    cwd,
    inputs: ['large.bin'],
    on: worker.name,
  });
  await until(
    'the staged task to end',
    600_000,
    async () => {
      const { view } = await submitter.api.tasks.show({ selector: String(job), limit: 1 });
      if (view.job.endedAt !== null && view.job.counts.succeeded !== 1) throw new Error(view.job.reason);
      return view.job.endedAt === null ? null : view;
    },
    20,
  );
  const seconds = (performance.now() - from) / 1_000;
  return { bytes, seconds: round(seconds), megabytesPerSecond: Math.round(bytes / 1e6 / seconds) };
}

async function idle(node: NodeProcess, idleMs: number) {
  const before = await readProcessUsage(node.pid);
  await sleep(idleMs);
  const after = await readProcessUsage(node.pid);
  if (before === null || after === null) return null;
  return {
    cpuPercentOfACore: round(((after.cpuSeconds - before.cpuSeconds) * 100_000) / idleMs),
    rssMegabytes: Math.round(after.rssBytes / 1e6),
  };
}

async function measured(forMs: number, clients: number, operation: (client: number) => Promise<unknown>) {
  await runLoad(forMs / 4, clients, operation);
  return summarise([await runLoad(forMs, clients, operation)]);
}

/** Runs every part once and prints one JSON document to standard output. */
export async function runSwarmBench(plan: SwarmBenchPlan): Promise<number> {
  const skein = await startSkein();
  const { swarm } = skein;
  try {
    const cwd = join(swarm.folder, 'work');
    await mkdir(cwd);
    const coordinator = await swarm.coordinator();
    const follower = swarm.nodes.find((node) => node !== coordinator) ?? coordinator;
    logProgress('bench: idle');
    await sleep(3_000);
    const idleCoordinator = await idle(coordinator, plan.idleMs);
    logProgress('bench: replicated writes');
    const oneClient = await measured(plan.loadMs, 1, skein.write);
    const oneClientAtFollower = await measured(plan.loadMs, 1, () => replicatedWrite(follower.api));
    const clients256 = await measured(plan.loadMs, 256, skein.write);
    logProgress('bench: locks');
    const lockWork = await lockWorkload(1, 'bench-lock')(skein);
    const lockAcquireRelease = summarise(lockWork === null ? [] : [await lockWork.run(plan.loadMs)]);
    logProgress('bench: tasks');
    const noopTasks = await runTasks(follower, cwd, ['/bin/true'], plan.tasks);
    const processTasks = await runTasks(follower, cwd, ['/bin/sh', '-c', 'echo "task $0"'], plan.tasks);
    logProgress('bench: staging');
    const staging = await stageFile(coordinator, follower, cwd, plan.stagedBytes);
    logProgress('bench: failover');
    const failover = await measureFailovers(skein, 'SIGKILL', plan.kills);
    process.stdout.write(
      `${JSON.stringify(
        {
          v: 1,
          kind: 'Bench',
          at: new Date().toISOString(),
          machine: hostInfo(),
          caveats: [
            'three voters, the client and the workers share this machine; fsync is on',
            skein.facts.client,
            ...skein.facts.caveats,
            'every task is a process: a no-op task is /bin/true, a process task a shell that prints a line; both with two slots on each of three machines',
            'failover is SIGKILL of the coordinator until the next write succeeds on a survivor; loopback closes sockets at once',
          ],
          replicatedWrite: { oneClient, oneClientAtFollower, clients256 },
          lockAcquireRelease,
          noopTasks,
          processTasks,
          staging,
          failover,
          idleCoordinator,
        },
        null,
        2,
      )}\n`,
    );
    return 0;
  } finally {
    await skein.stop();
  }
}
