import { expect, it } from 'vitest';
import { english } from '../../../../../../shared/language/message.ts';
import type { Answers } from '../../../../../../src-main/services/jobs/submit/questions/answers.ts';
import { questionAboutProfile } from '../../../../../../src-main/services/jobs/submit/questions/variable-question.ts';

it('the question about the profile mentions files only if it lists a search path', () => {
  const reasonFor = (...names: string[]) =>
    english(questionAboutProfile({ folder: '/paper' } as Answers, names)?.question.reason);
  expect(reasonFor('CFLAGS')).not.toContain('files');
  expect(reasonFor('CFLAGS', 'PYTHONPATH')).toContain('With PYTHONPATH, they also get the files');
});
