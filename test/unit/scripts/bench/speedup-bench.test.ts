import { describe, expect, it } from 'vitest';
import { parseBenchArguments, UsageError } from '../../../../scripts/bench/arguments.ts';
import { lowerBoundSeconds } from '../../../../scripts/bench/speedup/lower-bound.ts';
import { judgeSpeedup, mediansOf, type SpeedupRow } from '../../../../scripts/bench/speedup/targets.ts';
import { workloads } from '../../../../scripts/bench/speedup/workloads.ts';

const task = (seconds: number, inputBytes = 0, outputBytes = 0) => ({ seconds, inputBytes, outputBytes });
const capacity = { speeds: [1, 2, 1], bytesPerSecond: 10 };

describe('the speedup bench', () => {
  it.each([
    ['the processors', [task(40, 1)], true, 10],
    ['the longest task', [task(30), task(10)], false, 15],
    ['sending inputs', [task(40, 400)], true, 20],
    ['returning results', [task(40, 1, 1_200)], true, 30],
    ['sending the tasks with the most work per byte', [task(20, 9_000), task(20, 200)], false, 20],
  ])('finds the lower bound set by %s', (_, tasks, divisible, seconds) => {
    expect(lowerBoundSeconds(tasks, capacity, divisible)).toBeCloseTo(seconds);
  });

  it('judges each goal, unless a time is missing', () => {
    const verdicts = (seconds: SpeedupRow['seconds']) =>
      judgeSpeedup({ workload: 'gzip', megabits: 50, bytesPerSecond: 6e6, seconds })
        .slice(0, 3)
        .map((row) => row.reached);
    expect(verdicts({ skein: 24, xargs: 20, bound: 20, parallel: 25 })).toEqual([true, true, true]);
    expect(verdicts({ skein: 26, xargs: 20, bound: 20, parallel: 25 })).toEqual([false, false, false]);
    expect(verdicts({ xargs: 20, bound: 20, parallel: 25 })).toEqual([null, null, null]);
  });

  it("judges a phone's film and Skein's own costs, and marks a rival's wrong result", () => {
    const table = judgeSpeedup({
      workload: 'phone-film',
      megabits: 50,
      bytesPerSecond: 6e6,
      parallelFault: 'frames are missing',
      seconds: { skein: 61, xargs: 100, bound: 50, parallel: 70 },
      ownSeconds: { skein: 13, checkout: 20 },
      firstStartSeconds: { skein: 4, checkout: 6 },
      networkRatio: { skein: 1.1 },
    });
    expect(table.map((row) => row.reached)).toEqual([false, true, true, true, false, true]);
    expect(table[2]?.values['parallel']).toBe('WRONG FRAMES');
  });

  it('takes the median of the rounds, unless one failed', () => {
    const rounds = [{ skein: 9, parallel: 1 }, { skein: 30 }, { skein: 10, parallel: 1 }].map(
      (seconds) => ({ workload: 'film', megabits: 50, bytesPerSecond: 6e6, seconds }) as const,
    );
    expect(mediansOf(rounds).seconds).toEqual({ skein: 10 });
  });

  it('fills in every placeholder of the shipped recipes for the rivals', () => {
    for (const { command, output } of Object.values(workloads)) expect(command + output).not.toMatch(/\{\w/);
  });

  it('selects workloads, rates and contenders', () => {
    expect(parseBenchArguments('speedup --rows film --link 50,200 --contenders skein'.split(' '))).toMatchObject({
      options: { rows: ['film'], linkMegabits: [50, 200], contenders: ['skein'] },
    });
    expect(() => parseBenchArguments(['speedup', '--link', '50,fast'])).toThrow(UsageError);
  });
});
