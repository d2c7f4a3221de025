import { expect, it } from 'vitest';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { placeTasks } from '../../../../src-main/core/tasks/placement.ts';
import { firstJobLogLevel } from '../../../released-levels.ts';
import { Log, run } from '../state-machine/harness.ts';

const gibibyte = 1_024 ** 3;

/** Returns a log of machines with eight slots each. `machines` maps each name to its cores and its memory in GiB. */
function swarm(machines: Readonly<Record<string, readonly [cores: number, memory: number]>>): Log {
  const log = new Log();
  for (const [name, [cores, memory]] of Object.entries(machines)) {
    log.open(name, 8);
    const facts = { os: 'linux', arch: 'x64', processor: '', diskBytes: 1, graphics: [], tags: [] };
    log.do({
      type: 'machine-described',
      session: run(name),
      facts: { ...facts, cores, memoryBytes: memory * gibibyte },
    });
  }
  return log;
}

const placesOf = (log: Log): readonly string[] => log.place().assignments.map(({ node }) => node);
const verdictsOf = (log: Log, job: number): readonly string[] =>
  english(explainJob(placementViewOf(log.state), log.job(job)).machines.map(({ verdict }) => verdict));

it.each<Partial<JobSpec>>([
  { policy: 'fastest' },
  { policy: 'least-loaded' },
  { policy: 'round-robin' },
  { assign: 'decentralized' },
  { assign: 'balanced' },
])('a machine gets only as many tasks as fit in its memory: %o', (change) => {
  const log = swarm({ large: [8, 32], small: [8, 8] });
  log.submit(20, { ...change, memoryBytes: 4 * gibibyte });
  const { assignments } = placeTasks(placementViewOf(log.state), 256);
  const places = assignments.map(({ node }) => node).sort();
  // A tenth is reserved for the system, which leaves 28.8 and 7.2 GiB.
  expect(places).toEqual([...Array.from({ length: 7 }, () => 'large'), 'small']);
});

it('multi-core tasks reserve all their cores', () => {
  const log = swarm({ a: [8, 32] });
  log.submit(4, { cores: 3 });
  expect(log.assignAll()).toHaveLength(2);
  log.submit(8);
  expect(log.assignAll()).toHaveLength(2);
  expect(verdictsOf(log, 2)).toEqual(['full: its tasks have 8 of 8 cores']);
});

it('a machine with more slots than cores still gets one task per slot', () => {
  const log = swarm({ a: [2, 32] });
  log.submit(20);
  expect(log.assignAll()).toHaveLength(8);
});

it('the resources of a task are freed when it ends', () => {
  const log = swarm({ a: [8, 8] });
  log.submit(2, { memoryBytes: 6 * gibibyte });
  const [first] = log.assignAll();
  expect(verdictsOf(log, 1)).toEqual(['full: its tasks may take 6.0 GiB of 7.2 GiB memory']);
  if (first === undefined) throw new Error('nothing began');
  log.finish('a', first);
  expect(placesOf(log)).toEqual(['a']);
});

it('explains which resource is too small on each machine that can never run a task', () => {
  const log = swarm({ a: [2, 64], b: [8, 8] });
  log.submit(1, { cores: 4, memoryBytes: 8 * gibibyte });
  expect(placesOf(log)).toEqual([]);
  expect(verdictsOf(log, 1)).toEqual([
    'has 2 of the 4 cores that a task takes',
    'has 7.2 GiB memory for tasks, not the 8G that one takes',
  ]);
});

it('short tasks are queued on the worker even if they declare resource needs', () => {
  const log = swarm({ a: [8, 8] });
  log.submit(9, { memoryBytes: 3 * gibibyte });
  log.state.levels.initialize(firstJobLogLevel);
  expect(placeTasks(placementViewOf(log.state, { perSlot: () => 2 }), 256).assignments).toHaveLength(4);
});

it('a submitter that uses half of all cores has had its fair share', () => {
  const log = swarm({ a: [8, 64] });
  log.submit(3, { cores: 4 }, 'ann');
  log.submit(8, {}, 'ben');
  const jobs = log.place().assignments.map(({ job }) => job);
  expect(jobs).toEqual([1, 2, 2, 2, 2]);
});
