/** Applies ignore rules to the entries of a `TreeIndex`, once for each as long as the rules stay the same. */
import { join } from 'node:path';
import type { IgnorePatterns } from '../../../../shared/domain/task.ts';
import { type GitRules, IgnoreRules, isRuleFile, ruleTextOf } from '../inputs/ignore-rules.ts';
import type { IndexEntry, IndexFolder } from './index-nodes.ts';

interface Scope {
  readonly rules: IgnoreRules;
  /** The folder is entered only for the paths that are included whatever the rules say. */
  readonly isInIgnored: boolean;
}

/** The matchers remember every path that they have seen, so they are dropped after this many. */
const decisionsMax = 1_000;

export class IndexRules {
  readonly #root: string;
  #ignore: IgnorePatterns = { exclude: [], git: [] };
  #git: GitRules | undefined;
  #outerText = '';
  #outerVersion = 0;
  #lastVersion = 0;
  /** Most folders of a known tree need none. */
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

  /** Forgets what was decided in a folder if its rules have changed. Call it for parents first. Ignore files are compared by content. */
  revalidate(folder: IndexFolder): void {
    folder.ruleFiles ??= folder.entries.map(({ name }) => name).filter(isRuleFile);
    const text = folder.ruleFiles.length === 0 ? '' : ruleTextOf(this.#pathOf(folder), folder.ruleFiles, this.#git);
    const above = folder.parent?.rulesVersion ?? this.#outerVersion;
    if (text === folder.ruleText && folder.rulesVersion > above) return;
    folder.ruleText = text ?? '';
    folder.rulesVersion = ++this.#lastVersion;
    this.#scopes.delete(folder);
    for (const entry of folder.entries) entry.isExcluded = undefined;
  }

  excludes(folder: IndexFolder, entry: IndexEntry): boolean {
    if (entry.isExcluded === undefined) {
      const { rules, isInIgnored } = this.#scopeOf(folder);
      entry.isExcluded = isInIgnored || rules.excludedBy(entry.name, entry.stat?.type === 'folder') !== null;
      this.#decisions++;
    }
    return entry.isExcluded;
  }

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
    if (parent === null)
      return { rules: IgnoreRules.ofProject(this.#root, this.#ignore, this.#git), isInIgnored: false };
    const { rules } = this.#scopeOf(parent);
    const repository = this.#ignore.nested?.find(({ path }) => path === entry.path);
    if (repository !== undefined)
      return { rules: rules.enterRepository(entry.name, this.#pathOf(folder), repository.git), isInIgnored: false };
    return {
      rules: rules.enter(entry.name, this.#pathOf(folder), ruleFiles),
      isInIgnored: this.excludes(parent, entry),
    };
  }

  #pathOf({ entry }: IndexFolder): string {
    return join(this.#root, entry.path);
  }
}
