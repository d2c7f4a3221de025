import { nodeMessages, type NodeMessageId, type NodeMessages } from './english/node/messages.ts';
import { reworded } from './english/node/reworded.ts';
import { MessageParser, type ParsedMessage } from './message-parser.ts';
import type { Wording } from './message.ts';

/** Skein's own messages are shorter. */
const messageCharsMax = 700;
const cachedMax = 5_000;
const sentencesPerMessageMax = 6;
/** Not within quotation marks, and not after the number in a file name such as `01. Intro.mp3`. */
const sentenceBreak = /(?<=\S[.!?]) (?=\S)(?![^“]*”)(?!(?<=\d\. )[^.:]+\.\w{2,4}\b)/;
/** What the node joins lists of messages with. */
const separators = ['; ', ': ', ', ', ' and ', ' or '] as const;
/** A value that is a decimal amount, such as “1.2 GiB” or “30.1 MiB/s”. */
const amount = /^(\d+)\.(\d+ (?:[KMGT]iB(?:\/s)?|s|h))$/;
/** Text that needs no translation: names (quoted or without spaces), lists of names, paths and amounts. */
const languageNeutral =
  /^(?:\S+(?:, \S+)*)?$|^“[^”]*”$|^(?:[~/]|[A-Z]:\\).*$|^[\d.,]+ ?(?:B|[KMGT]iB|ms|s|min|h|%)(?:\/s)?(?: \d+ (?:s|min|h))?$/;
/** A message with less fixed text, such as `{bytes} of {total}`, fits too much, so its values must be names or amounts. */
const specificCharsMin = 15;
/** In a message with less fixed text than this, a nested message may not contain separators either. */
const compoundCharsMin = 10;

/**
 * Translates a `storedText` by matching it against the English catalog. A sentence that cannot be translated completely
 * stays English.
 */
export class TextMatcher {
  readonly #parser = new MessageParser<NodeMessageId>(nodeMessages, reworded);
  readonly #catalog: NodeMessages;
  readonly #fill: Wording['message'];
  readonly #decimalSign: string;
  /** Also holds the parts of texts, since different splits produce the same part. Null means no translation. */
  readonly #cache = new Map<string, string | null>();

  constructor(catalog: NodeMessages, fill: Wording['message'], decimalSign: string) {
    this.#catalog = catalog;
    this.#fill = fill;
    this.#decimalSign = decimalSign;
  }

  translate(text: string): string {
    if (this.#cache.size > cachedMax) this.#cache.clear();
    return this.#sentences(text);
  }

  /** A message can have several sentences, so each step takes the longest run of sentences that is one message. */
  #sentences(text: string): string {
    const sentences = text.split(sentenceBreak);
    const result: string[] = [];
    for (let from = 0; from < sentences.length;) {
      let to = Math.min(sentences.length, from + sentencesPerMessageMax);
      while (to > from + 1 && this.#find(sentences.slice(from, to).join(' ')) === null) to -= 1;
      const run = sentences.slice(from, to).join(' ');
      result.push(this.#find(run) ?? this.#beforeColon(run) ?? run);
      from = to;
    }
    return result.join(' ');
  }

  #find(text: string): string | null {
    if (text.length > messageCharsMax) return null;
    const known = this.#cache.get(text);
    if (known !== undefined) return known;
    const trimmed = text.trim();
    const found = trimmed === '' ? '' : (this.#message(trimmed) ?? this.#composed(trimmed));
    const spaced = found === null ? null : text.replace(trimmed, () => found);
    this.#cache.set(text, spaced);
    return spaced;
  }

  #plain(value: string): string {
    return value.replace(amount, `$1${this.#decimalSign}$2`);
  }

  #message(text: string): string | null {
    const isOneSentence = !sentenceBreak.test(text);
    for (const message of this.#parser.parse(text)) {
      // A value must not swallow the sentences that follow its message.
      if (!isOneSentence && !/[.!?](?: |\{)|\} [A-Z]/.test(message.template.literals.join('{}'))) continue;
      const values = this.#translateValues(message);
      if (values !== null) return this.#fill(message.id, values);
    }
    return null;
  }

  /** Returns null if a value is implausible, which means that the text is some other message. */
  #translateValues({ id, values, template }: ParsedMessage<NodeMessageId>): Record<string, string> | null {
    const result: Record<string, string> = {};
    for (const [at, name] of template.names.entries()) {
      const value = values[name] ?? '';
      // After a colon, bracket, quotation mark or full stop, there may be text of any origin.
      const isQuoted = /(: |\(|“|\. ?)$/.test(template.literals[at] ?? '');
      const isFree = isQuoted || languageNeutral.test(value);
      if (!isFree && template.fixedLength < compoundCharsMin && /\w[:;,] | \(/.test(value)) return null;
      if (this.#catalog[id].includes(`<t>{${name}}</t>`)) {
        const nested = this.#part(value) ?? (isQuoted || value.endsWith('.') ? this.#sentences(value) : null);
        if (nested === null) return null;
        result[name] = nested;
      } else if (
        isFree ||
        (template.fixedLength >= specificCharsMin && !/[:;,] /.test(value) && !sentenceBreak.test(value))
      )
        result[name] = this.#plain(value);
      else return null;
    }
    return result;
  }

  #part(text: string): string | null {
    return this.#find(text) ?? (languageNeutral.test(text) ? this.#plain(text) : null);
  }

  /** Translates a sentence that the node composed of messages, names and punctuation. */
  #composed(text: string): string | null {
    if (sentenceBreak.test(text)) return null;
    return this.#asSentence(text) ?? this.#list(text) ?? this.#bracketed(text) ?? this.#afterName(text);
  }

  /** A message that was given a full stop or a capital letter. */
  #asSentence(text: string): string | null {
    if (/[\w)]\.$/.test(text)) {
      const found = this.#find(text.slice(0, -1));
      return found === null ? null : `${found}.`;
    }
    const first = text.slice(0, 1);
    if (first === first.toLowerCase()) return null;
    const found = this.#message(first.toLowerCase() + text.slice(1));
    return found === null ? null : found.slice(0, 1).toUpperCase() + found.slice(1);
  }

  #list(text: string): string | null {
    for (const separator of separators) {
      const at = text.indexOf(separator);
      if (at < 0) continue;
      const before = this.#part(text.slice(0, at));
      const after = this.#part(text.slice(at + separator.length));
      if (before !== null && after !== null) return `${before}${this.#find(separator) ?? separator}${after}`;
    }
    return null;
  }

  /** As in “least busy of 3 machines (4 of 12 slots used)”. */
  #bracketed(text: string): string | null {
    const parts = /^(.+?) \((.+)\)(.*)$/s.exec(text)?.slice(1);
    const [before, inside, after] = parts?.map((part) => this.#part(part)) ?? [null];
    return before === null || inside === null || after === null ? null : `${before} (${inside})${after}`;
  }

  /** As in “attic runs on battery”. */
  #afterName(text: string): string | null {
    for (let at = text.indexOf(' '); at >= 0; at = text.indexOf(' ', at + 1)) {
      if (!languageNeutral.test(text.slice(0, at))) continue;
      const after = this.#message(text.slice(at + 1));
      if (after !== null) return `${text.slice(0, at)} ${after}`;
    }
    return null;
  }

  /** Keeps a program's own text after a colon, as in “running on attic, 18 %: frame 432”. */
  #beforeColon(text: string): string | null {
    const at = text.indexOf(': ');
    const found = at > 0 ? this.#find(text.slice(0, at)) : null;
    return found === null ? null : found + text.slice(at);
  }
}
