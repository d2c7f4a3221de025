import { expect, it } from 'vitest';
import { jobId, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { Lock } from '../../../../../src-main/core/locks/records.ts';
import { holdsLockAgainst } from '../../../../../src-main/services/jobs/views/handover-status.ts';

it.each([
  { node: 'ada', owner: 'shell', isNeeded: true },
  { node: 'ada', owner: 'attempt:71.0.1', isNeeded: true },
  { node: 'ada', owner: 'attempt:7.0.1', isNeeded: false },
  { node: 'bob', owner: 'shell', isNeeded: false },
])('job 7 needs ada if $owner on $node holds its lock: $isNeeded', ({ node, owner, isNeeded }) => {
  const lock = { holders: [{ node, owner }] } as unknown as Lock;
  expect(holdsLockAgainst('ada' as NodeId, lock, jobId(7))).toBe(isNeeded);
});
