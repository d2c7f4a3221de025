import { stringify } from 'yaml';
import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import type { Later } from '../../../shared/domain/plan.ts';
import { jobFields, type JobField } from '../../../shared/domain/job-fields.ts';
import { shellWords } from '../../../shared/domain/shell-words.ts';
import { arrayText, typedOf } from '../../../shared/domain/typed-fields.ts';
import { keyOf } from './keys.ts';

/** The text of a job, without what holds anyway. */
export function jobText(submission: CheckedSubmission, later: Later | undefined): string {
  const { argv, each } = submission;
  const said = Object.entries<JobField>(jobFields).flatMap(([name, field]) => {
    const value = valueOf(field, Reflect.get(submission, name));
    return value === undefined ? [] : [[keyOf(field), value] as const];
  });
  const { name, ...others } = Object.fromEntries(said);
  const document = {
    ...(name === undefined ? {} : { name }),
    // Several lines read better in a block of their own.
    command: argv.some((word) => word.includes('\n')) ? argv : shellWords(argv),
    ...eachEntries(each),
    ...others,
    ...(later === undefined ? {} : laterEntries(later)),
  };
  return stringify(document, { lineWidth: 0, singleQuote: true });
}

function valueOf({ kind }: JobField, value: unknown): unknown {
  if (value === undefined || value === false || value === '') return undefined;
  if (kind.type === 'switch') return true;
  if (kind.type === 'variables') return Object.keys(value as object).length === 0 ? undefined : value;
  const typed = typedOf(kind, value);
  if (typed.length === 0) return undefined;
  if (kind.type === 'count') return Number(typed[0]);
  return typed.length === 1 ? typed[0] : typed;
}

function eachEntries(each: CheckedSubmission['each']): Readonly<Record<string, unknown>> {
  switch (each.type) {
    case 'once':
      return {};
    case 'files':
      return { 'each-file': each.globs.length === 1 ? each.globs[0] : each.globs };
    case 'lines':
      return { 'each-line': each.lines };
    case 'rows':
      // A text of one line would be the name of a file.
      return {
        'each-row': each.text.includes('\n') ? each.text : `${each.text}\n`,
        ...(each.header === false ? { 'no-header': true } : {}),
      };
    case 'messages':
      return { 'each-message': each.queue };
    case 'machines':
      return { 'each-machine': true };
    case 'numbers':
    case 'range':
      return { array: arrayText(each) };
  }
}

const laterEntries = ({ when, missed, overlap }: Later): Readonly<Record<string, unknown>> => ({
  [when.type]: when.text,
  ...(missed === 'run' ? {} : { missed }),
  ...(overlap ? { overlap } : {}),
});
