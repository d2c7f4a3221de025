/** Matches paths against glob patterns, in a time that stays short for any path that another machine may send. */
import { matchesGlob, posix } from 'node:path';

/** Returns whether a pattern matches a path or one of its ancestors, ignoring case. */
export type GlobMatcher = (path: string) => boolean;

/** Matches one character: any in `ranges`, or with `isNegated` any that is not. */
interface CharSet {
  readonly ranges: readonly (readonly [from: string, to: string])[];
  readonly isNegated: boolean;
}

/** The part of a pattern between two slashes. */
type Segment = readonly (CharSet | typeof anyChars)[] | typeof globstar;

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
    return (path) => pathAndAncestors(path.toLowerCase()).some((candidate) => matchesGlob(candidate, folded));
  const expansions = expandBraces(folded).map((expansion) => expansion.split('/').map(parseSegment));
  return (path) => {
    const names = path.toLowerCase().split('/');
    return expansions.some((segments) => matchesPathOrAncestor(segments, names));
  };
}

/** Expands `{a,b}c` to `ac` and `bc`. */
export function expandBraces(pattern: string): readonly string[] {
  const group = /\{([^{}]*,[^{}]*)\}/.exec(pattern);
  if (group === null) return [pattern];
  const before = pattern.slice(0, group.index);
  const after = pattern.slice(group.index + group[0].length);
  return (group[1] ?? '').split(',').flatMap((part) => expandBraces(before + part + after));
}

function parseSegment(text: string): Segment {
  if (text === globstar) return globstar;
  return [...text.matchAll(/\[([!^]?)([^\]]+)\]|./gsu)].map(([whole, negation = '', chars]) => {
    if (whole === anyChars) return anyChars;
    if (whole === '?') return { ranges: [], isNegated: true };
    const ranges = [...(chars ?? whole).matchAll(/(.)-(.)|./gsu)];
    return { ranges: ranges.map(([char, from = char, to = char]) => [from, to]), isNegated: negation !== '' };
  });
}

/** Whether the pattern's segments match the whole path or one of its ancestors. */
function matchesPathOrAncestor(segments: readonly Segment[], names: readonly string[]): boolean {
  /** The active states: the possible numbers of segments matched so far. */
  let states = skipGlobstars(segments, [0]);
  for (const name of names) {
    if (states.has(segments.length)) return true;
    const next = [...states].flatMap((position) => {
      const segment = segments[position] ?? [];
      if (segment === globstar) return name.startsWith('.') ? [] : [position];
      return matchesSegment(segment, name) ? [position + 1] : [];
    });
    states = skipGlobstars(segments, next);
  }
  return states.has(segments.length);
}

/** Adds the states reached when `**` matches no folder. */
function skipGlobstars(segments: readonly Segment[], states: readonly number[]): ReadonlySet<number> {
  const expanded = new Set(states);
  for (const position of expanded) if (segments[position] === globstar) expanded.add(position + 1);
  return expanded;
}

/** Each `*` matches as little as possible; only the latest one ever needs to backtrack. */
function matchesSegment(segment: Exclude<Segment, typeof globstar>, name: string): boolean {
  const chars = [...name];
  const [first] = segment;
  if (chars[0] === '.' && (first === anyChars || first === undefined || !isLiteral(first, '.'))) return false;

  let patternIndex = 0;
  let charIndex = 0;
  let lastStarIndex = -1;
  /** Where the characters that the latest `*` matches end. */
  let starEnd = 0;
  while (charIndex < chars.length) {
    const wanted = segment[patternIndex];
    if (wanted === anyChars) {
      lastStarIndex = patternIndex;
      starEnd = charIndex;
      patternIndex += 1;
    } else if (wanted !== undefined && isInCharSet(wanted, chars[charIndex] ?? '')) {
      patternIndex += 1;
      charIndex += 1;
    } else if (lastStarIndex >= 0) {
      patternIndex = lastStarIndex + 1;
      starEnd += 1;
      charIndex = starEnd;
    } else {
      return false;
    }
  }
  return segment.slice(patternIndex).every((rest) => rest === anyChars);
}

const isInCharSet = ({ ranges, isNegated }: CharSet, char: string): boolean =>
  ranges.some(([from, to]) => from <= char && char <= to) !== isNegated;

/** Whether the set is exactly `char`. Hidden files match only if the pattern spells out their dot. */
const isLiteral = ({ ranges, isNegated }: CharSet, char: string): boolean =>
  !isNegated && ranges.length === 1 && ranges[0]?.[0] === char && ranges[0][1] === char;

function pathAndAncestors(path: string): readonly string[] {
  const found: string[] = [];
  if (path.split('/').some((name) => name.length > nameCharsMax)) return found;
  for (let ancestor = path; ancestor !== '.'; ancestor = posix.dirname(ancestor)) found.push(ancestor);
  return found;
}
