import { languageNames, readersLanguage, type Language } from '../../shared/language/languages.ts';
import { setLanguage } from '../../shared/language/i18n.ts';

const storageKey = 'skein.language';

/** The language chosen in this browser; null to follow the browser or the system. */
export function storedLanguage(page: Window): Language | null {
  try {
    const stored = page.localStorage.getItem(storageKey);
    return languageNames.find((language) => language === stored) ?? null;
  } catch {
    // Browser storage may be disabled.
    return null;
  }
}

/**
 * Stores the language and reloads the page; null follows the browser or the system. Returns false if storage is
 * unavailable.
 */
export function setLanguagePreference(page: Window, language: Language | null): boolean {
  try {
    if (language === null) page.localStorage.removeItem(storageKey);
    else page.localStorage.setItem(storageKey, language);
  } catch {
    return false;
  }
  page.location.reload();
  return true;
}

/** Must run before the first page is rendered. Only the language in use is loaded. */
export async function initWindowLanguage(page: Window): Promise<void> {
  const chosen = storedLanguage(page);
  const { language, locale } = readersLanguage(page.navigator.languages, chosen);
  page.document.documentElement.lang = language;
  setLanguage(locale, language === 'de' ? (await import('../../shared/language/german/german.ts')).german : null);
  page.skein?.speak(chosen);
}
