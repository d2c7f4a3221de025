import { join, posix } from 'node:path';
import type { IgnorePattern, IgnorePatterns } from '../../../../shared/domain/task.ts';
import { IgnoreRules, type GitRules } from './ignore-rules.ts';

/** Tells by which pattern git ignores a path of a project, without a scan. Throws a FailureError for an unreadable ignore file. */
export class ProjectPatterns {
  readonly #root: string;
  readonly #rulesByFolder = new Map<string, IgnoreRules>();
  readonly #topRules: IgnoreRules;

  constructor(root: string, ignore: IgnorePatterns, git?: GitRules) {
    this.#root = root;
    this.#topRules = IgnoreRules.ofProject(root, ignore, git);
  }

  of({ path, type }: { readonly path: string; readonly type: string }): IgnorePattern | undefined {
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
