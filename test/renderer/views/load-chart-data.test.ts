import { expect, it } from 'vitest';
import { loadOutlinePath, loadAreaPath, shiftLoadToNow } from '../../../src-renderer/views/peers/load-chart-data.ts';

const told = {
  stepMs: 60_000,
  lastAt: 600_000,
  cores: [0.1, null, 0.3, 0.4],
  memoryBytes: [1, null, 3, 4],
  tasks: [0, null, 2, 1],
};

it('fresh samples are unchanged, and get the start time of each step', () => {
  expect(shiftLoadToNow(told, 659_000)).toMatchObject({
    unknown: 0,
    cores: told.cores,
    at: [420_000, 480_000, 540_000, 600_000],
  });
});

it('samples from two steps ago are shifted left, and the later steps are unknown', () => {
  expect(shiftLoadToNow(told, 790_000)).toMatchObject({
    unknown: 2,
    cores: [0.3, 0.4, null, null],
    tasks: [2, 1, null, null],
    at: [540_000, 600_000, 660_000, 720_000],
  });
  expect(shiftLoadToNow(told, 90_000_000).cores).toEqual([null, null, null, null]);
});

it('a gap is drawn as a gap, and the filled area drops to the baseline on both sides of it', () => {
  expect(loadOutlinePath([0.5, null, 1, 0], 1)).toBe('M0 50V50H1M2 0V0H3V100H4');
  expect(loadAreaPath([0.5, null, 1, 0], 1)).toBe('M0 50V50H1V100H0ZM2 0V0H3V100H4V100H2Z');
  expect(loadOutlinePath([null, 3], 0)).toBe('M1 100V100H2');
});
