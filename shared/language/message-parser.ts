/** A message and the values that, formatted in English, give the parsed text. */
export interface ParsedMessage<Id> {
  readonly id: Id;
  readonly values: Readonly<Record<string, string>>;
  readonly template: Template;
}

interface Template {
  /** The fixed text around the placeholders: one more entry than `names`. */
  readonly literals: readonly string[];
  readonly names: readonly string[];
  /** The length of the fixed text. The longer it is, the less likely an accidental match. */
  readonly fixedLength: number;
}

/** Bounds the work for a text that contains a template's separators many times. */
const splitsMax = 40;

/** The inverse of `msg`: recovers the id and values of a message that arrived as English text. */
export class MessageParser<Id extends string> {
  /** Indexed by the template's longest word, because trying all templates is too slow for long lists. */
  readonly #byWord = new Map<string, { readonly id: Id; readonly template: Template }[]>();

  constructor(...catalogs: readonly Readonly<Partial<Record<Id, string>>>[]) {
    for (const [id, text] of catalogs.flatMap((catalog) => Object.entries(catalog) as [Id, string][])) {
      const words = text.match(/(?<![\p{L}{}])\p{L}+(?![\p{L}{}])/gu) ?? [];
      const word = words.reduce((longest, each) => (each.length > longest.length ? each : longest), '');
      this.#byWord.set(word, [...(this.#byWord.get(word) ?? []), { id, template: templateOf(text) }]);
    }
  }

  /** Yields the ways to read `text` as one message, the most specific message first. */
  *parse(text: string): Generator<ParsedMessage<Id>> {
    const candidates = [...new Set(['', ...(text.match(/\p{L}+/gu) ?? [])])]
      .flatMap((word) => this.#byWord.get(word) ?? [])
      .filter(({ template }) => fits(text, template))
      .sort((left, right) => right.template.fixedLength - left.template.fixedLength);
    for (const { id, template } of candidates) {
      const [first = '', ...rest] = template.literals;
      for (const values of splitAt(rest, text.slice(first.length), { left: splitsMax }))
        yield { id, template, values: Object.fromEntries(template.names.map((name, at) => [name, values[at] ?? ''])) };
    }
  }
}

function templateOf(text: string): Template {
  const literals = text.split(/\{\w+\}/);
  return { literals, names: text.match(/(?<=\{)\w+(?=\})/g) ?? [], fixedLength: literals.join('').length };
}

const fits = (text: string, { literals }: Template): boolean =>
  text.startsWith(literals[0] ?? '') && text.endsWith(literals.at(-1) ?? '');

/** Yields the ways to cut `text` into one value before each of the literals, short values first. */
function* splitAt(literals: readonly string[], text: string, budget: { left: number }): Generator<string[]> {
  const [literal, ...rest] = literals;
  if (literal === undefined) {
    if (text === '') yield [];
  } else if (rest.length === 0) {
    if (text.endsWith(literal)) yield [text.slice(0, text.length - literal.length)];
  } else {
    for (let at = 0; at <= text.length && budget.left > 0; at++) {
      // Of two adjacent values, the second is an optional clause that starts with its own separator.
      const isBoundary = literal === '' ? /^[,;:.) ]?$/.test(text.charAt(at)) : text.startsWith(literal, at);
      if (!isBoundary) continue;
      budget.left -= 1;
      for (const values of splitAt(rest, text.slice(at + literal.length), budget)) yield [text.slice(0, at), ...values];
    }
  }
}
