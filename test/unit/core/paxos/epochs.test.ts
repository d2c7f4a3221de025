import { expect, it } from 'vitest';
import { slot } from '../../../../shared/domain/ids.ts';
import { a, b, ReplicaPair, seat } from './replica-pair.ts';

it('starts an epoch once, even if two people request it at the same time', () => {
  const pair = new ReplicaPair();
  const promised = (): void => {
    const promise = { type: 'epoch-promise', epoch: 1, committed: slot(1), votes: [] } as const;
    for (const node of [a, b]) pair.voter.receive(pair.now, node, promise, null);
  };
  const open = (): void => pair.voter.openEpoch(pair.now, 1, [seat(a)], new Set([a, b]));
  pair.voter.promiseEpoch(1, a);
  open();
  promised();
  const begun = pair.voter.config;
  expect(begun?.epoch).toBe(1);
  // Every node was asked twice, and the second promises arrive after the epoch has started.
  promised();
  open();
  expect(pair.voter.config).toEqual(begun);
});

it('accepts no more entries of an epoch that is ending, except those it pulls itself', () => {
  const { learner, now } = new ReplicaPair();
  const before = learner.committed;
  const entries = [{ type: 'payload', payload: 'late' }] as const;
  const reply = { type: 'learn-reply', firstSlot: slot(before + 1), entries, committed: slot(before + 1) } as const;
  learner.promiseEpoch(1, b);
  learner.receive(now, a, reply, null);
  expect(learner.committed).toBe(before);
  learner.pull(now, a);
  learner.receive(now, a, reply, null);
  expect(learner.committed).toBe(before + 1);
});
