import { expect, it } from 'vitest';
import { contentHash, lockName, nodeId, sessionId, slot } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import type { StateEvent } from '../../../../src-main/core/state-machine/events.ts';
import { ActivityFeed } from '../../../../src-main/services/swarm/activity-feed.ts';
import { foundedSwarm } from '../../swarm/founded-swarm.ts';
import { LocalReplica, ManualClock, plainJob } from '../fakes.ts';

const session = sessionId('self#aa.1');
const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;

const activityOf = (replica: LocalReplica, membership = foundedSwarm().membership): ActivityFeed =>
  new ActivityFeed(new ManualClock(), membership, (job) => replica.state().tasks.job(job));

it('lists only the latest grant and release of each lock, so that a busy lock does not crowd out other events', () => {
  const replica = new LocalReplica();
  const activity = activityOf(replica);
  replica.onEvent((event) => activity.onEvent(event));
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  const take = (name: string, owner: string): void => {
    const claim = { name: lockName(name), session, owner };
    replica.apply({ type: 'lock-requested', ...claim, label: '', wait: true });
    replica.apply({ type: 'lock-abandoned', ...claim });
  };
  take('rare', 'first');
  for (let use = 0; use < 300; use++) take('busy', `use ${use}`);
  expect(english(activity.entries().map(({ text }) => text))).toEqual([
    '…self released the lock “busy”',
    '…self took the lock “busy”',
    '…self released the lock “rare”',
    '…self took the lock “rare”',
    '…self is online',
  ]);
});

it('says who had taken a lock after it has passed to another machine', () => {
  const replica = new LocalReplica();
  const activity = activityOf(replica);
  replica.onEvent((event) => activity.onEvent(event));
  const [first, second] = ['anna', 'boris'].map((name) => {
    const own = sessionId(`${name}#aa.1`);
    replica.apply({ type: 'session-opened', session: own, node: nodeId(name), name, ttlMs: 1_000, capacity });
    return { name: lockName('printer'), session: own, owner: name };
  });
  for (const claim of [first!, second!]) replica.apply({ type: 'lock-requested', ...claim, label: '', wait: true });
  replica.apply({ type: 'lock-abandoned', ...first! });
  expect(english(activity.entries().map(({ text }) => text)).slice(0, 3)).toEqual([
    '…boris took the lock “printer”',
    '…anna released the lock “printer”',
    '…anna took the lock “printer”',
  ]);
});

it('refers to jobs by name and reports how each ended', () => {
  const replica = new LocalReplica();
  const activity = activityOf(replica);
  replica.onEvent((event) => activity.onEvent(event));
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  const submission = { submitter: replica.self, spec: plainJob, taskCount: 2, manifest: contentHash('00') };
  const accepted = replica.apply({ type: 'job-submitted', ...submission });
  if (accepted.type !== 'job-accepted') throw new Error('the job was refused');
  for (const [index, exitCode] of [1, 0].entries()) {
    const task = { job: accepted.job, index, attempt: 1 };
    const assignment = { ...task, node: replica.self, session, reason: '' };
    replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
    const token = replica.state().tasks.task(task.job, index)?.attempts[0]?.token;
    if (token === undefined) throw new Error('the task was not assigned');
    const result = { ...task, token, outcome: { type: 'exited', exitCode } as const, outputs: null };
    replica.apply({ type: 'attempts-finished', session, results: [result] });
  }
  expect(english(activity.entries().map(({ text }) => text))).toEqual([
    `“${plainJob.name}” has ended: failed, 1 of 2 tasks done`,
    `Task 1 failed: “${plainJob.name}” on …self`,
    `…self submitted “${plainJob.name}”`,
    '…self is online',
  ]);
});

it('forgets the rejected, cancelled and late tasks of a job once it has succeeded', () => {
  const replica = new LocalReplica();
  const activity = activityOf(replica);
  const texts = () => english(activity.entries().map(({ text }) => text));
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  const submission = { submitter: replica.self, spec: plainJob, taskCount: 1, manifest: contentHash('00') };
  const accepted = replica.apply({ type: 'job-submitted', ...submission });
  if (accepted.type !== 'job-accepted') throw new Error('the job was refused');
  const task = { job: accepted.job, index: 0, attempt: 1 };
  replica.apply({ type: 'tasks-assigned', assignments: [{ ...task, node: replica.self, session, reason: '' }] });
  const token = replica.state().tasks.task(task.job, 0)?.attempts[0]?.token;
  if (token === undefined) throw new Error('the task was not assigned');
  replica.onEvent((event) => activity.onEvent(event));
  const attempt = { key: { ...task, token }, node: replica.self, session, submitter: replica.self };
  const report = (change: StateEvent): void =>
    activity.onEvent({ type: 'applied', slot: slot(1), request: null, result: accepted, events: [change] });

  report({ type: 'attempt-ended', ...attempt, state: 'rejected' });
  report({ type: 'attempt-ended', ...attempt, state: 'cancelled' });
  report({ type: 'result-refused', ...attempt, reason: '' });
  expect(texts()).toHaveLength(3);

  const result = { ...task, token, outcome: { type: 'exited', exitCode: 0 } as const, outputs: null };
  replica.apply({ type: 'attempts-finished', session, results: [result] });
  report({ type: 'result-refused', ...attempt, reason: '' });
  expect(texts()).toEqual([`“${plainJob.name}” has succeeded`]);
});

it('says that there is no coordinator for as long as there is none', () => {
  const replica = new LocalReplica();
  const activity = activityOf(replica);
  const texts = () => english(activity.entries().map(({ text }) => text));
  for (const reason of ['it disconnected', 'it is silent'])
    activity.onEvent({ type: 'coordinator-changed', coordinator: null, ballot: null, reason });
  expect(texts()).toEqual(['No coordinator: it is silent']);
  activity.onEvent({ type: 'coordinator-changed', coordinator: replica.self, ballot: null, reason: '' });
  expect(texts()).toEqual([]);
});

it('says that a machine was removed or has left, and not that it is silent or has stopped', () => {
  const { membership, admit, remove, leave } = foundedSwarm();
  const attic = admit('attic');
  const tablet = admit('tablet');
  const earlier = admit('earlier');
  remove(earlier, '');
  const activity = activityOf(new LocalReplica(), membership);
  membership.onChange(() => activity.onMembershipChange());
  const report = (...events: StateEvent[]): void =>
    activity.onEvent({ type: 'applied', slot: slot(1), request: null, result: { type: 'done' }, events });

  remove(attic, 'sold');
  report({ type: 'session-ended', node: attic.id, session: sessionId(`${attic.id}#aa.1`), expired: true });
  report({ type: 'session-ended', node: tablet.id, session: sessionId(`${tablet.id}#aa.1`), expired: false });
  expect(english(activity.entries()[0]?.text)).toBe('Skein has stopped or restarted on tablet');
  leave(tablet);
  expect(english(activity.entries().map(({ text }) => text))).toEqual([
    'tablet has left the swarm.',
    'attic was removed from the swarm. The reason given was “sold”.',
  ]);
});
