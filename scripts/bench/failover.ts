import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultSignal, SystemUnderTest, FailoverSubject } from './system-under-test.ts';
import { quantile, round } from './measure.ts';

const probeEveryMs = 5;
/** Initial probe timeout. Later probes wait longer, so that a busy machine is not mistaken for a system that is down. */
const probeTimeoutMs = 300;
const probesInFlightMax = 200;
const limitMs = 30_000;
/**
 * Pause between two faults. A node resumed after SIGSTOP distrusts its clock for a while, and a second fault in that
 * period would measure a different scenario.
 */
const settleMs: Readonly<Record<FaultSignal, number>> = { SIGKILL: 500, SIGTERM: 500, SIGSTOP: 4_000 };

type FailoverTarget = Pick<SystemUnderTest, 'failover' | 'serverCount'>;

export interface FailoverResult {
  readonly trials: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly minMs: number;
  readonly maxMs: number;
  readonly timesMs: readonly number[];
}

/**
 * Signals the leader `trials` times. Each trial measures the time from the signal to the first write that a survivor
 * acknowledges.
 */
export async function measureFailovers(
  contestant: FailoverTarget,
  signal: FaultSignal,
  trials: number,
): Promise<FailoverResult> {
  const times: number[] = [];
  for (let trial = 0; trial < trials; trial++) times.push(await failoverOnce(contestant, signal));
  return {
    trials,
    p50Ms: quantile(times, 0.5),
    p99Ms: quantile(times, 0.99),
    minMs: round(Math.min(...times)),
    maxMs: round(Math.max(...times)),
    timesMs: times.map((time) => round(time, 1)),
  };
}

async function failoverOnce({ failover, serverCount }: FailoverTarget, signal: FaultSignal): Promise<number> {
  // Add jitter: faults at a fixed phase of the heartbeat would measure only that phase.
  await sleep(settleMs[signal] + Math.random() * 1_000);
  const leader = await failover.leader();
  // Probe only the first and last survivor. Waking fifty processes on one computer in turn would make all probes time
  // out.
  const survivors = Array.from({ length: serverCount }, (_, server) => server)
    .filter((server) => server !== leader)
    .filter((_, index, all) => index === 0 || index === all.length - 1);
  for (const survivor of survivors) await failover.probe(survivor, 5_000);
  const from = performance.now();
  const signalling = failover.sendSignal(leader, signal);
  try {
    return (await firstWrite(failover, survivors)) - from;
  } finally {
    await signalling;
    await failover.restore(leader, signal);
  }
}

/**
 * Starts a write every few milliseconds, round-robin over the survivors, and returns the time of the first
 * acknowledgement.
 */
async function firstWrite(failover: FailoverSubject, survivors: readonly number[]): Promise<number> {
  const from = performance.now();
  let acknowledgedAt: number | null = null;
  let inFlight = 0;
  let last = 'no answer';
  const probe = async (server: number): Promise<void> => {
    inFlight++;
    try {
      await failover.probe(server, Math.max(probeTimeoutMs, Math.round((performance.now() - from) / 4)));
      acknowledgedAt ??= performance.now();
    } catch (error) {
      last = error instanceof Error ? error.message : String(error);
    }
    inFlight--;
  };
  for (let turn = 0; acknowledgedAt === null; turn++) {
    if (performance.now() - from > limitMs) throw new Error(`no write succeeded within ${limitMs} ms; last: ${last}`);
    if (inFlight < probesInFlightMax) {
      void probe(survivors[turn % survivors.length] ?? 0);
    }
    await sleep(probeEveryMs);
  }
  return acknowledgedAt;
}
