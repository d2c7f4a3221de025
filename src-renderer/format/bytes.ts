import { phrase, readersLocale } from '../../shared/language/words.ts';

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

const integerFormat = new Intl.NumberFormat(readersLocale(), { maximumFractionDigits: 0, useGrouping: false });
const oneDecimalFormat = new Intl.NumberFormat(readersLocale(), { maximumFractionDigits: 1 });

/** A size in IEC units: `512 B`, `1.2 GiB`. */
export function formatBytes(bytes: number): string {
  let value = Math.max(0, bytes);
  let unit = 0;
  while (value >= 1_024 && unit < units.length - 1) {
    value /= 1_024;
    unit += 1;
  }
  return `${(unit === 0 || value >= 100 ? integerFormat : oneDecimalFormat).format(value)} ${units[unit] ?? 'B'}`;
}

/** A count with thousands separators and its noun in singular or plural: `1,204 tasks`, `1 task`. */
export function formatCount(count: number, one: string, many = `${one}s`): string {
  return phrase(`{1} ${count === 1 ? one : many}`, formatNumber(count));
}

const numberFormat = new Intl.NumberFormat(readersLocale());
export const formatNumber = (value: number): string => numberFormat.format(value);
