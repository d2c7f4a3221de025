import { english, type Text } from '../../../../shared/language/message.ts';

export interface TaskFailure {
  /** The task's item. The pieces of a file have the same name. */
  readonly name: string;
  readonly cause: Text;
  readonly exitCode: number | null;
}

/** Groups failures whose causes differ only in the task's own name, the largest group first. */
export function groupFailures<Failure extends TaskFailure>(failures: readonly Failure[]): [Failure, ...Failure[]][] {
  const byWords = new Map<string, [Failure, ...Failure[]]>();
  const byCause = new Map<string, Failure[]>();
  for (const failure of failures) {
    const cause = english(failure.cause);
    const own = new Set(wordsOf(failure.name));
    const common = wordsOf(cause.replace(/0x[\da-f]+/g, '')).filter((word) => !own.has(word));
    const key = [failure.exitCode, ...common].join(' ');
    const known = byCause.get(cause) ?? byWords.get(key);
    if (known !== undefined) {
      known.push(failure);
      continue;
    }
    const group: [Failure] = [failure];
    byWords.set(key, group);
    byCause.set(cause, group);
  }
  return [...byWords.values()].sort((one, other) => other.length - one.length);
}

/** What the causes of a group have in common, with “…” for the rest; undefined if they are equal. */
export function commonCause(group: readonly TaskFailure[]): string | undefined {
  const [first = '', ...others] = new Set(group.map(({ cause }) => english(cause)));
  if (others.length === 0) return undefined;
  const termsOfOthers = others.map((cause) => new Set(cause.match(term)));
  return first
    .replace(term, (found) => (termsOfOthers.every((terms) => terms.has(found)) ? found : '…'))
    .replace(/…( …)+/g, '…');
}

/** A word or a whole path, without the quotes and punctuation around it. */
const term = /[^\s'"`‘’“”:,()[\]]+/g;

const wordsOf = (text: string): readonly string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];
