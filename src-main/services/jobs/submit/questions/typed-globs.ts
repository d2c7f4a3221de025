import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';

/** The patterns with which the user has chosen a job's files. A job of a watch lists the files that have appeared, which nobody has named. */
export function typedGlobs({ each, origin }: Pick<CheckedSubmission, 'each' | 'origin'>): readonly string[] {
  if (each.type !== 'files') return [];
  return origin?.watch === undefined ? each.globs : [origin.watch];
}
