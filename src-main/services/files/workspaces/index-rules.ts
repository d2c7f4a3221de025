/** Applies ignore rules to the entries of a `TreeIndex`, and caches each entry's verdict until the rules change. */
import { join } from 'node:path';
import type { IgnorePatterns } from '../../../../shared/domain/task.ts';
import { type GitRules, IgnoreRules, isRuleFile, ruleTextOf, type Verdict } from '../inputs/ignore-rules.ts';
import type { IndexEntry, IndexFolder } from './index-nodes.ts';

/** The rules that apply to the entries of one folder. */
interface Scope {
  readonly rules: IgnoreRules;
  /** Present if the folder itself is left out. A scan enters such a folder only for the paths that its `override` includes. */
  readonly inherited?: Verdict | undefined;
}

/**
 * The matchers of the `ignore` library cache every path that they have seen, so they are discarded after this many
 * decisions.
 */
const decisionsMax = 1_000;

export class IndexRules {
  readonly #root: string;
  #ignore: IgnorePatterns = { exclude: [], git: [] };
  #git: GitRules | undefined;
  /** Identifies the rules that were passed to `use`, to detect when they change. */
  #outerText = '';
  #outerVersion = 0;
  #lastVersion = 0;
  /** Built on demand: after the first scan, most folders have no new entry to decide about. */
  #scopes = new WeakMap<IndexFolder, Scope>();
  #decisions = 0;

  constructor(root: string) {
    this.#root = root;
  }

  /** Sets the rules that apply besides the tree's own files. */
  use(ignore: IgnorePatterns, git: GitRules | undefined): void {
    const text = JSON.stringify([ignore, git?.digest]);
    if (text !== this.#outerText) this.#outerVersion = ++this.#lastVersion;
    this.#outerText = text;
    this.#ignore = ignore;
    this.#git = git;
  }

  /**
   * Clears the cached verdicts in a folder if its ignore files or the rules above it have changed. Ignore files are
   * compared by content. Call it for a parent before its subfolders.
   */
  revalidate(folder: IndexFolder): void {
    folder.ruleFiles ??= folder.entries.map(({ name }) => name).filter(isRuleFile);
    const text = folder.ruleFiles.length === 0 ? '' : ruleTextOf(this.#pathOf(folder), folder.ruleFiles, this.#git);
    const parentVersion = folder.parent?.rulesVersion ?? this.#outerVersion;
    if (text === folder.ruleText && folder.rulesVersion > parentVersion) return;

    folder.ruleText = text ?? '';
    folder.rulesVersion = ++this.#lastVersion;
    this.#scopes.delete(folder);
    for (const entry of folder.entries) entry.verdict = undefined;
  }

  excludes(folder: IndexFolder, entry: IndexEntry): boolean {
    return this.verdictOn(folder, entry).excludedBy !== null;
  }

  verdictOn(folder: IndexFolder, entry: IndexEntry): Verdict {
    if (entry.verdict === undefined) {
      const { rules, inherited } = this.#scopeOf(folder);
      entry.verdict = inherited ?? rules.verdictOn(entry.name, entry.stat?.type === 'folder');
      this.#decisions++;
    }
    return entry.verdict;
  }

  /** Call after a scan, to limit the memory that the matchers use. */
  trim(): void {
    if (this.#decisions < decisionsMax) return;
    this.#scopes = new WeakMap();
    this.#decisions = 0;
  }

  #scopeOf(folder: IndexFolder): Scope {
    const scope = this.#scopes.get(folder) ?? this.#buildScope(folder);
    this.#scopes.set(folder, scope);
    return scope;
  }

  #buildScope(folder: IndexFolder): Scope {
    const { parent, entry, ruleFiles } = folder;
    if (parent === null) return { rules: IgnoreRules.ofProject(this.#root, this.#ignore, this.#git) };

    const { rules } = this.#scopeOf(parent);
    const repository = this.#ignore.nested?.find(({ path }) => path === entry.path);
    if (repository !== undefined)
      return { rules: rules.enterRepository(entry.name, this.#pathOf(folder), repository.git) };
    return {
      rules: rules.enter(entry.name, this.#pathOf(folder), ruleFiles),
      inherited: this.excludes(parent, entry) ? entry.verdict : undefined,
    };
  }

  #pathOf({ entry }: IndexFolder): string {
    return join(this.#root, entry.path);
  }
}
