import { expect, it } from 'vitest';
import { jobId, wallTime } from '../../../../shared/domain/ids.ts';
import type { JobFiles } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { placeTasks } from '../../../../src-main/core/tasks/placement.ts';
import { level32 } from '../../../released-levels.ts';
import { Log, machine, run } from '../state-machine/harness.ts';

const gibibyte = 1_024 ** 3;
const reel: JobFiles = { id: 'reel', sharedBytes: 3 * gibibyte, ownBytes: 0 };
const cut = { argv: ['cut'], policy: 'fastest', files: reel } as const;

/** Three machines with two slots. The submitter of all jobs runs no tasks. */
function household(): Log {
  const log = new Log();
  log.now = 0;
  for (const name of ['ada', 'ben', 'cleo']) log.open(name, 2);
  return log;
}

const viewOf = (log: Log) => placementViewOf(log.state, { timeFor: () => wallTime(log.now ?? 0) });
const placements = (log: Log) => placeTasks(viewOf(log), 256).assignments;

/** Runs one task on machine `name`. Fetching its files takes `wayS` seconds and running it takes `runS` seconds. */
function runOn(log: Log, name: string, change: object, wayS: number, runS: number): void {
  log.submit(1, { ...change, on: machine(name) }, 'dan');
  const [key] = log.assignAll();
  if (key === undefined) throw new Error('nothing began');
  log.now = (log.now ?? 0) + 1_000 * wayS;
  log.do({ type: 'attempts-progressed', session: run(name), changes: [{ ...key, state: 'running' }] });
  log.now += 1_000 * runS;
  log.finish(name, key);
}

it('tasks go to the machine that already has their large files, while it has free slots', () => {
  const log = household();
  runOn(log, 'ben', cut, 100, 10);
  log.submit(3, { ...cut, argv: ['grade'] }, 'dan');
  expect(placements(log).map(({ node }) => node)).toEqual(['ben', 'ben', 'ada']);
  expect(placements(log)[0]?.reason).toMatch(/, has 3\.0 GiB of its files already$/);
  expect(english(explainJob(viewOf(log), log.job(2)).machines.map(({ verdict }) => verdict))).toEqual([
    'free: 0 of 2 slots used',
    'free: 0 of 2 slots used, has 3.0 GiB of its files already',
    'free: 0 of 2 slots used',
  ]);
});

it('the submitter has the files from the start', () => {
  const log = household();
  log.submit(1, { ...cut, files: { ...reel, ownBytes: gibibyte } }, 'cleo');
  expect(placements(log)).toMatchObject([{ node: 'cleo' }]);
});

it('a task waits for a machine that has the files if that is faster than transferring them to another', () => {
  const log = household();
  runOn(log, 'ben', cut, 100, 10);
  log.submit(2, cut, 'dan');
  expect(log.assignAll()).toHaveLength(2);
  log.submit(1, cut, 'dan');
  expect(placements(log)).toEqual([]);
  expect(english(explainJob(viewOf(log), log.job(3)).sentence)).toContain('It waits for ben');
  log.submit(60, cut, 'dan');
  expect(placements(log).length).toBeGreaterThan(0);
});

it('small or absent input files do not affect placement', () => {
  const log = household();
  runOn(log, 'ben', { ...cut, files: undefined }, 0, 10);
  log.submit(3, { ...cut, files: { ...reel, id: 'other', sharedBytes: 1_000 } }, 'dan');
  expect(new Set(placements(log).map(({ node }) => node)).size).toBe(3);
});

it('results of a gathered job need no transfer to the machine that produced them', () => {
  const log = household();
  log.submit(1, { on: machine('cleo') }, 'dan');
  const [key] = log.assignAll();
  log.state.levels.initialize(level32);
  log.finish('cleo', key!);
  log.state.levels.initialize(1);
  log.submit(1, { ...cut, files: { ...reel, id: 'sheet', gathered: [jobId(1)] } }, 'dan');
  expect(placements(log)).toMatchObject([{ node: 'cleo' }]);
});

it('transfer time does not count as run time', () => {
  const log = household();
  runOn(log, 'ben', cut, 30, 10);
  expect(log.state.tasks.expected(log.job(1)).msOn(machine('ben'))).toBe(10_000);
});

it('which machine has which files survives a snapshot', () => {
  const log = household();
  runOn(log, 'ben', cut, 100, 10);
  const restored = restoreSnapshot(takeSnapshot(log.state));
  if (!restored.ok) throw new Error(english(restored.failure.message));
  expect(restored.value.tasks.filesOf(log.job(1))?.missingSharedBytes(machine('ben'))).toBe(0);
});

it('a short job does not wait for an installation, a long one does, and a platform without a build is left out', () => {
  const log = household();
  const system = {
    arch: 'x64',
    processor: '',
    cores: 2,
    memoryBytes: gibibyte,
    diskBytes: gibibyte,
    graphics: [],
    tags: [],
  };
  for (const [name, os] of Object.entries({ ada: 'linux', ben: 'linux', cleo: 'darwin' }))
    log.do({ type: 'machine-described', session: run(name), facts: { ...system, os } });
  const environment = { packages: ['ffmpeg'], platforms: ['linux-64'], bytes: 160e6, readyOn: [machine('ben')] };
  const encode = { argv: ['ffmpeg'], policy: 'fastest', environment } as const;
  runOn(log, 'ben', encode, 0, 2);
  log.submit(6, encode, 'dan');
  expect(new Set(placements(log).map(({ node }) => node))).toEqual(new Set(['ben']));
  expect(english(explainJob(viewOf(log), log.job(2)).machines[2]?.verdict)).toContain(
    'runs macOS x64, for which the job has no build of ffmpeg',
  );
  log.submit(600, encode, 'dan');
  expect(new Set(placements(log).map(({ node }) => node))).toEqual(new Set(['ada', 'ben']));
});
