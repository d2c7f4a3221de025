import { t } from '../../shared/language/i18n.ts';

/** Compares numbers by value: `lab-2` comes before `lab-10`. */
export const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

/** Shortens an identifier for display, keeping both ends because they differ most. */
export function shortId(id: string): string {
  return id.length <= 14 ? id : `${id.slice(0, 6)}…${id.slice(-6)}`;
}

/** Formats a list of names: "a", "a and b", "a, b and 3 more". */
export function formatNameSummary(names: readonly string[], shownMax = 3): string {
  if (names.length <= 1) return names[0] ?? '';
  if (names.length <= shownMax)
    return t('app.listWithLast', { names: names.slice(0, -1).join(', '), last: names.at(-1) ?? '' });
  const shown = names.slice(0, shownMax - 1);
  return t('common.listWithMore', { shown: shown.join(', '), count: names.length - shown.length });
}

const systems: Readonly<Record<string, string>> = { linux: 'Linux', darwin: 'macOS', win32: 'Windows' };

/** The display name of a machine's operating system: `darwin arm64` is macOS. */
export function systemName(os: string): string {
  const [name = ''] = os.split(' ');
  return systems[name] ?? os;
}

/** The name that a field stands for: spaces around it are a slip, unless an existing name has them. */
export const typedName = (typed: string, known: readonly string[]): string =>
  known.includes(typed) ? typed : typed.trim();

const visibleCharacters = (text: string): string => text.normalize().replace(/[\s\p{Cc}\p{Cf}]/gu, '');

/** Whether `typed` repeats a name, apart from what a reader cannot tell: spacing, invisible characters, the encoding of accents. */
export const repeatsName = (typed: string, name: string): boolean =>
  visibleCharacters(typed) === visibleCharacters(name);

/** Equal for names that people take for the same: they differ only in capitals, accents, spaces, `-` or `_`. */
export const looseName = (name: string): string =>
  name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\s_\u0300-\u036f-]/g, '');
