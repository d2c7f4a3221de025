import { IntlMessageFormat, type Formatters } from 'intl-messageformat';
import type { Language } from './languages.ts';

export type IcuValues = Readonly<Record<string, string | number>>;

export function createIcuFormat(locale: string, language: Language): (source: string, values?: IcuValues) => string {
  const formatters = createFormatters(locale, language);
  // Long lists render the same message thousands of times, so each is parsed only once.
  const parsed = new Map<string, IntlMessageFormat>();
  return (source, values) => {
    const message = parsed.get(source) ?? new IntlMessageFormat(source, locale, {}, { formatters, ignoreTag: true });
    parsed.set(source, message);
    return String(message.format(values));
  };
}

/** Plural forms follow the language of the text, not the locale: a user in France reads “0 tasks”, with French digit grouping. */
function createFormatters(locale: string, language: Language): Formatters {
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
