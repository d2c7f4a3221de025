import { expect, it } from 'vitest';
import { translatedTerm } from '../../../shared/language/i18n.ts';
import { taskNameIn } from '../../../src-renderer/state/task-text.ts';

it('calls the only task of a job the first, and keeps the numbers that the user has chosen', () => {
  const names = [1, 4].map((taskCount) => taskNameIn({ taskCount }, { index: 0, label: '#0' }));
  expect(names).toEqual(['Task 1', 'Task 0']);
});

it('does not call an attempt rejected, since that state includes moves', () => {
  expect(translatedTerm('rejected')).toBe('handed back');
});
