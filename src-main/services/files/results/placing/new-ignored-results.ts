/**
 * Finds the results that git ignores, under a pattern of which the project has sent no file. They are often built programs, which
 * are of no use here if another kind of machine has built them.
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
  readonly #sentPatterns: ReadonlySet<string | undefined>;

  constructor(root: string, { ignore }: NonNullable<JobManifest['workspace']>, sent: readonly StagedEntry[]) {
    this.#root = root;
    this.#topRules = IgnoreRules.ofProject(root, ignore);
    this.#sentPatterns = new Set(sent.filter(({ type }) => type !== 'folder').map((entry) => this.#patternOf(entry)));
  }

  has(result: StagedEntry): boolean {
    const pattern = this.#patternOf(result);
    return pattern !== undefined && !this.#sentPatterns.has(pattern);
  }

  #patternOf({ path, type }: StagedEntry): string | undefined {
    const { pattern } = this.#rulesIn(posix.dirname(path)).verdictOn(posix.basename(path), type === 'folder');
    return pattern && keyOf(pattern);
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
