import { describe, expect, it } from 'vitest';
import { jobId, lockName, nodeId, wallTime } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob, explainTask } from '../../../../src-main/core/tasks/explain-placement.ts';
import { PrefetchDepth } from '../../../../src-main/core/tasks/prefetch-depth.ts';
import { placeTasks } from '../../../../src-main/core/tasks/placement.ts';
import { firstJobLogLevel, level32 } from '../../../released-levels.ts';
import { capacity, Log, machine, run } from '../state-machine/harness.ts';

function swarm(slots: Readonly<Record<string, number>>): Log {
  const log = new Log();
  for (const [name, count] of Object.entries(slots)) log.open(name, count);
  return log;
}

const nodes = (log: Log, limit = 256): string[] => log.place(limit).assignments.map(({ node }) => node);
const viewOf = (log: Log) => placementViewOf(log.state);

describe('place', () => {
  it('fills machines in proportion to their slots and never beyond them', () => {
    const log = swarm({ a: 2, b: 4, c: 0 });
    log.submit(20);
    expect(nodes(log).sort()).toEqual(['a', 'a', 'b', 'b', 'b', 'b']);
    expect(nodes(log, 3).sort()).toEqual(['a', 'b', 'b']);
  });

  it('prefers a machine with less outside load', () => {
    const log = swarm({ a: 4, b: 4 });
    log.submit(3);
    const view = placementViewOf(log.state, { loadOf: (node) => (node === nodeId('a') ? 0.9 : 0) });
    const { assignments } = placeTasks(view, 10);
    expect(assignments.map(({ node }) => node)).toEqual(['b', 'b', 'b']);
    expect(assignments[0]?.reason).toBe('least busy of 2 machines (0 of 4 slots used)');
  });

  it('uses only the machines that a job names', () => {
    const log = swarm({ a: 2, b: 2, c: 2 });
    log.submit(9, { among: [nodeId('a'), nodeId('c')] });
    expect(nodes(log).sort()).toEqual(['a', 'a', 'c', 'c']);
    const absent = swarm({ a: 2 });
    absent.submit(1, { among: [nodeId('x'), nodeId('y')] });
    expect(nodes(absent)).toEqual([]);
    expect(english(explainJob(viewOf(absent), absent.job(1)).sentence)).toContain('all of them are offline');
  });

  it('rotates for round-robin jobs, and continues the rotation in the next call', () => {
    const log = swarm({ a: 4, b: 4, c: 4 });
    log.submit(5, { policy: 'round-robin' });
    expect(nodes(log, 4)).toEqual(['a', 'b', 'c', 'a']);
    expect(nodes(log, 2)).toEqual(['b', 'c']);
  });

  it('fills one machine after another for pack jobs, and balances task counts for spread jobs', () => {
    const log = swarm({ a: 2, b: 8, c: 4 });
    log.submit(1, { on: machine('c') });
    log.submit(20, { policy: 'pack' });
    expect(nodes(log, 7)).toEqual(['c', 'c', 'c', 'c', 'a', 'a', 'b']);
    const other = swarm({ a: 2, b: 8, c: 4 });
    other.submit(20, { policy: 'spread' });
    expect(nodes(other, 8)).toEqual(['a', 'b', 'c', 'a', 'b', 'c', 'b', 'c']);
  });

  it('places only where the job asks, where its slots fit and where the owner accepts the submitter', () => {
    const log = swarm({ a: 1, b: 4 });
    log.submit(2, { on: machine('a') });
    expect(nodes(log)).toEqual(['a']);
    log.submit(2, { slots: 3 });
    expect(nodes(log).sort()).toEqual(['a', 'b']);
    log.do({ type: 'capacity-changed', session: run('b'), capacity: { ...capacity(4), accepts: { from: 'nobody' } } });
    expect(nodes(log)).toEqual(['a']);
    log.submit(1, { slots: 2 }, 'b');
    expect(nodes(log).sort()).toEqual(['a', 'b']);
  });

  it('keeps a failed task away from its machine, even while every other one is full', () => {
    const log = swarm({ a: 2, b: 1 });
    log.submit(1, { retries: 3, on: null });
    const [key] = log.assignAll();
    if (key === undefined) throw new Error('nothing was assigned');
    log.finish('a', key, { type: 'exited', exitCode: 1 });
    log.submit(1, { on: machine('b') });
    const other = { job: jobId(2), index: 0, attempt: 1, node: machine('b'), session: run('b'), reason: '' };
    log.do({ type: 'tasks-assigned', assignments: [other] });
    expect(nodes(log)).toEqual([]);
    expect(english(explainTask(viewOf(log), log.job(1), log.task(1, 0)).machines[0]?.verdict)).toContain(
      'failed there before',
    );
    log.do({ type: 'session-closed', session: run('b') });
    expect(log.place().assignments.find(({ job }) => job === 1)?.node).toBe('a');
  });

  it.each([
    ['a service does not wait for a full machine', { keepRunning: true }, {}],
    ['a retry does not wait for a machine that a service fills', { retries: 1 }, { keepRunning: true }],
  ] as const)('%s', (_, failing, filling) => {
    const log = swarm({ a: 2, b: 1 });
    log.submit(1, { ...filling, on: machine('b') });
    log.assignAll();
    log.submit(1, failing);
    for (const key of log.assignAll()) log.finish('a', key, { type: 'exited', exitCode: 1 });
    expect(log.state.tasks.jobs().flatMap(({ id }) => log.task(id, 0).avoided)).toEqual(['a']);
    expect(nodes(log)).toEqual(['a']);
  });

  it('takes jobs of high priority first and those of low priority last, in turn among equals', () => {
    const log = swarm({ a: 8 });
    log.submit(3, { priority: 'low' });
    log.submit(2);
    log.submit(2);
    log.submit(2, { priority: 'high' });
    expect(log.place().assignments.map(({ job }) => job)).toEqual([4, 4, 2, 3, 2, 3, 1, 1]);
  });

  it('places one task per lock at a time, and only while the lock is free', () => {
    const log = swarm({ a: 4, b: 4 });
    log.submit(5, { lock: lockName('x') });
    log.submit(5, { lock: lockName('x') });
    expect(nodes(log)).toHaveLength(1);
    log.assignAll();
    expect(nodes(log)).toEqual([]);
    const other = swarm({ a: 4 });
    other.lock('x', 'a');
    other.submit(1, { lock: lockName('x') });
    expect(nodes(other)).toEqual([]);
    expect(english(explainJob(viewOf(other), other.job(1)).sentence)).toContain('lock x is held');
  });

  it('does not let a large job hold up a small one', () => {
    const log = swarm({ a: 4 });
    log.submit(1_000);
    log.submit(1);
    expect(log.place().assignments.map(({ job }) => job)).toEqual([1, 2, 1, 1]);
  });

  it('gives each submitter the same share, however many jobs one has, and urgent jobs all', () => {
    const log = swarm({ a: 3, b: 3 });
    for (let count = 0; count < 5; count++) log.submit(10, {}, 'a');
    log.submit(10, {}, 'b');
    const submitters = () => log.place().assignments.map(({ job }) => log.job(job).submitter);
    expect(submitters()).toEqual(['a', 'b', 'a', 'b', 'a', 'b']);
    log.submit(4, { priority: 'high' }, 'a');
    expect(submitters()).toEqual(['a', 'a', 'a', 'a', 'b', 'b']);
    const [first] = log.assignAll();
    expect(first?.job).toBe(7);
    log.open('c', 4);
    expect(submitters()).toEqual(['b', 'b', 'a', 'b']);
  });

  it('queues extra tasks on workers while only short tasks wait, once every member supports that', () => {
    const log = swarm({ a: 2, b: 1 });
    log.submit(20);
    const brief = () => placeTasks(placementViewOf(log.state, { perSlot: () => 2 }), 20).assignments;
    expect(brief()).toHaveLength(3);
    log.state.levels.raise(firstJobLogLevel, []);
    expect(
      brief()
        .map(({ node }) => node)
        .sort(),
    ).toEqual(['a', 'a', 'a', 'a', 'b', 'b']);
    log.do({ type: 'tasks-assigned', assignments: brief() });
    expect(log.state.tasks.takenOn(machine('a')).slots).toBe(4);
    expect(brief()).toEqual([]);
    expect(english(explainJob(viewOf(log), log.job(1)).machines[0]?.verdict)).toBe('full: 2 of 2 slots used');
  });

  it('queues more tasks of a job whose last task finished before it was reported as running', () => {
    const log = swarm({ a: 2 });
    log.submit(20);
    log.state.levels.raise(firstJobLogLevel, []);
    const pace = new PrefetchDepth();
    const view = () => placementViewOf(log.state, { perSlot: (job, worker) => pace.perSlot(job, worker) });
    expect(placeTasks(view(), 20).assignments).toHaveLength(2);
    for (const key of log.assignAll()) log.finish('a', key);
    pace.recordEnded(log.job(1), log.task(1, 1));
    expect(placeTasks(view(), 20).assignments).toHaveLength(12);
  });

  it.each([
    ['still more where tasks take milliseconds', level32, 1_000, {}, 48],
    ['as before of tasks that are to run once', level32, 1_000, { once: true }, 12],
    ['as before while a machine has an earlier version', firstJobLogLevel, 1_000, {}, 12],
  ] as const)('gives workers %s', (_name, level, tasks, spec, given) => {
    const log = swarm({ a: 1, b: 1 });
    log.submit(tasks, spec);
    log.state.levels.raise(level, []);
    const pace = new PrefetchDepth();
    for (const key of log.assignAll()) log.finish(log.task(1, key.index)?.attempts[0]?.node ?? '', key);
    pace.recordEnded(log.job(1), log.task(1, 0));
    const { assignments } = placeTasks(
      placementViewOf(log.state, { perSlot: (job, worker) => pace.perSlot(job, worker) }),
      256,
    );
    expect(assignments).toHaveLength(given);
    expect(log.do({ type: 'tasks-assigned', assignments })).toMatchObject({ count: given });
  });

  it.each([
    ['as many as each has lately ended', level32, 60, 0, 60],
    ['no more than the log takes', level32, 500, 0, 96],
    ['no more for ends of long ago', level32, 500, 500, 24],
    ['no more while a machine has an earlier version', firstJobLogLevel, 60, 0, 6],
  ] as const)('for millisecond tasks, gives workers %s', (_name, level, ends, apartMs, given) => {
    const log = swarm({ a: 1, b: 1 });
    log.submit(1_000);
    log.state.levels.raise(level, []);
    for (const key of log.assignAll()) log.finish(log.task(1, key.index)?.attempts[0]?.node ?? '', key);
    const pace = new PrefetchDepth();
    const task = log.task(1, 0);
    for (let end = 0; end < ends; end++) {
      const at = wallTime(end * apartMs);
      pace.recordEnded(log.job(1), { ...task, attempts: [{ ...task.attempts[0]!, assignedAt: at, endedAt: at }] });
    }
    const view = placementViewOf(log.state, { perSlot: (job, worker) => pace.perSlot(job, worker) });
    const { assignments } = placeTasks(view, 256);
    expect(['a', 'b'].map((name) => assignments.filter(({ node }) => node === name).length)).toEqual([
      given,
      Math.min(given, 24),
    ]);
    expect(log.do({ type: 'tasks-assigned', assignments })).toMatchObject({ count: given + Math.min(given, 24) });
  });

  it('does not mistake queueing behind many short tasks for longer run times', () => {
    const log = swarm({ a: 1 });
    log.submit(20);
    for (const key of log.assignAll()) log.finish('a', key);
    const pace = new PrefetchDepth();
    const task = log.task(1, 0);
    const perSlotAfter = (ms: number): number => {
      const attempts = (task?.attempts ?? []).map((attempt) => ({
        ...attempt,
        endedAt: wallTime(attempt.assignedAt + ms),
      }));
      pace.recordEnded(log.job(1), task && { ...task, attempts });
      return pace.perSlot(jobId(1), { node: nodeId('a'), slots: 1 });
    };
    expect([500, 100, 500, 900, 500].map(perSlotAfter)).toEqual([6, 24, 24, 6, 6]);
  });

  it('keeps slots free for a long job as soon as one waits', () => {
    const log = swarm({ a: 2 });
    log.submit(20);
    log.submit(1);
    log.state.levels.raise(firstJobLogLevel, []);
    const view = placementViewOf(log.state, { perSlot: (job) => (job === 1 ? 2 : 1) });
    expect(placeTasks(view, 20).assignments.map(({ job }) => job)).toEqual([1, 2]);
  });

  it('gives each machine its own task of a per-machine job, and never moves it to another', () => {
    const log = swarm({ a: 2, b: 2 });
    const among = [machine('b'), machine('a'), machine('c')];
    log.submit(3, { among, eachMachine: true, retries: 1 });
    expect(log.place().assignments.map(({ index, node }) => [index, node])).toEqual([
      [0, 'b'],
      [1, 'a'],
    ]);
    const [first] = log.place().assignments;
    if (first === undefined) throw new Error('b is free');
    const elsewhere = { ...first, node: machine('a'), session: run('a') };
    expect(log.do({ type: 'tasks-assigned', assignments: [elsewhere] })).toMatchObject({ count: 0 });
    const [onB, onA] = log.assignAll();
    if (onA === undefined || onB === undefined) throw new Error('both are free');
    log.finish('b', onB, { type: 'rejected', reason: 'not today' });
    log.finish('a', onA, { type: 'exited', exitCode: 1 });
    expect([log.task(1, 0).state, log.task(1, 0).reason]).toEqual([
      'failed',
      "refused by a machine's owner: not today",
    ]);
    expect(log.place().assignments.map(({ index, node }) => [index, node])).toEqual([[1, 'a']]);
    expect(english(explainTask(viewOf(log), log.job(1), log.task(1, 2)).sentence)).toContain('which is offline');
    expect(log.submit(2, { among, eachMachine: true })).toMatchObject({ type: 'refused' });
  });

  it('examines few machines per task, however many there are', () => {
    const log = new Log();
    for (let at = 0; at < 500; at++) log.open(`m${at}`, 20);
    log.submit(10_000);
    const view = viewOf(log);
    let statReader = 0;
    const workers = view.workers.map((worker) => ({
      ...worker,
      get slots() {
        statReader += 1;
        return worker.slots;
      },
    }));
    expect(placeTasks({ ...view, workers }, 10_000).assignments).toHaveLength(10_000);
    // A full scan would need 5,000,000 reads. Reads are counted because timing would depend on this machine's other
    // load.
    expect(statReader).toBeLessThan(300_000);
  });
});

describe('explain', () => {
  it('reports that no machine is online, that none may run the job, or that all are full', () => {
    const log = new Log();
    log.submit(2);
    expect(english(explainJob(viewOf(log), log.job(1)).sentence)).toContain('no machine has an open session');
    log.open('a', 0);
    expect(english(explainJob(viewOf(log), log.job(1)))).toMatchObject({
      machines: [{ eligible: false, verdict: 'runs no tasks' }],
    });
    log.open('b', 1);
    log.assignAll();
    expect(english(explainTask(viewOf(log), log.job(1), log.task(1, 1)).sentence)).toBe('It waits for a free slot.');
    expect(english(explainTask(viewOf(log), log.job(1), log.task(1, 0)).sentence)).toContain(
      'Attempt 1 is assigned on b',
    );
    expect(english(explainJob(viewOf(log), log.job(1)).sentence)).toContain('1 waiting.');
  });

  it('names a worker that has just become unreachable', () => {
    const log = new Log();
    log.submit(1);
    log.open('b', 1);
    log.assignAll();
    const view = { ...viewOf(log), workers: [] };
    expect(english(explainTask(view, log.job(1), log.task(1, 0), () => 'laptop').sentence)).toContain(
      'assigned on laptop',
    );
  });
});
