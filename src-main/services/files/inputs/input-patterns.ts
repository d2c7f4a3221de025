import { basename, dirname, resolve, sep } from 'node:path';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { isMissing } from '../paths/existence.ts';
import { globMatches, pathWithin, resolveLossyPath } from '../paths/path-matching.ts';
import { Exclusions, type ExclusionOptions } from './exclusions.ts';
import type { IgnoreRules } from './ignore-rules.ts';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';

/** A glob with this prefix is case-insensitive. */
const ignoreCasePrefix = '(?i)';
const wildcard = /[*?[{(]/;

/**
 * Expands the patterns of `--input` or `--each-file`, and leaves out excluded paths. A path that is named literally
 * overrides ignore files, as in ripgrep. If there are several patterns, it does not override `--exclude`, as in tar,
 * because the shell may have expanded a glob. Wildcards skip system files such as `.DS_Store`, unless the pattern ends
 * in such a name.
 */
export class InputPatterns {
  /** Absolute paths that patterns name literally. */
  readonly literal = new Set<string>();
  /** Absolute paths that a pattern matched but that are left out. Excluded folders are not searched for more. */
  readonly excluded = new Set<string>();
  readonly #excludedByPattern = new Map<string, string>();
  readonly #skippedByPattern = new Map<string, string>();
  readonly #exclusionsByBase = new Map<string, Exclusions>();
  readonly #exclusionsByMatch = new Map<string, Exclusions>();
  readonly #cwd: string;
  readonly #options: ExclusionOptions;

  constructor(cwd: string, options: ExclusionOptions) {
    this.#cwd = cwd;
    this.#options = options;
  }

  /** Absolute paths, in no particular order. */
  async matchesOf(pattern: string, matchesMax: number, isOnlyPattern: boolean): Promise<readonly string[]> {
    const literal = await resolveLossyPath(resolve(this.#cwd, pattern));
    const { glob, start } = parseGlob(pattern);
    const exclusions = this.#exclusionsFor(literal[0] ?? resolve(this.#cwd, start));

    const keep = (path: string): boolean => {
      const source = exclusions.excludedAs(path);
      const overridesRule = literal.length > 0 && (isOnlyPattern || source !== 'exclude');
      const isKept = source === null || overridesRule;
      if (isKept) this.#exclusionsByMatch.set(path, exclusions);
      else {
        this.excluded.add(path);
        this.#excludedByPattern.set(pattern, path);
      }
      return isKept;
    };
    const skipsFolder = (path: string): boolean => {
      const isSkipped = exclusions.excludedBy(path, true) !== null;
      if (isSkipped) this.#skippedByPattern.set(pattern, path);
      return isSkipped;
    };
    const keepMatch = (path: string): boolean => (isSystemFile(glob) || !isSystemFile(basename(path))) && keep(path);

    if (literal.length === 0) return globMatches(glob, this.#cwd, matchesMax, { keep: keepMatch, skipsFolder });
    const kept = literal.filter(keep);
    for (const path of kept) this.literal.add(path);
    return kept;
  }

  /** Whether the pattern matched something that is left out. */
  hasExcluded(pattern: string): boolean {
    return this.#excludedByPattern.has(pattern);
  }

  /** One of the paths that were left out while this pattern was expanded. */
  exampleExcludedFrom(pattern: string): string | undefined {
    return this.#excludedByPattern.get(pattern) ?? this.#skippedByPattern.get(pattern);
  }

  /** The rules for the entries of a folder that a pattern matched. */
  rulesIn(folder: string): IgnoreRules | null {
    const rules = this.#exclusionsByMatch.get(folder)?.rulesIn(folder);
    return (this.literal.has(folder) ? rules?.named() : rules) ?? null;
  }

  /**
   * Outside the current folder, `--exclude` is relative to the input's parent folder, which matches the input's path in
   * a task.
   */
  #exclusionsFor(start: string): Exclusions {
    const base = start === this.#cwd || pathWithin(this.#cwd, start) !== null ? this.#cwd : dirname(start);
    const exclusions = this.#exclusionsByBase.get(base) ?? new Exclusions(base, this.#options);
    this.#exclusionsByBase.set(base, exclusions);
    return exclusions;
  }
}

/** The glob for `fs.glob`, which has no option to ignore case, and the folder in which its wildcards begin. */
export function parseGlob(pattern: string): { readonly glob: string; readonly start: string } {
  const ignoresCase = pattern.startsWith(ignoreCasePrefix);
  const text = ignoresCase ? pattern.slice(ignoreCasePrefix.length) : pattern;
  const literalPart = text.split(wildcard, 1)[0] ?? '';
  const start = literalPart.slice(0, literalPart.replaceAll(sep, '/').lastIndexOf('/') + 1);
  return { start, glob: ignoresCase ? start + inEitherCase(text.slice(start.length)) : text };
}

/** `*.jpg` becomes `*.[jJ][pP][gG]`. Sequences such as `{a..f}` and named classes stay as they are. */
const inEitherCase = (glob: string): string =>
  glob.replace(
    /\{[^{},]*\.\.[^{},]*\}|\[\[:\w+:\]\]|\[([!^]?)([^\]]+)\]|\p{L}/gu,
    (part, negation: string, characters?: string) => {
      if (characters !== undefined) {
        const lettersAndRanges = characters.match(/\p{L}-\p{L}|\p{L}/gu) ?? [];
        return `[${negation}${lettersAndRanges.map(bothCases).join('')}${characters}]`;
      }
      const isCasedLetter = [...part].length === 1 && bothCases(part) !== part;
      return isCasedLetter ? `[${bothCases(part)}]` : part;
    },
  );

function bothCases(text: string): string {
  const lower = text.toLowerCase();
  const upper = text.toUpperCase();
  return lower === upper || lower.length !== upper.length ? text : lower + upper;
}

/**
 * A pattern such as `Photos [2024]/*` matches nothing, because the brackets are taken for wildcards. If a folder of
 * that name exists, returns a hint with the correctly escaped pattern.
 */
export async function literalFolderHint(pattern: string, cwd: string): Promise<readonly Text[]> {
  const [, prefix = '', folder, rest = ''] =
    /^(\(\?i\))?([^*?]*(?:\[.+?\]|\{.*?,.*?\})[^*?/\\]*)([/\\].*)$/s.exec(pattern) ?? [];
  if (folder === undefined || (await isMissing(resolve(cwd, folder)).catch(() => true))) return [];
  const escaped = prefix + folder.replaceAll('[', '[[]').replace(/[{}]/g, '?') + rest;
  return [msg('files.bracketsAreWildcards', { folder, pattern: escaped })];
}
