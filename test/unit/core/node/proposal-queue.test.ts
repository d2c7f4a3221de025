import { describe, expect, it } from 'vitest';
import { kvKey, nodeId, sessionId } from '../../../../shared/domain/ids.ts';
import { bytesInFlightMax } from '../../../../src-main/core/machine/limits.ts';
import type { AllowedDelay } from '../../../../src-main/core/node/group-commit.ts';
import { ProposalQueue } from '../../../../src-main/core/node/proposal-queue.ts';
import type { Request } from '../../../../src-main/core/state-machine/command.ts';

const request = (sequence: number): Request => ({
  client: 'node-b#i1.1',
  sequence,
  answeredBelow: 1,
  command: { type: 'session-renewed', session: sessionId('node-b#i1.1'), renewal: sequence },
});

describe('a request in the proposal queue', () => {
  it('is queued only once, however often it is resent, until it is applied', () => {
    const proposals = new ProposalQueue(nodeId('node-a'));
    expect(proposals.admit([request(1), request(2)], true)).toBeNull();
    expect(proposals.take(10)).toEqual([request(1), request(2)]);
    expect(proposals.admit([request(1), request(3)], true)).toBeNull();
    expect(proposals.take(10)).toEqual([request(3)]);
    proposals.settle(request(1));
    expect(proposals.admit([request(1)], true)).toBeNull();
    expect(proposals.take(10)).toEqual([request(1)]);
  });

  it('has its allowed delay computed once, and again after an entry is applied or requests are proposed', () => {
    const proposals = new ProposalQueue(nodeId('node-a'));
    const answers = new Map<number, AllowedDelay>([[3, 'moment']]);
    const asked: number[] = [];
    const patience = () =>
      proposals.allowedDelay(({ sequence }) => {
        asked.push(sequence);
        return answers.get(sequence) ?? 'beat';
      });
    const growing = [1, 2, 3, 4].map((sequence) => proposals.admit([request(sequence)], true) ?? patience());
    expect(growing).toEqual(['beat', 'beat', 'moment', 'moment']);
    expect(asked).toEqual([1, 2, 3, 4]);
    answers.set(2, 'none');
    proposals.settle(request(9));
    expect(patience()).toBe('none');
    proposals.take(3);
    expect(patience()).toBe('beat');
    proposals.take(1);
    expect(patience()).toBe('none');
  });

  it('is dropped when the term ends, and queued again if resent', () => {
    const proposals = new ProposalQueue(nodeId('node-a'));
    proposals.admit([request(1)], true);
    proposals.clear();
    expect(proposals.take(10)).toEqual([]);
    proposals.admit([request(1)], true);
    expect(proposals.take(10)).toEqual([request(1)]);
  });

  it('is proposed in order, within the limit on bytes in flight, but always at least one', () => {
    const proposals = new ProposalQueue(nodeId('node-a'));
    const large = (sequence: number): Request => ({
      ...request(sequence),
      command: {
        type: 'kv-transacted',
        by: nodeId('node-b'),
        compares: [],
        thenOperations: [{ type: 'put', key: kvKey('key'), value: 'x'.repeat(bytesInFlightMax / 4), session: null }],
        elseOperations: [],
      },
    });
    proposals.admit([large(1), large(2), large(3), request(4)], true);
    const proposed = (): number[] => proposals.take(10).map(({ sequence }) => sequence);
    expect(proposed()).toEqual([1]);
    expect(proposed()).toEqual([]);
    proposals.settle(large(1));
    expect(proposed()).toEqual([2]);
    proposals.clear();
    proposals.admit([large(3), request(4)], true);
    expect(proposed()).toEqual([3, 4]);
  });
});
