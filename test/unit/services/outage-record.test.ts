import { beforeEach, expect, it } from 'vitest';
import { lockName, nodeId, slot, type NodeId } from '../../../shared/domain/ids.ts';
import type { Applied } from '../../../src-main/core/state-machine/applied.ts';
import { OutageRecord } from '../../../src-main/services/outages/outage-record.ts';
import { verdictOf } from '../../../src-main/services/outages/verdict.ts';
import { Log, machine, run } from '../core/state-machine/harness.ts';
import { ManualClock } from './fakes.ts';

let log: Log;
let clock: ManualClock;
let connected: Set<NodeId>;
beforeEach(() => {
  log = new Log();
  clock = new ManualClock();
  connected = new Set([machine('berta')]);
  log.open('berta');
  log.submit(2);
  log.assignAll();
  log.open('anna');
});

function watch(): OutageRecord {
  const [anna, berta] = [machine('anna'), machine('berta')];
  return new OutageRecord(
    { id: 'o1', machine: berta, by: anna, seenBy: anna, forMs: 30_000 },
    {
      ...{ clock, state: () => log.state, coordinator: () => berta, changed: () => undefined },
      nameOf: (id) => ({ id, name: id }),
      isHere: (node) => connected.has(node),
    },
  );
}

const hear = (record: OutageRecord, { result, events }: Applied): void =>
  record.heard({ type: 'applied', slot: slot(log.slot), request: null, result, events });
const said = (record: OutageRecord): readonly string[] =>
  record.shown().steps.map(({ afterMs, text }) => `${afterMs / 1_000} ${text}`);

it('tells who noticed when, who took over, where tasks and locks went, and that each task was done once', async () => {
  log.lock('deploy', 'berta');
  const record = watch();
  await clock.advance(1_500);
  record.heard({ type: 'coordinator-changed', coordinator: null, ballot: null, reason: 'silence' });
  await clock.advance(500);
  record.heard({ type: 'coordinator-changed', coordinator: machine('anna'), ballot: null, reason: 'rank' });
  await clock.advance(6_000);
  // Its silence as coordinator is noticed first: that it still counts as connected then is no return.
  expect(record.shown().state).toBe('out');
  connected.delete(machine('berta'));
  await clock.advance(12_000);
  hear(record, log.full({ type: 'session-expired', session: run('berta'), renewal: 0 }));
  const since = slot(log.slot);
  hear(record, log.full({ type: 'tasks-assigned', assignments: log.place().assignments }));
  await clock.advance(11_000);
  hear(record, log.full({ type: 'lock-delay-ended', name: lockName('deploy'), since }));
  await clock.advance(1_000);
  connected.add(machine('berta'));
  await clock.advance(500);
  expect(record.shown()).toMatchObject({ state: 'back', result: { text: '0 of 2 tasks are done so far.' } });
  for (const { key } of log.state.tasks.runningOn(nodeId('anna'))) log.finish('anna', key);
  await clock.advance(500);
  expect(said(record)).toEqual([
    '1.5 anna notices that berta is silent',
    '2 anna coordinates now',
    '20 berta is given up: others get its locks',
    '20 Tasks 1.0, 1.1 go to anna',
    '31 Lock “deploy” is free for others',
    '32.25 berta is back',
  ]);
  expect(record.shown()).toMatchObject({
    state: 'over',
    result: { good: true, text: 'All 2 tasks are done, each once: nothing was lost.' },
  });
});

it('who takes over has noticed, also when it is heard of before anything is missed here', async () => {
  const record = watch();
  await clock.advance(1_500);
  record.heard({ type: 'coordinator-changed', coordinator: machine('carl'), ballot: null, reason: 'rank' });
  connected.delete(machine('berta'));
  await clock.advance(8_000);
  expect(said(record)).toEqual(['1.5 carl notices that berta is silent', '1.5 carl coordinates now']);
});

it('an account that is closed has its verdict, and hears nothing more', async () => {
  const record = watch();
  record.close();
  connected.clear();
  await clock.advance(60_000);
  expect(record.shown()).toMatchObject({
    state: 'over',
    steps: [],
    result: { text: expect.stringContaining('0 of 2') },
  });
});

it('a machine that does not come back ends the account, and is named', async () => {
  const record = watch();
  connected.clear();
  await clock.advance(11 * 60_000);
  expect(record.shown()).toMatchObject({ state: 'over', result: { good: false } });
  expect(record.shown().result?.text).toContain('berta has not come back');
});

it('the verdict says which tasks failed and why, which are missing, and which count twice', () => {
  const { tasks } = log.state;
  const [first, second] = tasks.runningOn(nodeId('berta')).map(({ key }) => key);
  if (first === undefined || second === undefined) throw new Error('two tasks run');
  log.finish('berta', first);
  expect(verdictOf(tasks, [first.job])).toEqual({
    good: true,
    text: '1 of 2 tasks are done, each once. None is missing.',
  });
  log.finish('berta', second, { type: 'exited', exitCode: 3 });
  const failed = verdictOf(tasks, [first.job]);
  expect(failed.good).toBe(false);
  expect(failed.text).toMatch(/^1 of 2 tasks of job 1 failed, such as 1\.1: .*3/);
  const job = log.job(1);
  const done = log.task(1, 0);
  const twice = { ...done, attempts: [...done.attempts, ...done.attempts] };
  const broken = { job: () => job, tasksPage: () => ({ tasks: [twice], total: 1 }) };
  expect(verdictOf(broken, [job.id])).toEqual({
    good: false,
    text: 'Job 1 has 1 of its 2 tasks. Task 1.0 counts as done more than once.',
  });
  expect(verdictOf(tasks, []).text).toContain('No job ran');
});
