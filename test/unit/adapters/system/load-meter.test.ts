import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { coreTimesIn, loadMeter } from '../../../../src-main/adapters/system/load-meter.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test('waiting for a disk is neither work nor rest, as with os.cpus()', () => {
  const stat = 'cpu  1000 20 300 5000 700 4 60 8 0 0\ncpu0 500 10 150 2500 350 2 30 4 0 0\n';
  expect(coreTimesIn(stat)).toEqual({ busy: 1_324, all: 6_324 });
  expect(coreTimesIn('')).toBeNull();
  expect(coreTimesIn('cpu0 500 10 150 2500 350 2 30 4 0 0\n')).toBeNull();
});

test('the load is that since the last look, and stays within bounds when cores are switched off', () => {
  const looks = [
    { busy: 900, all: 1_000 },
    { busy: 950, all: 1_200 },
    { busy: 950, all: 1_200 },
    { busy: 500, all: 600 },
    { busy: 900, all: 700 },
  ];
  const load = loadMeter(() => looks.shift() ?? { busy: 0, all: 0 });
  expect([load(), load(), load(), load()]).toEqual([0.25, 0, 0, 1]);
});

test.runIf(process.platform === 'linux')('on Linux work is seen without asking the cores for their clock rates', () => {
  const asked = vi.spyOn(os, 'cpus');
  syncBuiltinESMExports();
  const load = loadMeter();
  const from = process.cpuUsage();
  while (process.cpuUsage(from).user < 100_000);
  expect(load()).toBeGreaterThan(0);
  expect(asked).not.toHaveBeenCalled();
});
