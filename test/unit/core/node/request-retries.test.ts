import { describe, expect, it } from 'vitest';
import { nodeId, sessionId } from '../../../../shared/domain/ids.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { OutstandingRequests } from '../../../../src-main/core/node/outstanding-requests.ts';
import { ProposalQueue } from '../../../../src-main/core/node/proposal-queue.ts';
import type { Request } from '../../../../src-main/core/state-machine/command.ts';

const a = nodeId('a');
const b = nodeId('b');

const renewal = (sequence: number): Request => ({
  client: 'a#i1.1',
  sequence,
  answeredBelow: 1,
  command: { type: 'session-renewed', session: sessionId('a#i1.1'), renewal: sequence },
});

describe('retried requests', () => {
  it('are proposed once until they are applied', () => {
    const proposals = new ProposalQueue(a);
    proposals.admit([renewal(1), renewal(2)], true);
    proposals.admit([renewal(1), renewal(3)], true);
    expect(proposals.take(10).map(({ sequence }) => sequence)).toEqual([1, 2, 3]);
    proposals.admit([renewal(1)], true);
    expect(proposals.take(10)).toEqual([]);
    proposals.settle(renewal(1));
    proposals.admit([renewal(1)], true);
    expect(proposals.take(10)).toHaveLength(1);
  });

  it('are proposed by a coordinator that has lost coordination and won it again', () => {
    const proposals = new ProposalQueue(a);
    proposals.admit([renewal(1)], true);
    proposals.take(10);
    proposals.clear();
    proposals.admit([renewal(1)], true);
    expect(proposals.take(10)).toHaveLength(1);
  });

  it('allow for a reply that comes with the next heartbeat, unless they were refused', () => {
    const outstanding = new OutstandingRequests(1_000);
    const dueAt = (ms: number): number => outstanding.due(instant(ms), b, 3_000).length;
    outstanding.add(renewal(1));
    outstanding.markSent(instant(0), b, renewal(1));
    expect([dueAt(3_999), dueAt(4_000)]).toEqual([0, 1]);
    outstanding.postpone(instant(4_100), renewal(1).client, 1);
    expect([dueAt(6_099), dueAt(6_100)]).toEqual([0, 1]);
  });

  it('are resent after the default interval when a caller is waiting', () => {
    const outstanding = new OutstandingRequests(1_000);
    const request: Request = { ...renewal(1), command: { type: 'session-closed', session: sessionId('a#i1.1') } };
    outstanding.add(request);
    outstanding.markSent(instant(0), b, request);
    expect([999, 1_000].map((ms) => outstanding.due(instant(ms), b, 3_000).length)).toEqual([0, 1]);
  });

  it('complete when an installed snapshot contains their result', () => {
    const outstanding = new OutstandingRequests(1_000);
    for (const sequence of [1, 2]) outstanding.add(renewal(sequence));
    const answered = outstanding.takeAnswered(({ sequence }) => (sequence === 2 ? { type: 'done' } : null));
    expect(answered).toEqual([{ request: renewal(2), result: { type: 'done' } }]);
    expect(outstanding.size).toBe(1);
  });
});
