import { lstatSync } from 'node:fs';
import { basename, dirname, isAbsolute, sep } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { IgnoreRules, type GitRules, type RuleSource } from './ignore-rules.ts';

export interface ExclusionOptions {
  /** Patterns in the syntax of `.gitignore`. */
  readonly exclude?: readonly string[] | undefined;
  readonly gitignore?: GitRules | undefined;
}

interface Folder {
  readonly rules: IgnoreRules;
  /** The rule source that excludes this folder or one of its ancestors. */
  readonly excludedBy: RuleSource | null;
}

/** Applies `--exclude`, `.skeinignore` and `--gitignore` to absolute paths below one base folder. */
export class Exclusions {
  readonly #base: string;
  readonly #folders = new Map<string, Folder>();

  /** Throws a FailureError for an unreadable ignore file, as do the methods. */
  constructor(base: string, { exclude = [], gitignore }: ExclusionOptions) {
    this.#base = base;
    const patterns = exclude.map((pattern) => asIgnorePattern(pattern, base));
    this.#folders.set(base, { rules: IgnoreRules.at(base, patterns, gitignore), excludedBy: null });
  }

  /**
   * Returns the rule source that excludes the path or one of its ancestors; null if the path is included, or not below
   * the base.
   */
  excludedBy(path: string, isFolder: boolean): RuleSource | null {
    const parent = path === this.#base ? null : this.#folder(dirname(path));
    if (parent === null) return null;
    return parent.excludedBy ?? parent.rules.excludedBy(basename(path), isFolder);
  }

  /** Like `excludedBy`, for a path of unknown type. Calls `lstat` only if the type matters. */
  excludedAs(path: string): RuleSource | null {
    const asFile = this.excludedBy(path, false);
    const asFolder = this.excludedBy(path, true);
    if (asFile === asFolder) return asFile;
    return lstatSync(toFsPath(path), { throwIfNoEntry: false })?.isDirectory() === true ? asFolder : asFile;
  }

  /** The rules for the entries of a folder, even of one that is excluded itself. */
  rulesIn(folder: string): IgnoreRules | null {
    return this.#folder(folder)?.rules ?? null;
  }

  /** Returns null for a folder outside the base. */
  #folder(path: string): Folder | null {
    const cached = this.#folders.get(path);
    if (cached !== undefined) return cached;
    const parent = dirname(path) === path ? null : this.#folder(dirname(path));
    if (parent === null) return null;
    const folder = { rules: parent.rules.enter(basename(path), path), excludedBy: this.excludedBy(path, true) };
    this.#folders.set(path, folder);
    return folder;
  }
}

/**
 * Converts an `--exclude` value to `.gitignore` syntax. It may be a path as a shell completes it: `./build`,
 * `.\build\`, or an absolute one.
 */
export function asIgnorePattern(pattern: string, base: string): string {
  const inside = isAbsolute(pattern) ? pathWithin(base, pattern) : null;
  if (inside !== null) return `/${inside}`;
  return pattern.replaceAll(sep, '/').replace(/^\.\//, '/').replace(/^#/, '\\#');
}
