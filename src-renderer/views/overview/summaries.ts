import type { Job } from '../../../shared/contract/job-views.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { translatedTerm } from '../../../shared/language/i18n.ts';

const failureFreshMs = 15 * 60_000;

/** Whether tasks have failed in a job that still runs or has only just ended. */
export const hasFreshFailure = (jobs: readonly Pick<Job, 'counts' | 'endedAt'>[], now: number): boolean =>
  jobs.some(({ counts, endedAt }) => counts.failed > 0 && (endedAt === null || now - endedAt < failureFreshMs));

type Entry = Pick<Overview['activity'][number], 'kind' | 'text'>;

/** The window's wording of an entry about a job: the outcome, the job's quoted name or its number, and the rest. */
const jobEntry = /^([^·“„]+) · (?:[“„](.*)[”“]|([^,]+))(.*)$/s;

/** Splits an entry into its line and what only its explanation adds. An election gives its reasons after a colon. */
export function splitEntry({ kind, text }: Entry): [string, string] {
  const [, outcome, name, unnamed, rest = ''] = jobEntry.exec(text) ?? [];
  if (outcome !== undefined)
    return [`${outcome.charAt(0).toUpperCase()}${outcome.slice(1)} · ${name ?? unnamed}`, rest];
  const colon = kind === 'coordinator' ? text.indexOf(': ') : -1;
  return colon < 0 ? [text, ''] : [text.slice(0, colon), text.slice(colon)];
}

/** Splits an entry's line around the name in it, quoted or after an outcome, which may be written from right to left. */
export function splitAtName(line: string): [string, string, string] {
  const [, before = line, name = '', after = ''] =
    /^([^·“„]+ · )(.*)$/s.exec(line) ?? /^(.*?[“„])(.*)([”“].*)$/s.exec(line) ?? [];
  return [before, name, after];
}

export function reportsFailure({ text }: Entry): boolean {
  const outcome = jobEntry.exec(text)?.[1] ?? '';
  return ['failed', 'timed-out'].some((state) => outcome.endsWith(translatedTerm(state)));
}
