import { setMaxListeners } from 'node:events';
import { beforeEach, describe, expect, it } from 'vitest';
import { watchersMax, ChangeNotifier } from '../../../../src-main/services/common/live-view.ts';
import { ManualClock, settled } from '../fakes.ts';

describe('a live view', () => {
  let clock: ManualClock;
  let changes: ChangeNotifier;

  beforeEach(() => {
    clock = new ManualClock();
    changes = new ChangeNotifier(clock);
  });

  it('shows the state at once and coalesces many changes into one frame', async () => {
    let value = 0;
    const ending = new AbortController();
    const frames: number[] = [];
    const reading = (async () => {
      for await (const frame of changes.watch(() => value, ending.signal)) frames.push(frame);
    })();
    await settled();
    for (value = 1; value < 50; value++) changes.changed();
    await settled();
    expect(frames).toEqual([0]);
    await clock.advance(100);
    expect(frames).toEqual([0, 50]);
    ending.abort();
    await reading;
  });

  it('shows a few changes at once, and many ten times a second', async () => {
    const ending = new AbortController();
    const frames = { count: 0 };
    const reading = (async () => {
      for await (const _frame of changes.watch(() => 0, ending.signal)) frames.count++;
    })();
    await settled();
    const changeFor = async (ms: number): Promise<number> => {
      const before = frames.count;
      for (let passed = 0; passed < ms; passed += 10) {
        changes.changed();
        await clock.advance(10);
      }
      return frames.count - before;
    };
    expect(await changeFor(40)).toBe(4);
    await changeFor(1_000);
    expect(await changeFor(2_000)).toBe(20);
    ending.abort();
    await reading;
  });

  it('shows an awaited change without throttling', async () => {
    const ending = new AbortController();
    const seen = { value: 0, frames: [] as number[] };
    const isAwaited = () => seen.value === -1 && seen.frames.at(-1) !== -1;
    const reading = (async () => {
      for await (const frame of changes.watch(() => seen.value, ending.signal, isAwaited)) seen.frames.push(frame);
    })();
    await settled();
    const change = async (value: number): Promise<void> => {
      seen.value = value;
      changes.changed();
      await clock.advance(5);
    };
    for (let value = 1; value <= 10; value++) await change(value);
    expect(seen.frames).not.toContain(10);
    await change(-1);
    expect(seen.frames.at(-1)).toBe(-1);
    ending.abort();
    await reading;
  });

  it('gives a slow reader the newest view, not every one', async () => {
    let value = 0;
    const ending = new AbortController();
    const frames = changes.watch(() => value, ending.signal);
    expect((await frames.next()).value).toBe(0);
    for (value = 1; value <= 3; value++) {
      changes.changed();
      await clock.advance(100);
    }
    value = 9;
    expect((await frames.next()).value).toBe(9);
    ending.abort();
    expect((await frames.next()).done).toBe(true);
  });

  it('slows down many readers, except one that waits for the change', async () => {
    const { signal } = new AbortController();
    setMaxListeners(0, signal);
    const read = (isAwaited: boolean) =>
      changes.watch(
        () => 1,
        signal,
        () => isAwaited,
      );
    for (let count = 0; count < 998; count++) await read(false).next();
    const arrived: boolean[] = [];
    for (const isAwaited of [true, false]) {
      const reader = read(isAwaited);
      await reader.next();
      void reader.next().then(() => arrived.push(isAwaited));
    }
    changes.changed();
    await clock.advance(2_000);
    expect(arrived).toEqual([true]);
    await clock.advance(3_000);
    expect(arrived).toEqual([true, false]);
  });

  it('frees the slot of a reader that stops, and rejects readers above the limit', async () => {
    const signal = new AbortController().signal;
    setMaxListeners(0, signal);
    const readers = Array.from({ length: watchersMax }, () => changes.watch(() => 1, signal));
    for (const reader of readers) await reader.next();
    await expect(changes.watch(() => 1, signal).next()).rejects.toMatchObject({ failure: { code: 'limit-reached' } });
    await readers[0]?.return(undefined);
    expect((await changes.watch(() => 1, signal).next()).value).toBe(1);
  });
});
