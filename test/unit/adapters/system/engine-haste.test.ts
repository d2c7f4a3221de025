import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { hurryEngineWhenBusy, loopMeter } from '../../../../src-main/adapters/system/engine-haste.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('the engine hurries while there is work, and is told so once', () => {
  const flags: string[] = [];
  let share = 0.01;
  let hasTasks = false;
  hurryEngineWhenBusy(
    () => hasTasks,
    (flag) => flags.push(flag),
    () => share,
  );
  vi.advanceTimersByTime(10_000);
  const patient = flags.splice(0);
  expect(patient).toContain('--no-turbofan');
  share = 0.5;
  vi.advanceTimersByTime(10_000);
  expect(flags.splice(0)).toEqual([
    '--invocation-count-for-maglev=100',
    '--invocation-count-for-turbofan=500',
    '--turbofan',
  ]);
  hasTasks = true;
  vi.advanceTimersByTime(10_000);
  expect(flags.splice(0)).toContain('--invocation-count-for-turbofan=5000');
  share = 0.01;
  vi.advanceTimersByTime(10_000);
  expect(flags).toEqual(patient);
});

it('a loop that is held up is not at work, one that computes is', () => {
  vi.useRealTimers();
  const began = performance.now();
  const busy = loopMeter();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  expect(busy()).toBeLessThan(0.1);
  const from = process.threadCpuUsage();
  while (process.threadCpuUsage(from).user < 50_000);
  expect(busy()).toBeGreaterThan(50 / (performance.now() - began));
});

it('the real engine compiles a function well while it is idle, and the same one very well once there is work', () => {
  const program = `
    import { mock } from 'node:test';
    import { hurryEngineWhenBusy } from '${new URL('../../../../src-main/adapters/system/engine-haste.ts', import.meta.url).href}';
    mock.timers.enable();
    const triple = (number) => 3 * number + 1;
    let share;
    hurryEngineWhenBusy(() => false, undefined, () => share);
    for (share of process.argv.slice(1).map(Number)) {
      mock.timers.tick(3000);
      new Array(200000).fill(1).forEach(triple);
    }`;
  const compilers = (...shares: string[]) => {
    const flags = ['--trace-opt', '--no-concurrent-recompilation', '--input-type=module'];
    const said = execFileSync(process.execPath, [...flags, '--eval', program, ...shares], { encoding: 'utf8' });
    return said.match(/(?<=completed compiling .* triple .*target )[A-Z]+/g);
  };
  expect(compilers('0', '0')).toEqual(['MAGLEV']);
  expect(compilers('0', '1')).toEqual(['MAGLEV', 'TURBOFAN']);
});
