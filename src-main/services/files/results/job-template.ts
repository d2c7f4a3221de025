import type { CheckedSubmission, JobTemplate } from '../../../../shared/contract/submission.ts';
import { copiedFieldsOf, specFieldsOf } from '../../../../shared/domain/job-fields.ts';
import type { JobManifest, JobSpec } from '../../../../shared/domain/task.ts';

const isPath = (text: string): boolean => /[/\\]/.test(text);

/** The fields that may pass between members. Hooks run on the submitter and may hold secrets, and each user agrees to downloads. */
const sharedFieldsOf = (source: Omit<JobTemplate, 'inputs'>): Omit<JobTemplate, 'inputs'> => ({
  ...specFieldsOf(source),
  ...copiedFieldsOf(source, ['uses', 'replicas', 'matrix', 'batch', 'split', 'verify', 'allowDamaged', 'skipResults']),
  with: source.with?.map((name) => name.replace(/.*[/\\]/, '')),
  each: source.each?.type === 'files' ? undefined : source.each,
  recipe: source.recipe,
});

/** Whether a value has a word that is an absolute path, or leads to a home or parent folder. `iw/2` has none. */
const leavesFolder = (value: string): boolean =>
  /(?<![\p{L}\p{N})])([/\\~]|\.\.(?![\p{L}\p{N}]))/u.test(value.replaceAll('...', '…'));

/** The submitter must not put hooks, or paths outside the folder that the user chooses, into this machine's form. */
export const receivedTemplate = ({ inputs, recipe, ...fields }: JobTemplate): JobTemplate => ({
  ...sharedFieldsOf(fields),
  inputs: inputs.filter((name) => !isPath(name) && name !== '..'),
  recipe: recipe && {
    ...recipe,
    values: Object.fromEntries(Object.entries(recipe.values).filter(([, value]) => !leavesFolder(value))),
  },
});

/** Describes a job of this machine without telling more than its readers can find in the log and the manifest. */
export function templateOf(asked: CheckedSubmission, spec: JobSpec, { shared, items, long }: JobManifest): JobTemplate {
  const { recipe, repeatable, each } = asked;
  // A user's own recipe may pass a value to a hook only.
  const isPublic = (value: string): boolean =>
    (repeatable === true && !isPath(value)) ||
    [...spec.argv, ...spec.outputs, ...Object.values(spec.env)].some((word) => word.includes(value));
  const lines =
    long?.type === 'lines'
      ? long.text.split('\n')
      : items.flatMap((item) => [item, ...(item.more ?? [])]).flatMap(({ line }) => line ?? []);
  return {
    ...sharedFieldsOf(asked),
    // Tasks get only some columns of a table, and a trial only the first line.
    ...(each.type === 'rows' && { each: { ...each, text: '\n' } }),
    ...(each.type === 'lines' && {
      each: { ...each, lines: lines.length === 0 ? [''] : asked.matrix ? [...new Set(lines)] : lines },
    }),
    recipe: recipe && {
      ...recipe,
      values: Object.fromEntries(Object.entries(recipe.values).filter(([, value]) => isPublic(value))),
    },
    inputs: [...new Set(shared.map(({ path }) => path.replace(/\/.*/s, '')))],
  };
}
