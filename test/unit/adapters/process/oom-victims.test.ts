import { expect, it } from 'vitest';
import { OomVictims } from '../../../../src-main/adapters/process/oom-victims.ts';

const mebibyte = 1_024 ** 2;
const machine = (available: number, swap = 0) => ({
  totalBytes: 8_000 * mebibyte,
  availableBytes: available * mebibyte,
  swapBytes: swap * mebibyte,
});

it.each([
  ['the system kills while memory is low', machine(100), 1, 50, true],
  ['no memory is left, and a killer other than the kernel acts', machine(0), 0, 50, true],
  ['the kill was in another container', machine(4_000), 1, 50, false],
  ['memory is low, but nothing is killed', machine(100), 0, 50, false],
  ['the system can swap', machine(0, 1_000), 0, 50, false],
  ['the task shrinks much later', machine(0), 0, 3_000, false],
])('the task that shrinks most, when %s', (_, before, kills, at, isVictim) => {
  const victims = new OomVictims(0);
  const large = {};
  const small = {};
  victims.sample(0, before, 0);
  victims.resized(at, large, 900 * mebibyte, mebibyte);
  victims.resized(at, small, 200 * mebibyte, 0);
  victims.sample(at, machine(5_000), kills);
  expect([victims.has(large), victims.has(small)]).toEqual([isVictim, false]);
});
