import { isNeutralLocale, localeIn, type Locale } from '../../../../shared/domain/locale.ts';
import { localesLevel } from '../../../core/levels/feature-levels.ts';
import type { Locales } from '../../../ports/locales.ts';
import type { Replica } from '../../replica/replica.ts';

/**
 * The locale that a job keeps. A caller without an environment, such as the window, has that of the session. Undefined on Windows
 * unless a shell sets one, since its programs follow the system's settings.
 */
export async function callerLocale(
  callerEnv: Readonly<Record<string, string>> | undefined,
  earlier: Locale | undefined,
  locales: Locales,
): Promise<Locale | undefined> {
  const locale =
    callerEnv === undefined ? (earlier ?? (await locales.ofSession())) : { ...earlier, ...localeIn(callerEnv) };
  // Terminals on a Mac set this name, which means the encoding and no language.
  const encoding = locale['LC_CTYPE'] === 'UTF-8' && { LC_CTYPE: 'C.UTF-8' };
  if (process.platform !== 'win32') return { ...(await locales.usable(locale)), ...encoding };
  return Object.keys(locale).length === 0 ? undefined : locale;
}

/** Workers of release 0.9 ignore a job's locale. They get as variables what users set for one command, such as `LC_ALL=C`. */
export function localeAsVariables(locale: Locale, replica: Pick<Replica, 'state'>): Locale {
  if (replica.state().levels.level >= localesLevel) return {};
  const isForCommand = ([name, value]: [string, string]): boolean =>
    name === 'LC_ALL' || (name === 'LANG' ? value === 'C' : isNeutralLocale(value));
  return Object.fromEntries(Object.entries(locale).filter(isForCommand));
}
