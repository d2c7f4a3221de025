/** More texts than a window shows in a while. */
const knownMax = 5_000;
const sentenceMax = 400;
/** What joins parts that have each been said by somebody else. */
const joints = ['; ', ': ', ', ', ' and ', ' or '] as const;
/** “1.2 GiB”, “30.1 MiB/s”. */
const amounts = /(\d)\.(\d+ (?:[KMGT]iB|s|h)\b)/g;
/** Names, which have no spaces or are quoted, lists of them, paths and amounts: they are the same in every language. */
const needsNoWords =
  /^(?:\S+(?:, \S+)*)?$|^“[^”]*”$|^(?:[~/]|[A-Z]:\\).*$|^[\d.,]+ ?(?:B|[KMGT]iB|ms|s|min|h|%)(?:\/s)?(?: \d+ (?:s|min|h))?$/;

/** Patterns with fewer letters, such as `{1} of {2}`, would fit whatever is said: only names and amounts fill their holes. */
const tellingLeast = 15;
/** And with still fewer, only what has no parts of its own. */
const joiningLeast = 10;

const wordsIn = /\p{L}+/gu;

interface Pattern {
  readonly text: string;
  readonly expression: RegExp;
  /** The longest one that is always there; empty where a hole touches them all. */
  readonly word: string;
  readonly weight: number;
  readonly holes: number;
  /** The holes after a colon, a bracket or a quotation mark: what the system, a program or a person has said may stand there, in any language. */
  readonly quoted: ReadonlySet<number>;
}

/**
 * Translates finished sentences by the patterns that they were made of. In the English, `{1}` stands for anything; in the
 * translation, `{1}` is that as it is, such as a name, and `<1>` is words that are translated in their turn. A sentence that
 * cannot be translated whole stays as it is.
 */
export class Sentences {
  readonly #words: Readonly<Record<string, string>>;
  readonly #decimalSign: string;
  /** By a word that each needs: to try them all would take longer than to draw the list that they are in. */
  readonly #patterns: ReadonlyMap<string, readonly Pattern[]>;
  readonly #known = new Map<string, string>();
  /** Parts of the text at hand: the same part comes up in many ways to cut it. */
  readonly #parts = new Map<string, string | null>();

  /** `decimalSign` stands where the English has a point. */
  constructor(words: Readonly<Record<string, string>>, decimalSign = '.') {
    this.#words = words;
    this.#decimalSign = decimalSign;
    const patterns = Object.entries(words)
      .filter(([english]) => english.includes('{1}'))
      .map(([english, text]) => patternOf(english, text));
    this.#patterns = Map.groupBy(patterns, ({ word }) => word);
  }

  translate(text: string): string {
    const known = this.#known.get(text);
    if (known !== undefined) return known;
    const found = sentencesIn(text)
      .map((sentence) => this.#sentence(sentence) ?? sentence)
      .join(' ')
      .replaceAll(amounts, `$1${this.#decimalSign}$2`);
    if (this.#known.size >= knownMax) this.#known.clear();
    this.#known.set(text, found);
    return found;
  }

  #sentence(text: string): string | null {
    // Nobody makes longer ones; programs may.
    if (text.length > sentenceMax) return null;
    this.#parts.clear();
    return this.#find(text) ?? this.#quoting(text);
  }

  /** Null for what nobody has translated. */
  #find(text: string): string | null {
    const known = this.#parts.get(text);
    if (known !== undefined) return known;
    const words = text.trim();
    const found = words === '' ? '' : (this.#whole(words) ?? this.#otherwiseWritten(words) ?? this.#joined(words));
    const spaced = found === null ? null : text.replace(words, () => found);
    this.#parts.set(text, spaced);
    return spaced;
  }

  #whole(text: string): string | null {
    const same = this.#words[text];
    if (same !== undefined) return same;
    // The more a pattern says, the less can be meant by it.
    const patterns = [...new Set(['', ...(text.match(wordsIn) ?? [])])]
      .flatMap((word) => this.#patterns.get(word) ?? [])
      .sort((left, right) => right.weight - left.weight || right.holes - left.holes);
    for (const pattern of patterns) {
      const holes = pattern.expression.exec(text);
      const found = holes === null ? null : this.#fill(pattern, holes);
      if (found !== null) return found;
    }
    return null;
  }

  #fill({ text, weight, quoted }: Pattern, [, ...holes]: readonly string[]): string | null {
    const parts = holes.map((hole, at) => {
      const isFree = quoted.has(at) || needsNoWords.test(hole);
      if (!isFree && weight < joiningLeast && /[:;,] | \(/.test(hole)) return null;
      if (text.includes(`<${at + 1}>`)) return this.#part(hole) ?? (quoted.has(at) ? hole : null);
      return isFree || (weight >= tellingLeast && !/[:;,] /.test(hole)) ? hole : null;
    });
    if (parts.includes(null)) return null;
    return text.replaceAll(/[{<](\d)[}>]/g, (_, number: string) => parts[Number(number) - 1] ?? '');
  }

  #part(text: string): string | null {
    return this.#find(text) ?? (needsNoWords.test(text) ? text : null);
  }

  /** The same words as a sentence of their own, or within another. */
  #otherwiseWritten(text: string): string | null {
    if (/\w\.$/.test(text)) {
      const found = this.#find(text.slice(0, -1));
      return found === null ? null : `${found}.`;
    }
    const first = text.slice(0, 1);
    if (first === first.toLowerCase()) return null;
    const found = this.#whole(first.toLowerCase() + text.slice(1));
    return found === null ? null : found.slice(0, 1).toUpperCase() + found.slice(1);
  }

  #joined(text: string): string | null {
    for (const joint of joints) {
      const at = text.indexOf(joint);
      if (at < 0) continue;
      const before = this.#part(text.slice(0, at));
      const after = this.#part(text.slice(at + joint.length));
      const between = joint.replace(/\w+/, (word) => this.#words[word] ?? word);
      if (before !== null && after !== null) return `${before}${between}${after}`;
    }
    return this.#bracketed(text) ?? this.#named(text);
  }

  /** “least busy of 3 machines (4 of 12 slots used)”. */
  #bracketed(text: string): string | null {
    const parts = /^(.+?) \((.+)\)(.*)$/s.exec(text)?.slice(1);
    const [before, inside, after] = parts?.map((part) => this.#part(part)) ?? [null];
    return before === null || inside === null || after === null ? null : `${before} (${inside})${after}`;
  }

  /** “running on attic, 18 %: frame 432”: after a colon, a program or a person may have said it. */
  #quoting(text: string): string | null {
    const [, said = '', quoted = ''] = /^(.*?): (.*)$/s.exec(text) ?? [];
    const found = said === '' ? null : this.#find(said);
    return found === null ? null : `${found}: ${quoted}`;
  }

  /** “attic sleeps”, “1.2 GiB are in use”. */
  #named(text: string): string | null {
    for (let at = text.indexOf(' '); at >= 0; at = text.indexOf(' ', at + 1)) {
      if (!needsNoWords.test(text.slice(0, at))) continue;
      const after = this.#whole(text.slice(at + 1));
      if (after !== null) return `${text.slice(0, at)} ${after}`;
    }
    return null;
  }
}

export const sentencesIn = (text: string): readonly string[] => text.split(/(?<=\S[.!?]) (?=\S)/);

function patternOf(english: string, text: string): Pattern {
  const pieces = english.split(/\{\d\}/);
  const expression = new RegExp(`^${pieces.map(escaped).join('(.*?)')}$`, 's');
  const whole = english.match(/(?<![\p{L}}])\p{L}+(?![\p{L}{])/gu) ?? [];
  const word = whole.reduce((longest, each) => (each.length > longest.length ? each : longest), '');
  const quoted = new Set(pieces.flatMap((each, at) => (/(: |\(|“)$/.test(each) ? [at] : [])));
  return { text, expression, word, quoted, weight: pieces.join('').length, holes: pieces.length - 1 };
}

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
