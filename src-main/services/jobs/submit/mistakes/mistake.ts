import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';

/** A sign that a job would run, but not as it was meant. */
export interface Mistake {
  readonly problem: Text;
  readonly remedy: Text;
}

/** Throws `bad-input` for the first mistake. For a job that is to run as written, returns them all as warnings instead. */
export function refuseMistakes({ asWritten }: CheckedSubmission, mistakes: readonly Mistake[]): readonly Text[] {
  const [first] = mistakes;
  if (first === undefined || asWritten === true) return mistakes.map(({ problem }) => problem);
  throw usageError(first.problem, phrase`${first.remedy} ${msg('submit.runAsWritten')}`);
}
