/** The locales that this machine has, and the one of its user. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import {
  canonicalLocaleName,
  installedLocalesMax,
  isNeutralLocale,
  localeCharsMax,
  localeIn,
  type Locale,
} from '../../../shared/domain/locale.ts';
import type { Locales } from '../../ports/locales.ts';

const toolTimeoutMs = 10_000;
/** After this time, a locale that was installed meanwhile is noticed. */
const listLifetimeMs = 60_000;

/** Reads UTF-8, and has the numbers of the C locale. Older versions of macOS lack `C.UTF-8`. */
const fallbackLocale = process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8';

/** Null if the program is missing or fails. */
const outputOf = (program: string, args: readonly string[]): Promise<string | null> =>
  promisify(execFile)(program, args, { timeout: toolTimeoutMs }).then(
    ({ stdout }) => stdout.trim(),
    () => null,
  );

/** `de-DE` on Windows, or `de_DE@rg=chzzzz` and `zh-Hans_CN` on macOS. Undefined if it names no country. */
export function posixNameOf(systemName: string): string | undefined {
  const [, language, country] = /^([a-z]{2,3})(?:[-_][A-Z][a-z]{3})?[-_]([A-Z]{2})\b/.exec(systemName) ?? [];
  return language === undefined ? undefined : `${language}_${country}.UTF-8`;
}

async function listLocales(): Promise<readonly string[] | null> {
  // Programs for Windows follow the user's region, whatever the variables say.
  if (process.platform === 'win32') return [posixNameOf(Intl.DateTimeFormat().resolvedOptions().locale) ?? []].flat();
  const names = (await outputOf('locale', ['-a']))?.split('\n').filter((name) => name.length <= localeCharsMax);
  return names ? [...new Set(names.map(canonicalLocaleName))].slice(0, installedLocalesMax) : null;
}

let listed: { readonly names: Promise<readonly string[]>; readonly at: number } | undefined;

/** Their canonical names. A system without the `locale` program, such as Alpine, has none. */
export function installedLocales(): Promise<readonly string[]> {
  const earlier = listed;
  if (earlier !== undefined && performance.now() - earlier.at < listLifetimeMs) return earlier.names;
  listed = { names: listLocales().then((names) => names ?? earlier?.names ?? []), at: performance.now() };
  return listed.names;
}

/**
 * Replaces the locales that this machine lacks, with which programs would print warnings and not even read UTF-8. That includes
 * `LC_CTYPE=UTF-8`, which terminals set on macOS.
 */
async function usableLocale(locale: Locale): Promise<Locale> {
  const isUsable = async (name: string, value: string): Promise<boolean> =>
    name === 'LANGUAGE' || isNeutralLocale(value) || (await installedLocales()).includes(canonicalLocaleName(value));
  const usable: Record<string, string> = {};
  for (const [name, value] of Object.entries(locale))
    usable[name] = (await isUsable(name, value)) ? value : fallbackLocale;
  return usable;
}

let macRegion: Promise<string | null> | undefined;

/** The locale of the user's session. On macOS only terminals set the variables, from the region in the system's settings. */
async function sessionLocale(): Promise<Locale> {
  const locale = localeIn(process.env);
  if (process.platform !== 'darwin' || Object.keys(locale).length > 0) return locale;
  const region = await (macRegion ??= outputOf('defaults', ['read', '-g', 'AppleLocale']));
  return localeIn({ LANG: posixNameOf(region ?? '') });
}

export const systemLocales: Locales = { fallback: fallbackLocale, usable: usableLocale, ofSession: sessionLocale };
