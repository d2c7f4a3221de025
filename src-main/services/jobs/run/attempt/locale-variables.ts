import { isNeutralLocale, localeIn, type Locale } from '../../../../../shared/domain/locale.ts';
import type { Locales } from '../../../../ports/locales.ts';
import { baseEnvironment } from './task-environment.ts';

/** The variables that give a task its submitter's locale, as far as this machine has it, in place of this machine's own. */
export async function localeVariablesFor(
  locale: Locale | undefined,
  locales: Locales,
  own = baseEnvironment,
): Promise<Locale> {
  if (locale === undefined) return {};
  const { LANG, LC_ALL } = own;
  return {
    ...(LANG !== undefined && !isNeutralLocale(LANG) && { LANG: locales.fallback }),
    // An empty variable counts as unset.
    ...(LC_ALL !== undefined && { LC_ALL: '' }),
    ...(await locales.usable(localeIn(locale))),
    // Older versions of macOS lack this locale.
    ...(locale['LC_CTYPE'] === 'C.UTF-8' && { LC_CTYPE: locales.fallback }),
  };
}
