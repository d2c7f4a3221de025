import { expect, it } from 'vitest';
import { contentHash, lockName, sessionId } from '../../../../shared/domain/ids.ts';
import { allWaitersOf } from '../../../../src-main/services/locks/locks-view.ts';
import { LocalReplica, plainJob } from '../fakes.ts';

it('lists the jobs that wait for a lock in a swarm that is too old to queue them', () => {
  const replica = new LocalReplica();
  const claim = { name: lockName('scope'), session: sessionId('self#1.1'), owner: 'holder' };
  const capacity = { slots: 1, os: '', arch: '', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({
    type: 'session-opened',
    session: claim.session,
    node: replica.self,
    name: 'me',
    ttlMs: 1_000,
    capacity,
  });
  replica.apply({ type: 'lock-requested', ...claim, label: '', wait: true });
  for (const lock of [claim.name, lockName('other'), null]) {
    const spec = { ...plainJob, lock };
    replica.apply({ type: 'job-submitted', submitter: replica.self, spec, taskCount: 1, manifest: contentHash('00') });
  }
  const waiters = () => allWaitersOf(replica.state(), replica.state().locks.get(claim.name)!);
  expect(waiters()).toMatchObject([{ owner: 'job:1', node: replica.self }]);
  replica.apply({ type: 'lock-abandoned', ...claim });
  expect(waiters()).toEqual([]);
});
