/** A POSIX locale decides how programs sort text, and how they read and write numbers and dates. */

/** The variables that choose a locale, such as `LANG` and `LC_NUMERIC`. */
export type Locale = Readonly<Record<string, string>>;

export const localeCharsMax = 64;
/** More than the C library of Linux has. */
export const installedLocalesMax = 1_000;

const categories = ['CTYPE', 'COLLATE', 'NUMERIC', 'MONETARY', 'TIME', 'MESSAGES'];
const gnuCategories = ['PAPER', 'NAME', 'ADDRESS', 'TELEPHONE', 'MEASUREMENT', 'IDENTIFICATION'];

export const localeVariables: readonly string[] = [
  'LANG',
  'LANGUAGE',
  ...['ALL', ...categories, ...gnuCategories].map((category) => `LC_${category}`),
];

/** The C library would take a path too, and load files from there. */
const isLocaleValue = (value: string): boolean => value.length <= localeCharsMax && /^\w[\w.@:-]*$/.test(value);

/** The locale that an environment sets. Whatever else it has is left out, so another machine may have written it. */
export const localeIn = (env: Readonly<Record<string, string | undefined>>): Locale =>
  Object.fromEntries(
    localeVariables.flatMap((name) => {
      const value = env[name] ?? '';
      return isLocaleValue(value) ? [[name, value]] : [];
    }),
  );

/** One spelling for each locale: the C library treats `de_DE.utf8` and `de_DE.UTF-8` alike. */
export const canonicalLocaleName = (name: string): string =>
  name.replace(/(?<=\.)[^@]+/, (codeset) => {
    const plain = codeset.replaceAll(/[\W_]/g, '').toUpperCase();
    return plain === 'UTF8' ? 'UTF-8' : plain;
  });

/** Whether it follows no language's rules. Every machine has such a locale. */
export const isNeutralLocale = (name: string): boolean => /^(C|POSIX|C\.UTF-8)$/.test(canonicalLocaleName(name));

/** The canonical names of the locales that a machine must have installed. `LANGUAGE` only lists translations. */
export function neededLocales({ LANGUAGE: _translations, ...locale }: Locale): string[] {
  const names = locale['LC_ALL'] === undefined ? Object.values(locale) : [locale['LC_ALL']];
  return [...new Set(names.filter((name) => !isNeutralLocale(name)).map(canonicalLocaleName))];
}

/** Those of a job's locales that a machine does not have. A machine that has not said which it has lacks all. */
export const missingLocales = (
  job: { readonly locales?: readonly string[] | undefined },
  machine: { readonly locales?: readonly string[] | undefined } | null | undefined,
): readonly string[] => job.locales?.filter((name) => machine?.locales?.includes(name) !== true) ?? [];
