import { resolve } from 'node:path';
import { submissionSchema, type CheckedSubmission } from '../../../shared/contract/submission.ts';
import { parseEachOptions, type EachOptions, type ListSource } from '../../../shared/contract/each-options.ts';
import { readListFile } from '../../os/read-list-file.ts';

/**
 * Reads the list file that a submission names, and returns the submission with its current lines or rows. Throws
 * `bad-input`.
 */
export async function withListFileRead({ list, ...submission }: CheckedSubmission): Promise<CheckedSubmission> {
  if (list === undefined) return submission;
  const { type, path, ...format } = list;
  const input = { ...(type === 'lines' ? { eachLine: path } : { eachRow: path }), ...(format as EachOptions) };
  const readList = (wanted: ListSource): Promise<string> =>
    readListFile(resolve(submission.cwd, wanted.source), wanted);
  return {
    ...submission,
    origin: { ...submission.origin, list },
    each: submissionSchema.shape.each.parse(await parseEachOptions(input, { dashes: '', readList })),
  };
}
