import { beforeEach, describe, expect, it, vi } from 'vitest';
import { contentHash, jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { tasksPerLongJobMax } from '../../../../src-main/core/machine/limits.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { stateDigest } from '../../../../src-main/core/state-machine/state-digest.ts';
import type { AttemptKey } from '../../../../src-main/core/tasks/commands.ts';
import { tasksPerBlock } from '../../../../src-main/core/tasks/job.ts';
import { longJobFailuresMax } from '../../../../src-main/core/tasks/long-jobs.ts';
import { Log, machine, run } from '../state-machine/harness.ts';

const taskCount = 100_300;
const job = jobId(1);

/** Returns a deterministic pseudo-random number generator. */
function numbers(seed: number): (below: number) => number {
  let last = seed;
  return (below) => {
    last = (last * 48_271) % 2_147_483_647;
    return last % below;
  };
}

function copyOf(log: Log): Log {
  const restored = restoreSnapshot(takeSnapshot(log.state));
  if (!restored.ok) throw new Error(english(restored.failure.message));
  const copy = new Log(restored.value);
  copy.slot = log.slot;
  return copy;
}

/** Returns the blocks of packed tasks in a snapshot, each as block number and task count. */
const packedIn = (text: string): readonly (readonly number[])[] =>
  ((JSON.parse(text) as { packed?: number[][][] }).packed?.[0] ?? []).map(([block = 0, count = 0]) => [block, count]);

describe('a job of more than 100,000 tasks', () => {
  let log: Log;

  const end = (key: AttemptKey, exitCode = 0): void => {
    const on = log.task(key.job, key.index).attempts.at(-1)?.node ?? '';
    log.finish(on, key, { type: 'exited', exitCode, peakBytes: 4_096 * key.index });
  };

  beforeEach(() => {
    log = new Log();
    for (const name of ['a', 'b']) log.open(name, 128);
    log.submit(taskCount, { retries: 1 });
  });

  it('retains where and when each finished task ran, and its memory use', () => {
    const keys = log.assignAll();
    expect(keys).toHaveLength(tasksPerBlock);
    for (const key of keys.slice(0, -1)) end(key);
    expect(packedIn(takeSnapshot(log.state))).toEqual([]);
    const before = log.state.tasks.tasksPage(job, 0, tasksPerBlock - 1).tasks;
    const last = keys.at(-1);
    if (last !== undefined) end(last);
    expect(packedIn(takeSnapshot(log.state))).toEqual([[0, tasksPerBlock]]);
    // Packing drops only the reason why a machine was chosen.
    const known = before.map((task) => ({
      ...task,
      attempts: task.attempts.map((attempt) => ({ ...attempt, reason: '' })),
    }));
    expect(log.state.tasks.tasksPage(job, 0, tasksPerBlock - 1).tasks).toEqual(known);
  });

  it('finds tasks by their state, whether packed or not', () => {
    const failing = [3, 200, 300];
    for (let round = 0; round < 3; round++)
      for (const key of log.assignAll()) end(key, failing.includes(key.index) ? 1 : 0);
    log.assignAll();
    expect(log.job(1).counts).toMatchObject({ failed: 3, succeeded: 762, assigned: tasksPerBlock });
    const indices = (offset: number, limit: number, state: 'failed' | 'succeeded' | 'assigned' | 'waiting') =>
      log.state.tasks.tasksPage(job, offset, limit, state).tasks.map(({ index }) => index);
    expect(indices(0, 10, 'failed')).toEqual(failing);
    expect(indices(1, 1, 'failed')).toEqual([200]);
    expect(indices(2, 2, 'succeeded')).toEqual([2, 4]);
    expect(indices(761, 9, 'succeeded')).toEqual([764]);
    expect(indices(0, 1, 'assigned')).toEqual([765]);
    expect(indices(0, 2, 'waiting')).toEqual([1_021, 1_022]);
  });

  it('reruns a packed task on request, and refuses a second result', () => {
    const keys = log.assignAll();
    for (const key of keys) end(key);
    const [first] = keys;
    if (first === undefined) throw new Error('nothing was assigned');
    expect(log.finish('a', first).events).toMatchObject([{ type: 'result-refused' }]);
    expect(log.do({ type: 'tasks-retried', job, indices: [7], by: 'Ada' })).toEqual({
      type: 'tasks-changed',
      count: 1,
    });
    expect(log.job(1).counts).toMatchObject({ succeeded: 255, waiting: taskCount - 255 });
    const again = log.assignAll().find(({ index }) => index === 7);
    expect(again).toMatchObject({ attempt: 2 });
    if (again !== undefined) end(again);
    expect(log.task(1, 7)).toMatchObject({ state: 'succeeded', attemptCount: 2 });
    expect(packedIn(takeSnapshot(log.state))).toEqual([[0, tasksPerBlock - 1]]);
  });

  it('behaves the same after restoring a snapshot, whatever happens to its tasks', () => {
    for (const seed of [1, 2, 3]) {
      const below = numbers(seed);
      let other = copyOf(log);
      const both = (act: (each: Log) => unknown): void => expect(act(other)).toEqual(act(log));
      for (let step = 0; step < 60; step++) {
        const { assignments } = log.place();
        both((each) => each.full({ type: 'tasks-assigned', assignments }));
        for (const name of ['a', 'b']) {
          const results = log.state.tasks.runningOn(machine(name)).map(({ key }) => ({
            ...key,
            outcome: { type: 'exited' as const, exitCode: below(40) === 0 ? 1 : 0 },
            outputs: null,
          }));
          const session = run(name);
          const told = results.slice(below(4));
          both((each) => each.full({ type: 'attempts-finished', session, results: told }));
        }
        const indices = [below(256 * (step + 1)), below(256 * (step + 1))];
        if (below(5) === 0) both((each) => each.do({ type: 'tasks-retried', job, indices, by: 'Ada' }));
        if (below(9) === 0) both((each) => each.do({ type: 'tasks-retried', job, indices: null, by: 'Ada' }));
        if (below(9) === 0) both((each) => each.do({ type: 'tasks-cancelled', job, indices, by: 'Ada', reason: '' }));
        if (below(6) === 0) other = copyOf(log);
      }
      expect(takeSnapshot(other.state)).toBe(takeSnapshot(log.state));
      expect(stateDigest(other.state, seed)).toBe(stateDigest(log.state, seed));
      expect(packedIn(takeSnapshot(log.state)).length).toBeGreaterThan(10);
      const { counts } = log.job(1);
      const { tasks } = log.state.tasks.tasksPage(job, 0, taskCount);
      expect(Object.values(counts).reduce((sum, count) => sum + count, 0)).toBe(taskCount);
      expect(tasks.filter(({ state }) => state === 'succeeded')).toHaveLength(counts.succeeded);
    }
  });

  it('is not restored from a snapshot with inconsistent packed tasks', () => {
    for (const key of log.assignAll()) end(key);
    const text = takeSnapshot(log.state);
    expect(text).toContain('"packed":[[[0,256,');
    for (const wrong of [
      '"packed":[[[0,255,',
      '"packed":[[[9999,256,',
      '"packed":[[[0,9007199254740991,',
      '"packed":[[[',
    ])
      expect(restoreSnapshot(text.replace('"packed":[[[0,256,', wrong))).toMatchObject({
        failure: { code: 'corrupt' },
      });
  });

  it('stores nothing about the outputs of its tasks', () => {
    log.submit(taskCount, { outputs: ['*.png'] });
    log.do({ type: 'tasks-cancelled', job, indices: null, by: 'Ada', reason: '' });
    const outputs = { manifest: contentHash('ab'.repeat(32)), fileCount: 1, bytes: 9 };
    for (const key of log.assignAll()) {
      const session = log.task(key.job, key.index).attempts[0]?.session ?? run('a');
      const result = { ...key, outcome: { type: 'exited' as const, exitCode: 0 }, outputs };
      log.full({ type: 'attempts-finished', session, results: [result] });
    }
    const snapshot = takeSnapshot(log.state);
    expect(log.job(2).counts.succeeded).toBe(tasksPerBlock);
    expect(snapshot).toContain(`[[0,${tasksPerBlock},`);
    expect(snapshot).not.toContain('abab');
  });

  it('is refused beyond a million tasks, and with decentralized assignment', () => {
    const refusal = { type: 'refused', failure: { code: 'bad-input' } };
    expect(log.submit(tasksPerLongJobMax)).toMatchObject({ type: 'job-accepted' });
    expect(log.submit(tasksPerLongJobMax + 1)).toMatchObject(refusal);
    expect(log.submit(taskCount, { outputs: ['*.png'] })).toMatchObject({ type: 'job-accepted' });
    expect(log.submit(taskCount, { assign: 'decentralized' })).toMatchObject(refusal);
  });

  it('is aborted when it has too many failures to track', () => {
    log.submit(taskCount);
    log.do({ type: 'tasks-cancelled', job, indices: null, by: 'Ada', reason: '' });
    let failed = 0;
    for (let keys = log.assignAll(); keys.length > 0; keys = log.assignAll()) {
      for (const name of ['a', 'b']) {
        const results = log.state.tasks.runningOn(machine(name)).map(({ key }) => ({
          ...key,
          outcome: { type: 'exited' as const, exitCode: 1 },
          outputs: null,
        }));
        log.full({ type: 'attempts-finished', session: run(name), results });
      }
      failed += keys.length;
    }
    expect(failed).toBeGreaterThanOrEqual(longJobFailuresMax);
    expect(log.job(2)).toMatchObject({ state: 'failed', counts: { failed, cancelled: taskCount - failed } });
  });
});

it('lists the few tasks in a state without looking up all that have succeeded', () => {
  const log = new Log();
  log.open('a', 30);
  log.submit(100);
  const keys = log.assignAll();
  for (const key of keys) log.finish('a', key, { type: 'exited', exitCode: Number(key.index === 25) });
  using lookups = vi.spyOn(log.state.tasks.record(job)!.touched, 'get');
  const first = (state: 'failed' | 'waiting') => log.state.tasks.tasksPage(job, 0, 1, state).tasks[0]?.index;
  expect([first('failed'), first('waiting')]).toEqual([25, keys.length]);
  expect(lookups.mock.calls.length).toBeLessThan(10);
});
