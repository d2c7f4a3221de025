import { describe, expect, it } from 'vitest';
import { ConcurrencyLimiter, KeyedMutex } from '../../../../src-main/services/common/concurrency.ts';
import { noResources, type TaskResources } from '../../../../src-main/core/tasks/task-resources.ts';
import { ResourceLimiter } from '../../../../src-main/services/jobs/run/resources/resource-limiter.ts';
import { settled } from '../fakes.ts';

const never = new AbortController().signal;
const slots = (count: number, memoryBytes = 0): TaskResources => ({
  slots: count,
  cores: count,
  memoryBytes,
  peakBytes: 0,
  gpus: 0,
});

describe('a concurrency limiter', () => {
  it('runs a limited number of calls at once, in order, even when some fail', async () => {
    const gate = new ConcurrencyLimiter(2);
    const log: string[] = [];
    const ends: (() => void)[] = [];
    const work = (name: string) => (): Promise<void> => {
      log.push(name);
      return new Promise((resolve, reject) => ends.push(name === 'b' ? () => reject(new Error(name)) : resolve));
    };
    const all = ['a', 'b', 'c', 'd'].map((name) => gate.run(work(name)).catch(() => log.push(`${name} failed`)));
    await settled();
    expect(log).toEqual(['a', 'b']);
    ends[1]?.();
    await settled();
    expect(log).toEqual(['a', 'b', 'c', 'b failed']);
    for (let index = 0; index < 4; index++) {
      ends[index]?.();
      await settled();
    }
    await Promise.all(all);
    expect(log.at(-1)).toBe('d');
  });
});

describe('a keyed mutex', () => {
  it('runs the work of one key in order and never synchronously, without delaying other keys', async () => {
    const mutex = new KeyedMutex();
    const first = Promise.withResolvers<void>();
    const started: string[] = [];
    const start = (name: string) => async (): Promise<void> => {
      started.push(name);
      if (name === 'first') await first.promise;
    };
    const failing = mutex.run('a', start('first'));
    const others = [mutex.runAll(['c', 'a'], start('second')), mutex.run('b', start('other'))];
    expect(started).toEqual([]);
    await settled();
    expect(started).toEqual(['first', 'other']);
    first.reject(new Error('failed'));
    await expect(failing).rejects.toThrow('failed');
    await Promise.all(others);
    expect(started).toEqual(['first', 'other', 'second']);
  });
});

describe('the capacity of a machine', () => {
  it('hands out its slots first come, first served', async () => {
    const room = new ResourceLimiter(() => ({ all: slots(3), shared: slots(3) }));
    const started: string[] = [];
    const ends = new Map<string, () => void>();
    const use = (name: string, count: number, signal = never): Promise<void> =>
      room.use(slots(count), false, signal, () => {
        started.push(name);
        return new Promise((resolve) => ends.set(name, resolve));
      });
    const all = [use('two', 2), use('also two', 2), use('one', 1)];
    await settled();
    expect(started).toEqual(['two']);
    ends.get('two')?.();
    await settled();
    expect(started).toEqual(['two', 'also two', 'one']);
    expect(room.used).toEqual(slots(3));
    for (const end of ends.values()) end();
    await Promise.all(all);
    expect(room.used).toEqual(noResources);
  });

  it('runs work that needs more than all slots on its own', async () => {
    const room = new ResourceLimiter(() => ({ all: slots(1), shared: slots(1) }));
    expect(await room.use(slots(5), false, never, async () => room.used)).toEqual(slots(5));
  });

  it('reserves unshared slots for the owner, whose work does not queue behind that of other members', async () => {
    const room = new ResourceLimiter(() => ({ all: slots(4), shared: slots(1) }));
    const ending = Promise.withResolvers<void>();
    const begun: string[] = [];
    const use = (name: string, isForeign: boolean): Promise<void> =>
      room.use(slots(1), isForeign, never, () => {
        begun.push(name);
        return ending.promise;
      });
    const all = [use('guest', true), use('second guest', true), use('own', false)];
    await settled();
    expect(begun).toEqual(['guest', 'own']);
    ending.resolve();
    await Promise.all(all);
    expect(begun).toEqual(['guest', 'own', 'second guest']);
  });

  it('starts work only when enough memory is left, whoever assigned it', async () => {
    const room = new ResourceLimiter(() => ({ all: slots(8, 10), shared: slots(8, 10) }));
    const ending = Promise.withResolvers<void>();
    const first = room.use(slots(1, 6), false, never, () => ending.promise);
    const second = room.use(slots(1, 6), false, never, async () => room.used.memoryBytes);
    await settled();
    expect(room.waiting).toBe(1);
    ending.resolve();
    expect(await second).toBe(6);
    await first;
  });

  it('removes an aborted waiter', async () => {
    const room = new ResourceLimiter(() => ({ all: slots(1), shared: slots(1) }));
    const ending = Promise.withResolvers<void>();
    const first = room.use(slots(1), false, never, () => ending.promise);
    const leaving = new AbortController();
    const second = room.use(slots(1), false, leaving.signal, async () => 'ran');
    leaving.abort();
    await expect(second).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    ending.resolve();
    await first;
    expect(room.used).toEqual(noResources);
  });
});
