import { fail, ok, type Result } from './failure.ts';
import { msg } from '../language/msg.ts';

/** The condition on which a job stops although tasks remain. */
export interface StopAfter {
  readonly outcome: 'failure' | 'success';
  readonly count: number;
  /** Whether `count` is a percentage of the job's tasks rather than a number of tasks. */
  readonly isShare: boolean;
}

const pattern = /^(?:(first|\d{1,6}) (failure|success)(?:e?s)?|(\d{1,3}) ?%)$/i;

/** Parses “3 failures”, “10%” (of the tasks failed) or “first success”. Fails with `bad-input`. */
export function parseStopAfter(text: string): Result<StopAfter> {
  const [found, number = '', outcome = '', share] = pattern.exec(text.trim()) ?? [];
  const count = share === undefined ? (/^first$/i.test(number) ? 1 : Number(number)) : Number(share);
  if (found === undefined || count < 1 || (share !== undefined && count > 100))
    return fail('bad-input', msg('input.invalidStopCondition', { text }), msg('input.stopConditionExamples'));
  const isSuccess = share === undefined && outcome.toLowerCase() === 'success';
  return ok({ outcome: isSuccess ? 'success' : 'failure', count, isShare: share !== undefined });
}
