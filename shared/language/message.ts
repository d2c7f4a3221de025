/** What the node tells users, as values. They become text only where they leave it: see `render`. */
import { nodeMessages, type NodeMessageId } from './english/node/messages.ts';

export type MessageForm =
  | { readonly type: 'catalog'; readonly id: NodeMessageId; readonly values: Readonly<Record<string, Text | number>> }
  | { readonly type: 'list'; readonly parts: readonly (Text | number)[]; readonly separator: string }
  | { readonly type: 'amount'; readonly digits: string; readonly unit: string }
  | { readonly type: 'capitalized'; readonly of: Text }
  | { readonly type: 'stored'; readonly text: string };

/** Never empty, so `text === ''` works. Compare two texts with `isSameText`. */
export interface Message {
  readonly form: MessageForm;
}

/** A string is shown as it is, in every language: a name, a user's text, a program's output. */
export type Text = Message | string;

/** Logs, records and requests are JSON, and get English. `Message` hides both methods, so that the linter reports any other conversion. */
class MessageValue implements Message {
  readonly form: MessageForm;

  constructor(form: MessageForm) {
    this.form = form;
  }

  toJSON(): string {
    return renderText(this, plainEnglish);
  }

  toString(): string {
    return this.toJSON();
  }
}

export const messageOf = (form: MessageForm): Message => new MessageValue(form);
export const isMessage = (value: unknown): value is Message => value instanceof MessageValue;
export const isText = (value: unknown): value is Text => typeof value === 'string' || isMessage(value);

/** The separator may be a word, as in `' and '`. */
export const joined = (parts: readonly (Text | number)[], separator: string): Text =>
  parts.every((part) => part === '') && (separator === '' || parts.length < 2)
    ? ''
    : messageOf({ type: 'list', parts: [...parts], separator });

export const sentences = (...parts: readonly (Text | undefined)[]): Text =>
  joined(
    parts.flatMap((part) => part || []),
    ' ',
  );

/** A template tag that puts punctuation around messages and names. Words belong in the catalog. */
export const phrase = (literals: TemplateStringsArray, ...values: readonly (Text | number)[]): Text =>
  joined(
    literals.flatMap((literal, at) => [literal, values[at] ?? '']).filter((part) => part !== ''),
    '',
  );

/** A number with a unit that is the same in all languages; only the decimal sign differs. */
export const amount = (digits: number | string, unit: string): Message =>
  messageOf({ type: 'amount', digits: String(digits), unit });

export const capitalized = (text: Text): Text => text && messageOf({ type: 'capitalized', of: text });

/** A message that exists only as English text, because it was stored or comes from an older release. */
export const storedText = (text: Text): Text =>
  typeof text === 'string' && text !== '' ? messageOf({ type: 'stored', text }) : text;

/** How messages read for one audience. */
export interface Wording {
  readonly decimalSign: string;
  message(id: NodeMessageId, values: Readonly<Record<string, string>>): string;
  /** A single word, such as a state or the separator of a list. */
  word(english: string): string;
  stored(english: string): string;
}

export const fillTemplate = (template: string, valueOf: (name: string) => string): string =>
  template.replaceAll(/\{(\w+)\}/g, (_, name: string) => valueOf(name));

/** The wording of the log, the network and the API. It uses no locale data, so every machine produces the same text. */
export const plainEnglish: Wording = {
  decimalSign: '.',
  message: (id, values) => fillTemplate(nodeMessages[id], (name) => String(values[name])),
  word: (word) => word,
  stored: (text) => text,
};

function renderText(text: Text | number, wording: Wording): string {
  if (!isMessage(text)) return String(text);
  const { form } = text;
  switch (form.type) {
    case 'catalog':
      return wording.message(
        form.id,
        mapValues(form.values, (value) => renderText(value, wording)),
      );
    case 'list':
      return form.parts.map((part) => renderText(part, wording)).join(wording.word(form.separator));
    case 'amount':
      return `${form.digits.replace('.', wording.decimalSign)} ${form.unit}`.trimEnd();
    case 'capitalized':
      return renderText(form.of, wording).replace(/^./, (first) => first.toUpperCase());
    case 'stored':
      return wording.stored(form.text);
  }
}

export const mapValues = <From, To>(
  record: Readonly<Record<string, From>>,
  change: (value: From, name: string) => To,
): Record<string, To> => Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value, name)]));

/** Replaces each message in arrays and plain objects. Only what contains one is copied, and no string is examined. */
export function mapMessages(value: unknown, change: (message: Message) => unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (isMessage(value)) return change(value);
  if (Array.isArray(value)) {
    const items = value.map((item) => mapMessages(item, change));
    return items.every((item, at) => item === value[at]) ? value : items;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  let copy: Record<string, unknown> | undefined;
  for (const name of Object.keys(value)) {
    const field = (value as Record<string, unknown>)[name];
    const changed = mapMessages(field, change);
    if (changed !== field) (copy ??= { ...value })[name] = changed;
  }
  return copy ?? value;
}

type Opaque =
  | string
  | number
  | boolean
  | Uint8Array
  | ReadonlyMap<unknown, unknown>
  | ReadonlySet<unknown>
  | ((...args: never) => unknown);

export type Rendered<Value> = Value extends Message
  ? string
  : Value extends Opaque
    ? Value
    : Value extends object
      ? { [Name in keyof Value]: Rendered<Value[Name]> }
      : Value;

/** Marks the strings of the API that are rendered from messages. */
export type RenderedText = string & { readonly isRendered: true };

/** A type of the API as the services produce it. */
export type Unrendered<Value> = Value extends RenderedText
  ? Message
  : Value extends Opaque
    ? Value
    : Value extends object
      ? { [Name in keyof Value]: Unrendered<Value[Name]> }
      : Value;

/** Turns a message into text, or all messages in a document. */
export const render = <Value>(value: Value, wording: Wording): Rendered<Value> =>
  mapMessages(value, (message) => renderText(message, wording)) as Rendered<Value>;

export const english = <Value>(value: Value): Rendered<Value> => render(value, plainEnglish);

export const isSameText = (one: Text | null | undefined, other: Text | null | undefined): boolean =>
  one === other || english(one) === english(other);

export const distinctTexts = (texts: Iterable<Text>): Text[] => [
  ...new Map([...texts].map((text) => [english(text), text])).values(),
];
