import type { Failure } from '../domain/failure.ts';
import { english, joined, phrase, storedText, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';

/** Labels for fields whose names mean nothing to users who have not seen the contract. */
const fieldLabels: Readonly<Record<string, Text>> = {
  argv: 'command',
  cwd: 'folder',
  env: 'variable',
  globs: 'patterns',
  on: 'machine',
  ttl: msg('input.timeToLive'),
};

/**
 * Formats the path of an input field for users: “timeout” for `timeoutMs`, “line 3” for `each.lines.2`, “argument 1”
 * for `argv.1` (`argv.0` is the program).
 */
export function formatFieldPath(path: readonly PropertyKey[]): Text {
  const [first, second] = path;
  if (first === 'argv' && typeof second === 'number')
    return second === 0 ? 'program' : msg('input.argument', { number: second });
  const words = path
    .filter((part, at) => at > 0 || part !== 'each')
    .map((part, at, parts) => {
      if (typeof part === 'number') return String(part + 1);
      const word = fieldLabel(String(part));
      return typeof parts[at + 1] === 'number' ? english(word).replace(/s$/, '') : word;
    });
  return joined(words, ' ') || 'input';
}

/** One schema validation error. */
export interface ValidationIssue {
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
  readonly message: string;
  /** For a value that is too big or too small: its type, and the limit. */
  readonly origin?: string;
  readonly minimum?: number | bigint;
  readonly maximum?: number | bigint;
}

/** Extracts the validation issues from the data of an RPC error. */
export const extractValidationIssues = (data: unknown): readonly ValidationIssue[] | undefined =>
  (data as { readonly issues?: readonly ValidationIssue[] } | null | undefined)?.issues;

/** Builds the failure for an input that violates the contract, listing the first few issues as “field: problem”. */
export function badInputFailure(issues: readonly ValidationIssue[]): Failure {
  const lines = issues.slice(0, 3).map((issue) => {
    const { path = [], message } = issue;
    const names = path.map((part) => (typeof part === 'object' ? part.key : part));
    const field = formatFieldPath(names);
    const hasLabel = names[0] === 'each' || String(names[0]) in fieldLabels;
    // The message of a time has its limit in seconds.
    const isTime = String(names.at(-1)).endsWith('Ms') && issue.origin === 'number';
    return (hasLabel || isTime ? null : entryMessage(field, issue)) ?? phrase`${field}: ${storedText(message)}`;
  });
  return { code: 'bad-input', message: joined(lines, '; '), hint: msg('input.correctAndRetry') };
}

/** The mistakes that can be typed into a form. The window's wording leaves out the field, which has another name on the screen. */
function entryMessage(field: Text, { message, origin, minimum, maximum }: ValidationIssue): Text | null {
  if (origin === 'string' && maximum !== undefined) return msg('input.fieldTooLong', { field, count: Number(maximum) });
  if (origin === 'string' && minimum === 1) return msg('input.fieldEmpty', { field });
  if (origin === 'number' && maximum !== undefined)
    return msg('input.fieldTooLarge', { field, count: Number(maximum) });
  if (origin === 'number' && minimum !== undefined)
    return msg('input.fieldTooSmall', { field, count: Number(minimum) });
  if (message === english(msg('input.mustBeWholeNumber'))) return msg('input.fieldNotWhole', { field });
  if (message === english(msg('input.mustBeNumber'))) return msg('input.fieldNotNumber', { field });
  if (message === english(msg('input.savedJobName'))) return msg('input.savedJobName');
  return null;
}

const fieldLabel = (name: string): Text =>
  fieldLabels[name] ??
  name.replace(/(Ms|Bytes)$/, '').replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
