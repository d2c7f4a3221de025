import { resolve } from 'node:path';
import { submissionSchema, type CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { eachOf, type EachTyped, type TypedList } from '../../../../shared/contract/typed-each.ts';
import { readListFile } from '../../../list-file.ts';

/** A submission with what stands in the list that it names, now. Throws `bad-input`. */
export async function withList({ list, ...submission }: CheckedSubmission): Promise<CheckedSubmission> {
  if (list === undefined) return submission;
  const { type, path, ...format } = list;
  const typed = { ...(type === 'lines' ? { eachLine: path } : { eachRow: path }), ...(format as EachTyped) };
  const readList = (wanted: TypedList): Promise<string> => readListFile(resolve(submission.cwd, wanted.source), wanted);
  return { ...submission, each: submissionSchema.shape.each.parse(await eachOf(typed, { dashes: '', readList })) };
}
