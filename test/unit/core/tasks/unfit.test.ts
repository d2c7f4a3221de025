import { beforeEach, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { level32 } from '../../../released-levels.ts';
import { Log } from '../state-machine/harness.ts';

let log: Log;
beforeEach(() => {
  log = new Log();
  for (const name of ['a', 'b', 'c']) log.open(name, 2);
});

function submit(taskCount: number, change: Partial<JobSpec> = {}): void {
  log.submit(taskCount, change);
  log.state.levels.initialize(level32);
}

/** Assigns and finishes tasks until none can be placed. A task fails where `fails` returns true. */
function work(fails: (on: string, index: number) => boolean): void {
  for (let keys = log.assignAll(); keys.length > 0; keys = log.assignAll()) {
    for (const key of keys) {
      const on = log.task(1, key.index).attempts.at(-1)?.node ?? '';
      log.finish(on, key, { type: 'exited', exitCode: fails(on, key.index) ? 1 : 0 });
    }
  }
}

const reasonAt = (name: string): string | undefined =>
  english(
    explainJob(placementViewOf(log.state), log.job(1)).machines.find((machine) => machine.name === name)?.verdict,
  );

it.each<Partial<JobSpec>>([{}, { retries: 1 }, { policy: 'round-robin' }])(
  'a machine that fails tasks that others can run is excluded, and its failed tasks rerun elsewhere: %o',
  (change) => {
    submit(60, change);
    work((on) => on === 'c');
    expect(log.job(1)).toMatchObject({ state: 'succeeded', counts: { succeeded: 60 } });
    expect(reasonAt('c')).toContain('tasks of this job failed there, while other machines succeed');
  },
);

it('tasks that fail everywhere do not get a machine excluded for good', () => {
  submit(60);
  work((_on, index) => index % 3 === 0);
  expect(log.job(1).counts).toMatchObject({ failed: 20, succeeded: 40 });
  expect(['a', 'b', 'c'].map(reasonAt).join()).not.toContain('failed there');
});

it('machines agree on which tasks are requeued, whether or not they restored a snapshot', () => {
  submit(60);
  log.state.levels.initialize(level32);
  // The last tasks get their records before the first ones.
  const indices = Array.from({ length: 30 }, (_, at) => 59 - at);
  log.do({ type: 'tasks-cancelled', job: jobId(1), indices, by: 'a', reason: '' });
  log.do({ type: 'tasks-retried', job: jobId(1), indices, by: 'a' });
  const restored = unwrapResult(restoreSnapshot(takeSnapshot(log.state)));
  const other = Object.assign(new Log(), { state: restored, slot: log.slot });
  const texts = [log, other].map((each) => {
    log = each;
    work((on) => on === 'c');
    return takeSnapshot(each.state);
  });
  expect(texts[1]).toEqual(texts[0]);
});

it('the per-worker result counts survive a snapshot', () => {
  submit(8);
  for (const key of log.assignAll()) log.finish(log.task(1, key.index).attempts[0]?.node ?? '', key);
  const text = takeSnapshot(log.state);
  const restored = restoreSnapshot(text);
  expect(restored.ok && takeSnapshot(restored.value)).toEqual(text);
});
