import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { Answer, Question } from '../../../../shared/contract/questions.ts';
import { english } from '../../../../shared/language/message.ts';
import { OpenQuestionError } from '../../../../src-main/services/jobs/submit/questions/answers.ts';
import {
  add,
  plans,
  refuseWith,
  runs,
  start,
  submission,
  submitted,
  until,
  useScheduler,
} from './scheduler-fixture.ts';

useScheduler();

const subject = { type: 'folder', program: './backup.sh' } as const;
const item = { subject, label: 'work', files: 2, bytes: 9, hasMore: false, examples: [], canTravel: true };
const question: Question = { kind: 'folder', folder: '/work', reason: 'It may read other files.', items: [item] };
const sendProject: Answer[] = [{ subject, travels: true }];
const remembered = { add: vi.fn(async () => undefined) };
beforeEach(() => void remembered.add.mockClear());

async function waitingSchedule(asked = question, answers: Answer[] = []): Promise<number> {
  const { id } = await add({ submission: { ...submission, answers } });
  refuseWith(new OpenQuestionError(asked, '', ''));
  await until('2026-12-21T01:00Z');
  await expect.poll(() => runs()[0]?.[2]).toContain('It may read other files.');
  return id;
}

describe('a schedule that needs an answer', () => {
  it('shows its question, and submits the waiting run as soon as it is answered', async () => {
    const id = await waitingSchedule(question, [{ subject, travels: false, workers: 'on-demand' }]);
    expect(english(plans.questions())).toEqual([{ plan: id, name: 'backup', question }]);
    refuseWith(null);
    await plans.answer(id, sendProject, remembered);
    await expect.poll(() => runs().map(([, state]) => state)).toEqual(['going']);
    expect(submitted.map(({ answers }) => answers)).toEqual([sendProject]);
    expect(remembered.add.mock.calls).toEqual([['/work', sendProject]]);
    expect(plans.questions()).toEqual([]);
  });

  it('sends a wide folder without having that remembered for other jobs', async () => {
    const id = await waitingSchedule({ ...question, isWide: true });
    refuseWith(null);
    await plans.answer(id, sendProject, remembered);
    await expect.poll(() => submitted).toMatchObject([{ project: true, isProjectAnswered: true }]);
    expect(remembered.add).not.toHaveBeenCalled();
  });

  it('refuses an answer to another question', async () => {
    const id = await waitingSchedule();
    const other = plans.answer(id, [{ subject: { type: 'git' }, travels: true }], remembered);
    await expect(other).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
    expect(plans.questions()).toHaveLength(1);
  });

  it('keeps the question of a refused run over a restart, and puts it off while it is paused', async () => {
    const { id } = await add();
    refuseWith(new OpenQuestionError(question, '', ''));
    await expect(plans.now(String(id))).rejects.toMatchObject({ failure: { code: 'needs-answer' } });
    await plans.stop();
    await start();
    expect(english(plans.questions())).toMatchObject([{ question }]);
    await plans.pause(String(id));
    expect(plans.questions()).toEqual([]);
  });
});
