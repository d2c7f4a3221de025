/**
 * Prepares the log for strangers. An entry's `msg` is a fixed text, but its other fields can quote a command, a variable
 * or a link. So a text stays only if it is known to be harmless.
 */
import { constants } from 'node:os';

const harmlessFields = new Set(
  'time msg code version peer via from to member owner procedure kind type event state role signal'.split(' '),
);

/** Codes of system errors, names of built-in errors, and positions in Skein's own bundles. */
const technicalTerms =
  /\bE[A-Z]{2,15}\b|\b(?:Type|Range|Reference|Syntax|Abort|Timeout)Error\b|\bmain\.c?js:\d+:\d+|out of memory/g;

export function withhold(text: string): string {
  const terms = text.match(technicalTerms)?.filter((term) => !term.startsWith('E') || term in constants.errno) ?? [];
  return ['(withheld)', ...terms].join(' ');
}

function redactField([name, value]: [string, unknown]): [string, unknown] {
  const isHarmless = typeof value === 'string' ? harmlessFields.has(name) : value === null || typeof value !== 'object';
  return [name, isHarmless ? value : withhold(JSON.stringify(value))];
}

export function redactLogLine(line: string): string {
  try {
    const entry: unknown = JSON.parse(line);
    const isEntry = typeof entry === 'object' && entry !== null && 'level' in entry;
    return isEntry ? JSON.stringify(Object.fromEntries(Object.entries(entry).map(redactField))) : withhold(line);
  } catch {
    return withhold(line);
  }
}
