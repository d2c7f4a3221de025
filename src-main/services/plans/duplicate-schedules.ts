import { isDeepStrictEqual } from 'node:util';
import type { Plan } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';

interface Schedule {
  readonly shown: Pick<Unrendered<Plan>, 'when' | 'nextAt' | 'missed' | 'overlap'> &
    Partial<Pick<Unrendered<Plan>, 'state'>>;
  readonly submission: CheckedSubmission;
  readonly workflow?: StoredPlan['workflow'];
}

/** Due times this close count as equal, so that entering "in 2 hours" twice in a row is detected as a duplicate. */
const sameTimeMs = 60_000;

/** Ignores the difference between an absent and an undefined field, which storing a plan loses. */
export const isSameAsStored = (one: unknown, other: unknown): boolean =>
  isDeepStrictEqual(JSON.parse(JSON.stringify(one)), JSON.parse(JSON.stringify(other)));

/** Whether a plan already runs the same job at the same times. */
export function isSameSchedule(known: Schedule, wanted: Schedule): boolean {
  const { when, state, nextAt } = known.shown;
  if (state === 'over' || when.type !== wanted.shown.when.type) return false;
  const isSameTime =
    when.type === 'at'
      ? Math.abs((nextAt ?? Infinity) - (wanted.shown.nextAt ?? 0)) < sameTimeMs
      : isSameAsStored(when, wanted.shown.when);
  // A list that an earlier release has stored has `asWritten`, although its command had no such flag.
  const compared = ({
    answers: _answers,
    asWritten: _asWritten,
    ...submission
  }: CheckedSubmission): CheckedSubmission =>
    known.submission.fixedInputs === true ? withoutFileRules(submission) : submission;
  const settings = ({ shown: { missed, overlap }, submission, workflow }: Schedule, identify: typeof byOrigin) => ({
    missed,
    overlap,
    name: workflow?.name,
    steps: (workflow?.steps ?? [{ submission }]).map((step) => ({
      ...step,
      submission: identify(withSetVariables(compared(step.submission))),
    })),
  });
  return (
    isSameTime &&
    [byOrigin, byTasks].some((identify) => isSameAsStored(settings(known, identify), settings(wanted, identify)))
  );
}

/** The command that made a schedule in an earlier release must not make a second one, although its defaults have changed. */
const withoutFileRules = (submission: CheckedSubmission): CheckedSubmission => ({
  ...submission,
  apply: submission.apply === true,
  retries: submission.retries ?? 0,
  slots: submission.slots ?? 1,
  namedFiles: undefined,
  createdFiles: undefined,
  awaitsWriters: undefined,
  onlyNamed: undefined,
  fixedInputs: undefined,
  sendsSecrets: undefined,
  delivery: undefined,
});

/** Of the surroundings, only the variables that were set for the command make it another job. */
const withSetVariables = ({ surroundings, ...submission }: CheckedSubmission): CheckedSubmission => ({
  ...submission,
  env: { ...surroundings?.env, ...submission.env },
});

/** A list that has grown is still the same list. */
const byOrigin = (submission: CheckedSubmission): object =>
  (submission.origin?.list ?? submission.origin?.jobFile) === undefined
    ? submission
    : { ...submission, each: null, matrix: submission.origin?.jobFile ? null : submission.matrix };

/** Releases before 0.6 recorded no origin. */
const byTasks = (submission: CheckedSubmission): object => ({ ...submission, origin: null });

/** Warns of other schedules with the same name or command, which the new one was probably meant to replace. */
export const similarScheduleWarnings = (added: Unrendered<Plan>, all: readonly Unrendered<Plan>[]): Text[] =>
  all
    .filter(({ id, state, step }) => id !== added.id && state !== 'over' && step === undefined)
    .flatMap(({ id, name, command, folder }) => {
      if (name !== '' && name === added.name) return msg('schedule.duplicateName', { id });
      if (command === added.command && folder === added.folder) return msg('schedule.duplicateCommand', { id });
      return [];
    });
