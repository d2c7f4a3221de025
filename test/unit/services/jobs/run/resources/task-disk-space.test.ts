import { setImmediate as turn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { AttemptWork } from '../../../../../../src-main/services/common/attempt-work.ts';
import {
  NoDiskSpaceError,
  TaskDiskSpace,
} from '../../../../../../src-main/services/jobs/run/resources/task-disk-space.ts';
import { ManualClock } from '../../../fakes.ts';

const mib = 1_024 ** 2;
const { signal } = new AbortController();
const sizes = (size: number) => ({ least: size * mib, most: 2 * size * mib, own: size * mib });
const isPending = (work: Promise<unknown>) => Promise.race([work.then(() => false), turn(true)]);

function diskOf100() {
  const clock = new ManualClock();
  const spec = {};
  const space = new TaskDiskSpace({ clock, hasSpaceFor: async (bytes) => bytes <= 100 * mib });
  return { clock, space, first: { spec } as AttemptWork, second: { spec } as AttemptWork };
}

describe('a task on a small disk', () => {
  it('waits until the one before it has gone, and can be stopped meanwhile', async () => {
    const { space, first, second } = diskOf100();
    await space.reserve(first, sizes(60), signal);
    const stop = new AbortController();
    const waiting = space.reserve(second, sizes(60), signal);
    const stopped = space.reserve({ ...second }, sizes(60), stop.signal);
    expect(await isPending(waiting)).toBe(true);
    stop.abort('moved');
    await expect(stopped).rejects.toBe('moved');
    space.release(first);
    expect(await isPending(waiting)).toBe(false);
  });

  it('gives up if it does not fit by itself', async () => {
    const { clock, space, first } = diskOf100();
    const outcome = space.reserve(first, sizes(101), signal).catch((error: unknown) => error);
    while (await isPending(outcome)) await clock.advance(500);
    expect(await outcome).toBeInstanceOf(NoDiskSpaceError);
  });

  it('does not start while earlier results leave no space for its own', async () => {
    const { space, first, second } = diskOf100();
    for (const work of [first, second]) await space.reserve(work, sizes(0), signal);
    await space.start(first, signal);
    space.produced(first, 150 * mib);
    const starting = space.start(second, signal);
    expect(await isPending(starting)).toBe(true);
    space.release(first);
    expect(await isPending(starting)).toBe(false);
  });
});
