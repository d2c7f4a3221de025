/**
 * Placement benchmark: runs the coordinator's real placement code over machines that work in simulated time, and
 * compares the policies by job duration and decision cost. Job durations are deterministic; the decision cost is
 * measured in real time.
 */
import { nodeId, sessionId } from '../../../shared/domain/ids.ts';
import { placementPolicies, type PlacementPolicy } from '../../../shared/domain/task.ts';
import { tasksPerCommandMax } from '../../../src-main/core/machine/limits.ts';
import { placementViewOf } from '../../../src-main/core/state-machine/state.ts';
import { placeTasks } from '../../../src-main/core/tasks/placement.ts';
import { lowerBoundMs, SimulatedSwarm, randomTaskDurations } from '../../../test/unit/core/tasks/simulated-swarm.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, quantile, round } from '../measure.ts';

const seeds = 100;
const machines = [
  { name: 'fast', slots: 4, speed: 1 },
  { name: 'slow', slots: 4, speed: 0.25 },
];
/** Task counts of consecutive jobs. `few` runs the command twice, so its duration is known for the second job. */
const taskCounts = { many: [400], few: [40, 40] } as const;

const choices = 50;
const largeSwarm = { machines: 1_000, slots: 8, jobs: 10, tasksOfEach: 100_000 };

export function runPlacement(): number {
  const rows = placementPolicies.map((policy) => ({
    policy,
    many: excessOverOptimum(policy, taskCounts.many),
    few: excessOverOptimum(policy, taskCounts.few),
    choiceUs: choiceUs(policy),
  }));
  logProgress(
    'time of a job above the best possible, median and worst of 100; one choice among 1,000 machines, a million tasks waiting',
  );
  for (const { policy, many, few, choiceUs: us } of rows)
    logProgress(
      `${policy.padEnd(12)}  400 tasks ${percent(many.median)}, ${percent(many.worst)}   40 tasks ${percent(few.median)}, ${percent(few.worst)}   ${us} µs`,
    );
  process.stdout.write(`${JSON.stringify({ bench: 'placement', machine: hostInfo(), rows }, null, 2)}\n`);
  return 0;
}

const percent = (share: number): string => `${(100 * share).toFixed(1).padStart(5)} %`;

function excessOverOptimum(
  policy: PlacementPolicy,
  counts: readonly number[],
): { readonly median: number; readonly worst: number } {
  const shares = Array.from({ length: seeds }, (_, seed) => {
    const swarm = new SimulatedSwarm(machines);
    const over = counts.map((count, at) => {
      const work = randomTaskDurations(seed * counts.length + at, count);
      return swarm.jobDurationMs(policy, work) / lowerBoundMs(machines, work) - 1;
    });
    return over.at(-1) ?? 0;
  });
  return { median: round(quantile(shares, 0.5), 4), worst: round(Math.max(...shares), 4) };
}

/**
 * Returns the microseconds needed to place one task as part of a log entry. Task durations are known for half of the
 * machines.
 */
function choiceUs(policy: PlacementPolicy): number {
  const known = Array.from({ length: largeSwarm.machines / 2 }, (_, at) => ({
    name: `m${at}`,
    slots: largeSwarm.slots,
    speed: 1,
  }));
  const swarm = new SimulatedSwarm(known);
  swarm.jobDurationMs('least-loaded', randomTaskDurations(0, known.length));
  for (let job = 0; job < largeSwarm.jobs; job++) swarm.submit(policy, largeSwarm.tasksOfEach);
  const view = placementViewOf(swarm.log.state);
  const others = view.workers.map((worker) => ({
    ...worker,
    node: nodeId(`other ${worker.node}`),
    session: sessionId(`other ${worker.session}`),
  }));
  const times = Array.from({ length: choices }, () => {
    const from = performance.now();
    const { assignments } = placeTasks({ ...view, workers: [...view.workers, ...others] }, tasksPerCommandMax);
    return (1_000 * (performance.now() - from)) / assignments.length;
  });
  return round(quantile(times, 0.5), 1);
}
