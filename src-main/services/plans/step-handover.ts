import { usageError } from '../../../shared/domain/failure.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import { placeholdersIn } from '../common/placeholders.ts';
import { refuseTogether } from '../common/refuse-together.ts';
import type { NewStep } from './step-dependencies.ts';

type Step = Pick<NewStep, 'name' | 'submission'>;

/**
 * Whether later steps take a step's results from its workers: `only` from there, or `also` because the step has an `into` or is a project.
 * That is so before a step with `each-result`, and between such a step and one that gathers it.
 */
export function handOnOf({ name, submission }: Step, steps: readonly Step[]): JobSpec['handOn'] {
  const isTaken = steps.some(
    ({ submission: later }) =>
      later.eachResult === name || (submission.eachResult !== undefined && later.gather?.includes(name) === true),
  );
  // An `into` that all steps share is meant for the final results.
  const hasOwnFolder =
    submission.outputFolder !== undefined &&
    steps.some((step) => step.submission.outputFolder !== submission.outputFolder);

  return !isTaken ? undefined : hasOwnFolder || submission.project === true ? 'also' : 'only';
}

/** Throws `bad-input` for a step that would not get the inputs that it seems to ask for. */
export function checkStepInputs(steps: readonly NewStep[]): void {
  for (const step of steps) {
    const { name, after, submission } = step;
    const { eachResult, gather = [], each, list, argv, newOnly, split = 'auto' } = submission;
    if (eachResult !== undefined) {
      if (!steps.some((other) => other.name === eachResult))
        throw usageError(
          msg('jobFile.unknownStep', { step: name, unknown: eachResult }),
          msg('jobFile.stepList', { names: steps.map((other) => other.name).join(', ') }),
        );
      refuseTogether('each-result', {
        'each-…': each.type !== 'once' || list !== undefined,
        gather: gather.includes(eachResult),
      });
      // Each batch of results is a job of its own, and would count from 0 again.
      if (placeholdersIn([...argv, ...submission.outputs]).includes('index'))
        throw usageError(
          msg('schedule.noIndex', { step: name, placeholder: '{index}' }),
          msg('schedule.nameResultsApart', { example: '{stem}' }),
        );
    }
    if (eachResult !== undefined || handOnOf(step, steps) !== undefined) {
      // Such results pass from worker to worker, while the folder may still be changing.
      refuseTogether('each-result', { 'new-only': newOnly === true, apply: submission.apply === true });
      if (split !== 'auto') throw usageError(msg('split.notWithEachResult', { step: name }), msg('split.useGather'));
    }
    if (name !== '' && gather.length === 0 && placeholdersIn(argv).includes('results') && each.type !== 'rows')
      throw usageError(
        msg('schedule.resultsWithoutGather', { step: name, placeholder: '{results}' }),
        msg('schedule.useGatherOrEachResult'),
      );
    const readsFolder = each.type === 'files' || list !== undefined;
    const hidden = steps.find(
      (other) => [...after, ...gather].includes(other.name) && handOnOf(other, steps) === 'only',
    );
    if (readsFolder && hidden !== undefined)
      throw usageError(
        msg('schedule.resultsNotInFolder', { step: name, earlier: hidden.name }),
        msg('schedule.useGatherOrEachResult'),
      );
  }
}
