import { plainEnglish, type Wording } from '../../shared/language/message.ts';

/** Each holds a catalog's parsed messages, and callers choose the key. */
const keptMax = 8;
const wordings = new Map<string, Promise<Wording>>();

/** The wording for a call with this `windowHeader`. The catalogs are loaded only once a window asks. */
export function wordingFor(header: string | undefined): Wording | Promise<Wording> {
  if (header === undefined) return plainEnglish;
  if (wordings.size > keptMax) wordings.clear();
  const wording = wordings.get(header) ?? load(...header.split(' '));
  wordings.set(header, wording);
  return wording;
}

async function load(language = 'en', locale = language): Promise<Wording> {
  const { windowWording } = await import('../../shared/language/window-wording.ts');
  if (language !== 'de') return windowWording('en', null);
  const { german } = await import('../../shared/language/german/german.ts');
  return windowWording(/^de-[A-Z]{2}$/.test(locale) ? locale : language, german);
}
