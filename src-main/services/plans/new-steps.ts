import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { splitAfter } from '../../../shared/domain/after-jobs.ts';
import { returnsFiles } from '../../../shared/domain/created-files.ts';
import { usage, valueOf } from '../../../shared/domain/failure.ts';
import { nearestOf } from '../../../shared/domain/nearest.ts';
import type { Awaited } from '../../../shared/domain/plan.ts';
import { tasksPerJobMax } from '../../core/machine/limits.ts';
import { countOf } from '../jobs/submit/submission.ts';

/** A job that follows others. */
export interface NewStep {
  readonly name: string;
  readonly submission: CheckedSubmission;
  /** Names of other steps, or jobs: `shrink`, `81:ended`. */
  readonly after: readonly string[];
}

/** All that a step follows, as it was said: what it gathers must have succeeded. */
export const followed = ({ submission, after }: NewStep): readonly string[] => [
  ...new Set([...(submission.gather ?? []), ...after]),
];

/** `film/sheet`, unless the step names its job itself. Empty for a single step without a name. */
export const jobNameOf = (workflow: string, { name, submission }: NewStep): string =>
  submission.name ?? [workflow, name].filter((part) => part !== '').join('/');

/** As far as that is known before it is submitted. */
const elementsOf = ({ each, newOnly, firstOnly }: CheckedSubmission): number => {
  if (newOnly === true || firstOnly === true) return 0;
  return each.type === 'range' ? countOf(each) : each.type === 'lines' ? each.lines.length : 0;
};

const isJob = (text: string): boolean => /^(last|\d+)$/.test(text);

/**
 * What each step follows, with the place of a step among them as its plan. Throws `bad-input` for a name that no step has, and for
 * steps that would wait for each other.
 */
export function linksOf(
  steps: readonly NewStep[],
  jobOf: (selector: string) => { readonly id: number; readonly hasResults: boolean; readonly taskCount: number },
): readonly (readonly Awaited[])[] {
  const places = new Map(steps.map(({ name }, place) => [name, place]));
  if (places.size < steps.length) throw usage('Two steps have the same name.', 'Give each its own.');
  const gathered = steps.flatMap(({ submission }) => submission.gather ?? []);
  const ended = gathered.find((text) => text.includes(':'));
  if (ended !== undefined)
    throw usage(`“${ended}” has no results to gather.`, 'Name the step or the job alone: it must succeed.');
  const isIdle = (text: string): boolean => {
    const step = steps[places.get(text) ?? -1]?.submission;
    if (step === undefined) return isJob(text) && !jobOf(text).hasResults;
    return step.noOutput === true || !returnsFiles(step);
  };
  const idle = gathered.find(isIdle);
  if (idle !== undefined)
    throw usage(
      `${isJob(idle) ? `Job ${idle}` : idle} brings nothing back to gather.`,
      'Say what it brings, with output.',
    );
  const tasksOf = (text: string): number => {
    const step = steps[places.get(text) ?? -1]?.submission;
    return step === undefined ? (isJob(text) ? jobOf(text).taskCount : 0) : elementsOf(step);
  };
  const long = gathered.find((text) => tasksOf(text) > tasksPerJobMax);
  if (long !== undefined)
    throw usage(
      `${isJob(long) ? `Job ${long}` : long} has ${tasksOf(long)} tasks: the results of up to ${tasksPerJobMax} can be gathered.`,
      'Split it, and gather each part in a step of its own.',
    );
  const links = steps.map((step) =>
    followed(step).map((text): Awaited => {
      const { selector, end } = valueOf(splitAfter(text));
      const plan = places.get(selector);
      if (plan !== undefined) return { plan, end };
      if (isJob(selector)) return { job: jobOf(selector).id, end };
      const meant = nearestOf([...places.keys()], selector);
      throw usage(
        `${step.name} follows “${selector}”, and there is no such step.`,
        meant === null ? `Steps are: ${[...places.keys()].join(', ')}.` : `Did you mean “${meant}”?`,
      );
    }),
  );
  const free = new Set<number>();
  for (let before = -1; before !== free.size;) {
    before = free.size;
    for (const [place, link] of links.entries())
      if (link.every(({ plan }) => plan === undefined || free.has(plan))) free.add(place);
  }
  const stuck = steps.filter((_, place) => !free.has(place)).map(({ name }) => name);
  if (stuck.length > 0)
    throw usage(
      `${stuck.join(' and ')} would wait for each other for ever.`,
      'Let one of them begin without the others.',
    );
  return links;
}
