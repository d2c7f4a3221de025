/**
 * The only way in which the node parses YAML. The library's `parseDocument` has no limits: it needs hundreds of bytes for each token, recurses
 * for each level, and takes quadratic time for many keys or aliases. So this drives the library's own stages, and counts between them.
 */
import {
  type Alias,
  Composer,
  type CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  Lexer,
  type LineCounter,
  type Node,
  Parser,
  type SchemaOptions,
  YAMLParseError,
} from 'yaml';
import { assert } from '../../../shared/assert.ts';
import { english, type Message } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/** A list may have an item for each task of the largest job that lists its tasks. */
const itemsMax = 100_000;
/** An item takes up to six tokens, such as spaces and line breaks. The surplus is for the rest of the file. */
const budget = { items: 1.1 * itemsMax, tokens: 6.6 * itemsMax };
/** The tokens that begin an item, each with about how many items' memory it takes. */
const itemWeights: Readonly<Record<string, number>> = { '-': 1, ',': 1, ':': 2, '?': 2, '[': 4, '{': 4 };
const depthMax = 16;
/** What aliases may add to a document. */
const copiesMax = { nodes: itemsMax, chars: 4 * 1_024 ** 2 };

/** A text exceeds a limit at this offset. */
export class YamlLimitError extends Error {
  readonly reason: Message;
  readonly offset: number;

  constructor(reason: Message, offset: number) {
    super(english(reason));
    this.reason = reason;
    this.offset = offset;
  }
}

interface YamlOptions extends Pick<SchemaOptions, 'schema'> {
  readonly lineCounter?: LineCounter;
  readonly allowsRepeatedKeys?: boolean;
}

/** Returns the document with its aliases replaced by their values. Syntax errors are in its `errors`. Throws a `YamlLimitError`. */
export function parseYaml(
  text: string,
  { schema = 'core', lineCounter, allowsRepeatedKeys }: YamlOptions = {},
): Document {
  checkLength(text);
  const composer = firstErrorComposer({ schema, uniqueKeys: false, logLevel: 'error' });
  const [document, second] = composer.compose(parseUpToDepth(text, lineCounter), true, text.length);
  assert(document !== undefined, 'the composer is told to make a document');
  if (second !== undefined)
    document.errors.push(
      new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', english(msg('yaml.severalDocuments'))),
    );
  const expansion = new Expansion(allowsRepeatedKeys === true ? [] : document.errors);
  expansion.expand(document.contents);
  return document;
}

/** Only the lexer runs here, so a refusal needs no memory. */
function checkLength(text: string): void {
  const used = { items: 0, tokens: 0 };
  for (const token of new Lexer().lex(text)) {
    used.tokens += 1;
    if (token.length === 1) used.items += itemWeights[token] ?? 0;
    if (used.items > budget.items || used.tokens > budget.tokens)
      throw new YamlLimitError(msg('yaml.tooLong', { max: itemsMax }), 0);
  }
}

/** Ends at the first token that fits nowhere. */
function* parseUpToDepth(text: string, lineCounter: LineCounter | undefined): Generator<CST.Token, undefined> {
  const parser = new Parser(lineCounter?.addNewLine);
  lineCounter?.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    const tokens = [...parser.next(lexeme)];
    yield* tokens;
    if (tokens.some(({ type }) => type === 'error')) break;
    // The stack also has the document, and the scalar that is being read.
    if (parser.stack.length > depthMax + 2) throw tooDeep(parser.offset);
  }
  yield* parser.end();
}

/**
 * A composer that keeps only its first error, and no warnings. Each takes a kilobyte with its stack trace, and a text may have one for every
 * character. The library has no option for that, so this wraps the method that collects them.
 */
function firstErrorComposer(options: ConstructorParameters<typeof Composer>[0]): Composer {
  const composer = new Composer(options);
  const collect = composer['onError'] as (...report: unknown[]) => void;
  let hasError = false;
  composer['onError'] = (source: unknown, code: string, message: string, isWarning?: boolean): void => {
    if (isWarning === true || hasError) return;
    hasError = true;
    collect(source, code, message);
  };
  return composer;
}

const tooDeep = (offset: number): Error => new YamlLimitError(msg('yaml.tooDeep', { max: depthMax }), offset);

/** The size of a value once its aliases are replaced. */
interface Size {
  nodes: number;
  chars: number;
  depth: number;
}

/** Replaces aliases and finds repeated keys, in one pass over a document. An alias without an anchor stays. */
class Expansion {
  readonly #errors: YAMLParseError[];
  /** An anchor has no size until its value has ended. */
  readonly #anchors = new Map<string, { readonly node: Node; size?: Size }>();
  readonly #copied = { nodes: 0, chars: 0 };

  constructor(errors: YAMLParseError[]) {
    this.#errors = errors;
  }

  /** Returns the value that takes the place of `value`. */
  expand(value: unknown): { readonly node: unknown; readonly size: Size } {
    const size = { nodes: 1, chars: isScalar(value) ? (value.source?.length ?? 0) : 0, depth: 0 };
    if (isAlias(value)) return this.#resolve(value) ?? { node: value, size };
    if (!isNode(value)) return { node: value, size };
    const anchor: { readonly node: Node; size?: Size } = { node: value };
    if (value.anchor !== undefined) this.#anchors.set(value.anchor, anchor);

    const expandChild = (child: unknown): unknown => {
      const expanded = this.expand(child);
      size.nodes += expanded.size.nodes;
      size.chars += expanded.size.chars;
      size.depth = Math.max(size.depth, expanded.size.depth + 1);
      return expanded.node;
    };
    const items: unknown[] = isCollection(value) ? value.items : [];
    for (const [index, item] of items.entries()) {
      if (isPair(item)) Object.assign(item, { key: expandChild(item.key), value: expandChild(item.value) });
      else items[index] = expandChild(item);
    }
    if (size.depth > depthMax) throw tooDeep(value.range?.[0] ?? 0);
    if (isMap(value)) this.#checkKeys(value.items.map(({ key }) => key));
    anchor.size = size;
    return { node: value, size };
  }

  #resolve({ source, range }: Alias): { readonly node: Node; readonly size: Size } | undefined {
    const anchor = this.#anchors.get(source);
    if (anchor === undefined) return undefined;
    // A value that contains its own alias has no end.
    const { node, size = { nodes: Infinity, chars: 0, depth: 0 } } = anchor;
    this.#copied.nodes += size.nodes;
    this.#copied.chars += size.chars;
    if (this.#copied.nodes > copiesMax.nodes || this.#copied.chars > copiesMax.chars)
      throw new YamlLimitError(msg('yaml.tooManyCopies'), range?.[0] ?? 0);
    return { node, size };
  }

  #checkKeys(keys: readonly unknown[]): void {
    const seen = new Set<unknown>();
    for (const key of keys.filter(isScalar)) {
      const [start = 0, end = 0] = key.range ?? [];
      if (seen.has(key.value))
        return void this.#errors.push(
          new YAMLParseError([start, end], 'DUPLICATE_KEY', english(msg('yaml.repeatedKey'))),
        );
      seen.add(key.value);
    }
  }
}
