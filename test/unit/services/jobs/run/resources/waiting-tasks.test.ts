import { describe, expect, it, vi } from 'vitest';
import type { JobSpec } from '../../../../../../shared/domain/task.ts';
import type { AttemptWork } from '../../../../../../src-main/services/common/attempt-work.ts';
import { WaitingTasks } from '../../../../../../src-main/services/jobs/run/resources/waiting-tasks.ts';
import { ManualClock } from '../../../fakes.ts';

const minuteMs = 60_000;

/** A machine on which eight tasks wait, and have lent their slots. */
async function machineWithEightWaiting() {
  const clock = new ManualClock();
  const limiter = { release: vi.fn(), reclaim: vi.fn() };
  const tasks = new WaitingTasks({ clock, limiter, changed: () => undefined });
  const startWaiting = (taskCount = 100, options: Partial<JobSpec> = {}) => {
    const work = { taskCount, spec: { slots: 1, lock: null, ...options } } as AttemptWork;
    const handBack = vi.fn();
    const end = tasks.track(work, handBack);
    tasks.set(work, true);
    return { handBack, end, goOn: () => tasks.set(work, false) };
  };
  const lenders = Array.from({ length: 8 }, () => startWaiting());
  await clock.advance(5_000);
  return { clock, tasks, lenders, startWaiting };
}

describe('a further task that waits for its submitter', () => {
  it('keeps its slot for a minute, and is then handed back if it is one of a list', async () => {
    const { clock, tasks, lenders, startWaiting } = await machineWithEightWaiting();
    const ninth = startWaiting();
    await clock.advance(minuteMs);
    expect(ninth.handBack).not.toHaveBeenCalled();
    await clock.advance(5_000);
    expect(ninth.handBack).toHaveBeenCalledOnce();
    expect(tasks.lentSlots).toBe(8);
    for (const { handBack } of lenders) expect(handBack).not.toHaveBeenCalled();
  });

  it('stays if it gets its file within that minute', async () => {
    const { clock, startWaiting } = await machineWithEightWaiting();
    const ninth = startWaiting();
    await clock.advance(minuteMs);
    ninth.goOn();
    await clock.advance(10 * minuteMs);
    expect(ninth.handBack).not.toHaveBeenCalled();
  });

  it.each([
    ['is its job’s only one', 1, {}],
    ['must not run twice', 100, { once: true }],
  ] as const)('stays if it %s, and lends its slot when another task has ended', async (_, taskCount, options) => {
    const { clock, tasks, lenders, startWaiting } = await machineWithEightWaiting();
    const ninth = startWaiting(taskCount, options);
    await clock.advance(10 * minuteMs);
    lenders[0]?.end();
    expect(tasks.lentSlots).toBe(7);
    await clock.advance(minuteMs);
    expect(tasks.lentSlots).toBe(8);
    expect(ninth.handBack).not.toHaveBeenCalled();
  });
});
