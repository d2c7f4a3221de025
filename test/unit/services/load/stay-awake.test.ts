import { expect, it, vi } from 'vitest';
import { ok, unwrapResult } from '../../../../shared/domain/failure.ts';
import { nodeId } from '../../../../shared/domain/ids.ts';
import type { ProcessExit, ProcessRequest } from '../../../../src-main/ports/process-runner.ts';
import { StayAwake } from '../../../../src-main/services/load/stay-awake.ts';
import { ManualClock } from '../fakes.ts';

function machine() {
  const clock = new ManualClock();
  const state = { isEnabled: true, isOnBattery: false };
  const events: string[] = [];
  const awake = new StayAwake({
    clock,
    logger: { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() },
    isEnabled: () => state.isEnabled,
    isOnBattery: async () => state.isOnBattery,
    inhibit: () => {
      events.push('inhibit');
      return () => events.push('release');
    },
  });
  const startTask = async () => {
    const { promise: exit, resolve } = Promise.withResolvers<ProcessExit>();
    const start = async () => ok({ pid: 1, exit, kill: vi.fn(), hold: vi.fn(), setWaiting: vi.fn() });
    const task = unwrapResult(
      await awake.watchRunner({ start, acknowledgeOutput: vi.fn(), stop: vi.fn() }).start({} as ProcessRequest),
    );
    return { ...task, end: async () => resolve({ type: 'killed', dropped: { stdout: 0, stderr: 0 } }) };
  };
  const nextMinute = () => clock.advance(60_000).then(() => events.splice(0));
  return { clock, state, awake, startTask, nextMinute };
}

it('takes no inhibitor for one short task, and one for a series of them', async () => {
  const { clock, startTask, nextMinute } = machine();
  await (await startTask()).end();
  expect(await nextMinute()).toEqual([]);
  for (let task = 0; task < 100; task++) {
    await (await startTask()).end();
    await clock.advance(1_000);
  }
  expect(await nextMinute()).toEqual(['inhibit', 'release']);
});

it('allows sleep on battery, when switched off, while the task is suspended and when the node stops', async () => {
  const { state, awake, startTask, nextMinute } = machine();
  const task = await startTask();
  expect(await nextMinute()).toEqual(['inhibit']);
  for (const allowSleep of [
    (is: boolean) => (state.isOnBattery = is),
    (is: boolean) => (state.isEnabled = !is),
    task.hold,
  ]) {
    allowSleep(true);
    expect(await nextMinute()).toEqual(['release']);
    allowSleep(false);
    expect(await nextMinute()).toEqual(['inhibit']);
  }
  awake.stop();
  expect(await nextMinute()).toEqual(['release']);
});

it.each(['read', 'write'] as const)(
  'stays awake while it can %s file data, not while the connection idles',
  async (verb) => {
    const { clock, awake, nextMinute } = machine();
    const inner = { peer: nodeId('ben'), read: async () => {}, write: async () => {}, close: vi.fn() };
    const lines = awake.watchTransfers({ open: async () => inner, handle: vi.fn() });
    const line = await lines.open(inner.peer, 'files', new AbortController().signal);
    for (let second = 0; second < 10; second++) {
      await line[verb](new Uint8Array(1));
      await clock.advance(1_000);
    }
    expect(await nextMinute()).toEqual(['inhibit', 'release']);
  },
);
