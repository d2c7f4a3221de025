import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import { SubmitDraft } from '../../state/submit-draft.svelte.ts';

export type StoredSchedule = Awaited<ReturnType<SkeinClient['plans']['show']>>;

/** Opens a schedule in a form. */
export function fillWithPlan(draft: SubmitDraft, { plan, submission, workflow }: StoredSchedule): void {
  const { id, when, nextAt, missed, overlap } = plan;
  if (when.type === 'after') return draft.clear();
  // “In 2 hours” would count from the edit.
  const text = when.type === 'at' && nextAt !== null ? localDateTime(nextAt) : when.text;
  draft.fill(submission, { when: { type: when.type, text }, missed, overlap });
  // The pattern of a watch has its own field.
  if (when.type === 'watch') Object.assign(draft, { each: 'once', globs: '' });
  if (when.type === 'every') draft.timeZone = when.timeZone;
  if (workflow !== undefined) draft.steps = { ...workflow, text: '' };
  draft.planId = id;
}

/** Such as `2026-12-24 18:00`. */
function localDateTime(at: number): string {
  const offsetMs = new Date(at).getTimezoneOffset() * 60_000;
  return new Date(at - offsetMs).toISOString().slice(0, 16).replace('T', ' ');
}

/** The stored job with the user's changes. What the form does not show, such as its standard input, stays. */
export function editedSubmission(stored: StoredSchedule, edited: Submission): Submission {
  const untouched = new SubmitDraft();
  fillWithPlan(untouched, stored);
  const opened = untouched.submission;
  const changed = (Object.keys({ ...opened, ...edited }) as (keyof Submission)[]).filter(
    (field) => JSON.stringify(opened[field]) !== JSON.stringify(edited[field]),
  );
  const hasChanged = (...fields: (keyof Submission)[]): boolean => fields.some((field) => changed.includes(field));
  const { surroundings } = stored.submission;
  return {
    ...stored.submission,
    ...Object.fromEntries(changed.map((field) => [field, edited[field]])),
    // These were derived from what has changed, and would override it.
    ...(hasChanged('each', 'matrix') && { origin: undefined, list: undefined }),
    ...(hasChanged('argv') && { recipe: undefined, isHarmless: undefined }),
    ...(hasChanged('cwd', 'argv') && { answers: undefined }),
    ...(hasChanged('env') && surroundings && { surroundings: { ...surroundings, env: {} } }),
  };
}
