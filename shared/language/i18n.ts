import { IntlMessageFormat, type Formatters } from 'intl-messageformat';
import { messages as english, type MessageId, type Messages } from './english/messages.ts';
import type { Language } from './languages.ts';
import { type NodeMessages, nodeMessages } from './english/node/messages.ts';
import { NodeTranslator } from './node-translator.ts';
import { inWindow } from './english/node/in-window.ts';
import { reworded } from './english/node/reworded.ts';
import { fillTemplate } from './message-table.ts';
import { withFieldLabels } from './field-labels.ts';

export interface Translation {
  readonly language: Language;
  readonly quotationMarks: readonly [string, string];
  /** The texts of the window and the desktop app, by message id. */
  readonly messages: Messages;
  /** The messages that the node sends in English, by message id. */
  readonly nodeMessages: NodeMessages;
  /** The texts of the recipes that ship with Skein. Their English is in the job files. */
  readonly recipes: Readonly<Record<string, string>>;
  /** The lower-case words of times that users type, each with its English equivalent. */
  readonly typed: Readonly<Record<string, string>>;
}

type Values = Readonly<Record<string, string | number>>;

let locale = 'en';
let translation: Translation | null = null;
let nodeTranslator: NodeTranslator | null = null;
let formatters = createFormatters('en');
/** Long lists render the same message thousands of times, so each message is parsed only once. */
const parsed = new Map<string, IntlMessageFormat>();

/** Selects the language; null means English. Call it before loading any view, because many texts are module constants. */
export function setLanguage(userLocale: string, chosen: Translation | null): void {
  locale = userLocale;
  translation = chosen;
  nodeTranslator =
    chosen === null
      ? null
      : new NodeTranslator(
          chosen.nodeMessages,
          (...message) => format(...withFieldLabels(chosen, ...message)),
          (0.5).toLocaleString(locale).slice(1, 2),
        );
  formatters = createFormatters(chosen?.language ?? 'en');
  parsed.clear();
}

export const isTranslating = (): boolean => translation !== null;

/** The locale for dates and numbers. */
export const currentLocale = (): string => locale;

/** Formats a message in the user's language. A plain `{placeholder}` inserts a number as it is, without separators. */
export const t = (id: MessageId, values?: Values): string => format((translation?.messages ?? english)[id], values);

function format(source: string, values?: Values): string {
  let message = parsed.get(source);
  if (message === undefined) {
    message = new IntlMessageFormat(source, locale, {}, { formatters, ignoreTag: true });
    parsed.set(source, message);
  }
  return String(message.format(values));
}

/** Translates a sentence that the node sent in English. It stays English if there is no translation. */
export const translated = (text: string): string => nodeTranslator?.translate(text) ?? withoutCommands(text);

let windowWording: NodeTranslator | undefined;

function withoutCommands(text: string): string {
  if (!/skein |(?:^| )--/.test(text)) return text;
  windowWording ??= new NodeTranslator(
    { ...nodeMessages, ...reworded, ...inWindow },
    (...message) => {
      const [template, values] = withFieldLabels({ messages: english, quotationMarks: ['“', '”'] }, ...message);
      return fillTemplate(template, (name) => values[name] ?? '');
    },
    '.',
  );
  return windowWording.translate(text);
}

export const recipeTranslation = (id: string): string | undefined => translation?.recipes[id];

/** Converts a typed time, such as “morgen 7:00” or “24.12.2026 18:00”, to the English that the node parses. */
export const toEnglishTime = (text: string): string =>
  text
    .replaceAll(/(\d{1,2})\.(\d{1,2})\.(\d{4})/g, (_, day: string, month: string, year: string) =>
      [year, month.padStart(2, '0'), day.padStart(2, '0')].join('-'),
    )
    .replaceAll(/\p{L}+/gu, (word) => translation?.typed[word.toLowerCase()] ?? word)
    .replaceAll(/\s+/g, ' ')
    .trim();

/** Plural forms follow the language of the text, not the locale: a user in France reads “0 tasks”, with French digit grouping. */
function createFormatters(language: Language): Formatters {
  return {
    getNumberFormat: cachedByOptions((options) => new Intl.NumberFormat(locale, options)),
    getDateTimeFormat: cachedByOptions((options) => new Intl.DateTimeFormat(locale, options)),
    getPluralRules: cachedByOptions((options) => new Intl.PluralRules(language, options)),
  };
}

function cachedByOptions<Format>(create: (options: object) => Format): (locales: unknown, options?: object) => Format {
  const cache = new Map<string, Format>();
  return (_, options = {}) => {
    const key = JSON.stringify(options);
    const format = cache.get(key) ?? create(options);
    cache.set(key, format);
    return format;
  };
}
