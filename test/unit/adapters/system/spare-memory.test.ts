import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { giveBackMemoryWhenCalm } from '../../../../src-main/adapters/system/spare-memory.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const megabyte = 1_024 * 1_024;

it('memory goes back once there is some and nothing to do', async () => {
  let [held, share] = [200 * megabyte, 0.5];
  const library = vi.fn(() => void (held = Math.min(held, 150 * megabyte)));
  const engine = vi.fn(async () => void (held = 160 * megabyte));
  giveBackMemoryWhenCalm(
    { library, engine },
    () => share,
    () => held,
  );
  const given = async (): Promise<readonly number[]> => {
    await vi.advanceTimersByTimeAsync(30_000);
    return [engine, library].map(({ mock }) => mock.calls.length);
  };
  expect(await given()).toEqual([0, 0]);
  share = 0.01;
  expect(await given()).toEqual([1, 1]);
  held += 15 * megabyte;
  expect(await given()).toEqual([1, 2]);
  share = 0.5;
  held += 15 * megabyte;
  expect(await given()).toEqual([1, 2]);
  share = 0.01;
  expect(await given()).toEqual([2, 3]);
});

it('what the engine frees only after it has collected goes back, too, and does not count as needed', async () => {
  let [held, freed] = [146 * megabyte, 0];
  const library = (): void => void ([held, freed] = [held - freed, 0]);
  const engine = vi.fn(async () => undefined);
  giveBackMemoryWhenCalm(
    { library, engine },
    () => 0,
    () => held,
  );
  await vi.advanceTimersByTimeAsync(30_000);
  freed = 20 * megabyte;
  await vi.advanceTimersByTimeAsync(120_000);
  expect([held / megabyte, engine.mock.calls.length]).toEqual([126, 1]);
  held = 147 * megabyte;
  await vi.advanceTimersByTimeAsync(120_000);
  expect(engine).toHaveBeenCalledTimes(2);
});

it('an idle engine is left alone with what it takes for a minute, but not with what it keeps', async () => {
  let held = 130 * megabyte;
  const engine = vi.fn(async () => void (held = 130 * megabyte));
  giveBackMemoryWhenCalm(
    { library: null, engine },
    () => 0,
    () => held,
  );
  const collectionsAfter = async (megabytes: number, ms: number): Promise<number> => {
    held = megabytes * megabyte;
    await vi.advanceTimersByTimeAsync(ms);
    return engine.mock.calls.length;
  };
  expect(await collectionsAfter(130, 30_000)).toBe(1);
  expect(await collectionsAfter(150, 60_000)).toBe(1);
  expect(await collectionsAfter(147, 600_000)).toBe(1);
  expect(await collectionsAfter(150, 60_000)).toBe(1);
  expect(await collectionsAfter(150, 60_000)).toBe(2);
  expect(await collectionsAfter(130, 600_000)).toBe(2);
});

it('an idle program within its goal is not collected, however much it has grown', async () => {
  let held = 110 * megabyte;
  const engine = vi.fn(async () => undefined);
  giveBackMemoryWhenCalm(
    { library: null, engine },
    () => 0,
    () => held,
  );
  await vi.advanceTimersByTimeAsync(30_000);
  held = 144_000_000;
  await vi.advanceTimersByTimeAsync(600_000);
  expect(engine).toHaveBeenCalledTimes(1);
});

it('the real engine does not take new objects for old because earlier ones have lasted', () => {
  const program = `
    import { keepNewObjectsYoung } from '${new URL('../../../../src-main/adapters/system/spare-memory.ts', import.meta.url).href}';
    if (process.argv[1] === 'young') keepNewObjectsYoung();
    const make = (at) => ({ at, list: [at] });
    globalThis.kept = Array.from({ length: 500000 }, (_, at) => make(at));
    for (let at = 0; at < 100000; at++) globalThis.last = make(at);
    console.log(%InYoungGeneration(make(1)));`;
  const flags = [
    '--allow-natives-syntax',
    '--no-concurrent-recompilation',
    '--max-semi-space-size=1',
    '--input-type=module',
  ];
  const isYoung = (how: string): string =>
    execFileSync(process.execPath, [...flags, '--eval', program, how], { encoding: 'utf8' }).trim();
  expect([isYoung('as ever'), isYoung('young')]).toEqual(['false', 'true']);
});

it('the engine gives back what it kept', async () => {
  let pages: unknown = Array.from({ length: 200_000 }, (_, at) => ({ at }));
  const before = process.memoryUsage();
  expect(pages).toHaveLength(200_000);
  pages = null;
  giveBackMemoryWhenCalm(undefined, () => 0);
  await vi.advanceTimersByTimeAsync(30_000);
  await vi.waitFor(() => expect(process.memoryUsage().heapTotal).toBeLessThan(before.heapTotal));
});
