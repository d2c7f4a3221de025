import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { LoadHistory } from '../../../../src-main/services/load/load-history.ts';
import { LoadQueries } from '../../../../src-main/services/load/load-queries.ts';
import { ManualClock, silentLogger } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';
import { waitFor } from '../../../wait-for.ts';

const minuteMs = 60_000;
const anna = nodeId('anna');
const berta = nodeId('berta');
let folder: string;
let clock: ManualClock;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-load-'));
  clock = new ManualClock();
  // Aligns the clock with the start of a minute.
  clock.moveWall(minuteMs - (clock.wall() % minuteMs));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const open = (): Promise<LoadHistory> =>
  LoadHistory.open({ home: folder, clock, logger: silentLogger, usedMemory: () => 4_000 });

/** Records a sample with the load `cores` every ten seconds. */
async function pass(history: LoadHistory, minutes: number, cores: number): Promise<void> {
  for (let look = 0; look < minutes * 6; look += 1) {
    history.addSample(cores);
    await clock.advance(minuteMs / 6);
  }
}

it('a minute is the average of its samples, and a minute without samples is a gap', async () => {
  const history = await open();
  await pass(history, 1, 0.5);
  await clock.advance(2 * minuteMs);
  await pass(history, 0.5, 1);
  await pass(history, 0.5, 0);
  expect(history.steps(5, 1)).toMatchObject({
    lastAgoMs: 0,
    cores: [0.5, null, null, 0.5, null],
    memoryBytes: [4_000, null, null, 4_000, null],
  });
});

it('a task counts in each minute in which it ran, and once in a longer step', async () => {
  const history = await open();
  await pass(history, 0.5, 1);
  const end = history.taskStarted();
  await pass(history, 2, 1);
  history.taskStarted()();
  end();
  await pass(history, 1.5, 1);
  expect(history.steps(5, 1).tasks).toEqual([1, 1, 2, 0, null]);
  const all = history.steps(120, 60).tasks.filter((tasks) => tasks !== null);
  expect(all.reduce((sum, tasks) => sum + tasks, 0)).toBe(2);
});

it('the history of the last day is saved on the full hour and survives a restart, and a corrupt file is ignored', async () => {
  clock.moveWall(90 * minuteMs - (clock.wall() % (60 * minuteMs)));
  const first = await open();
  await pass(first, 29, 0.25);
  await expect(readFile(join(folder, 'load.json'))).rejects.toThrow('ENOENT');
  await pass(first, 2, 0.25);
  await waitFor(() => readFile(join(folder, 'load.json')));
  await pass(first, 30, 0.25);
  await first.save();
  const second = await open();
  expect(second.steps(60, 1).cores.filter((cores) => cores === 0.25).length).toBeGreaterThan(57);
  await clock.advance(24 * 60 * minuteMs);
  await pass(second, 1, 1);
  await second.save();
  const { minutes } = JSON.parse(await readFile(join(folder, 'load.json'), 'utf8')) as { minutes: unknown[] };
  expect(minutes).toHaveLength(1);
  await writeFile(join(folder, 'load.json'), '{"version":1,"minutes":[[1,["x"]]]}');
  expect((await open()).steps(5, 1).cores).toEqual([null, null, null, null, null]);
});

it('a machine answers load queries, its last answer is cached while it is offline, and one that does not answer is reported as silent', async () => {
  const network = new StreamSwitch();
  const there = await open();
  await pass(there, 3, 0.75);
  const common = { clock, history: there };
  new LoadQueries({ ...common, self: berta, rpc: network.rpcOf(berta), connected: () => [anna] });
  let connected = [berta, nodeId('mute')];
  const asker = new LoadQueries({
    clock,
    history: await open(),
    self: anna,
    rpc: network.rpcOf(anna),
    connected: () => connected,
  });
  const span = { minutes: 4, step: 1 };
  const [self, other, mute, away] = await asker.ask([anna, berta, nodeId('mute'), nodeId('away')], span);
  expect(self).toMatchObject({ state: 'here', told: { cores: [null, null, null, null] } });
  expect(other).toMatchObject({ state: 'here', told: { cores: [0.75, 0.75, 0.75, null], lastAt: clock.wall() } });
  expect(mute).toEqual({ state: 'silent', told: null });
  expect(away).toEqual({ state: 'away', told: null });
  connected = [];
  const saidAt = clock.wall();
  await clock.advance(10 * minuteMs);
  expect(await asker.ask([berta], span)).toMatchObject([{ state: 'away', told: { lastAt: saidAt } }]);
});
