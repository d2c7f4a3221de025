/**
 * Predicts the names of a job's results before they exist, so that a later job can tell whether it must wait for a
 * file.
 */
import { posix } from 'node:path';
import { expandPlaceholders, type PlaceholderValues } from '../../../common/placeholders.ts';
import { inputPathsOf } from '../../../files/manifests/long-list.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import type { RecordedResults } from './recorded-results.ts';

export const hasWildcard = (pattern: string): boolean => /[*?[]|\{[^{}]*,/.test(pattern);

/** The names that output patterns without wildcards stand for in one task. */
export const literalOutputs = (outputs: readonly string[], task: PlaceholderValues): readonly string[] =>
  outputs.filter((output) => !hasWildcard(output)).map((output) => normalize(expandPlaceholders(output, task)));

const normalize = (pattern: string): string => posix.normalize(pattern).replace(/\/$/, '');

const withWildcardsForPlaceholders = (output: string): string =>
  normalize(output.replace(/\{[^{},]*\}/g, '*').replace(/\*{2,}(?=[^/])/g, '*'));

/** Whether a pattern, such as `*`, matches everything and so predicts no result names. */
const isCatchAll = (pattern: string): boolean => /^[*./]*$/.test(pattern);

/** Predicts from a job's spec and manifest which files it will produce, by path within its results folder. */
export class ExpectedOutputs {
  readonly #literalNames: ReadonlySet<string>;
  readonly #patternMatchers: readonly ((name: string) => boolean)[];
  readonly #inputs: ReadonlySet<string>;
  /** The words of the tasks' commands, used for a job that declares no outputs. */
  readonly #mentioned: ReadonlySet<string>;

  constructor({ job: { spec }, manifest }: RecordedResults) {
    const items = manifest?.items ?? [];
    this.#literalNames = new Set(items.flatMap((item) => literalOutputs(spec.outputs, item)));
    this.#patternMatchers = spec.outputs
      .filter((output) => !isCatchAll(output) && (hasWildcard(output) || items.length === 0))
      .map((output) => compileGlobMatcher(withWildcardsForPlaceholders(output)));
    this.#inputs = new Set([...(manifest?.shared ?? []).map(({ path }) => path), ...items.flatMap(inputPathsOf)]);
    const isUndeclared = spec.createdFiles === true || spec.outputs.some(isCatchAll);
    const words = isUndeclared ? items.flatMap((item) => spec.argv.map((word) => expandPlaceholders(word, item))) : [];
    const parts = [...new Set(words)].flatMap((word) => [word, ...word.split(/[\s<>|&;="'()]+/)]);
    this.#mentioned = new Set(parts.map(normalize));
  }

  /** Whether an output pattern is exactly this name. */
  isNamed(name: string): boolean {
    return this.#literalNames.has(name);
  }

  wasSent(path: string): boolean {
    return this.#inputs.has(path);
  }

  /** Whether the job is likely to return a file of this name. */
  isLikely(name: string): boolean {
    for (let path = name; path !== '.'; path = posix.dirname(path)) if (this.#literalNames.has(path)) return true;
    return this.#patternMatchers.some((test) => test(name)) || (this.#mentioned.has(name) && !this.wasSent(name));
  }
}
