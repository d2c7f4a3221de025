/** The size of the cache of translated texts. */
const cachedMax = 5_000;
const sentenceMax = 400;
/** Separators at which a sentence may be split into parts that are translated separately. */
const separators = ['; ', ': ', ', ', ' and ', ' or '] as const;
/** Decimal amounts such as “1.2 GiB” and “30.1 MiB/s”. */
const amounts = /(\d)\.(\d+ (?:[KMGT]iB|s|h)\b)/g;
/** Text that needs no translation: names (quoted or without spaces), lists of names, paths and amounts. */
const languageNeutral =
  /^(?:\S+(?:, \S+)*)?$|^“[^”]*”$|^(?:[~/]|[A-Z]:\\).*$|^[\d.,]+ ?(?:B|[KMGT]iB|ms|s|min|h|%)(?:\/s)?(?: \d+ (?:s|min|h))?$/;

/** A pattern with less fixed text, such as `{1} of {2}`, matches too much, so its placeholders accept only names and amounts. */
const specificCharsMin = 15;
/** In a pattern with less fixed text than this, a placeholder may not contain separators either. */
const compoundCharsMin = 10;

const wordsIn = /\p{L}+/gu;

interface Pattern {
  readonly text: string;
  readonly expression: RegExp;
  /** The pattern's longest whole word; empty if every word touches a placeholder. */
  readonly word: string;
  readonly weight: number;
  readonly holes: number;
  /** The placeholders after a colon, bracket or quotation mark, which may hold quoted text in any language. */
  readonly quoted: ReadonlySet<number>;
}

/**
 * Translates the node's English sentences by matching them against patterns. In an English pattern, `{1}` matches any text. In
 * the translation, `{1}` inserts that text unchanged, and `<1>` translates it first. A sentence that cannot be translated
 * completely stays English.
 */
export class SentenceTranslator {
  readonly #dictionary: Readonly<Record<string, string>>;
  readonly #decimalSign: string;
  /** Patterns indexed by their longest word, because trying all of them is too slow for long lists. */
  readonly #patterns: ReadonlyMap<string, readonly Pattern[]>;
  readonly #cache = new Map<string, string>();
  /** Memoises the parts of the current sentence, since different splits produce the same part. */
  readonly #parts = new Map<string, string | null>();

  /** `decimalSign` replaces the decimal point in amounts. */
  constructor(words: Readonly<Record<string, string>>, decimalSign = '.') {
    this.#dictionary = words;
    this.#decimalSign = decimalSign;
    const patterns = Object.entries(words)
      .filter(([english]) => english.includes('{1}'))
      .map(([english, text]) => patternOf(english, text));
    this.#patterns = Map.groupBy(patterns, ({ word }) => word);
  }

  translate(text: string): string {
    const known = this.#cache.get(text);
    if (known !== undefined) return known;
    const found = sentencesIn(text)
      .map((sentence) => this.#sentence(sentence) ?? sentence)
      .join(' ')
      .replaceAll(amounts, `$1${this.#decimalSign}$2`);
    if (this.#cache.size >= cachedMax) this.#cache.clear();
    this.#cache.set(text, found);
    return found;
  }

  #sentence(text: string): string | null {
    // Skein's own sentences are shorter; this one comes from a task's output.
    if (text.length > sentenceMax) return null;
    this.#parts.clear();
    return this.#find(text) ?? this.#quoting(text);
  }

  /** Returns null if there is no translation. */
  #find(text: string): string | null {
    const known = this.#parts.get(text);
    if (known !== undefined) return known;
    const words = text.trim();
    const found = words === '' ? '' : (this.#whole(words) ?? this.#variant(words) ?? this.#joined(words));
    const spaced = found === null ? null : text.replace(words, () => found);
    this.#parts.set(text, spaced);
    return spaced;
  }

  #whole(text: string): string | null {
    const same = this.#dictionary[text];
    if (same !== undefined) return same;
    // Try the most specific pattern first.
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
      const isFree = quoted.has(at) || languageNeutral.test(hole);
      if (!isFree && weight < compoundCharsMin && /[:;,] | \(/.test(hole)) return null;
      if (text.includes(`<${at + 1}>`)) return this.#part(hole) ?? (quoted.has(at) ? hole : null);
      return isFree || (weight >= specificCharsMin && !/[:;,] /.test(hole)) ? hole : null;
    });
    if (parts.includes(null)) return null;
    return text.replaceAll(/[{<](\d)[}>]/g, (_, number: string) => parts[Number(number) - 1] ?? '');
  }

  #part(text: string): string | null {
    return this.#find(text) ?? (languageNeutral.test(text) ? text : null);
  }

  /** Retries without the final full stop, or with a lower-case first letter. */
  #variant(text: string): string | null {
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
    for (const separator of separators) {
      const at = text.indexOf(separator);
      if (at < 0) continue;
      const before = this.#part(text.slice(0, at));
      const after = this.#part(text.slice(at + separator.length));
      const between = separator.replace(/\w+/, (word) => this.#dictionary[word] ?? word);
      if (before !== null && after !== null) return `${before}${between}${after}`;
    }
    return this.#bracketed(text) ?? this.#named(text);
  }

  /** Splits at brackets, as in “least busy of 3 machines (4 of 12 slots used)”. */
  #bracketed(text: string): string | null {
    const parts = /^(.+?) \((.+)\)(.*)$/s.exec(text)?.slice(1);
    const [before, inside, after] = parts?.map((part) => this.#part(part)) ?? [null];
    return before === null || inside === null || after === null ? null : `${before} (${inside})${after}`;
  }

  /** Translates only the part before a colon and keeps the quoted rest, as in “running on attic, 18 %: frame 432”. */
  #quoting(text: string): string | null {
    const [, said = '', quoted = ''] = /^(.*?): (.*)$/s.exec(text) ?? [];
    const found = said === '' ? null : this.#find(said);
    return found === null ? null : `${found}: ${quoted}`;
  }

  /** Keeps a leading name or amount and translates the rest, as in “attic sleeps” or “1.2 GiB are in use”. */
  #named(text: string): string | null {
    for (let at = text.indexOf(' '); at >= 0; at = text.indexOf(' ', at + 1)) {
      if (!languageNeutral.test(text.slice(0, at))) continue;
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
