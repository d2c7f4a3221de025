import { expect, it } from 'vitest';
import type { ChangeReportView } from '../../../shared/contract/results.ts';
import { deliveryRemark } from '../../../src-renderer/views/tasks/change-rows.ts';

const undone = 'This job was undone.';
const nothing: ChangeReportView = { job: 1, folder: '/photos', files: [], fileCount: 0, left: [], leftCount: 0 };
const leaves: ChangeReportView = {
  ...nothing,
  left: [{ path: 'a.webp', reason: 'changed', why: 'It has changed.' }],
  leftCount: 1,
};

it('calls a job partly undone if the undo has left something', () => {
  expect(deliveryRemark(undone, { apply: nothing, undo: leaves })).toBe('This job was partly undone.');
  expect(deliveryRemark(undone, { apply: nothing, undo: nothing })).toBe(undone);
  expect(deliveryRemark('1 file was replaced.', { apply: nothing, undo: leaves })).toBe('1 file was replaced.');
});

it('still calls a job undone after a restored file was edited', () => {
  expect(deliveryRemark(undone, { apply: leaves, undo: leaves })).toBe(undone);
});
