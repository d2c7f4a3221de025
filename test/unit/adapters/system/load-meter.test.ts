import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { parseProcStat, loadMeter } from '../../../../src-main/adapters/system/load-meter.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test('I/O wait counts as neither busy nor idle, as in os.cpus()', () => {
  const stat = 'cpu  1000 20 300 5000 700 4 60 8 0 0\ncpu0 500 10 150 2500 350 2 30 4 0 0\n';
  expect(parseProcStat(stat)).toEqual({ busy: 1_324, all: 6_324 });
  expect(parseProcStat('')).toBeNull();
  expect(parseProcStat('cpu0 500 10 150 2500 350 2 30 4 0 0\n')).toBeNull();
});

test('load is measured since the last sample, and stays within bounds when cores go offline', () => {
  const statReader = [
    { busy: 900, all: 1_000 },
    { busy: 950, all: 1_200 },
    { busy: 950, all: 1_200 },
    { busy: 500, all: 600 },
    { busy: 900, all: 700 },
  ];
  const load = loadMeter(() => statReader.shift() ?? { busy: 0, all: 0 });
  expect([load(), load(), load(), load()]).toEqual([0.25, 0, 0, 1]);
});

test.runIf(process.platform === 'linux')(
  'on Linux load is measured without os.cpus(), which reads the clock rate of each core',
  () => {
    const asked = vi.spyOn(os, 'cpus');
    syncBuiltinESMExports();
    const load = loadMeter();
    const from = process.cpuUsage();
    while (process.cpuUsage(from).user < 100_000);
    expect(load()).toBeGreaterThan(0);
    expect(asked).not.toHaveBeenCalled();
  },
);
