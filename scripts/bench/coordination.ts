/**
 * Coordination benchmark: compares three Skein voters, each a process on this machine, with three servers each of
 * established systems in the same run. Competitors that are not installed are listed with installation hints.
 */
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runRecordingFailure } from './record-failure.ts';
import { measureColdStart } from './cold-start.ts';
import type { FaultSignal, SystemUnderTest, MissingTool } from './system-under-test.ts';
import { measureFailovers, type FailoverResult } from './failover.ts';
import { measureIdleUsage } from './idle-usage.ts';
import { installCleanup } from './cleanup.ts';
import { hostInfo } from './host-info.ts';
import { logProgress, round } from './measure.ts';
import { installClients } from './rivals/client-libraries.ts';
import { etcdVersion, startEtcd } from './rivals/etcd.ts';
import { natsVersion, startNats } from './rivals/nats.ts';
import { startZooKeeper, zooKeeperVersion } from './rivals/zookeeper.ts';
import {
  runInterleaved,
  lockWorkload,
  readWorkload,
  writeWorkload,
  type RoundPlan,
  type BenchWorkload,
} from './workloads.ts';
import type { CoordinationResults, CoordinationRow } from './results.ts';
import { builtNode, startSkein } from './skein-under-test.ts';
import { coordinationReportRows } from './coordination-targets.ts';
import { renderTable } from './report-table.ts';

export interface CoordinationOptions {
  readonly rows: readonly CoordinationRow[];
  readonly competitors: boolean;
  readonly plan: RoundPlan;
  /** Trials per kind of failover for Skein; `rivalTrials` is the number for each competitor. */
  readonly trials: number;
  readonly rivalTrials: number;
  readonly coldEntries: number;
  readonly simulatorSeeds: number;
  readonly idleAfterMs: number;
}

interface Competitor {
  readonly name: string;
  readonly version: () => string | null;
  readonly start: (folder: string, version: string) => Promise<SystemUnderTest>;
  readonly missing: string;
}

const competitors: readonly Competitor[] = [
  { name: 'etcd', version: etcdVersion, start: startEtcd, missing: 'apt-get install etcd-server (or etcd)' },
  { name: 'NATS JetStream', version: natsVersion, start: startNats, missing: 'apt-get install nats-server' },
  {
    name: 'ZooKeeper',
    version: zooKeeperVersion,
    start: startZooKeeper,
    missing: 'apt-get install zookeeper and a Java runtime',
  },
];

const workloads: Partial<Record<CoordinationRow, (contestant: SystemUnderTest) => Promise<BenchWorkload | null>>> = {
  'write-1': writeWorkload(1),
  'write-256': writeWorkload(256),
  'lock-1': lockWorkload(1, 'lock-one'),
  'lock-16': lockWorkload(16, 'lock-many'),
  'read-1': readWorkload(1),
  'read-256': readWorkload(256),
};

/** Warm-up time slices of writes before measuring. The JIT compilers of V8 and the JVM need this long. */
const warmSlices = 10;

const failoverSignals: Partial<Record<CoordinationRow, FaultSignal>> = {
  'failover-kill': 'SIGKILL',
  'failover-silent': 'SIGSTOP',
  'hand-over': 'SIGTERM',
};

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runCoordination(options: CoordinationOptions): Promise<number> {
  const from = performance.now();
  const folder = await mkdtemp(join(tmpdir(), 'skein-rivals-'));
  const contestants: SystemUnderTest[] = [];
  const results: CoordinationResults = { rows: {}, failover: {}, idle: {}, failed: [] };
  const cleanup = installCleanup(folder, contestants);
  const missing: MissingTool[] = [];
  try {
    const found = options.competitors ? await findCompetitors(missing, results) : [];
    if (options.rows.includes('idle')) {
      const where = { folder: join(folder, 'idle'), calmMs: options.idleAfterMs };
      for (const one of [...found, ownSwarm(cleanup)]) await measureIdleAlone(one, where, contestants, results);
      cleanup.swarmIsGone();
    }
    for (const rival of found) {
      logProgress(`bench: starting ${rival.name}`);
      await runRecordingFailure(results, rival.name, async () => void contestants.push(await rival.start(folder)));
    }
    logProgress('bench: starting Skein');
    contestants.unshift(await ownSwarm(cleanup).start(folder));
    if (options.rows.some((name) => workloads[name] !== undefined))
      await warmUp(contestants, options.plan.sliceMs, results);
    for (const row of options.rows.filter((name) => name !== 'idle'))
      await runRecordingFailure(results, row, () => runRow(row, contestants, options, results));
  } finally {
    await Promise.allSettled(contestants.map((contestant) => contestant.stop()));
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    cleanup.done();
  }
  if (options.rows.includes('cold-start'))
    await runRecordingFailure(results, 'cold-start', async () => {
      results.coldStart = await measureColdStart(options.coldEntries);
    });
  if (options.rows.includes('simulator'))
    await runRecordingFailure(results, 'simulator', async () => {
      results.simulatedHoursPerCoreHour = await simulatorSpeed(options.simulatorSeeds);
    });
  const lines = coordinationReportRows(results);
  const names = contestants.map(({ name }) => name);
  logProgress(`\n${renderTable(names, lines)}\n`);
  for (const one of missing) logProgress(`not installed: ${one.name} (${one.missing})`);
  for (const { what, why } of results.failed) logProgress(`FAILED: ${what}: ${why}`);
  process.stdout.write(
    `${JSON.stringify(
      {
        v: 1,
        kind: 'CoordinationBench',
        at: new Date().toISOString(),
        seconds: round((performance.now() - from) / 1_000, 0),
        machine: hostInfo(),
        caveats: [
          'all servers of all systems, and the clients, share this machine; while one is measured the others idle',
          'rows are run in turns, several rounds; rates are the median of the rounds, latencies are over all of them',
          `before the first row every system writes for ${(warmSlices * options.plan.sliceMs) / 1_000} s with 256 clients`,
          'values are 256 bytes over 1,000 keys; one Node process is the client of every system',
          'SIGKILL on one machine closes sockets at once, which flatters everybody; SIGSTOP stands for a machine that is gone silently',
          `${options.trials} failovers of each kind (rivals ${options.rivalTrials}); --failovers 200 for the full count`,
        ],
        contestants: contestants.map(({ name, facts }) => ({ name, ...facts })),
        missing,
        ...results,
        table: lines,
      },
      null,
      2,
    )}\n`,
  );
  return results.failed.length === 0 ? 0 : 1;
}

async function warmUp(
  contestants: readonly SystemUnderTest[],
  sliceMs: number,
  results: CoordinationResults,
): Promise<void> {
  logProgress('bench: warming up');
  for (const contestant of contestants)
    await runRecordingFailure(results, `warming up ${contestant.name}`, async () => {
      await (await writeWorkload(256)(contestant)).run(warmSlices * sliceMs);
    });
}

/** A system that can be started with its data in a folder. */
interface Startable {
  readonly name: string;
  readonly start: (folder: string) => Promise<SystemUnderTest>;
}

/** Returns the installed competitors and installs their client libraries. Adds the others to `missing`. */
async function findCompetitors(missing: MissingTool[], results: CoordinationResults): Promise<readonly Startable[]> {
  const found = competitors.flatMap(({ name, version, start, missing: how }) => {
    const installed = version();
    if (installed === null) missing.push({ name, missing: how });
    return installed === null ? [] : [{ name, start: (folder: string) => start(folder, installed) }];
  });
  let ready = false;
  if (found.length > 0)
    await runRecordingFailure(results, 'the rivals’ clients', async () => {
      await installClients();
      ready = true;
    });
  return ready ? found : [];
}

function ownSwarm(cleanup: ReturnType<typeof installCleanup>): Startable {
  const start = async (): Promise<SystemUnderTest> => {
    await builtNode();
    cleanup.swarmTakesOver();
    return startSkein();
  };
  return { name: 'Skein', start };
}

async function measureIdleAlone(
  { name, start }: Startable,
  { folder, calmMs }: { readonly folder: string; readonly calmMs: number },
  contestants: SystemUnderTest[],
  results: CoordinationResults,
): Promise<void> {
  logProgress(`bench: idle, ${name} alone`);
  await mkdir(folder, { recursive: true });
  await runRecordingFailure(results, `idle of ${name}`, async () => {
    const contestant = await start(folder);
    contestants.push(contestant);
    try {
      results.idle[name] = await measureIdleUsage(contestant, calmMs);
    } finally {
      contestants.pop();
      await contestant.stop();
    }
  });
  await rm(folder, { recursive: true, force: true, maxRetries: 5 });
}

async function runRow(
  row: CoordinationRow,
  contestants: readonly SystemUnderTest[],
  options: CoordinationOptions,
  results: CoordinationResults,
): Promise<void> {
  logProgress(`bench: ${row}`);
  const work = workloads[row];
  const signal = failoverSignals[row];
  if (work !== undefined) results.rows[row] = await runInterleaved(contestants, options.plan, work);
  else if (signal !== undefined) {
    const found: Record<string, FailoverResult> = (results.failover[signal] = {});
    for (const [at, contestant] of contestants.entries()) {
      const trials = at === 0 ? options.trials : options.rivalTrials;
      if (signal !== 'SIGTERM' || at === 0)
        await runRecordingFailure(results, `${row} of ${contestant.name}`, async () => {
          found[contestant.name] = await measureFailovers(contestant, signal, trials);
        });
    }
  }
}

/** Runs `seeds` simulator seeds in a child process and returns the simulated hours per core-hour that it prints. */
async function simulatorSpeed(seeds: number): Promise<number> {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const child = spawn(process.execPath, ['test/simulator/simulate.ts', '--seeds', String(seeds)], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: 180_000,
  });
  let text = '';
  child.stdout.on('data', (chunk: Buffer) => (text = (text + chunk.toString()).slice(-10_000)));
  await new Promise<void>((resolve) => child.once('close', () => resolve()));
  const rate = /(\d+) per core-hour/.exec(text)?.[1];
  if (rate === undefined) throw new Error(`the simulator told no rate: ${text.slice(-300)}`);
  return Number(rate);
}
