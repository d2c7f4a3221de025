import { expect, test } from 'vitest';
import { slot } from '../../../../shared/domain/ids.ts';
import { BackupCopies } from '../../../../src-main/core/paxos/backup-copies.ts';
import { countEntries, epochJumpSlots } from '../../../../src-main/core/paxos/epochs.ts';

const cuts = [{ epoch: 0, lastSlot: slot(20) }];
const firstSlot = 21 + epochJumpSlots;
const committed = slot(firstSlot + 2);

test('the slots that a forced quorum skips are not counted as entries', () => {
  const behind = [18, 20, 25, firstSlot, committed, committed + 1].map((at) => countEntries(at, committed, cuts));
  expect(behind).toEqual([5, 3, 3, 2, 0, 0]);
});

test('a learner that is still in the old epoch lacks only the entries of the new one', () => {
  const copies = new BackupCopies(slot(firstSlot - 1));
  copies.recordProgress(slot(20));
  expect(copies.singleCopyRange(committed, cuts)).toEqual({ firstSlot, count: 3 });
});
