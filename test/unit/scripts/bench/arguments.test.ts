import { describe, expect, it } from 'vitest';
import { UsageError, parseBenchArguments } from '../../../../scripts/bench/arguments.ts';

describe('the arguments of the bench', () => {
  it('default to the swarm bench', () => {
    expect(parseBenchArguments([])).toEqual({ bench: 'swarm', quick: false });
  });

  it('convert the sizes of the files bench to bytes and its limit to milliseconds', () => {
    const args = ['files', '--rows', 'again,to-five', '--size', '64', '--limit', '9', '--link', '200', '--no-rivals'];
    expect(parseBenchArguments(args)).toEqual({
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

  it('set the rows and rounds of the tasks bench', () => {
    expect(parseBenchArguments(['tasks', '--rows', 'run,one-machine', '--rounds', '5'])).toEqual({
      bench: 'tasks',
      options: {
        rows: ['run', 'one-machine'],
        rivals: true,
        rounds: 5,
        limitMs: 120_000,
        sharePercent: null,
        profiles: null,
      },
    });
  });

  it('list the swarm sizes to compare', () => {
    expect(
      parseBenchArguments(['swarm', '--machines', '3,24', '--tasks', '50', '--failovers', '2', '--idle-for', '600']),
    ).toEqual({
      bench: 'sizes',
      options: {
        sizes: [3, 24],
        tasks: 50,
        failovers: 2,
        idleAfterMs: 30_000,
        idleMs: 600_000,
        profiles: null,
        sharePercent: null,
      },
    });
  });

  it('shorten the window bench with --quick', () => {
    const options = {
      rows: ['output'],
      jobs: 10_000,
      tasks: 10_000,
      linesPerSecond: 5_000,
      profiles: null,
    };
    const args = ['window', '--rows', 'output'];
    expect(parseBenchArguments(args)).toEqual({ bench: 'window', options: { ...options, seconds: 60 } });
    expect(parseBenchArguments([...args, '--quick'])).toEqual({ bench: 'window', options: { ...options, seconds: 5 } });
  });

  it.each([
    [['files', '--rows', 'write-1'], 'there is no row “write-1”'],
    [['files', '--size', '0'], '--size takes a whole number from 1 on'],
    [['files', '--link', 'fast'], '--link takes a whole number from 1 on'],
    [['swarm', '--machines', '3,many'], '--machines takes whole numbers'],
    [['fly'], 'there is no bench “fly”'],
    [['--fly'], '--fly'],
  ])('reject %j', (args, complaint) => {
    expect(() => parseBenchArguments(args)).toThrow(UsageError);
    expect(() => parseBenchArguments(args)).toThrow(complaint);
  });
});
