/** Three writers continue one job log apart, and merge their copies in random order. */
import assert from 'node:assert/strict';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { contentHash, nodeId, slot, wallTime } from '../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { LogCopy } from '../../../src-main/core/job-log/log-copy.ts';
import { mergeLogs } from '../../../src-main/core/job-log/merge-logs.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { attemptKeyOf, type Task } from '../../../src-main/core/tasks/job.ts';
import { capacity, Log, run, spec } from '../../unit/core/state-machine/harness.ts';
import { pick, RandomStreams } from '../random-streams.ts';

const names = ['ada', 'ben', 'cleo'];
const owner = nodeId('ada');
type Random = ReturnType<RandomStreams['named']>;

const copyOf = (log: Log) =>
  unwrapResult(LogCopy.restore(owner, new LogCopy(owner, log.state, slot(log.slot)).snapshot()));
const tasksOf = (log: Log) => log.state.tasks.jobs().flatMap(({ id }) => [0, 1].map((index) => log.task(id, index)));
const isFinal = ({ state }: Task) => finalTaskStates.has(state);
const resultOf = (task: Task) => (task.state === 'succeeded' ? task.attempts.at(-1)?.token : undefined);
const roundOf = (task: Task) => task.round ?? 0;

/** Attempt numbers and their order are local to a copy, and so is the choice between two successes. */
const outcomesOf = (log: Log) =>
  tasksOf(log)
    .map((task) => `${task.job}.${task.index} ${isFinal(task) ? task.state : 'open'}`)
    .sort();

const historyOf = (log: Log): unknown =>
  JSON.parse(
    JSON.stringify(
      tasksOf(log).map((task) => ({ ...task, attempts: task.attempts.toSorted((a, b) => a.token - b.token) })),
    ),
  );

function submit(log: Log, blocked?: true): void {
  const manifest = contentHash(`list ${log.slot}`);
  log.do({
    type: 'job-submitted',
    submitter: owner,
    manifest,
    signature: 'ab',
    taskCount: 2,
    spec: spec({ retries: 1 }),
    blocked,
  });
}

function act(log: Log, random: Random, isOwner: boolean): void {
  const task = pick(random, tasksOf(log));
  const { job, index } = task;
  const name = pick(random, names);
  const open = task.attempts.find(({ endedAt }) => endedAt === null);
  const choice = random.below(16);
  if (choice === 0)
    log.do({ type: 'tasks-cancelled', job, indices: random.below(2) ? [index] : null, by: name, reason: '' });
  else if (choice === 1) log.do({ type: 'tasks-retried', job, indices: random.below(2) ? [index] : null, by: name });
  else if (choice === 2) log.do({ type: 'job-unblocked', job });
  else if (choice === 3 && isOwner) submit(log);
  else if (open !== undefined)
    log.finish(open.node, attemptKeyOf(task, open), { type: 'exited', exitCode: random.below(3) });
  else
    log.do({
      type: 'tasks-assigned',
      assignments: [{ job, index, attempt: task.attemptCount + 1, node: nodeId(name), session: run(name), reason: '' }],
    });
}

function merge(own: Log, other: Log, isOwner: boolean): Log {
  return Object.assign(new Log(mergeLogs(copyOf(own), copyOf(other), wallTime(5), isOwner)), { slot: own.slot });
}

function checkedMerge(own: Log, other: Log, isOwner: boolean): Log {
  const merged = merge(own, other, isOwner);
  assert.deepEqual(historyOf(merge(merged, other, isOwner)), historyOf(merged), 'repeating a merge changes nothing');
  for (const side of [own, other])
    for (const task of tasksOf(side)) {
      assert(merged.state.tasks.job(task.job) !== null, 'no job is lost');
      assert(
        side.job(task.job).blocked === true || merged.job(task.job).blocked !== true,
        'a released job is not blocked again',
      );
      const now = merged.task(task.job, task.index);
      const ours = own.state.tasks.task(task.job, task.index);
      const ownerHasDecided = isOwner && ours !== null && isFinal(ours);
      assert(
        task.attempts.every(({ token }) => now.attempts.some((attempt) => attempt.token === token)) ||
          now.attemptCount > now.attempts.length,
        'no attempt is lost',
      );
      assert(
        !isFinal(now) || now.attempts.every(({ endedAt }) => endedAt !== null),
        'an ended task has no open attempt',
      );
      assert.equal(
        new Set(now.attempts.map(({ number }) => number)).size,
        now.attempts.length,
        'attempt numbers are unique',
      );
      assert(roundOf(now) >= roundOf(task) || now.state === 'succeeded', 'no retry is lost');
      if (roundOf(now) !== roundOf(task)) continue;
      assert(isFinal(now) || now.failures >= task.failures, 'no failure is forgotten');
      if (side === own && ownerHasDecided)
        assert.deepEqual([now.state, resultOf(now)], [task.state, resultOf(task)], 'the submitter’s outcome stays');
      if (ownerHasDecided) continue;
      assert(task.state !== 'succeeded' || now.state === 'succeeded', 'no success is lost');
      assert(task.state !== 'cancelled' || ['cancelled', 'succeeded'].includes(now.state), 'no cancellation is lost');
    }
  return merged;
}

/** Throws if a property does not hold. */
export function simulateMerges(seed: number): void {
  const random = new RandomStreams(seed).named('merges');
  const base = new Log();
  base.state.levels.initialize(supportedLevel);
  for (const name of names)
    base.do({
      type: 'session-opened',
      session: run(name),
      node: nodeId(name),
      name,
      ttlMs: 1,
      capacity: capacity(99),
      program: { version: '1', supports: supportedLevel },
    });
  submit(base);
  submit(base, true);
  for (let steps = random.below(8); steps > 0; steps--) act(base, random, true);
  const branch = (number: number): Log => {
    const log = Object.assign(new Log(copyOf(base).state), { slot: number * 1e6 });
    for (let steps = random.below(20); steps > 0; steps--) act(log, random, number === 1);
    return log;
  };
  const ada = branch(1);
  const ben = branch(2);
  const cleo = branch(3);
  const deputies = [checkedMerge(ben, cleo, false), checkedMerge(cleo, ben, false)] as const;
  assert.deepEqual(outcomesOf(deputies[0]), outcomesOf(deputies[1]), 'deputies agree, whichever of them merges');
  const [one, other] = deputies.map((log) => outcomesOf(checkedMerge(ada, log, true)));
  assert.deepEqual(one, other, 'the submitter gets the same from either deputy');
  // The submitter acts on an outcome at once, so the first that it hears of counts. Afterwards no copy has anything to add.
  for (const order of [
    [ben, cleo],
    [cleo, ben],
  ]) {
    const all = order.reduce((log, next) => checkedMerge(log, next, true), ada);
    for (const late of [ada, ben, cleo])
      assert.deepEqual(outcomesOf(checkedMerge(all, late, true)), outcomesOf(all), 'copies converge in any order');
  }
  checkedMerge(ben, ada, false);
}

export function runMerges(firstSeed: number, seeds: number): boolean {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
    try {
      simulateMerges(seed);
    } catch (error) {
      console.log(`seed ${seed} FAILED: ${(error as Error).message}`);
      return false;
    }
  console.log(`${seeds} seeds, 0 failed`);
  return true;
}
