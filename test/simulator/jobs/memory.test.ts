import { describe, expect, it, onTestFinished } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { findBottleneck } from '../../../src-main/core/tasks/bottleneck.ts';
import type { JobWorld, SimHardware, SimTask } from './job-world.ts';
import { assignedBy, finish, machineWith, simulateIdleHolder, simulateLoad } from './load.ts';
import { checkMemory, requeuedSeconds } from './memory-invariants.ts';
import { assignmentModes } from './run.ts';
import { gibibyte } from './sim-memory.ts';
import { submitTasks, worldWith } from './speedup.ts';

const tasksOf = (count: number, gibibytes: number, { workMs = 20_000, delayMs = 0, growMs = 5_000 } = {}): SimTask[] =>
  Array.from({ length: count }, () => ({
    workMs,
    inputBytes: 0,
    resultBytes: 0,
    memory: { peakBytes: gibibytes * gibibyte, delayMs, growMs },
  }));

async function household(...machines: SimHardware[]) {
  const world = await worldWith(machines);
  checkMemory(world);
  onTestFinished(() => {
    world.end();
    expect(world.violations).toEqual([]);
  });
  return { world, ada: world.machines[0]! };
}

const mostAtOnce = ({ runs }: JobWorld): number =>
  Math.max(...runs.map(({ from }) => runs.filter((run) => run.from <= from && run.to > from).length));

describe.each(assignmentModes)('memory, assigned by %s', (way) => {
  it.each([1, 2, 3])('keeps the invariants in household %i', async (seed) => {
    expect((await simulateLoad(seed, way)).violations).toEqual([]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    'lets nobody wait for the past peak of an idle task, in household %i',
    async (seed) => {
      expect(await simulateIdleHolder(seed, way)).toEqual([]);
    },
  );

  it('runs as many tasks as fit, says so, and frees the other slots', async () => {
    const { world, ada } = await household(machineWith(16, 3));
    const id = await submitTasks(world, tasksOf(16, 0.5), assignedBy(way));
    await world.pass(15_000);
    const view = ada.jobs!.view.placement();
    expect(english(findBottleneck(view, view.tasks.record(id)!, () => false).bottleneck)).toBe(
      'Memory allows 4 at a time on ada.',
    );
    expect(ada.job(id)!.counts).toMatchObject({ running: 4, waiting: 12 });
    await finish(world, id);
    expect([ada.job(id)!.state, mostAtOnce(world), requeuedSeconds(world)]).toEqual(['succeeded', 4, 0]);
    expect(ada.job(id)!.extraAttempts).toBeLessThan(16);
  });

  it('moves the one task that is too large for a machine to one where it fits', async () => {
    const { world, ada } = await household(machineWith(4, 3), machineWith(1, 16));
    const id = await submitTasks(world, [...tasksOf(2, 6, { growMs: 10_000 }), ...tasksOf(30, 0.2)], assignedBy(way));
    await finish(world, id);
    expect(ada.job(id)!.state).toBe('succeeded');
    expect(world.runs.filter(({ node, end }) => node === 'ada' && end === 'succeeded').length).toBeGreaterThan(10);
  });
});

describe('memory', () => {
  it('fills all slots of a small machine with light tasks within a second', async () => {
    const { world, ada } = await household(machineWith(16, 2));
    await submitTasks(world, tasksOf(16, 0.001));
    await world.pass(1_000);
    expect(ada.programs.size).toBe(16);
  });

  it('lets a light task pass those that wait for memory', async () => {
    const { world, ada } = await household(machineWith(16, 3));
    await submitTasks(world, tasksOf(16, 1.22, { workMs: 600_000 }));
    await world.pass(20_000);
    const light = await submitTasks(world, tasksOf(8, 0.001, { workMs: 1_000 }));
    await world.pass(3_000);
    expect(ada.job(light)!.state).toBe('succeeded');
  });

  it('requeues tasks that grow late without using a retry, and knows better the next time', async () => {
    const { world, ada } = await household(machineWith(16, 3));
    const tasks = tasksOf(16, 0.5, { delayMs: 5_000 });
    const first = await submitTasks(world, tasks, { argv: ['encode'] });
    await finish(world, first);
    const lost = requeuedSeconds(world);
    expect([ada.job(first)!.state, lost > 0]).toEqual(['succeeded', true]);
    await finish(world, await submitTasks(world, tasks, { argv: ['encode'] }));
    expect(requeuedSeconds(world)).toBe(lost);
  });

  it('starts from a recipe’s estimate', async () => {
    const { world } = await household(machineWith(16, 3));
    await finish(world, await submitTasks(world, tasksOf(16, 0.5, { delayMs: 5_000 }), { assumedBytes: gibibyte }));
    expect([mostAtOnce(world), requeuedSeconds(world)]).toEqual([4, 0]);
  });

  it('starts --once tasks slowly enough for late growth', async () => {
    const { world, ada } = await household(machineWith(16, 3));
    const id = await submitTasks(world, tasksOf(16, 0.5, { delayMs: 5_000 }), { once: true, assign: 'balanced' });
    await finish(world, id);
    expect([ada.job(id)!.state, world.runs.length]).toEqual(['succeeded', 16]);
  });

  it('starts Python workers at once, and requeues them for the owner’s programs', async () => {
    const { world, ada } = await household(machineWith(8, 3));
    const pool = { assign: 'balanced', once: true, interactive: 'pipe', repeatable: true } as const;
    const id = await submitTasks(world, tasksOf(8, 0.1, { growMs: 0, workMs: 60_000 }), pool);
    await world.pass(2_000);
    expect(ada.programs.size).toBe(8);
    ada.memory.changeOwnerBytes(2.4 * gibibyte);
    await finish(world, id);
    expect([ada.job(id)!.state, requeuedSeconds(world) > 0]).toEqual(['succeeded', true]);
  });

  it('learns across jobs of one task each', async () => {
    const { world } = await household(machineWith(16, 3));
    const ids = [];
    for (let count = 0; count < 12; count++) ids.push(await submitTasks(world, tasksOf(1, 0.5), { argv: ['encode'] }));
    await finish(world, ...ids);
    expect(world.runs.map(({ end }) => end)).toEqual(ids.map(() => 'succeeded'));
  });

  it('makes room for the owner’s programs, and goes on when they end', async () => {
    const { world, ada } = await household(machineWith(8, 8));
    const id = await submitTasks(world, tasksOf(24, 1));
    await world.pass(40_000);
    ada.memory.changeOwnerBytes(7.3 * gibibyte);
    await world.pass(20_000);
    expect(ada.programs.size).toBe(0);
    await world.pass(900_000);
    ada.memory.changeOwnerBytes(gibibyte);
    await world.pass(20_000);
    expect(ada.programs.size).toBe(6);
    await finish(world, id);
    expect(ada.job(id)!.state).toBe('succeeded');
  });

  it('tries a task that fits nowhere on the largest machine, and gives the figures', async () => {
    const { world, ada } = await household(machineWith(4, 3), machineWith(4, 8), machineWith(4, 4));
    const id = await submitTasks(world, tasksOf(3, 20, { growMs: 60_000, workMs: 90_000 }));
    await finish(world, id);
    expect(world.queue.now).toBeLessThan(200_000);
    for (const index of [0, 1, 2]) {
      expect(ada.task(id, index)).toMatchObject({
        state: 'failed',
        reason: expect.stringMatching(/at 6\.\d+ GiB\. The machine has 8/),
      });
      expect(world.runsOf(id, index).at(-1)!.node).toBe('ben');
    }
  });

  it('leaves no oversized task waiting while the machines disagree about the job’s peak', async () => {
    const { world, ada } = await household(machineWith(8, 1.5), machineWith(8, 1), machineWith(4, 1.2));
    const id = await submitTasks(world, tasksOf(6, 2, { growMs: 20_000 }));
    await world.pass(240_000);
    expect(ada.job(id)!.state).toBe('failed');
  });

  it('does not blame the largest machine for tasks that fit nowhere', async () => {
    const { world, ada } = await household(machineWith(1, 1), machineWith(1, 4));
    const id = await submitTasks(world, [...tasksOf(6, 6, { growMs: 15_000 }), ...tasksOf(3, 2)]);
    await finish(world, id);
    expect(ada.job(id)!.counts).toMatchObject({ failed: 6, succeeded: 3 });
  });

  it.each([
    [300_000, 'succeeded'],
    [900_000, 'failed'],
  ])('waits a while for the only machine that is large enough: %i ms, %s', async (asleepMs, state) => {
    const { world, ada } = await household(machineWith(4, 2), machineWith(4, 16));
    await finish(world, await submitTasks(world, tasksOf(1, 0.001)));
    world.machines[1]!.sleep(asleepMs);
    await world.pass(20_000);
    const id = await submitTasks(world, tasksOf(2, 4, { growMs: 20_000 }));
    await world.pass(asleepMs);
    await finish(world, id);
    expect(ada.job(id)!.state).toBe(state);
  });

  it('does not wait forever for the owner’s programs', async () => {
    const { world, ada } = await household(machineWith(4, 8));
    ada.memory.ownerBytes = 6 * gibibyte;
    const id = await submitTasks(world, tasksOf(1, 3, { growMs: 10_000 }));
    await world.pass(180_000);
    expect(ada.task(id)!.reason).toMatch(/other programs were using 6/);
  });

  it('runs tasks that need the reserve one after the other, without a pause', async () => {
    const { world, ada } = await household(machineWith(4, 8));
    ada.memory.ownerBytes = 4 * gibibyte;
    const id = await submitTasks(world, tasksOf(4, 3.6));
    await world.pass(90_000);
    expect(ada.job(id)!.state).toBe('succeeded');
  });

  it('runs small tasks on a large machine that is nearly full', async () => {
    const { world, ada } = await household(machineWith(16, 32));
    ada.memory.ownerBytes = 31.1 * gibibyte;
    const id = await submitTasks(world, tasksOf(16, 0.03));
    await world.pass(40_000);
    expect(ada.job(id)!.state).toBe('succeeded');
  });

  it('does not wait for a larger machine that a service occupies', async () => {
    const { world, ada } = await household(machineWith(4, 3), machineWith(1, 16));
    await submitTasks(world, tasksOf(1, 0.001, { workMs: 1e9 }), { keepRunning: true, on: world.machines[1]!.node });
    await world.pass(3_000);
    const id = await submitTasks(world, tasksOf(4, 2.5));
    await world.pass(120_000);
    expect(ada.job(id)!.state).toBe('succeeded');
  });

  it('does not wait for the memory of a service', async () => {
    const { world, ada } = await household(machineWith(4, 8));
    await submitTasks(world, tasksOf(1, 3, { workMs: 1e9 }), { keepRunning: true });
    await world.pass(20_000);
    const id = await submitTasks(world, tasksOf(3, 3.8));
    await world.pass(90_000);
    expect(ada.job(id)!.state).toBe('succeeded');
  });

  it('requeues tasks that grow so fast that the system kills them', async () => {
    const world = await worldWith([machineWith(16, 3)]);
    const id = await submitTasks(world, tasksOf(16, 2, { delayMs: 2_000, growMs: 0 }));
    await finish(world, id);
    const ada = world.machines[0]!;
    expect([ada.job(id)!.state, ada.memory.kills > 0]).toEqual(['succeeded', true]);
    world.end();
  });
});
