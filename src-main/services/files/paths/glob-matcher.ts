import { matchesGlob, posix } from 'node:path';

/** Returns whether a pattern matches a path or one of its ancestors, ignoring case. */
export type GlobMatcher = (path: string) => boolean;

/** Matches one character: any in `ranges`, or with `isOutside` any that is not. */
interface CharSet {
  readonly ranges: readonly (readonly [from: string, to: string])[];
  readonly isOutside: boolean;
}

type Step = readonly (CharSet | typeof anyChars)[] | typeof globstar;

/** Matches any characters within one name. */
const anyChars = '*';
/** Matches any number of folders, except hidden ones. */
const globstar = '**';

/** No file system allows longer names. */
const nameCharsMax = 255;
/**
 * Syntax left to Node's matcher: escapes, groups as in `+(a|b)`, named classes, classes containing a bracket, and
 * `{1..9}`.
 */
const rareSyntax = /\\|[!@+?*]\(|\[:|\[[!^]?\]|\{[^{}]*\.\.[^{}]*\}/;

/**
 * Compiles a glob into a matcher without exponential backtracking. Other machines choose the paths, thousands at a
 * time, and Node's matcher builds a regular expression per call that can take minutes on one long name with several
 * `*`. Only rare syntax falls back to Node's.
 */
export function compileGlobMatcher(pattern: string): GlobMatcher {
  const folded = pattern.toLowerCase();
  if (rareSyntax.test(folded))
    return (path) => pathAndAncestors(path.toLowerCase()).some((each) => matchesGlob(each, folded));
  const expansions = expandBraces(folded).map((expansion) => expansion.split('/').map(parseSegment));
  return (path) => {
    const names = path.toLowerCase().split('/');
    return expansions.some((steps) => matchesPathOrAncestor(steps, names));
  };
}

/** Expands `{a,b}c` to `ac` and `bc`. */
function expandBraces(pattern: string): readonly string[] {
  const group = /\{([^{}]*,[^{}]*)\}/.exec(pattern);
  if (group === null) return [pattern];
  const before = pattern.slice(0, group.index);
  const after = pattern.slice(group.index + group[0].length);
  return (group[1] ?? '').split(',').flatMap((part) => expandBraces(before + part + after));
}

function parseSegment(text: string): Step {
  if (text === globstar) return globstar;
  return [...text.matchAll(/\[([!^]?)([^\]]+)\]|./gsu)].map(([whole, not = '', chars]) => {
    if (whole === anyChars) return anyChars;
    if (whole === '?') return { ranges: [], isOutside: true };
    const ranges = [...(chars ?? whole).matchAll(/(.)-(.)|./gsu)];
    return { ranges: ranges.map(([one, from = one, to = one]) => [from, to]), isOutside: not !== '' };
  });
}

/** Whether the pattern's segments match the whole path or one of its ancestors. */
function matchesPathOrAncestor(steps: readonly Step[], names: readonly string[]): boolean {
  /** The active states: the possible numbers of segments matched so far. */
  let done = skipGlobstars(steps, [0]);
  for (const name of names) {
    if (done.has(steps.length)) return true;
    const next = [...done].flatMap((at) => {
      const step = steps[at] ?? [];
      if (step === globstar) return name.startsWith('.') ? [] : [at];
      return matchesSegment(step, name) ? [at + 1] : [];
    });
    done = skipGlobstars(steps, next);
  }
  return done.has(steps.length);
}

/** Adds the states reached when `**` matches no folder. */
function skipGlobstars(steps: readonly Step[], done: readonly number[]): ReadonlySet<number> {
  const all = new Set(done);
  for (const at of all) if (steps[at] === globstar) all.add(at + 1);
  return all;
}

/** Each `*` matches as little as possible; only the latest one ever needs to backtrack. */
function matchesSegment(step: Exclude<Step, typeof globstar>, name: string): boolean {
  const chars = [...name];
  const [first] = step;
  if (chars[0] === '.' && (first === anyChars || first === undefined || !isLiteral(first, '.'))) return false;
  let at = 0;
  let taken = 0;
  let star = -1;
  let from = 0;
  while (taken < chars.length) {
    const wanted = step[at];
    if (wanted === anyChars) {
      star = at;
      from = taken;
      at = at + 1;
    } else if (wanted !== undefined && isInCharSet(wanted, chars[taken] ?? '')) {
      at = at + 1;
      taken = taken + 1;
    } else if (star >= 0) {
      at = star + 1;
      from += 1;
      taken = from;
    } else return false;
  }
  return step.slice(at).every((rest) => rest === anyChars);
}

const isInCharSet = ({ ranges, isOutside }: CharSet, char: string): boolean =>
  ranges.some(([from, to]) => from <= char && char <= to) !== isOutside;

/** Whether the set is exactly `char`. Hidden files match only if the pattern spells out their dot. */
const isLiteral = ({ ranges, isOutside }: CharSet, char: string): boolean =>
  !isOutside && ranges.length === 1 && ranges[0]?.[0] === char && ranges[0][1] === char;

function pathAndAncestors(path: string): readonly string[] {
  const found: string[] = [];
  if (path.split('/').some((name) => name.length > nameCharsMax)) return found;
  for (let each = path; each !== '.'; each = posix.dirname(each)) found.push(each);
  return found;
}
