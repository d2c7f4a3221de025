import { describe, expect, it } from 'vitest';
import { UsageError, wantedBy } from '../../../scripts/bench/arguments.ts';

describe('the arguments of the bench', () => {
  it('are a swarm alone when there are none', () => {
    expect(wantedBy([])).toEqual({ bench: 'swarm', quick: false });
  });

  it('give files their sizes in bytes and their limit in milliseconds', () => {
    const args = ['files', '--rows', 'again,to-five', '--size', '64', '--limit', '9', '--link', '200', '--no-rivals'];
    expect(wantedBy(args)).toEqual({
      bench: 'files',
      options: {
        rows: ['again', 'to-five'],
        rivals: false,
        rounds: 3,
        bigBytes: 67_108_864,
        smallFiles: 5_000,
        limitMs: 9_000,
        profiles: null,
        linkMegabits: 200,
      },
    });
  });

  it('give tasks their rows and turns', () => {
    expect(wantedBy(['tasks', '--rows', 'run,one-machine', '--rounds', '5'])).toEqual({
      bench: 'tasks',
      options: { rows: ['run', 'one-machine'], rivals: true, rounds: 5, limitMs: 120_000, sharePercent: null },
    });
  });

  it('are the sizes of swarms that are compared', () => {
    expect(wantedBy(['swarm', '--machines', '3,24', '--tasks', '50', '--failovers', '2', '--idle-for', '600'])).toEqual(
      {
        bench: 'sizes',
        options: { sizes: [3, 24], tasks: 50, failovers: 2, idleAfterMs: 30_000, idleMs: 600_000, profiles: null },
      },
    );
  });

  it('give the window less time when it has to be quick', () => {
    const options = { rows: ['output'], jobs: 10_000, tasks: 10_000, linesPerSecond: 5_000, profiles: null };
    const args = ['window', '--rows', 'output'];
    expect(wantedBy(args)).toEqual({ bench: 'window', options: { ...options, seconds: 60 } });
    expect(wantedBy([...args, '--quick'])).toEqual({ bench: 'window', options: { ...options, seconds: 5 } });
  });

  it.each([
    [['files', '--rows', 'write-1'], 'there is no row “write-1”'],
    [['files', '--size', '0'], '--size takes a whole number from 1 on'],
    [['files', '--link', 'fast'], '--link takes a whole number from 1 on'],
    [['swarm', '--machines', '3,many'], '--machines takes whole numbers'],
    [['fly'], 'there is no bench “fly”'],
    [['--fly'], '--fly'],
  ])('refuse %j', (args, complaint) => {
    expect(() => wantedBy(args)).toThrow(UsageError);
    expect(() => wantedBy(args)).toThrow(complaint);
  });
});
