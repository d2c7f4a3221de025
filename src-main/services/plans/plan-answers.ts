/** Puts the answers to a plan's question into the submissions that it has stored. */
import type { Answer, Question } from '../../../shared/contract/questions.ts';
import { holdsOnce, subjectKey, withWholeFolder } from '../../../shared/contract/subjects.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { RememberedAnswers } from '../files/projects/remembered-answers.ts';
import { hasFeed } from './feeds.ts';
import type { PlanStore } from './plan-store.ts';

interface HasSubmission {
  readonly submission: CheckedSubmission;
}

/** Throws `precondition-failed` unless the answers are about the plan's question, and a FailureError on disk errors. */
export async function storePlanAnswers(
  store: PlanStore,
  remembered: Pick<RememberedAnswers, 'add'>,
  id: number,
  answers: readonly Answer[],
): Promise<void> {
  const question = store.get(id)?.shown.question;
  const asked = new Set(question?.items.map(({ subject }) => subjectKey(subject)));
  if (question === undefined || answers.length === 0 || answers.some(({ subject }) => !asked.has(subjectKey(subject))))
    throw failureError('precondition-failed', msg('question.noLongerOpen'));
  if (!holdsOnce(question, answers)) await remembered.add(question.folder, answers);

  const plan = store.get(id);
  if (plan === null) return;
  const answered = <Step extends HasSubmission>(step: Step): Step => withAnswers(step, question, answers);
  const { shown, batch, startedBy } = plan;
  await store.change(id, {
    submission: answered(plan).submission,
    batch: batch && answered(batch),
    shown: {
      question: undefined,
      runs: shown.runs.map((run) => (run.state === 'refused' ? { ...run, isOutdated: true } : run)),
      // A step that gets its jobs one by one has ended when one of them was refused.
      ...(hasFeed(plan) && shown.state === 'over' && { state: 'active' }),
    },
  });

  // The next run of a scheduled workflow makes its steps anew.
  const schedule = startedBy && store.get(startedBy.plan);
  if (schedule?.workflow === undefined) return;
  const steps = schedule.workflow.steps.map((step, index) => (index === positionOf(plan) ? answered(step) : step));
  await store.change(schedule.shown.id, { workflow: { ...schedule.workflow, steps } });
}

const positionOf = ({ shown: { id, step } }: StoredPlan): number => id - (step?.group ?? id);

/** A plan has only one answer about its folder, for whichever program. */
function withAnswers<Step extends HasSubmission>(
  step: Step,
  question: Unrendered<Question>,
  answers: readonly Answer[],
): Step {
  const kept = (step.submission.answers ?? []).filter(
    ({ subject }) => question.kind !== 'folder' || subject.type !== 'folder',
  );
  return holdsOnce(question, answers)
    ? withWholeFolder({ ...step, submission: { ...step.submission, answers: kept } })
    : { ...step, submission: { ...step.submission, answers: [...kept, ...answers] } };
}
