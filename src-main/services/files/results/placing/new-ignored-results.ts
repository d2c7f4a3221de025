/**
 * Finds the results that git ignores, under a pattern of which the project has sent no file. They are often built programs, which
 * are of no use here if another kind of machine has built them. Once they are here, they travel with every job.
 */
import { join, posix } from 'node:path';
import type { IgnorePattern, JobManifest, StagedEntry } from '../../../../../shared/domain/task.ts';
import { IgnoreRules } from '../../inputs/ignore-rules.ts';

const keyOf = ({ folder, line }: IgnorePattern): string => `${folder}\0${line}`;

/** The methods throw a FailureError for an unreadable ignore file. */
export class NewIgnoredResults {
  readonly #root: string;
  readonly #rulesByFolder = new Map<string, IgnoreRules>();
  readonly #topRules: IgnoreRules;
  readonly #sentPatterns: ReadonlySet<string>;

  constructor(root: string, { ignore }: NonNullable<JobManifest['workspace']>, sent: readonly StagedEntry[]) {
    this.#root = root;
    this.#topRules = IgnoreRules.ofProject(root, ignore);
    const files = sent.filter(({ type }) => type !== 'folder');
    this.#sentPatterns = new Set(files.flatMap((file) => this.#patternOf(file) ?? []).map(keyOf));
  }

  /** The new ignored ones among these results, and the patterns that ignore them. */
  among(results: readonly StagedEntry[]): { readonly entries: StagedEntry[]; readonly patterns: IgnorePattern[] } {
    const entries: StagedEntry[] = [];
    const patterns = new Map<string, IgnorePattern>();
    for (const result of results) {
      const pattern = this.#patternOf(result);
      if (pattern === undefined || this.#sentPatterns.has(keyOf(pattern))) continue;
      entries.push(result);
      patterns.set(keyOf(pattern), pattern);
    }
    return { entries, patterns: [...patterns.values()] };
  }

  #patternOf({ path, type }: StagedEntry): IgnorePattern | undefined {
    return this.#rulesIn(posix.dirname(path)).verdictOn(posix.basename(path), type === 'folder').pattern;
  }

  #rulesIn(folder: string): IgnoreRules {
    if (folder === '.') return this.#topRules;
    const rules =
      this.#rulesByFolder.get(folder) ??
      this.#rulesIn(posix.dirname(folder)).enter(posix.basename(folder), join(this.#root, folder));
    this.#rulesByFolder.set(folder, rules);
    return rules;
  }
}
