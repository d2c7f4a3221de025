import { describe, expect, it } from 'vitest';
import { Gate } from '../../../src-main/services/common/concurrency.ts';
import { noShare, type Share } from '../../../src-main/core/tasks/share.ts';
import { Room } from '../../../src-main/services/jobs/run/room.ts';
import { settled } from './fakes.ts';

const never = new AbortController().signal;
const slots = (count: number, memoryBytes = 0): Share => ({ slots: count, cores: count, memoryBytes });

describe('a gate', () => {
  it('lets only so many through at once, in order, also when some fail', async () => {
    const gate = new Gate(2);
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

describe('the room of a machine', () => {
  it('holds as many slots as there are, first come, first served', async () => {
    const room = new Room(() => ({ all: slots(3), lent: slots(3) }));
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
    expect(room.used).toEqual(noShare);
  });

  it('runs work that needs more than all slots alone', async () => {
    const room = new Room(() => ({ all: slots(1), lent: slots(1) }));
    expect(await room.use(slots(5), false, never, async () => room.used)).toEqual(slots(5));
  });

  it('keeps what is not lent for the owner, whose work does not wait behind that of others', async () => {
    const room = new Room(() => ({ all: slots(4), lent: slots(1) }));
    const ending = Promise.withResolvers<void>();
    const begun: string[] = [];
    const use = (name: string, isGuest: boolean): Promise<void> =>
      room.use(slots(1), isGuest, never, () => {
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

  it('lets work that takes memory begin only while so much is left, whoever has placed it there', async () => {
    const room = new Room(() => ({ all: slots(8, 10), lent: slots(8, 10) }));
    const ending = Promise.withResolvers<void>();
    const first = room.use(slots(1, 6), false, never, () => ending.promise);
    const second = room.use(slots(1, 6), false, never, async () => room.used.memoryBytes);
    await settled();
    expect(room.waiting).toBe(1);
    ending.resolve();
    expect(await second).toBe(6);
    await first;
  });

  it('forgets who gives up waiting', async () => {
    const room = new Room(() => ({ all: slots(1), lent: slots(1) }));
    const ending = Promise.withResolvers<void>();
    const first = room.use(slots(1), false, never, () => ending.promise);
    const leaving = new AbortController();
    const second = room.use(slots(1), false, leaving.signal, async () => 'ran');
    leaving.abort();
    await expect(second).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    ending.resolve();
    await first;
    expect(room.used).toEqual(noShare);
  });
});
