import { afterEach, describe, expect, it } from 'vitest';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { english } from '../../../shared/language/message.ts';
import { describeSoleFailing } from '../../../src-main/core/tasks/describe-blame.ts';
import { explainJob } from '../../../src-main/core/tasks/explain-placement.ts';
import { soleFailingWorker } from '../../../src-main/core/tasks/faulty-workers.ts';
import { equalTasks, simulateBroken, simulateRecovery } from './broken.ts';
import type { JobWorld } from './job-world.ts';
import { assignedBy, finish, machineWith } from './load.ts';
import { assignmentModes } from './run.ts';
import { submitTasks, worldWith } from './speedup.ts';

describe.each(assignmentModes)('%s', (way) => {
  it.each([1, 2, 3, 4])('broken and slow machines in household %i', async (number) => {
    const seed = number + 4 * assignmentModes.indexOf(way);
    expect([...(await simulateBroken(seed, way)), ...(await simulateRecovery(seed, way))]).toEqual([]);
  });

  it('does not wait long for a busy machine if the command fails on all others', async () => {
    const world = await worldWith([1, 2, 3].map(() => machineWith(2, 8)));
    const ada = world.machines[0]!;
    await submitTasks(world, equalTasks(2, 9_000_000), { on: ada.node });
    await world.pass(1_000);
    for (const machine of world.machines) machine.quirk = () => ({ ms: 100, outcome: { type: 'exited', exitCode: 1 } });
    const id = await submitTasks(world, equalTasks(24, 1_000), assignedBy(way));
    await world.pass(55_000);
    expect([ada.job(id)?.counts.failed, world.runsOf(id).length]).toEqual([24, 24]);
    world.end();
  });

  it.each([1, 5])('goes on using a machine whose task %i of a long job was slow', async (slowRun) => {
    const world = await worldWith([machineWith(1, 8), machineWith(1, 8)]);
    const ben = world.machines[1]!;
    let runs = 0;
    ben.quirk = () => (++runs === slowRun ? { ms: 60_000 } : null);
    const id = await submitTasks(world, equalTasks(56, 3_000), assignedBy(way));
    await finish(world, id);
    // Without any idle time, ben would run 18 or 19.
    expect(runs).toBeGreaterThanOrEqual(17);
    world.end();
  });
});

describe('a job whose program is broken on ben', () => {
  let world: JobWorld;
  afterEach(() => {
    world.end();
    expect(world.violations).toEqual([]);
  });

  async function start({ spec = {}, busyMs = 0, submitter = 0, count = 12, failsAfterMs = 100 } = {}) {
    world = await worldWith([machineWith(2, 8), machineWith(2, 8)]);
    const ada = world.machines[0]!;
    const ben = world.machines[1]!;
    ben.quirk = () => ({ ms: failsAfterMs, outcome: { type: 'exited', exitCode: 1 } });
    if (busyMs > 0) await submitTasks(world, equalTasks(2, busyMs), { on: ada.node });
    await world.pass(1_000);
    const id = await submitTasks(world, equalTasks(count, 10_000), spec, world.machines[submitter]);
    const job = () => world.machines[submitter]!.job(id)!;
    const endWithin = async (ms: number) => {
      await world.pass(ms, () => typeof job()?.endedAt === 'number');
      return job().state;
    };
    const blame = () => english(describeSoleFailing(ada.jobs?.stores.of(id)?.state.tasks.record(id), String)).join();
    return { ada, ben, id, job, endWithin, blame };
  }

  it('never shows a task as failed, and says why ben gets no more', async () => {
    const { ada, job, endWithin } = await start();
    await world.pass(8_000, () => job().counts.failed > 0);
    expect(job().counts.failed).toBe(0);
    expect(english(explainJob(ada.jobs!.view.placement(), job()).machines[1]?.verdict)).toContain('none succeeded');
    expect(await endWithin(60_000)).toBe('succeeded');
  });

  it('reports a single failure within seconds, and does not repeat it', async () => {
    const { ben, job, endWithin } = await start();
    let runs = 0;
    ben.quirk = () => (runs++ === 0 ? { ms: 100, outcome: { type: 'exited', exitCode: 1 } } : null);
    await world.pass(7_000);
    expect(job().counts.failed).toBe(1);
    expect([await endWithin(60_000), world.runs.length]).toEqual(['failed', 12]);
  });

  it.each([
    [120_000, 'succeeded'],
    [9_000_000, 'failed'],
  ])('with ada busy for %i ms, has %s', async (busyMs, state) => {
    expect(await (await start({ busyMs })).endWithin(200_000)).toBe(state);
  });

  it('runs every task on ben once ada sleeps', async () => {
    const { ada, job, endWithin } = await start({ submitter: 1 });
    await world.pass(3_000);
    ada.sleep(9_000_000);
    expect([await endWithin(300_000), job().counts.failed]).toEqual(['failed', 12]);
  });

  it.each([
    { sleepMs: 500_000, submitter: 1, state: 'succeeded' },
    { sleepMs: 9_000_000, submitter: 1, state: 'failed' },
    { sleepMs: 900_000, submitter: 0, state: 'succeeded' },
  ])('with ben excluded and ada asleep: %o', async ({ sleepMs, submitter, state }) => {
    const { ada, ben, job, endWithin } = await start({ submitter, count: 50 });
    await world.pass(200_000);
    expect(job().tallies.get(ben.node)?.standing).toBe('excluded');
    ada.sleep(sleepMs);
    expect(await endWithin(1_100_000)).toBe(state);
  });

  it('stops at a limit below five failures, and names ben', async () => {
    const { blame, endWithin } = await start({ spec: { stopAfter: '10%' } });
    expect(await endWithin(2_000)).toBe('failed');
    expect(blame()).toMatch(/only on ben.*without that machine/);
  });

  it('does not name ben for a single failed task', async () => {
    const { ben, job, blame, endWithin } = await start({ count: 2 });
    expect([await endWithin(60_000), job().counts.failed]).toEqual(['failed', 1]);
    expect([soleFailingWorker(job()), blame()]).toEqual([ben.node, '']);
  });

  it('does not name ben if a racing attempt failed on ada too', async () => {
    const { ada, ben, job, blame, endWithin } = await start({ spec: { race: true }, count: 4, failsAfterMs: 200_000 });
    await world.pass(5_000);
    ada.quirk = () => ({ ms: 100, outcome: { type: 'exited', exitCode: 1 } });
    expect(await endWithin(400_000)).toBe('failed');
    expect([soleFailingWorker(job()), blame()]).toEqual([ben.node, '']);
  });

  it.each([0, 1])('succeeds although machine %i restarts or loses its network meanwhile', async (at) => {
    const { ada, ben, endWithin } = await start();
    await world.pass(3_000);
    if (at === 1) ben.dropWifi(20_000);
    else {
      ada.crash();
      await world.pass(20_000);
      ada.start();
    }
    expect(await endWithin(300_000)).toBe('succeeded');
  });

  it.each<[Partial<JobSpec>, string]>([
    [{ retries: 2 }, 'succeeded'],
    [{ once: true, assign: 'balanced' }, 'failed'],
    [{ stopAfter: '5 failures' }, 'succeeded'],
    [{ stopAfter: '40%' }, 'succeeded'],
    [{ stopAfter: 'first success' }, 'succeeded'],
    [{ stopAfter: 'first failure', repeatable: true }, 'succeeded'],
    [{ stopAfter: 'first failure' }, 'failed'],
  ])('with %o has %s', async (spec, state) => {
    expect(await (await start({ spec })).endWithin(90_000)).toBe(state);
  });
});
