/** The supported languages, with their native names. */
export const languages = { en: 'English', de: 'Deutsch' } as const;
export type Language = keyof typeof languages;

export const languageNames = Object.keys(languages) as readonly Language[];

/** The language and locale of a user. */
export interface Reading {
  readonly language: Language;
  /** The locale for dates and numbers. */
  readonly locale: string;
}

/** Returns the chosen language, else the first supported one among the user's preferences, else English. */
export function readersLanguage(locales: readonly string[], chosen: Language | null): Reading {
  const preferred = locales.flatMap(toLanguageTag);
  const languageOf = (locale: string): Language | undefined =>
    languageNames.find((language) => locale.toLowerCase().split('-')[0] === language);
  const language = chosen ?? preferred.map(languageOf).find((each) => each !== undefined);
  const locale = preferred.find((each) => languageOf(each) === language);
  return { language: language ?? 'en', locale: locale ?? language ?? 'en' };
}

/** Systems also report POSIX locales, such as `de_DE@euro` and `C.UTF-8`, which `Intl` refuses. */
function toLanguageTag(locale: string): string[] {
  try {
    return [new Intl.Locale(locale.replace(/[.@].*/, '').replaceAll('_', '-')).baseName];
  } catch {
    return [];
  }
}
