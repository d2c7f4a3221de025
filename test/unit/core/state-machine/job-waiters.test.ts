import { expect, test } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { jobId, lockName } from '../../../../shared/domain/ids.ts';
import { findLocalHolder } from '../../../../src-main/core/locks/local-handoff.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { Log, run } from './harness.ts';

const name = lockName('disk');
const job = jobId(1);
const session = run('a');

/** A job that waits between two clients of its own machine. */
function betweenClients(): Log {
  const log = new Log();
  const wishes = [{ name, mode: { type: 'exclusive' } }] as const;
  const terms = { session, wishes, label: '', wait: true, delayMs: 0, keeps: false, ticketed: true };
  log.open('a');
  log.submit(1, { lock: name });
  log.do({ type: 'locks-requested', owner: 'first', ...terms });
  log.do({ type: 'job-lock-queued', job, queued: true });
  log.do({ type: 'locks-requested', owner: 'second', ...terms });
  return log;
}

test('a local handoff does not pass a job, and resumes once the job has left', () => {
  const log = betweenClients();
  const next = () => findLocalHolder(log.state.locks.get(name), session, (owner) => owner === 'first');
  expect(next()).toBeNull();
  log.do({ type: 'job-lock-queued', job, queued: false });
  expect(next()?.owner).toBe('second');
});

test('a job keeps its position through a snapshot and a repeated command, and its task gets the token of that position', () => {
  const log = betweenClients();
  log.state = unwrapResult(restoreSnapshot(takeSnapshot(log.state)));
  expect(log.state.locks.queuedJobs()).toEqual([job]);
  log.do({ type: 'job-lock-queued', job, queued: true });
  expect(log.assignAll()).toEqual([]);
  log.do({ type: 'lock-abandoned', name, session, owner: 'first' });
  const [key] = log.assignAll();
  expect(log.lock(name, 'a', 'attempt:1.0#1', false)).toEqual({ type: 'lock-granted', token: 4 });
  log.finish('a', key!);
  expect(log.state.locks.get(name)).toMatchObject({ holders: [{ owner: 'second', token: 5 }], waiters: [] });
});
